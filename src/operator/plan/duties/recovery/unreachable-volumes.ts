import { isTerminating } from '../../shared/objects.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { listPods } from '../../state/member-health.ts';
import { majorityOf, type Member } from '../../state/members.ts';
import { occupantOfNode } from '../rebuild.ts';

/**
 * Why no majority can start a new timeline, and the remedies; undefined if one can. The volumes may be intact, and may have newer data than
 * any other, so only an administrator may delete them.
 */
export function unreachableMajority(state: ClusterState): string | undefined {
  const { voters, observed, recovery } = state;
  const claimsOf = ({ claims }: Member): string[] =>
    claims.flatMap((one) => (isTerminating(one) ? [] : one.metadata.name));
  const isDisplaced = (voter: Member): boolean =>
    voter.slot.podName !== recovery?.survivor?.name && occupantOfNode(voter, state) !== undefined;
  const stuck = voters.filter((voter) =>
    claimsOf(voter).some((name) => observed.unreachableClaims.has(name) || isDisplaced(voter)),
  );
  if (stuck.length === 0 || voters.length - stuck.length >= majorityOf(voters.length)) return undefined;
  const names = stuck.flatMap(claimsOf).join(' ');
  const displaced = listPods(stuck.filter(isDisplaced));
  const remedy =
    displaced === ''
      ? 'Add nodes that can use these volumes'
      : `Another voter has the node of ${displaced}. Make room on that node`;
  return `no node can use the volumes of ${listPods(stuck)}, and the other voters are not a majority. ${remedy}, or run kubectl delete pvc ${names}, after which the data on these volumes is lost for good`;
}
