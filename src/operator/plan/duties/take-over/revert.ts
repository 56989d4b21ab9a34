import { takeOverRecord } from '../../../resources/take-over/member-config.ts';
import type { ObservedSource } from '../../model/observed.ts';
import type { Step } from '../../model/result.ts';
import { deleteByUid, isTerminating } from '../../shared/objects.ts';
import type { StateIn } from '../../state/cluster-state.ts';
import type { TakeOverStage } from '../../state/stage.ts';
import type { Server } from '../../state/take-over.ts';
import { release } from '../deletion.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from '../duty.ts';
import { resultOf, type TakeOverState } from './action.ts';
import { restoreServers } from './in-place.ts';
import { removeUnwanted } from './membership.ts';
import { removeMembers } from './own-members.ts';

const REVERTED = hold(
  'TakeOverReverted',
  'The take-over is reverted, and the source runs as before. Delete this CoordinationCluster, or change takeOver.goal to start again',
);

/** Removes the members from the configuration of an ensemble elsewhere. No other source lists them while the way back is open. */
export function withdrawMembers(state: TakeOverState): DutyResult {
  const { record, oldServers, listed } = state.takeOver;
  const mayBeListed =
    record.statefulSet === undefined &&
    !record.attachOnly &&
    (state.observed.statefulSet !== undefined || listed.some(({ isOwn }) => isOwn));
  return mayBeListed ? resultOf(state, removeUnwanted(state, quorumOf(oldServers))) : NOTHING_TO_DO;
}

/** The voters that serve, if they are a majority: the way back must not wait for a machine that is lost. */
function quorumOf(servers: readonly Server[]): readonly Server[] {
  const voters = servers.filter(({ isVoter }) => isVoter);
  const serving = voters.filter(({ isServing }) => isServing);
  return serving.length > voters.length / 2 ? serving : servers;
}

/** Deletes the members and their volumes, which ends the way back. */
export function deleteMembers(state: TakeOverState): DutyResult {
  const action = removeMembers(state);
  return action === undefined ? resultOf(state, REVERTED, 'Reverted') : resultOf(state, action, 'Reverting');
}

/** Once the original StatefulSet is back, the record no longer describes it. Another goal then needs a new assessment. */
export function finishRevert(state: TakeOverState): DutyResult {
  const isRestored = state.takeOver.record.stage === 'Reverting' && restoreServers(state) === undefined;
  return isRestored ? deleteMembers(state) : NOTHING_TO_DO;
}

/** Deletes what only the way back needed. */
export function cleanUpAfterRevert(state: StateIn<'Reverted'>): DutyResult {
  return { ...REVERTED, steps: cleanUp(state) };
}

/** Lets a deleted cluster go once nothing is left to revert, as after the deletion of the whole namespace. */
export function releaseTakeOver(state: StateIn<TakeOverStage>): DutyResult {
  const { cluster, stage, observed, source, takeOver } = state;
  const hasServers =
    (observed.statefulSet ?? source.set ?? (stage === 'Reverting' ? takeOver?.leader : undefined)) !== undefined ||
    observed.pods.length + source.pods.length > 0;
  if (!isTerminating(cluster) || (stage !== 'Reverted' && hasServers)) return NOTHING_TO_DO;
  return release(state, cleanUp(state));
}

/** Without a record of its own, the ConfigMaps are those of an earlier cluster of this name, and the source may still need them. */
function cleanUp({ cluster, source }: StateIn<TakeOverStage>): readonly Step[] {
  return takeOverRecord(cluster)?.stage === 'Reverted' ? deleteConfigMaps(source) : [];
}

/** Deletes the saved manifest and the interim zoo.cfg. */
export function deleteConfigMaps({ configMaps }: ObservedSource): readonly Step[] {
  return configMaps.flatMap((configMap) => deleteByUid('ConfigMap', configMap));
}
