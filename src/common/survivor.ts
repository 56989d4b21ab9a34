import type { AdminStatus } from './admin-api.ts';

/**
 * The voter that an election would choose among those that have data: by epoch, then zxid, then id. Its log has the most of what was
 * committed. Undefined if none has data.
 */
export function chooseSurvivor<Voter extends Pick<AdminStatus, 'serverId' | 'epoch' | 'lastZxid'>>(
  voters: readonly Voter[],
): Voter | undefined {
  return voters
    .filter(({ lastZxid }) => Number(lastZxid) > 0)
    .toSorted((a, b) => b.epoch - a.epoch || Number(b.lastZxid) - Number(a.lastZxid) || b.serverId - a.serverId)[0];
}
