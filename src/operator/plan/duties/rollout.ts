import { TLS_MODES } from '../../../api/tls.ts';
import { mayBootstrap } from '../../resources/backup/restore.ts';
import { configMap } from '../../resources/config-map.ts';
import { RESTART_ANNOTATION, SERVER_CONTAINER, type MemberRole } from '../../resources/names.ts';
import { tlsModeOf } from '../../resources/tls/mode.ts';
import { objectToRestart } from '../gate/rules.ts';
import type { PlannedEvent, Report, Step } from '../model/result.ts';
import { deleteIfUnchanged } from '../shared/objects.ts';
import {
  blockingContainer,
  diagnoseContainer,
  isGated,
  isStartBlocked,
  NOT_READY_TIMEOUT_MS,
  unchangedMs,
} from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { absentMembers, listAbsent, notReadyReason, outdatedMembers } from '../state/member-health.ts';
import { ABSENCE_GRACE_PERIOD_MS, hasPod, isAbsentForLong, majorityOf, type Member } from '../state/members.ts';
import { hasSameDemands, mounts, wantedAnnotations } from '../state/observed-member.ts';
import { isObservedByKubernetes, observedSet } from '../state/stateful-sets.ts';
import { dnsDelay } from '../state/take-over.ts';
import { pathTo, targetMode } from '../state/tls-mode.ts';
import { explainLackOfRoom } from './data-room.ts';
import { hold, NOTHING_TO_DO, type DutyResult, type StatusFields } from './duty.ts';
import { nextWithoutOwnPod, ownSuccessors } from './log-volumes.ts';
import { isTurnToRestart, nextToRestart } from './restart-order.ts';

const QUEUED = hold(
  'UpdateQueued',
  `The operator was upgraded, and is updating other ensembles first. To update this ensemble now, annotate the cluster with ${RESTART_ANNOTATION}`,
);

/**
 * Restarts outdated members. Those that serve no clients restart first and together, so that a corrected manifest repairs what an earlier one
 * broke. The others restart one at a time, the leader last, each only while every other member is ready and in sync. There is no deadline: an update
 * that is blocked continues by itself once the cause is gone.
 */
export function planRollout(state: ClusterState): DutyResult {
  const { cluster, members, stage, now, operation } = state;
  const outdated = outdatedMembers(state);
  if (cluster.spec.hibernated) return NOTHING_TO_DO;
  // A wait for the window may take a week, so the cluster stays Ready. The condition Updated names the time.
  if (state.pendingUpdate !== undefined) return state.pendingUpdate.notBefore === undefined ? QUEUED : NOTHING_TO_DO;
  if (outdated.length === 0) {
    const absent = absentMembers(members);
    return operation === 'Update' && absent.length > 0 ? waitFor(state, absent) : NOTHING_TO_DO;
  }
  // Until then Kubernetes would recreate a deleted pod from the old template.
  const roles = new Set(outdated.map(({ slot }) => slot.role));
  if (![...roles].every((role) => isTemplateCurrent(state, role))) {
    return act(state, 'Waiting for Kubernetes to observe the new pod template');
  }
  const isBootstrapping = stage === 'Forming';
  const updated = members.filter(({ isOutdated }) => !isOutdated);
  const problems = updated.flatMap(({ pod }) => (pod && diagnoseContainer(pod, SERVER_CONTAINER, now)?.problem) ?? []);
  // No member runs with the new template, and not because of its volume. A member that only lacks a quorum is then better off as it is.
  const isBetterOff = ({ pod, report }: Member): boolean =>
    report !== undefined &&
    updated.every((one) => one.report === undefined) &&
    (problems.some((one) => one !== 'DataCorrupt' && one !== 'DiskFull') ||
      updated.some(
        (one) => (one.diagnosis?.problem === 'Unschedulable' || isGated(one.pod)) && !hasSameDemands(one.pod, pod),
      ));
  const isDown = (member: Member): boolean =>
    !isBetterOff(member) &&
    staysDown(member, problems.length > 0, now) &&
    objectToRestart(state, member.slot.serverId) === undefined;
  // Before the ensemble is bootstrapped, no member has any data.
  const replaceable = outdated.filter((one) => one.hasLivePod && !one.isPodReady && (isBootstrapping || isDown(one)));
  if (replaceable.length > 0) {
    const steps = replaceable.flatMap((member) => deleteIfUnchanged('Pod', member.pod, replacing(member)));
    return act(state, `Replacing ${listAbsent(replaceable)}`, steps);
  }
  return isBootstrapping ? NOTHING_TO_DO : restartNext(state, outdated);
}

/**
 * Whether a member that is not ready cannot start, or has not become ready for a while.
 *
 * @param isUpdateFailing The new template was tried and does not start: it may be worse than what the member has.
 */
function staysDown({ pod, report }: Member, isUpdateFailing: boolean, now: string): boolean {
  if (pod === undefined || report?.serving === true) return false;
  if (pod.status?.phase === 'Pending') return true;
  if (isUpdateFailing) return unchangedMs(pod, now) >= NOT_READY_TIMEOUT_MS;
  return isStartBlocked(blockingContainer(pod, SERVER_CONTAINER)) || unchangedMs(pod, now) >= ABSENCE_GRACE_PERIOD_MS;
}

/** Restarts one member that may be serving, if the others can do without it. */
function restartNext(state: ClusterState, outdated: readonly Member[]): DutyResult {
  const { members, operation, takeOver, now } = state;
  const next = nextMember(state, outdated);
  if (next === undefined) return NOTHING_TO_DO;
  // An absent observer may show that the new template fails. Members that are joining or leaving do not hold up the update.
  // Neither do the observers of a voter with a copied volume, which can synchronize only after the voter has its new address.
  const isAwaited = ({ isListed, isVoter }: Member): boolean =>
    isListed && (isVoter || state.leader?.original === undefined);
  const missing = members.filter(
    (member) => (isAwaited(member) || member === next) && (!member.hasLivePod || (member !== next && !member.isInSync)),
  );
  if (missing.length > 0) return waitFor(state, missing);
  const lackOfRoom = explainLackOfRoom(state, next);
  if (lackOfRoom !== undefined) return { report: progress(state, lackOfRoom, 'UpdateBlocked') };
  const objection = objectToRestart(state, next.slot.serverId);
  const reason = objection?.isLasting === true ? 'UpdateBlocked' : 'Updating';
  if (objection !== undefined) return { report: progress(state, `Waiting for ${objection.awaited}`, reason) };
  // Recorded before the first restart: after a crash, the status tells the next operator why a member is absent.
  if (operation !== 'Update') return act(state, `${next.slot.podName} is restarted next`);
  const delay = takeOver && dnsDelay(takeOver, next.slot.podName, now);
  if (delay !== undefined) return act(state, delay);
  if (next.isVoter && !isTurnToRestart(state))
    return act(
      state,
      `${next.slot.podName} is restarted next. The Kubernetes clusters of the ensemble take turns, so that only one member restarts at a time`,
    );
  const successors = ownSuccessors(state.observed, next.slot);
  const steps = deleteIfUnchanged('Pod', next.pod, restarting(state, next));
  return act(
    state,
    `Restarting ${next.slot.podName}`,
    steps.map((step) => Object.assign(step, successors.length > 0 && { successors })),
  );
}

function nextMember({ leader, observed }: ClusterState, outdated: readonly Member[]): Member | undefined {
  // Every other restart would wait for the sick member, and the update may be its cure, such as a higher CPU limit.
  const sick = outdated.find(({ isSick }) => isSick);
  if (sick !== undefined) return sick;
  const next = nextToRestart(outdated, leader);
  const first = next?.isServing === true ? nextWithoutOwnPod(observed, next.slot) : undefined;
  return outdated.find(({ slot }) => slot.podName === first) ?? next;
}

function act(state: ClusterState, detail: string, steps: readonly Step[] = []): DutyResult {
  return { steps, report: progress(state, detail), records: recordsOf(state), occupiesMembers: true };
}

/** Only restarting members block other duties. Scaling may remove a member that stays down. */
function waitFor(state: ClusterState, missing: readonly Member[]): DutyResult {
  const isReturning = missing.every((member) => member.pod !== undefined && !isAbsentForLong(member, state.now));
  const isBlocked = missing.some(({ diagnosis }) => diagnosis !== undefined);
  const report = progress(state, `Waiting for ${listAbsent(missing)}`, isBlocked ? 'UpdateBlocked' : 'Updating');
  return { report, records: recordsOf(state), occupiesMembers: isReturning };
}

/** The status needs no operation while the ensemble is being bootstrapped: its members are not expected to serve yet. */
function recordsOf({ stage }: ClusterState): StatusFields {
  return stage === 'Forming' ? {} : { operation: 'Update' };
}

function progress(state: ClusterState, detail: string, reason: Report['reason'] = 'Updating'): Report {
  const { members } = state;
  const updated = members.filter((member) => hasPod(member) && !member.isOutdated).length;
  return { reason, message: `${updated} of ${members.length} members are updated${tlsPass(state)}. ${detail}` };
}

/** Turning TLS on or off restarts each member several times, which would look like a loop without this. */
function tlsPass({ cluster, ensemble, observed: { pods } }: ClusterState): string {
  const target = targetMode(cluster);
  const pass = pathTo(target).indexOf(ensemble.tlsMode);
  if (pass === 0 || pods.every((pod) => tlsModeOf(pod) === target)) return '';
  return ` (pass ${pass} of ${TLS_MODES.length - 1} to turn TLS ${target === 'Off' ? 'off' : 'on'})`;
}

function replacing(member: Member): PlannedEvent {
  const message = `Replacing ${member.slot.podName}, which does not serve (${notReadyReason(member)}), to match the current manifest`;
  return { type: 'Normal', reason: 'MemberReplaced', message };
}

function restarting({ members, membership }: ClusterState, next: Member): PlannedEvent {
  const updated = members.filter(({ isOutdated }) => !isOutdated).length;
  const role = next.report?.state ?? 'not answering';
  const message = `Restarting ${next.slot.podName} (${role}). ${updated} of ${members.length} members are updated`;
  const voters = membership.voters.length;
  if (!next.isVoter || voters - 1 >= majorityOf(voters)) return { type: 'Normal', reason: 'MemberRestarting', message };
  const outage = 'The ensemble has no quorum without this member, so clients wait until the member is back';
  return { type: 'Warning', reason: 'MemberRestarting', message: `${message}. ${outage}` };
}

/** Whether Kubernetes creates new pods of this role as the manifest asks. */
export function isTemplateCurrent(state: ClusterState, role: MemberRole): boolean {
  const template = observedSet(state.observed, role)?.spec.template;
  if (template === undefined || !hasCurrentTemplate(state, role)) return false;
  return mayBootstrap(template) === (role === 'participant' && state.stage === 'Forming');
}

/** The same, whatever the template does to prepare a volume. */
export function hasCurrentTemplate({ observed, ensemble }: ClusterState, role: MemberRole): boolean {
  const set = observedSet(observed, role);
  if (set === undefined) return false;
  const { template } = set.spec;
  const annotations = template.metadata.annotations ?? {};
  return (
    Object.entries(wantedAnnotations(ensemble, role, set)).every(([key, value]) => annotations[key] === value) &&
    mounts(template.spec, configMap(ensemble).metadata.name) &&
    isObservedByKubernetes(set)
  );
}
