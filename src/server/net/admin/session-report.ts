import { formatSessionId } from '../../../common/session-id.ts';
import { printableLine } from '../../../common/text.ts';
import type { SessionId } from '../../../common/types.ts';
import type { ServerView } from '../server-view.ts';

// Which session owns which ephemeral znodes and watches: for `dump`, `wchc` and `wchp`, and for the same commands over HTTP.
// The answers can have millions of lines, so they are produced while they are sent, and are no snapshot of one moment.

type PathsOfSession = readonly [session: SessionId, paths: Generator<string>];

/** The paths that each session watches, without sessions that watch none. */
export function* watchesBySession(view: ServerView): Generator<PathsOfSession> {
  const { watchedPaths } = view.inspect();
  for (const { client, sessionId } of view.clients()) {
    if (!isEmpty(watchedPaths(client))) yield [sessionId, watchedPaths(client)];
  }
}

/** The ephemeral znodes of each session, without sessions that have none. */
export function ephemeralsBySession(view: ServerView): PathsOfSession[] {
  const { sessions, ephemerals } = view.inspect();
  const owners = [...sessions.keys()].filter((session) => !isEmpty(ephemerals(session)));
  return owners.map((session) => [session, ephemerals(session)]);
}

function isEmpty(items: Iterator<unknown>): boolean {
  return items.next().done === true;
}

/** The answer to `dump`. */
export function* dumpLines(view: ServerView): Generator<string> {
  const { sessions, sessionExpiries } = view.inspect();
  // Only the leader knows when sessions expire.
  const expiries = sessionExpiries();
  yield 'SessionTracker dump:\n';
  if (expiries === undefined) {
    yield `Global Sessions(${sessions.size}):\n`;
    for (const [session, timeoutMs] of sessions) yield `${formatSessionId(session)}\t${timeoutMs}ms\n`;
  } else {
    yield* expiryLines('Session', [...expiries], formatSessionId);
  }
  const ephemerals = ephemeralsBySession(view);
  yield `ephemeral nodes dump:\nSessions with Ephemerals (${ephemerals.length}):\n`;
  for (const [session, paths] of ephemerals) yield* indentBelow(`${formatSessionId(session)}:`, paths);
  yield 'Connections dump:\n';
  yield* expiryLines(
    'Connections',
    view.clients().map((client) => [client, client.expiresMs] as const),
    ({ client, address, sessionId }) =>
      `ip: /${address}:${view.connections.get(client)?.port ?? 0} sessionId: ${formatSessionId(sessionId)}`,
  );
}

/** Items that share an expiry time, as ZooKeeper's ExpiryQueue prints them. */
function* expiryLines<T>(
  title: string,
  items: readonly (readonly [item: T, expiresMs: number])[],
  format: (item: T) => string,
): Generator<string> {
  const groups = groupByExpiry(items);
  yield `${title} Sets (${groups.length})/(${items.length}):\n`;
  for (const [expiresMs, members] of groups) {
    yield* indentBelow(`${members.length} expire at ${dateOf(expiresMs)}:`, members.values().map(format));
  }
}

/** The items of each expiry time, the earliest first. */
export function groupByExpiry<T>(items: Iterable<readonly [item: T, expiresMs: number]>): (readonly [number, T[]])[] {
  const groups = Map.groupBy(items, ([, expiresMs]) => expiresMs);
  return [...groups]
    .toSorted(([a], [b]) => a - b)
    .map(([expiresMs, members]) => [expiresMs, members.map(([item]) => item)]);
}

/** The date of a time by the monotonic clock, in the format of Java's Date, such as `Wed Dec 23 08:23:43 UTC 2026`. */
function dateOf(monotonicMs: number): string {
  const [weekday = '', day, month, year, time] = new Date(Date.now() + monotonicMs - performance.now())
    .toUTCString()
    .split(' ');
  return `${weekday.replace(',', '')} ${month} ${day} ${time} UTC ${year}`;
}

/** The answer to `wchc`. */
export function* watchesBySessionLines(view: ServerView): Generator<string> {
  for (const [session, paths] of watchesBySession(view)) yield* indentBelow(formatSessionId(session), paths);
  yield '\n';
}

/** The answer to `wchp`. */
export function* watchesByPathLines(view: ServerView): Generator<string> {
  for (const [path, sessions] of view.inspect().watchesByPath()) {
    yield* indentBelow(path, sessions.values().map(formatSessionId));
  }
  yield '\n';
}

/** A client can watch any text as a path, also one with line breaks or the escapes of a terminal. */
function* indentBelow(heading: string, lines: Iterable<string>): Generator<string> {
  yield `${printableLine(heading)}\n`;
  for (const line of lines) yield `\t${printableLine(line)}\n`;
}
