import { parsePath } from '../command-line/arguments.ts';
import type { Routes } from './api.ts';
import type { Deployment } from './deployment.ts';
import { Refusal } from './failures.ts';
import type { Ensemble } from './reads/ensemble.ts';
import { endedSessions, eventsIn } from './reads/events.ts';
import { graphsOf } from './reads/graphs.ts';
import { History, type PastQuery } from './reads/history.ts';
import { Recipes } from './reads/recipes.ts';
import { Records } from './reads/records.ts';
import { Sessions } from './reads/sessions.ts';
import { Tenants } from './reads/tenants.ts';
import { TreeScan } from './reads/tree-scan.ts';
import { Znodes } from './reads/znodes.ts';

const RESULTS_MAX = 200;

/** @param signal Aborted when the viewer no longer waits. */
export type Handler<T = unknown> = (query: URLSearchParams, signal: AbortSignal) => Promise<T>;

/** Everything that the page can ask. All of it are reads. */
export function createRoutes(deployment: Deployment, ensemble: Ensemble): { [R in keyof Routes]: Handler<Routes[R]> } {
  const znodes = new Znodes(ensemble);
  const walk = new TreeScan(ensemble);
  const records = new Records(ensemble);
  const sessions = new Sessions(deployment, ensemble, walk, records);
  const tenants = new Tenants(ensemble, sessions);
  const recipes = new Recipes(ensemble, sessions);
  const history = new History(deployment);
  return {
    ensemble: () => ensemble.view(),
    graphs: async (query) => graphsOf(await records.all.get(), 60_000 * (Number(query.get('minutes')) || 60)),
    events: async (query) =>
      eventsIn(await records.all.get(), [given(query, 'at'), given(query, 'until')], offsetIn(query)),
    async znode(query) {
      const znode = await znodes.znode(pathIn(query));
      const id = znode.stat.ephemeralOwner;
      const owner = id === '0x0' ? undefined : ((await sessions.inventory.get()).sessions.get(id) ?? { id });
      return { ...znode, owner };
    },
    async children(query) {
      const [path, after] = [pathIn(query), given(query, 'after')];
      if (after !== undefined && !parsePath(after).startsWith(path))
        throw new Refusal(`${after} is no child of ${path}.`);
      return await znodes.children(path, after ?? path);
    },
    watchers: (query) => sessions.watchers(pathIn(query), offsetIn(query)),
    async search(query) {
      const text = given(query, 'q');
      if (text === undefined) throw new Refusal('Enter a part of a path.');
      const { index, scan } = await walk.read();
      const paths = [...index.search(text).take(RESULTS_MAX + 1)];
      return { scan, paths: paths.slice(0, RESULTS_MAX), hasMore: paths.length > RESULTS_MAX };
    },
    async sizes(query) {
      const { index, scan } = await walk.read();
      return { scan, ...index.sizes(pathIn(query), query.get('by') === 'znodes' ? 'znodes' : 'bytes') };
    },
    recipes: (query) => recipes.list(given(query, 'q') ?? '', given(query, 'path'), offsetIn(query)),
    sessions: (query) => sessions.list(given(query, 'q') ?? '', given(query, 'tenant'), offsetIn(query)),
    session: (query) => sessions.one(given(query, 'id') ?? ''),
    async endedSessions(query) {
      const isExpired = query.get('state') === 'expired';
      return endedSessions(await records.all.get(), isExpired, given(query, 'q') ?? '', offsetIn(query));
    },
    tenants: (query) => tenants.list(given(query, 'q') ?? '', offsetIn(query)),
    pastZnode: (query, signal) => history.znode(pastIn(query, signal)),
    changes(query, signal) {
      const filters = { user: given(query, 'user'), operation: given(query, 'op'), showsEach: query.has('each') };
      return history.changes({ ...pastIn(query, signal), ...filters }, offsetIn(query));
    },
    diff: (query, signal) => history.diff(pastIn(query, signal)),
  };
}

function given(query: URLSearchParams, name: string): string | undefined {
  return query.get(name) || undefined;
}

function pathIn(query: URLSearchParams): string {
  return parsePath(given(query, 'path') ?? '/');
}

function offsetIn(query: URLSearchParams): number {
  return Math.max(0, Math.trunc(Number(query.get('offset'))) || 0);
}

function pastIn(query: URLSearchParams, signal: AbortSignal): PastQuery {
  const source = given(query, 'source') ?? '';
  return { source, path: pathIn(query), at: given(query, 'at'), until: given(query, 'until'), signal };
}
