import type { ClusterState } from '../state/cluster-state.ts';
import { listPods } from '../state/member-health.ts';
import { majorityOf, type Member } from '../state/members.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from './duty.ts';

/** Reports that too few voters have data to ever form a quorum. Those that have are not ready either, and must not be taken for the fault. */
export function checkDataLoss({ voters, membership, hasQuorum }: ClusterState): DutyResult {
  const { lost = [], others = [] } = Object.groupBy(voters, (member) =>
    hasEmptyDisk(member) || member.dataLoss !== undefined ? 'lost' : 'others',
  );
  const count = membership.voters.length;
  if (hasQuorum || lost.length === 0 || count - lost.length >= majorityOf(count)) return NOTHING_TO_DO;
  if (others.length === 0) {
    const message = `The data of all voters are lost. Bring a lost volume back, or restore a backup or the archive with kubectl zab restore`;
    return hold('MajorityLostData', message);
  }
  const claims = others.map(({ slot }) => slot.claimName).join(', ');
  const message =
    `The data of ${listPods(lost)} are lost, and the other voters are not a majority. Do not delete ${claims}: only ${listPods(others)} may ` +
    'still have the data. Bring a lost volume back, or run kubectl zab recover to see how to continue with the remaining data';
  return hold('MajorityLostData', message);
}

/** A voter that starts with an empty disk does not vote until it has synchronized. */
export function hasEmptyDisk({ report }: Member): boolean {
  return report?.voting === false && Number(report.lastZxid) === 0;
}
