import type {
  CommandFields,
  ConnectedSession,
  SessionsResponse,
  SubtreeEntry,
  SubtreeResponse,
} from '../../../common/admin-api.ts';
import { SUBTREE_PAGE } from '../../../common/admin-api.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { ancestorsOf, childPath, isAtOrBelow, parentOf } from '../../../state/replay/tree.ts';
import type { Inspection } from '../../pipeline/member-status.ts';
import { usersOf } from '../../pipeline/sessions/session-origins.ts';
import { isValidPath } from '../../../protocol/valid-path.ts';
import type { ServerView } from '../server-view.ts';
import { openConnections } from './connection-report.ts';

// The commands `sessions` and `subtree`, for the console.

export function sessionsFields(view: ServerView, query: URLSearchParams): CommandFields<SessionsResponse> {
  const { hasWatch, watchedPathCountOf, watchedPaths } = view.inspect();
  const [id, path] = [query.get('id'), query.get('watching')];
  if (path !== null && !isValidPath(path)) return { error: 'watching must be the path of a znode' };
  const ancestors = path === null ? [] : [...ancestorsOf(path)];
  const isWatching = (path: string, client: number): boolean =>
    watchedPathCountOf(client) > 0 &&
    (hasWatch('any', path, client) || ancestors.some((each) => hasWatch('persistentRecursive', each, client)));
  const operations = view.recorder.operations();
  const sessions = openConnections(view)
    .filter(([{ sessionId }]) => sessionId !== 0n && (id === null || id === formatSessionId(sessionId)))
    .filter(([{ client }]) => path === null || isWatching(path, client))
    .map(
      ([
        { client, sessionId, address, identities, received, timeoutMs, greed, waitsFor },
        connection,
      ]): ConnectedSession => ({
        id: formatSessionId(sessionId),
        address,
        port: connection.port,
        users: usersOf(identities),
        received,
        connectedAtMs: connection.establishedAtMs,
        timeoutMs,
        greed,
        waitsFor,
        operations: operations.get(client),
        watches: watchedPathCountOf(client),
        watchedPaths: id === null ? undefined : firstPage(watchedPaths(client), (each) => each.length),
      }),
    );
  return { sessions };
}

export function subtreeFields(view: ServerView, query: URLSearchParams): CommandFields<SubtreeResponse> {
  const root = query.get('path') ?? '/';
  const after = query.get('after') ?? root;
  const isRecursive = !query.has('children');
  if (!isValidPath(root) || !isValidPath(after) || !isAtOrBelow(after, root)) {
    return { error: 'path must be the path of a znode, and after must be below it' };
  }
  const tree = view.inspect();
  if (tree.znode(after) === undefined) return {};
  const znodes = firstPage(entriesAfter(tree, root, after, isRecursive), ([path]) => path.length);
  const { active, idle } = performance.eventLoopUtilization();
  return { znodes, eventLoop: { activeMs: active, idleMs: idle } };
}

function* entriesAfter(
  { znode }: Inspection,
  root: string,
  after: string,
  isRecursive: boolean,
): Generator<SubtreeEntry> {
  const following = (path: string): string | undefined => {
    const descends = path === root || (isRecursive && path.length < SUBTREE_PAGE.descendLengthMax);
    const [child] = descends ? (znode(path)?.children ?? []) : [];
    if (child !== undefined) return childPath(path, child);
    for (let at = path; at !== root; at = parentOf(at)) {
      const [sibling] = znode(parentOf(at))?.children.after(at.slice(at.lastIndexOf('/') + 1)) ?? [];
      if (sibling !== undefined) return childPath(parentOf(at), sibling);
    }
    return undefined;
  };
  for (let path = following(after); path !== undefined; path = following(path)) {
    const { dataLength = 0, numChildren = 0, ephemeralOwner = 0n } = znode(path)?.stat ?? {};
    yield ephemeralOwner === 0n
      ? [path, dataLength, numChildren]
      : [path, dataLength, numChildren, formatSessionId(ephemeralOwner)];
  }
}

function firstPage<T>(items: Iterable<T>, lengthOf: (item: T) => number): T[] {
  const page: T[] = [];
  let length = 0;
  for (const item of items) {
    length += lengthOf(item);
    if (page.push(item) === SUBTREE_PAGE.znodesMax || length > SUBTREE_PAGE.lengthMax) break;
  }
  return page;
}
