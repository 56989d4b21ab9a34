import type { ServerId } from '../../common/types.ts';
import { formatMs } from '../cluster/scheduler.ts';
import type { OperationRecord } from '../history/history.ts';
import type { RunContext } from '../run-context.ts';
import type { SimulatedClient } from '../workload/client.ts';
import type { LastingFault } from './lasting-faults.ts';

/** All clients connect before the fault begins. */
const WARM_UP_MS = 2_000;
const FAULT_MS = 30_000;
const CLIENT_OUTAGE_MAX_MS = 1_000;

/** Injects a fault and lets it last. The caller ends it. Returns the bounds that the ensemble has violated meanwhile. */
export function runLastingFault(
  fault: LastingFault,
  context: RunContext,
  clients: readonly SimulatedClient[],
): readonly string[] {
  const { cluster, scheduler, history, random, log } = context;
  scheduler.run(scheduler.nowMs + WARM_UP_MS + random.between(0, 1_000));
  const leader = cluster.leader();
  // The clients of a vanished leader wait for their own timeout. So one client must be elsewhere to show when the ensemble serves again.
  if (clients.every(({ server }) => server === leader)) {
    clients[0]?.disconnect();
    scheduler.run(scheduler.nowMs + WARM_UP_MS);
  }
  const [first, second, ...rest] = cluster
    .voters()
    .filter((id) => id !== leader)
    .map((id) => ({ id, key: random.next() }))
    .sort((a, b) => a.key - b.key)
    .map(({ id }) => id);
  if (leader === undefined || first === undefined || second === undefined) {
    return [`the ensemble lost its leader without a fault: ${cluster.describe()}`];
  }

  const [startMs, endMs] = [scheduler.nowMs, scheduler.nowMs + FAULT_MS];
  const later = (delayMs: number, action: () => void): void => {
    if (scheduler.nowMs + delayMs < endMs) scheduler.after(delayMs, action);
  };
  const followers = [first, second, ...rest] as const;
  log(`lasting fault: ${fault.name} (leader ${leader}, followers ${followers.join(' ')})`);
  const bystanders = clients.filter(({ server }) => server !== undefined && followers.includes(server));
  const serversBefore = new Map(clients.map((client) => [client, client.server]));
  const sick = fault.inject({ cluster, random, leader, followers, clients: clients.map(({ host }) => host), later });

  const halfTimeMs = startMs + FAULT_MS / 2;
  scheduler.run(halfTimeMs);
  const writesAtHalfTime = new Map(sick.map((id) => [id, cluster.pendingWritesOf(id)]));
  scheduler.run(endMs);

  const violations: string[] = [];
  const outageMs = longestOutageMs(history.operations, startMs, endMs);
  if (outageMs > fault.outageMaxMs) violations.push(`no write was answered for ${formatMs(outageMs)}`);
  for (const { host } of clients) {
    const own = history.operations.filter(({ client }) => client === host);
    const ownOutageMs = longestOutageMs(own, halfTimeMs, endMs);
    if (ownOutageMs <= (fault.clientOutageMaxMs ?? CLIENT_OUTAGE_MAX_MS)) continue;
    violations.push(`in the second half of the fault, no write of ${host} was answered for ${formatMs(ownOutageMs)}`);
  }
  for (const { host } of bystanders) {
    const own = history.operations.filter(({ client }) => client === host);
    const ownOutageMs = longestOutageMs(own, startMs, endMs);
    if (ownOutageMs <= (fault.bystanderOutageMaxMs ?? Infinity)) continue;
    violations.push(`no write of ${host}, a client of a follower, was answered for ${formatMs(ownOutageMs)}`);
  }
  for (const [{ host, connectedSinceMs }, server] of fault.keepsClients ? serversBefore : []) {
    if (server === undefined || cluster.statusOf(server) === undefined || connectedSinceMs < startMs) continue;
    violations.push(`server ${server} has lost ${host}`);
  }
  const elections = history.leaders.filter(({ atMs }) => atMs >= startMs).length;
  if (elections > fault.electionsMax) violations.push(`${elections} leaders were elected`);
  if (cluster.leader() === undefined) violations.push('the ensemble has no leader');
  for (const [id, writes] of writesAtHalfTime) violations.push(...checkSickServer(context, clients, id, writes));
  log(`the longest outage was ${formatMs(outageMs)}, with ${elections} elections`);
  return violations.map((violation) => `${fault.name}: ${violation}`);
}

function longestOutageMs(operations: readonly OperationRecord[], startMs: number, endMs: number): number {
  const timesMs = operations.map(({ completedMs }) => completedMs).filter((atMs) => atMs > startMs && atMs < endMs);
  let [longestMs, previousMs] = [0, startMs];
  for (const atMs of [...timesMs.sort((a, b) => a - b), endMs]) {
    longestMs = Math.max(longestMs, atMs - previousMs);
    previousMs = atMs;
  }
  return longestMs;
}

/** A working disk has a few writes pending at any time. */
const PENDING_WRITES_MAX = 20;

function checkSickServer(
  { cluster }: RunContext,
  clients: readonly SimulatedClient[],
  id: ServerId,
  writesAtHalfTime: number,
): readonly string[] {
  const violations: string[] = [];
  if (cluster.leader() === id) violations.push(`the sick server ${id} leads`);
  if (clients.some(({ server }) => server === id)) violations.push(`the sick server ${id} has clients`);
  const growth = cluster.pendingWritesOf(id) - writesAtHalfTime;
  if (growth > PENDING_WRITES_MAX) violations.push(`the queue to the disk of server ${id} grew by ${growth} writes`);
  return violations;
}
