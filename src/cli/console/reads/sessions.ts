import type { ConnectedSession } from '../../../common/admin-api.ts';
import { describeGreed } from '../../../common/greed.ts';
import type { Session, SessionList, SessionView } from '../api.ts';
import { Cached, CachedByKey } from '../cache.ts';
import type { Deployment } from '../deployment.ts';
import { Outage, reasonOf, Refusal } from '../failures.ts';
import { isServing, type Ensemble } from './ensemble.ts';
import { endOfSession } from './events.ts';
import { keepMsOfPaths, type Member, type PathsBySession } from './member.ts';
import { includesText, pageAt } from './paging.ts';
import type { Records } from './records.ts';
import type { TreeScan } from './tree-scan.ts';

const PAGE_SIZE = 100;
const PATHS_MAX = 250;
const KEEP_MS_PER_SESSION = 0.5;
/** From here on, a view says that it is not live. */
const SLOW_REFRESH_MS = 4000;
/** A rate over a longer pause of the viewers would not be the current one. */
const RATE_WINDOW_MS_MAX = 120_000;

interface Inventory {
  /** Those that are slowed first, and then the busiest. */
  readonly sessions: ReadonlyMap<string, Session>;
  readonly ephemerals: PathsBySession;
  readonly notes: readonly string[];
  /** About the columns that only the views of sessions have. */
  readonly columnNotes: readonly string[];
}

interface Sample extends Pick<ConnectedSession, 'connectedAtMs' | 'received'> {
  readonly atMs: number;
}

/** The sessions of all members, with what they own. */
export class Sessions {
  readonly inventory = new Cached<Inventory>({ keepMs: 1500, extraMs: extraMsOf }, () => this.#readInventory());
  readonly #watchers = new CachedByKey<{ ids: string[]; notes: string[] }>({ keepMs: 3000, keysMax: 16 });
  readonly #watchedPaths = new CachedByKey<readonly string[] | undefined>({ keepMs: 3000, keysMax: 16 });
  readonly #deployment: Deployment;
  readonly #ensemble: Ensemble;
  readonly #scan: TreeScan;
  readonly #records: Records;
  #samples = new Map<string, Sample>();

  constructor(deployment: Deployment, ensemble: Ensemble, scan: TreeScan, records: Records) {
    this.#records = records;
    this.#deployment = deployment;
    this.#ensemble = ensemble;
    this.#scan = scan;
  }

  async list(text: string, tenant: string | undefined, offset: number): Promise<SessionList> {
    const { sessions: all, notes, columnNotes } = await this.inventory.get();
    const matches = ({ id, address, member, pod, users = [] }: Session): boolean =>
      includesText([id, address, member, pod && `${pod.namespace}/${pod.name}`, ...users], text);
    const [sessions, page] = pageAt(
      all
        .values()
        .filter((each) => tenant === undefined || isOfTenant(each, tenant))
        .filter(matches)
        .toArray(),
      offset,
      PAGE_SIZE,
    );
    return { ...page, sessions, notes: [...notes, ...columnNotes] };
  }

  async one(id: string): Promise<SessionView> {
    const record = await this.#records.all.get();
    const ended = endOfSession(record, id);
    if (ended !== undefined) return { ended };
    const { sessions, ephemerals, notes, columnNotes } = await this.inventory.get();
    const session = sessions.get(id);
    if (session === undefined) {
      throw new Refusal(
        [
          `Session ${id} has no connection and no ephemeral znode. It may have ended, but no member has a record of that.`,
          ...notes,
          ...record.notes,
        ].join(' '),
      );
    }
    const watchedPaths = await this.#watchedPaths.get(`${id} ${session.member}`, async () => {
      const status = (await this.#ensemble.statuses()).find(({ member }) => member.name === session.member);
      return (await status?.member.watchedPaths(id).catch(() => undefined))?.slice(0, PATHS_MAX);
    });
    return {
      session,
      ephemerals: ephemerals.get(id)?.slice(0, PATHS_MAX) ?? [],
      watchedPaths,
      notes: [...notes, ...columnNotes],
    };
  }

  async watchers(path: string, offset: number): Promise<SessionList> {
    const { ids, notes } = await this.#watchers.get(path, async () => {
      const { answers, notes } = await this.#askAll('Watchers', (member) => member.watchersOf(path));
      return { ids: answers.flatMap(({ answer }) => answer), notes };
    });
    const [shown, page] = pageAt(ids, offset, PAGE_SIZE);
    const known = shown.length === 0 ? undefined : (await this.inventory.get()).sessions;
    return { ...page, notes, sessions: shown.map((id) => known?.get(id) ?? { id }) };
  }

  async #readInventory(): Promise<Inventory> {
    const [{ answers, notes }, owned, pods] = await Promise.all([
      this.#askAll('Clients', (member) => member.sessions()),
      this.#readEphemerals(),
      this.#deployment.pods(),
    ]);
    const { ephemerals } = owned;
    const samples = new Map<string, Sample>();
    const connected = answers.flatMap(({ member, answer, atMs }) =>
      answer.map(
        ({ id, address, port, users, received, connectedAtMs, timeoutMs, watches, greed, operations }): Session => {
          const sample = { atMs, received, connectedAtMs };
          samples.set(id, sample);
          const host = address.replace(/^::ffff:(?=\d+\.)/, '');
          return {
            id,
            users,
            connectedAtMs,
            timeoutMs,
            watches,
            operations,
            member: member.name,
            address: host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`,
            pod: pods.get(host),
            requestsPerSecond: rateOf(sample, this.#samples.get(id)),
            ephemerals: ephemerals.get(id)?.length ?? 0,
            isConsole: id === member.sessionId,
            slowed: greed && { evidence: describeGreed(greed), waitedMs: greed.waitedMs },
          };
        },
      ),
    );
    this.#samples = samples;
    connected.sort(
      (a, b) =>
        Number(b.slowed !== undefined) - Number(a.slowed !== undefined) ||
        (b.requestsPerSecond ?? 0) - (a.requestsPerSecond ?? 0) ||
        a.id.localeCompare(b.id),
    );
    const sessions = new Map(connected.map((session) => [session.id, session]));
    for (const [id, paths] of ephemerals) sessions.getOrInsert(id, { id, ephemerals: paths.length });
    const columnNotes = [];
    if (connected.some(({ users }) => users === undefined)) {
      columnNotes.push('Identities are unknown. Only zabkeeper reports them, at its admin port and to its super user.');
    }
    if (connected.some(({ watches }) => watches === undefined)) {
      columnNotes.push('Watches are unknown: add wchc to 4lw.commands.whitelist.');
    }
    if (extraMsOf({ sessions, ephemerals }) > SLOW_REFRESH_MS) {
      notes.push(`As of ${new Date().toISOString()}. So many sessions and ephemeral znodes are read less often.`);
    }
    return { sessions, ephemerals, columnNotes, notes: [...notes, ...owned.notes] };
  }

  async #readEphemerals(): Promise<Pick<Inventory, 'ephemerals' | 'notes'>> {
    try {
      return { ephemerals: await (await this.#ensemble.reader()).member.ephemerals(), notes: [] };
    } catch (error) {
      if (!(error instanceof Refusal)) throw new Outage(reasonOf(error));
      const { index, scan } = await this.#scan.read();
      const note = `Ephemeral znodes are from a walk of the tree (${scan.state}), so they can be out of date: ${error.message}.`;
      return { ephemerals: index.ephemerals, notes: [note] };
    }
  }

  /** A member that does not answer becomes a note. */
  async #askAll<T>(what: string, ask: (member: Member) => Promise<T>) {
    const answers: { member: Member; answer: T; atMs: number }[] = [];
    const failures: { name: string; reason: string }[] = [];
    const askOne = async ({ member, view }: Awaited<ReturnType<Ensemble['statuses']>>[number]): Promise<void> => {
      try {
        if (!isServing(view)) throw new Outage(`the member is ${view.sickness === undefined ? view.role : 'sick'}`);
        answers.push({ member, answer: await ask(member), atMs: Date.now() });
      } catch (error) {
        failures.push({ name: member.name, reason: reasonOf(error) });
      }
    };
    await Promise.all((await this.#ensemble.statuses()).map(askOne));
    const notes = Array.from(
      Map.groupBy(failures, ({ reason }) => reason),
      ([reason, members]) =>
        `${what} at ${members
          .map(({ name }) => name)
          .sort()
          .join(', ')} are unknown: ${reason}.`,
    );
    return { answers: answers.sort((a, b) => a.member.name.localeCompare(b.member.name)), notes };
  }
}

/** Each login of a tenant has this identity, whatever its scheme. */
export function isOfTenant({ users }: Session, name: string): boolean {
  return users?.includes(`sasl:${name}`) === true;
}

function extraMsOf({ sessions, ephemerals }: Pick<Inventory, 'sessions' | 'ephemerals'>): number {
  return sessions.size * KEEP_MS_PER_SESSION + keepMsOfPaths(ephemerals);
}

/** Since the previous sample, or else the average of the connection. */
function rateOf(sample: Sample, previous: Sample | undefined): number {
  const { atMs, connectedAtMs, received } = sample;
  const isComparable =
    previous?.connectedAtMs === connectedAtMs &&
    previous.received <= received &&
    atMs - previous.atMs < RATE_WINDOW_MS_MAX;
  const since = isComparable ? previous : { atMs: connectedAtMs, received: 0 };
  return (1000 * (received - since.received)) / Math.max(1000, atMs - since.atMs);
}
