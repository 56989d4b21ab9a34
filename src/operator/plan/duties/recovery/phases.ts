import type { RecoveryStatus } from '../../../../api/recovery.ts';
import { SET_ASIDE_KEPT_MS } from '../../../../common/timeline.ts';
import { counterOf, epochOf } from '../../../../common/zxid.ts';
import { awaitsReader, cancelledEpoch } from '../../../resources/backup/recovery-record.ts';
import { mountsRestoreSource } from '../../../resources/backup/restore.ts';
import { configuredSlots } from '../../../resources/zoo-cfg.ts';
import type { Observed } from '../../model/observed.ts';
import type { Report, Step } from '../../model/result.ts';
import { deleteIfUnchanged, isTerminating } from '../../shared/objects.ts';
import { elapsedMs } from '../../shared/pod-diagnosis.ts';
import { explain } from '../../shared/pod-explanation.ts';
import { requestHash } from '../../shared/recovery-requests.ts';
import type { StateIn } from '../../state/cluster-state.ts';
import { firstFailure, listAbsent, listRemaining, spreadAdvice } from '../../state/member-health.ts';
import type { Member } from '../../state/members.ts';
import { configurationOf } from '../../state/membership.ts';
import { sessionTimeoutMaxMs } from '../../state/session-passwords.ts';
import { isObservedByKubernetes, observedSets } from '../../state/stateful-sets.ts';
import { hold, type DutyResult } from '../duty.ts';
import { replaceVolumes, unreachableClaim } from '../rebuild.ts';
import { hasCurrentTemplate } from '../rollout.ts';
import { hasReached, isPrepared } from './reinstatement.ts';
import { unreachableMajority } from './unreachable-volumes.ts';

type Recovering = StateIn<'Recovering'>;

/**
 * Carries out an accepted request. The StatefulSets follow from the recorded phase, so this only decides when the next phase begins:
 *
 *     Stopping -> Starting -> Completed
 *        |           |
 *        |        Cancelling -> Reinstating -> Cancelled
 *        +---------------------------------------^
 */
export function advanceRecovery(state: Recovering): DutyResult {
  const { cluster, recovery } = state;
  const isWithdrawn = requestHash(cluster) !== recovery.request;
  const needsMembers = recovery.phase === 'Reinstating' || (recovery.phase === 'Starting' && !isWithdrawn);
  if (needsMembers && cluster.spec.hibernated) {
    const message =
      'The restore or recovery cannot go on while the ensemble is hibernated. Set spec.hibernated to false';
    return hold('RecoveryBlocked', message);
  }
  switch (recovery.phase) {
    case 'Stopping':
      return isWithdrawn
        ? end(state, 'Cancelled', NOTHING_REPLACED, recovery.toReinstate)
        : (awaitStop(state) ?? awaitSessions(state));
    case 'Starting':
      return isWithdrawn ? withdraw(state) : awaitQuorum(state);
    case 'Cancelling':
      return awaitStop(state) ?? enter(state, { phase: 'Reinstating' }, CANCELLING);
    default:
      return awaitOldData(state);
  }
}

const CANCELLING = {
  reason: 'CancellingRecovery',
  message:
    'The restore or recovery is cancelled, because its request was removed or changed. The members are returning to their old data',
} as const;

const WAY_BACK = 'The old data is kept. To return to the old data, remove spec.restore or spec.recover';
const NOTHING_REPLACED = 'The restore or recovery was cancelled before any data was replaced';

/** No Service has admitted a client yet, but one that connects to the pods directly may have acknowledged writes on the new timeline. */
function withdraw(state: Recovering): DutyResult {
  const { recovery, leader, now } = state;
  const lastZxid = Number(leader?.report?.lastZxid ?? 0);
  const isUsed = epochOf(lastZxid) >= recovery.epoch && counterOf(lastZxid) > 0;
  const mayBePurged = elapsedMs(recovery.stoppedAt ?? now, now) >= SET_ASIDE_KEPT_MS;
  if (!servesNewTimeline(state) || !(isUsed || mayBePurged)) return enter(state, { phase: 'Cancelling' }, CANCELLING);
  const why = isUsed
    ? 'the new timeline has committed transactions already'
    : 'the members may have deleted the old data';
  return end(
    state,
    'Completed',
    `The request was removed or changed too late to cancel the restore or recovery: ${why}. The members keep the new data`,
  );
}

function servesNewTimeline({ recovery, hasQuorum, leader }: Recovering): boolean {
  return (
    hasQuorum && leader !== undefined && (leader.report?.epoch ?? 0) >= recovery.epoch && !hasSkipped(recovery, leader)
  );
}

/** A volume from an earlier cluster may have a later timeline than any that the operator has seen. It takes the request for done. */
function hasSkipped({ epoch }: RecoveryStatus, { report }: Member): boolean {
  return (report?.timelineEpoch ?? 0) > epoch;
}

/** A pod that does not terminate may still serve the old data behind a partition. Only an administrator can know that it is off. */
function awaitStop({ members, observed }: Recovering): DutyResult | undefined {
  const remaining = members.filter(({ pod }) => pod !== undefined);
  const stuck = remaining.find(({ diagnosis }) => diagnosis?.problem === 'PodStuckTerminating');
  if (stuck?.diagnosis?.obstacle === 'Finalizer') {
    const { podName } = stuck.slot;
    return hold('RecoveryBlocked', `${podName} is still there: ${explain(stuck.diagnosis, `pod/${podName}`)}`);
  }
  if (stuck !== undefined) {
    const node = stuck.pod?.spec?.nodeName ?? 'NAME';
    const message = `${stuck.slot.podName} does not terminate, and may still serve the old data. Bring its node back, or switch the node off and confirm that with kubectl delete node ${node}`;
    return hold('RecoveryBlocked', message);
  }
  const sets = observedSets(observed);
  if (remaining.length === 0 && sets.every((set) => set.spec.replicas === 0 && isObservedByKubernetes(set)))
    return undefined;
  const message = `Waiting for the members to stop${remaining.length === 0 ? '' : `: ${listRemaining(remaining)}`}`;
  return hold('StoppingMembers', message);
}

/** A client acts on its locks until its session timeout has passed without a server. The new timeline must not grant them earlier. */
function awaitSessions(state: Recovering): DutyResult {
  const { cluster, recovery, now } = state;
  const { stoppedAt = now } = recovery;
  const timeoutMs = sessionTimeoutMaxMs(cluster);
  if (elapsedMs(stoppedAt, now) < timeoutMs) {
    const message = `All members have stopped. Waiting ${timeoutMs / 1000} s, the longest session timeout, so that no client still relies on a lock`;
    return enter(state, { stoppedAt }, { reason: 'WaitingForSessions', message });
  }
  return start(state, { phase: 'Starting' }, 'The members are starting');
}

/** Neither the old membership nor a pending reconfiguration is part of the new timeline. */
function start(state: Recovering, change: Partial<RecoveryStatus>, message: string): DutyResult {
  const recovery = { ...state.recovery, ...change };
  const membership = configurationOf(configuredSlots({ ...state.cluster, status: { recovery } }, state.currentSizes));
  return { records: { recovery, membership }, report: { reason: 'StartingTimeline', message } };
}

/** A member that is not ready by then joins later, or is rebuilt: its server refuses the data of the old timeline. */
function awaitQuorum(state: Recovering): DutyResult {
  const { recovery, members, observed } = state;
  if (awaitsReader(recovery)) return awaitReader(state);
  const holdsSource = members.some(({ pod }) => pod !== undefined && mountsRestoreSource(pod));
  if (servesNewTimeline(state) && !holdsSource)
    return end(state, 'Completed', 'A majority of the voters serves the new timeline. Clients are admitted now');
  // Where every member restores by itself, the others do not need that member.
  const skipped = recovery.survivor && members.find((member) => member.isVoter && hasSkipped(recovery, member));
  if (skipped !== undefined) {
    const message = `${skipped.slot.podName} has kept the data of another restore, which has a higher epoch. Remove spec.recover or spec.restore, and repeat the request once it is cancelled`;
    return hold('RecoveryBlocked', message);
  }
  const survivor = members.find(({ slot }) => slot.podName === recovery.survivor?.name);
  const loss = survivor && survivorLoss(survivor, observed);
  if (loss !== undefined) {
    const message = `${recovery.survivor?.name} cannot start: ${loss}. Remove spec.recover or spec.restore, and restore a backup or the archive`;
    return hold('RecoveryBlocked', message);
  }
  const absent = members.filter(({ isServing, isListed }) => isListed && !isServing);
  const message = `The members are starting on a new timeline. Waiting for ${absent.length === 0 ? 'a leader' : listAbsent(absent)}`;
  const unreachable = unreachableMajority(state);
  const blocked: Report | undefined =
    unreachable === undefined
      ? failure(absent, WAY_BACK + spreadAdvice(state))
      : { reason: 'RecoveryBlocked', message: `The members cannot start: ${unreachable}` };
  return { steps: repair(state), report: blocked ?? { reason: 'StartingTimeline', message } };
}

function survivorLoss(survivor: Member, observed: Observed): string | undefined {
  const { claimName } = survivor.slot;
  if (Number(survivor.report?.lastZxid) === 0) return `its volume ${claimName} is empty`;
  const unreachable = unreachableClaim(survivor, observed);
  return survivor.volumeLoss ?? (unreachable && `no node can use its volume ${unreachable}`);
}

function awaitReader(state: Recovering): DutyResult {
  const { recovery, members } = state;
  const readers = state.voters.filter(({ hasLivePod, podRejection }) => hasLivePod || podRejection !== undefined);
  const name = (readers.find(isPrepared) ?? members.find(isPrepared))?.slot.podName;
  if (name !== undefined) {
    const survivor = { name, zxid: recovery.restoreFrom?.checked?.zxid ?? '' };
    const message = `${name} has restored the data. The other members are starting, and synchronize from that member`;
    // A pod without a vote may have got the volume first, and then keeps it from the voters. So it votes on the new timeline.
    const withoutVote = recovery.withoutVote?.filter((other) => other !== name);
    return start(state, { survivor, ...(withoutVote && { withoutVote }) }, message);
  }
  // While a voter lacks a node, the next one tries.
  const failed = readers.filter((member) => readers.length >= state.membership.voters.length || !member.lacksNode);
  const message = `One member is restoring the data from the volume${readers.length === 0 ? '' : `. Waiting for ${listAbsent(readers)}`}`;
  return { steps: repair(state), report: failure(failed, WAY_BACK) ?? { reason: 'StartingTimeline', message } };
}

/** Every member must be back on the old timeline, or return to it before it starts: one that kept the new one would win every election. */
function awaitOldData(state: Recovering): DutyResult {
  const { recovery, currentSizes } = state;
  // The old configuration may list members that had no pod when the request was accepted. They get none before it has ended.
  const members = state.members.filter(({ slot }) => slot.index < currentSizes[slot.role]);
  const epoch = cancelledEpoch(recovery);
  // Its pod is from an earlier operator, whose command kept a timeline that had served.
  if (members.some((member) => hasReached(epoch, member))) return enter(state, { phase: 'Cancelling' }, CANCELLING);
  const pending = members.filter((member) => !isPrepared(member));
  const awaited = pending.filter((member) => !member.lacksNode || isReplaced(member));
  if (awaited.length > 0) {
    const message = `${CANCELLING.message}. Waiting for ${listAbsent(awaited)}`;
    const wayOut =
      'The cancellation ends when every member has started once. Repair the member, or cordon its node and restart its pod: a member without a node is not waited for';
    return { steps: repair(state), report: failure(awaited, wayOut) ?? { ...CANCELLING, message } };
  }
  const isOutside = (name: string): boolean => !members.some(({ slot }) => slot.podName === name);
  const left = [...pending.map(({ slot }) => slot.podName), ...(recovery.toReinstate?.members.filter(isOutside) ?? [])];
  if (left.length === 0)
    return end(state, 'Cancelled', 'The restore or recovery is cancelled. Every member has its old data again');
  const message = `The restore or recovery is cancelled. ${left.join(', ')} cannot start now, and will return to the old data before starting`;
  return end(state, 'Cancelled', message, { epoch, members: left });
}

function isReplaced({ claims, volumeLoss }: Member): boolean {
  return claims.some(isTerminating) || volumeLoss !== undefined;
}

/** Replaces claims whose volumes no longer exist, and pods that a corrected manifest may help. No member serves clients now. */
function repair(state: Recovering): readonly Step[] {
  return state.members.flatMap((member): readonly Step[] => {
    const { slot, pod, isOutdated, volumeLoss } = member;
    if (volumeLoss !== undefined)
      return replaceVolumes(member, `${slot.podName} gets a new volume ${slot.claimName}: ${volumeLoss}`);
    return isOutdated && hasCurrentTemplate(state, slot.role) ? deleteIfUnchanged('Pod', pod) : [];
  });
}

/** A long replay also keeps a pod from being ready, and a pod waits for a volume that is being replaced: neither is a failure. */
function failure(members: readonly Member[], remedy: string): Report | undefined {
  const failed = firstFailure(
    members.filter((member) => member.diagnosis?.problem !== 'NotReady' && !isReplaced(member)),
  );
  return failed && { reason: 'RecoveryBlocked', message: `${failed.podName} cannot start: ${failed.why}. ${remedy}` };
}

function enter({ recovery }: Recovering, change: Partial<RecoveryStatus>, report: Report): DutyResult {
  return { records: { recovery: { ...recovery, ...change } }, report };
}

/** @param toReinstate None after Completed: a server then rejects every earlier timeline, also a cancelled one. */
function end(
  state: Recovering,
  phase: 'Completed' | 'Cancelled',
  message: string,
  toReinstate?: RecoveryStatus['toReinstate'],
): DutyResult {
  const recovery = { ...state.recovery, toReinstate, phase, endedAt: state.now };
  // Members that are still starting are no fault.
  return { records: { recovery, operation: 'WakeUp' }, report: { reason: `Recovery${phase}`, message } };
}
