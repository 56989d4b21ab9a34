import { isTerminating } from '../../shared/objects.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { listPods } from '../../state/member-health.ts';
import { majorityOf, type Member } from '../../state/members.ts';

/**
 * Why no majority can start a new timeline, and the remedies; undefined if one can. The volumes may be intact, and may have newer data than
 * any other, so only an administrator may delete them.
 */
export function unreachableMajority({ voters, observed }: ClusterState): string | undefined {
  const claimsOf = ({ claims }: Member): string[] =>
    claims.flatMap((one) => (isTerminating(one) ? [] : one.metadata.name));
  const stuck = voters.filter((voter) => claimsOf(voter).some((name) => observed.unreachableClaims.has(name)));
  if (stuck.length === 0 || voters.length - stuck.length >= majorityOf(voters.length)) return undefined;
  const names = stuck.flatMap(claimsOf).join(' ');
  return `no node can use the volumes of ${listPods(stuck)}, and the other voters are not a majority. Add nodes that can use these volumes, or run kubectl delete pvc ${names}, after which the data on these volumes is lost for good`;
}
