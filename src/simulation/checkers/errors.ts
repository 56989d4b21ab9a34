import { formatZxid } from '../../common/zxid.ts';
import { ReplyCode } from '../../protocol/opcodes.ts';
import type { History, Operation } from '../history/history.ts';
import { isExpiringNode, isLimitedAppend } from '../workload/znodes.ts';

/**
 * Operations fail only for expected reasons: the session has ended or moved to another connection; the request has waited too long;
 * the server has removed an expired znode (see `expiry.ts`); the expected version is outdated (see `versions.ts`); or a quota is used
 * up (see `quotas.ts`).
 */
export function checkErrors({ operations }: History): readonly string[] {
  const violations: string[] = [];
  for (const { client, operation, outcome } of operations) {
    if (outcome.type !== 'error') continue;
    if (outcome.code === ReplyCode.throttledOp) continue;
    if (outcome.code === ReplyCode.sessionExpired || outcome.code === ReplyCode.sessionMoved) continue;
    if (outcome.code === ReplyCode.noNode && needsExpiringNode(operation)) continue;
    if (outcome.code === ReplyCode.badVersion && operation.type === 'set' && operation.version >= 0) continue;
    if (outcome.code === ReplyCode.quotaExceeded && isLimitedAppend(operation)) continue;
    violations.push(`${operation.type} of ${client} failed with code ${outcome.code} at ${formatZxid(outcome.zxid)}`);
  }
  return violations;
}

function needsExpiringNode(operation: Operation): boolean {
  if (operation.type === 'createChild') return true;
  return (operation.type === 'updateExpiring' || operation.type === 'getChildren') && isExpiringNode(operation.path);
}
