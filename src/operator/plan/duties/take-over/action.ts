import type { TakeOverStatus } from '../../../../api/take-over.ts';
import { whyNotServing } from '../../../../client/take-over/source-ensemble.ts';
import { REBUILD_ANNOTATION } from '../../../resources/take-over/interim-sets.ts';
import { adviseNewVolume } from '../../gate/rules.ts';
import type { Report, Step } from '../../model/result.ts';
import { isTerminating } from '../../shared/objects.ts';
import { explainBriefly } from '../../shared/pod-explanation.ts';
import type { StateIn } from '../../state/cluster-state.ts';
import type { StartedStage } from '../../state/stage.ts';
import { isFinal, type Server } from '../../state/take-over.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from '../duty.ts';

/** The state of a take-over that has started. */
export type TakeOverState = StateIn<StartedStage>;

/** The next action towards a goal. Functions that return one return undefined once their goal is reached. */
export interface Action {
  readonly report: Report;
  readonly steps?: readonly Step[];
}

/** An action that needs no person. */
export function proceed(message: string, steps: readonly Step[] = []): Action {
  return { report: { reason: 'TakingOver', message }, steps };
}

/**
 * An action as the result of a duty. No member is restarted or rebuilt meanwhile.
 *
 * @param stage For `status.takeOver.stage`. Of that, later reconciles read only whether the way back is open and the old servers have left.
 */
export function resultOf(
  state: TakeOverState,
  action: Action | undefined,
  stage: TakeOverStatus['stage'] = stageInProgress(state),
): DutyResult {
  if (action === undefined) return NOTHING_TO_DO;
  return { ...action, occupiesMembers: true, records: { takeOver: { ...state.takeOver.record, stage } } };
}

function stageInProgress({ stage, takeOver: { record } }: TakeOverState): TakeOverStatus['stage'] {
  if (stage === 'Attached') return record.stage === 'Attached' ? 'Attached' : 'Joining';
  return stage === 'Replacing' ? 'Joining' : stage;
}

/** Holds until a person ends the trial. */
export function onTrial(what: string): Action {
  return hold(
    'OnTrial',
    `${what}. To finish, set takeOver.goal to Complete once no client uses the host names of the old servers. To go back, set it to Revert`,
  );
}

/** Whether the way back is closed, and an old server is absent that the members can vote out. No restart is possible before that. */
export function mustRemoveLostServer({ takeOver: { record, listed } }: TakeOverState): boolean {
  return isFinal(record) && listed.some(({ isOwn }) => isOwn) && listed.some((one) => !one.isOwn && !one.isServing);
}

/** Waits until there is a leader and these servers serve. */
export function awaitServing(state: TakeOverState, servers: readonly Server[]): Action | undefined {
  const [{ leader, record, newServers }, source] = [state.takeOver, state.source];
  // Without a leader, the members that vote may be the cause.
  const ownVoters = newServers.filter(({ id }) => state.voters.some(({ slot }) => slot.serverId === id));
  const awaited = leader === undefined ? new Set([...servers, ...ownVoters]) : servers;
  const absent = [...awaited].filter(({ isServing }) => !isServing);
  // On the way back, no earlier duty reports why no server is probed.
  if (absent.length > 0 && source.storeProblem !== undefined) return hold('ClientSecretUnusable', source.storeProblem);
  const recovery =
    leader === undefined && record.stage === 'Moving'
      ? '. If the quorum is lost for good, run kubectl zab recover'
      : '';
  const remedy = `Correct the cause${isFinal(record) ? recovery : ', or change takeOver.goal'}`;
  for (const { id, name, diagnosis, probe, pod, isOwn } of absent) {
    if (diagnosis === undefined || probe !== undefined) continue;
    const problem = `${name} does not serve: ${explainBriefly(diagnosis)}`;
    const isRebuildable = diagnosis.problem === 'DataCorrupt' && !isOwn && leader !== undefined;
    if (isRebuildable && pod?.metadata.annotations?.[REBUILD_ANNOTATION] === 'true') {
      return hold(
        'TakeOverStalled',
        `${problem}. The pod is rebuilt when Kubernetes starts its container again, within five minutes. That needs an image of version 0.4 or later`,
      );
    }
    if (isOwn && state.stage === 'Reverting') return hold('TakeOverStalled', `${problem}. ${repairOnWayBack(state)}`);
    const newVolume = isOwn ? adviseNewVolume(state, id) : undefined;
    const rebuild = isRebuildable
      ? `set the files of the pod aside and rebuild it from the others, run: kubectl annotate pod ${name} ${REBUILD_ANNOTATION}=true`
      : newVolume && `start the member elsewhere, ${newVolume}`;
    const offer = rebuild === undefined ? '' : `. To ${rebuild}`;
    return hold('TakeOverStalled', `${problem}. ${remedy}. The operator changes no other server meanwhile${offer}`);
  }
  // A server elsewhere has no pod that would show it to be starting.
  const isOverdue = ({ pod, address, diagnosis, probe }: Server): boolean =>
    probe?.isLoginRejected === true || (pod === undefined ? address : diagnosis) !== undefined;
  const overdue = absent.find(isOverdue);
  if (overdue !== undefined) return hold('SourceUnavailable', whyNotServing(overdue.name, overdue.probe) + recovery);
  if (absent.length > 0) return proceed(`Waiting for ${absent.map(({ name }) => name).join(', ')} to serve`);
  return leader === undefined ? proceed('Waiting for the ensemble to have one leader') : undefined;
}

/** The way back applies no manifest to the members. */
function repairOnWayBack({ cluster }: TakeOverState): string {
  const how = isTerminating(cluster)
    ? `correct StatefulSet ${cluster.metadata.name} itself, and delete the pods that do not start`
    : 'correct the manifest, and set takeOver.goal to Trial until the members serve';
  return `The way back needs a leader. If the cause is in the manifest, ${how}`;
}
