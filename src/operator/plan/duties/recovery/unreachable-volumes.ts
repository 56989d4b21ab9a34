import { isTerminating } from '../../shared/objects.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { listPods } from '../../state/member-health.ts';
import { majorityOf } from '../../state/members.ts';

/**
 * Why no majority can start a new timeline, and the remedies; undefined if one can. The volumes may be intact, and may have newer data than
 * any other, so only an administrator may delete them.
 */
export function unreachableMajority({ members, setAside, observed, currentSizes }: ClusterState): string | undefined {
  const stuck = [...members, ...setAside].flatMap(({ slot, claim, logClaim }) => {
    const claims = [claim, logClaim].flatMap((one) =>
      one === undefined || isTerminating(one) ? [] : one.metadata.name,
    );
    const isStuck = slot.role === 'participant' && claims.some((name) => observed.unreachableClaims.has(name));
    return isStuck ? [{ slot, claims }] : [];
  });
  if (currentSizes.participant - stuck.length >= majorityOf(currentSizes.participant)) return undefined;
  const names = stuck.flatMap(({ claims }) => claims).join(' ');
  return `no node can use the volumes of ${listPods(stuck)}, and the other voters are not a majority. Add nodes that can use these volumes, or give up the volumes for good with kubectl delete pvc ${names}`;
}
