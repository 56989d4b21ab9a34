import { parseSourceConfiguration } from '../../../client/take-over/source-ensemble.ts';
import { allMemberSlots, logClaimName } from '../../resources/names.ts';
import type { Reconfiguration, Step } from '../model/result.ts';
import { isTerminating } from '../shared/objects.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { objectByBudget, withinBudget } from './budget.ts';
import { objectToRestart, objectToVolumeLoss, objectToVoterChange, type Objection, type VoterChange } from './rules.ts';

/** The first objection to one of these steps; undefined if all may be carried out. */
export function objectToSteps(state: ClusterState, steps: readonly Step[]): Objection | undefined {
  return steps.map((step) => objectTo(state, step)).find((objection) => objection !== undefined);
}

/** Steps without an objection, in the form in which they are carried out. */
export function admitSteps(state: ClusterState, steps: readonly Step[]): readonly Step[] {
  return hasClients(state) ? steps.map((step) => withinBudget(state, step)) : steps;
}

function objectTo(state: ClusterState, step: Step): Objection | undefined {
  if (step.do === 'reconfigure') {
    const change = voterChange(state.membership.voters, step);
    return (change.joining ?? change.leaving) === undefined ? undefined : objectToVoterChange(state, change);
  }
  if (step.do !== 'delete' || !hasClients(state)) return undefined;
  const { cluster, observed, takeOver } = state;
  const slot = allMemberSlots(cluster).find((one) =>
    [one.podName, one.claimName, logClaimName(one)].includes(step.name),
  );
  const id = slot?.serverId ?? takeOver?.oldServers.find(({ name }) => name === step.name)?.id;
  if (id === undefined) return undefined;
  if (step.kind === 'Pod') return objectToRestart(state, id) ?? objectByBudget(state, step);
  const hasVolume = observed.claims.some(
    ({ metadata, status }) => metadata.uid === step.uid && status?.capacity !== undefined,
  );
  return hasVolume ? objectToVolumeLoss(state, [id]) : undefined;
}

/** False before clients are admitted, and once a person has asked to replace the data or to delete the cluster. */
function hasClients(state: ClusterState): boolean {
  return state.takeOver !== undefined || (state.stage === 'Running' && !isTerminating(state.cluster));
}

function voterChange(voters: readonly number[], { joining = '', leaving }: Reconfiguration): VoterChange {
  const { servers } = parseSourceConfiguration(joining.replaceAll(',', '\n'));
  const demoted = servers.find(({ id, role }) => role === 'observer' && voters.includes(id));
  return {
    joining: servers.find(({ id, role }) => role === 'participant' && !voters.includes(id))?.id,
    leaving: voters.find((id) => id === leaving) ?? demoted?.id,
  };
}
