import type { TakeOverStatus } from '../../../api/take-over.ts';
import type { Step } from '../model.ts';
import { deleteByUid } from '../shared/deletions.ts';
import { isTerminating } from '../shared/objects.ts';
import { checkIds } from './assessment.ts';
import { checkOtherServices, redirectServices } from './client-services.ts';
import { replaceServers, restoreServers, stopServers } from './in-place.ts';
import { assignRole, prepareSource, removeServers } from './membership.ts';
import { hold, proceed, type Action, type Decision, type ObservedSource } from './model.ts';
import { removeMembers, synchronizeMembers, withMemberObjects } from './own-members.ts';
import { checkIdentity, type Server, type TakeOverState } from './state.ts';

// Each path is a list of goals, and the first one that is not reached yields the action. The recorded stage only tells whether the
// way back is still open; everything else is observed again in every reconcile.

type Staged = Action & { readonly stage: TakeOverStatus['stage'] };

/** The next action of a take-over that has started. */
export function advance(state: TakeOverState): Decision {
  const { stage, ...action } = followPath(state);
  return { ...action, record: { ...state.record, stage } };
}

/** Deletes the saved manifest and the interim zoo.cfg. */
export function deleteConfigMaps({ configMaps }: ObservedSource): readonly Step[] {
  return configMaps.flatMap((configMap) => deleteByUid('ConfigMap', configMap));
}

/** The report of a source that is as it was. */
export const REVERTED = hold(
  'TakeOverReverted',
  'The source is as it was. Delete this CoordinationCluster, or set another goal',
);

/** The deletion may have been meant as the way back, and must not end the only servers with the data. */
const DELETED_TOO_LATE = hold(
  'TakeOverStalled',
  'This cluster was deleted after the way back had closed, and only its members have the data. Remove its finalizer to stop them and keep their volumes. The same manifest without spec.bootstrap then starts them again',
);

function followPath(state: TakeOverState): Staged {
  const { record, goal } = state;
  if (record.stage === 'Moving') return withMembers(state, move(state));
  if (record.stage === 'Retiring') return withMembers(state, retire(state));
  if (goal === 'Revert') return revert(state);
  if (record.attachOnly) return withMembers(state, attach(state));
  return record.statefulSet === undefined ? join(state) : replace(state);
}

function replace(state: TakeOverState): Staged {
  const replacing = checkIdentity(state) ?? replaceServers(state);
  if (replacing !== undefined) return { ...replacing, stage: 'Replacing' };
  if (state.goal !== 'Complete')
    return { ...(removeMembers(state) ?? onTrial('All pods of the source run zabkeeper')), stage: 'Trial' };
  const conflict = checkIds(state.own.cluster, state.record.servers);
  return conflict === undefined
    ? withMembers(state, commitAfter(synchronizeMembers(state) ?? checkOtherServices(state)))
    : { ...conflict, stage: 'Trial' };
}

function join(state: TakeOverState): Staged {
  const { newServers, goal, own } = state;
  const preparing = checkIdentity(state) ?? prepareSource(state);
  if (preparing !== undefined && own.observed.statefulSet === undefined) return { ...preparing, stage: 'Joining' };
  const action =
    preparing ??
    synchronizeMembers(state) ??
    assignRole(
      state,
      newServers.filter(({ role }) => role === undefined),
      'observer',
    ) ??
    assignRole(state, newServers, goal === 'Complete' ? 'participant' : 'observer');
  const isOnTrial = action === undefined && goal !== 'Complete';
  return withMembers(
    state,
    isOnTrial ? { ...onTrial('The new members serve as observers'), stage: 'Trial' } : commitAfter(action),
  );
}

function attach(state: TakeOverState): Staged {
  const action = synchronizeMembers(state);
  if (action !== undefined) return { ...action, stage: state.record.stage === 'Attached' ? 'Attached' : 'Joining' };
  return { ...hold('Attached', 'The members observe the source, whose configuration is unchanged'), stage: 'Attached' };
}

/** The status is written only over the manifest that was read, so a concurrent change of the goal to Revert either wins or is rejected. */
function commitAfter(action: Action | undefined): Staged {
  if (action !== undefined) return { ...action, stage: 'Joining' };
  return { ...proceed('The new members have all data. From now on the take-over cannot be reverted'), stage: 'Moving' };
}

function move(state: TakeOverState): Staged {
  const { oldServers, newServers } = state;
  const action =
    checkIdentity(state) ??
    replaceServers(state) ??
    synchronizeMembers(state) ??
    assignRole(state, newServers, 'participant') ??
    redirectServices(state) ??
    removeServers(state, oldServers, newServers);
  return action === undefined
    ? { ...proceed('The old servers have left'), stage: 'Retiring' }
    : { ...action, stage: 'Moving' };
}

/** A server that has left still serves clients. TLS between the members would cut it off, so that waits until it is stopped. */
function retire(state: TakeOverState): Staged {
  const running = state.oldServers.filter(({ probe }) => probe !== undefined).map(({ name }) => name);
  const action =
    redirectServices(state) ??
    stopServers(state) ??
    (running.length === 0
      ? synchronizeMembers(state)
      : hold(
          'OldServersRunning',
          `Move the remaining clients to the new members. Then stop ${running.join(', ')} for good`,
        ));
  if (action !== undefined) return { ...action, stage: 'Retiring' };
  if (isTerminating(state.own.cluster)) return { ...DELETED_TOO_LATE, stage: 'Retiring' };
  return { ...proceed('The old servers are stopped', deleteConfigMaps(state.source)), stage: 'Securing' };
}

function revert(state: TakeOverState): Staged {
  const { record, oldServers, newServers, own } = state;
  const mayBeListed =
    record.statefulSet === undefined &&
    !record.attachOnly &&
    (own.observed.statefulSet !== undefined || state.listed.some(({ isOwn }) => isOwn));
  const action =
    (mayBeListed ? removeServers(state, newServers, quorumOf(oldServers)) : undefined) ??
    restoreServers(state) ??
    removeMembers(state);
  return action === undefined ? { ...REVERTED, stage: 'Reverted' } : { ...action, stage: 'Reverting' };
}

/** The voters that serve, if they are a majority: the way back must not wait for a machine that is lost. */
function quorumOf(servers: readonly Server[]): readonly Server[] {
  const voters = servers.filter(({ role }) => role === 'participant');
  const serving = voters.filter(({ isServing }) => isServing);
  return serving.length > voters.length / 2 ? serving : servers;
}

function onTrial(what: string): Action {
  return hold(
    'OnTrial',
    `${what}. Set goal to Revert, or to Complete once no client uses the host names of the old servers`,
  );
}

function withMembers(state: TakeOverState, staged: Staged): Staged {
  return { ...staged, steps: withMemberObjects(state, staged.steps) };
}
