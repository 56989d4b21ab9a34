import { formatZxid } from '../../common/zxid.ts';
import type { Zxid } from '../../common/zxid.ts';
import { ReplyCode } from '../../protocol/opcodes.ts';
import { formatMs } from '../cluster/scheduler.ts';
import type { FinalState, History, OperationRecord } from '../history/history.ts';

/** An epoch that runs out of zxids ends without any fault. An observer that has missed the election asks again within this time. */
const FIND_LEADER_MS = 1000;

/**
 * A server without a quorum rejects all writes and synced reads. Its reads can be outdated, and can show writes that the ensemble
 * discards, but nothing else. The ensemble never learns of its sessions, and it ends this mode when there is a quorum again.
 *
 * @param quietSinceMs From this moment on there is a quorum.
 */
export function checkReadOnly(
  history: History,
  finalState: FinalState | undefined,
  quietSinceMs: number,
): readonly string[] {
  const { readOnlyOperations, committedLog } = history;
  const violations: string[] = [];
  const writtenValues = valuesOf(history);
  const newestZxids = new Map<string, Zxid>();
  for (const record of readOnlyOperations) {
    const { client, sessionId, invokedMs } = record;
    const session = `${client}/${sessionId.toString(16)}`;
    const report = (problem: string): void => {
      violations.push(
        `${record.operation.type} of ${session} on a read-only server at ${formatMs(invokedMs)} ${problem}`,
      );
    };
    if (committedLog.hasSession(sessionId)) report('belongs to a session in the log of the ensemble');
    const isLeaderNew = history.leaders.some(
      ({ atMs }) => atMs > quietSinceMs && Math.abs(invokedMs - atMs) < FIND_LEADER_MS,
    );
    if (invokedMs > quietSinceMs && !isLeaderNew) report('was sent although there is a quorum');
    if (record.outcome.type === 'unknown') continue;
    const problem = findProblem(record, writtenValues);
    if (problem !== undefined) report(problem);
    const { zxid } = record.outcome;
    const newestZxid = newestZxids.get(session) ?? 0;
    if (zxid < newestZxid) report(`returned ${formatZxid(zxid)} after ${formatZxid(newestZxid)}`);
    newestZxids.set(session, zxid);
  }
  const rejected = new Set(
    readOnlyOperations.flatMap(({ operation }) => ('value' in operation ? operation.value : [])),
  );
  for (const [path, { value }] of finalState?.znodes ?? []) {
    if (rejected.has(value)) violations.push(`${path} has the value '${value}', which was sent to a read-only server`);
  }
  return violations;
}

function findProblem({ operation, outcome }: OperationRecord, writtenValues: ReadonlySet<string>): string | undefined {
  const isRead = operation.type === 'get' || operation.type === 'getChildren';
  const code = outcome.type === 'error' ? outcome.code : ReplyCode.ok;
  // `throttledOpWaitTime` applies in this mode too, as when the server pauses while requests wait.
  if (code === ReplyCode.throttledOp) return undefined;
  const expected = isRead ? ReplyCode.ok : ReplyCode.notReadOnly;
  if (code !== expected) return `returned the code ${code} instead of ${expected}`;
  if (outcome.type !== 'ok' || outcome.value === undefined || writtenValues.has(outcome.value)) return undefined;
  return `returned '${outcome.value}', which no client wrote`;
}

/** Every value that a client has tried to write, and the first one of the registers. */
function valuesOf({ operations }: History): ReadonlySet<string> {
  return new Set(['first', ...operations.flatMap(({ operation }) => ('value' in operation ? operation.value : []))]);
}
