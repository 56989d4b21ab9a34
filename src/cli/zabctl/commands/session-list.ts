import { setTimeout as sleep } from 'node:timers/promises';
import type { AdminClient } from '../../../client/admin-client.ts';
import { SESSIONS, type ConnectedSession, type SessionsResponse } from '../../../common/admin-api.ts';
import { describeGreed, describeWait } from '../../../common/greed.ts';
import { describeClient, describeOperations } from '../../../common/recorded-events.ts';
import { printableLine } from '../../../common/text.ts';
import { formatTime } from '../../../history/timeline/target.ts';
import type { GlobalOptions } from '../../command-line/global-options.ts';
import { asLines } from '../../command-line/output.ts';
import { table } from '../../command-line/table.ts';
import { askAll, type Members } from './members.ts';

/** The time between the two readings from which the rates come. */
const RATE_INTERVAL_MS = 500;

/** One line of `zabctl sessions -o json`: never rename or remove a field. */
export interface ListedSession extends ConnectedSession {
  readonly serverId: number;
  readonly requestsPerSecond: number;
}

/** Greedy sessions first, and then by their requests. @param id Only this session, with the paths that it watches. */
export async function readSessions(members: Members, options: GlobalOptions, id?: string): Promise<ListedSession[]> {
  const read = async (admin: AdminClient): Promise<readonly ConnectedSession[]> => {
    const answer = (await admin.command(id === undefined ? SESSIONS : `${SESSIONS}?id=${id}`)) as SessionsResponse;
    if (answer.error !== null) throw new Error(answer.error);
    return answer.sessions;
  };
  const timeoutMs = options.timeoutMs + RATE_INTERVAL_MS;
  const lists = await askAll(members, { ...options, timeoutMs }, async (admin, { status: { serverId } }) => {
    const before = new Map((await read(admin)).map((session) => [connectionOf(session), session.received]));
    const startedMs = performance.now();
    await sleep(RATE_INTERVAL_MS);
    const sessions = await read(admin);
    const seconds = (performance.now() - startedMs) / 1000;
    return sessions.map((session) => {
      const requests = Math.max(0, session.received - (before.get(connectionOf(session)) ?? 0));
      return Object.assign(session, { serverId, requestsPerSecond: Math.round(requests / seconds) });
    });
  });
  const isGreedy = ({ greed }: ListedSession): number => Number(greed !== undefined);
  return lists.flat().sort((a, b) => isGreedy(b) - isGreedy(a) || b.requestsPerSecond - a.requestsPerSecond);
}

export function sessionTable(sessions: readonly ListedSession[]): string {
  const rows = sessions.map((session) => {
    const { id, serverId, requestsPerSecond, watches = 0, greed, waitsFor, operations = [] } = session;
    const notes = [
      greed && `slowed: ${describeGreed(greed)}`,
      waitsFor && `waits for ${describeWait(waitsFor)}`,
      describeOperations(operations),
    ].filter(Boolean);
    return [id, serverId, clientOf(session), requestsPerSecond, watches, notes.join('; ')].map((cell) =>
      printableLine(String(cell)),
    );
  });
  return `${table(['SESSION', 'MEMBER', 'CLIENT', 'REQUESTS/S', 'WATCHES', 'ACTIVITY'], rows)}\n`;
}

export function sessionDetails(session: ListedSession): string {
  const { greed, waitsFor, operations = [], watchedPaths = [] } = session;
  const lines = [
    `session = ${session.id}`,
    `member = ${session.serverId}`,
    `client = ${clientOf(session)}`,
    `connected = ${formatTime(session.connectedAtMs)}`,
    `timeoutMs = ${session.timeoutMs}`,
    `requestsPerSecond = ${session.requestsPerSecond}`,
    ...(greed === undefined ? [] : [`slowed = ${describeGreed(greed)}`]),
    ...(waitsFor === undefined ? [] : [`waitsFor = ${describeWait(waitsFor)}`]),
    ...operations.map((operation) => `operation = ${describeOperations([operation])}`),
    `watches = ${session.watches ?? 0}`,
    ...watchedPaths.map((path) => `watch = ${path}`),
  ];
  return asLines(lines.map(printableLine));
}

function clientOf({ address, users = [] }: ConnectedSession): string {
  return describeClient({ address, users });
}

function connectionOf({ id, port }: ConnectedSession): string {
  return `${id} ${port}`;
}
