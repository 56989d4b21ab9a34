import { PORTS } from '../../../resources/names.ts';
import { deleteByUid, isTerminating } from '../../shared/objects.ts';
import { isVolumeOf } from '../../shared/ownership.ts';
import { hold, type DutyResult } from '../duty.ts';
import { isTemplateCurrent } from '../rollout.ts';
import { awaitServing, mustRemoveLostServer, proceed, resultOf, type Action, type TakeOverState } from './action.ts';
import { hasOriginalData } from './identity.ts';

/** Waits until the members match the manifest and have synchronized. It leaves them to the rollout meanwhile. */
export function awaitMembers(state: TakeOverState): DutyResult {
  const action = awaitUpdate(state) ?? awaitServing(state, state.takeOver.newServers) ?? awaitAddresses(state);
  return { ...resultOf(state, action), occupiesMembers: false };
}

function awaitUpdate(state: TakeOverState): Action | undefined {
  if (!isTemplateCurrent(state, 'participant')) return proceed('Applying the StatefulSet of the new members');
  if (!state.members.some(({ isOutdated }) => isOutdated) || mustRemoveLostServer(state)) return undefined;
  return awaitServing(state, state.takeOver.listed) ?? proceed('Restarting the new members with the current manifest');
}

/** A learner only connects to the leader. So a wrong address would show first when the last old server has left, as an outage. */
function awaitAddresses({ source: { unreachableHosts = [] } }: TakeOverState): Action | undefined {
  if (unreachableHosts.length === 0) return undefined;
  return hold(
    'TakeOverStalled',
    `No member answers at port ${PORTS.admin} of ${unreachableHosts.join(', ')}. Check these DNS names, and that their load balancers and spec.networkPolicy.members admit the pods of this Kubernetes cluster`,
  );
}

/** Deletes own members that the configuration does not list. Their volumes are deleted only while the source proves to have the data. */
export function removeMembers(state: TakeOverState): Action | undefined {
  const { cluster, observed, takeOver } = state;
  const message = 'Deleting the new members and their volumes';
  if (observed.statefulSet !== undefined) return proceed(message, deleteByUid('StatefulSet', observed.statefulSet));
  const claims = observed.claims.filter((claim) => isVolumeOf(cluster, claim));
  if (claims.length + observed.pods.length === 0) return undefined;
  if (!hasOriginalData(state))
    return isTerminating(cluster) || takeOver.leader !== undefined
      ? undefined
      : awaitServing(state, takeOver.oldServers);
  return proceed(
    message,
    claims.flatMap((claim) => deleteByUid('PersistentVolumeClaim', claim)),
  );
}
