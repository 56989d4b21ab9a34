import type { AdminStatus } from './admin-api.ts';
import { epochOf } from './zxid.ts';

type DataStatus = Pick<AdminStatus, 'epoch' | 'currentEpoch' | 'lastZxid'>;

/** The epoch of a member's data, also while it has no leader. For a server that does not report it, that of its last transaction. */
export function reportedEpoch({ currentEpoch, epoch, lastZxid }: DataStatus): number {
  return currentEpoch ?? Math.max(epoch, epochOf(Number(lastZxid)));
}

/**
 * The voter that an election would choose among those that have data: by epoch, then zxid, then id. Its log has the most of what was
 * committed. Undefined if none has data.
 */
export function chooseSurvivor<Voter extends DataStatus & Pick<AdminStatus, 'serverId'>>(
  voters: readonly Voter[],
): Voter | undefined {
  return voters
    .filter(({ lastZxid }) => Number(lastZxid) > 0)
    .toSorted(
      (a, b) =>
        reportedEpoch(b) - reportedEpoch(a) || Number(b.lastZxid) - Number(a.lastZxid) || b.serverId - a.serverId,
    )[0];
}
