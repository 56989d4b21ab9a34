import type { SyncedLearner } from '../../common/admin-api.ts';
import type { Zxid } from '../../common/zxid.ts';
import { counterOf, epochOf } from '../../common/zxid.ts';
import type { LearnerStatus, Membership, ZabPeer, ZabRole } from '../zab/types.ts';
import type { EnsembleStatus } from './member-status.ts';

const ROLES = { participant: 'follower', observer: 'observer' } as const;

/**
 * Returns what a member knows about its ensemble.
 *
 * @param zab Undefined before the member has started.
 * @param committed The last transaction that this member has applied. A leader has committed it.
 */
export function ensembleStatus(
  zab: ZabPeer | undefined,
  role: ZabRole,
  membership: Membership,
  committed: Zxid,
): EnsembleStatus {
  const leads = role.state === 'leading' && role.serving;
  const learners = zab?.learners().filter(({ serving }) => serving) ?? [];
  return {
    voting: zab?.isVoting() ?? false,
    learners: leads ? learners.map((each) => syncedLearner(each, membership, committed)).toSorted(byId) : undefined,
  };
}

function syncedLearner(
  { serverId, replicatedZxid, isLagging }: LearnerStatus,
  membership: Membership,
  committed: Zxid,
): SyncedLearner {
  const member = membership.members.find(({ id }) => id === serverId);
  // Synchronization gave the learner everything from earlier epochs, so it can only lack transactions of the leader's
  // own epoch.
  const isSameEpoch = epochOf(replicatedZxid) === epochOf(committed);
  const lag = isSameEpoch ? Math.max(0, committed - replicatedZxid) : counterOf(committed);
  return {
    id: serverId,
    role: member === undefined ? 'joining' : ROLES[member.role],
    lag,
    ...(isLagging && { sick: true }),
  };
}

function byId(a: SyncedLearner, b: SyncedLearner): number {
  return a.id - b.id;
}
