import type { StatefulSet } from '../../resources/kubernetes.ts';
import { memberSlots, serverLine, type MemberRole, type MemberSlot, type SetSizes } from '../../resources/names.ts';
import type { PlannedEvent, Report } from '../model/report.ts';
import { describeWithOwner } from '../shared/name-conflict.ts';
import type { ClusterState, StateIn } from '../state/cluster-state.ts';
import { isAbsentForLong, listAbsent, listPods, listRemaining, notReadyReason } from '../state/member-health.ts';
import { majorityOf, type Member } from '../state/members.ts';
import { isListed } from '../state/membership.ts';
import { isObservedByKubernetes, observedSet } from '../state/stateful-sets.ts';
import { isAmong, wantedSlots } from '../state/wanted-members.ts';
import { NOTHING_TO_DO, type DutyResult, type StatusFields } from './duty.ts';
import { diagnoseJoin } from './join-diagnosis.ts';
import { deleteRetiredClaims } from './retired-claims.ts';
import { canLosePod, removalBlocker } from './terminating-claims.ts';
import { listForeign } from '../state/foreign-servers.ts';
import { reconfigure, type Change } from './reconfiguration.ts';

/** The next change for one role. */
interface RoleDecision {
  /** How many pods its StatefulSet is to have. */
  readonly size: number;
  readonly change?: Change;
  readonly report?: Report | undefined;
}

/**
 * Brings the ensemble to the members that the manifest asks for, one at a time and by reconfiguration. Joining: a pod starts and
 * synchronizes without a vote, then it is added to the configuration. Leaving: the member is removed from the configuration before its pod
 * ends. Everything follows from what is observed, so it does not matter where an operator stopped.
 *
 * Without a leader that reports the configuration, no pod is removed: silence is no reason to shrink.
 */
export function planScaling(state: ClusterState): DutyResult {
  const { cluster, membership } = state;
  const kept = keptSizes(state);
  if (cluster.spec.hibernated) return { sizes: kept };
  // The replacement changes the configuration and the sizes meanwhile.
  const replacing = cluster.status?.replacements?.find(({ phase }) => phase === 'Replacing');
  if (replacing !== undefined) {
    const { replicas, observers } = cluster.spec;
    const isAtScale = membership.voters.length === replicas && membership.observers.length === observers.replicas;
    return isAtScale ? NOTHING_TO_DO : { report: changing(`Waiting for the replacement of ${replacing.member}`) };
  }
  if (!membership.isCurrent) {
    const wanted = [...wantedSlots(cluster, 'participant'), ...wantedSlots(cluster, 'observer')];
    const { voters, observers: observing } = membership;
    const isAtScale =
      wanted.every((slot) => isListed(membership, slot)) &&
      wanted.length === voters.length + observing.length - state.foreignServers.length;
    return isAtScale ? { sizes: kept } : { sizes: kept, report: waitForLeader(state) };
  }

  const voter = nextVoter(state);
  const observer = nextObserver(state);
  const sizes = { participant: voter.size, observer: observer.size };
  const change = voter.change ?? observer.change;
  return {
    sizes,
    steps: [...deleteRetiredClaims(state, sizes), ...(change === undefined ? [] : reconfigure(state, change))],
    report: voter.report ?? observer.report,
  };
}

/** The sizes at which no pod is removed, and every listed member has one. */
export function keptSizes({ currentSizes, requiredSizes }: ClusterState): SetSizes {
  return {
    participant: Math.max(currentSizes.participant, requiredSizes.participant),
    observer: Math.max(currentSizes.observer, requiredSizes.observer),
  };
}

/** Reports a change of `spec.replicas` that has to wait for the bootstrap. */
export function postponeScaling({ cluster: { spec }, latch }: StateIn<'Forming'>): DutyResult {
  if (spec.replicas === latch.replicas) return NOTHING_TO_DO;
  const message =
    `The ensemble is being formed with ${latch.replicas} voters. The operator scales the ensemble to ${spec.replicas} afterwards. If the ensemble cannot be formed, ` +
    `the bootstrap is retried with ${spec.replicas} voters`;
  return { report: { reason: 'WaitingForBootstrap', message } };
}

/** The configuration that the leader reports. Without a leader, the last one stays in the status. */
export function membershipStatus({ membership: { isCurrent, ...membership } }: ClusterState): StatusFields {
  return isCurrent ? { membership } : {};
}

function waitForLeader(state: ClusterState): Report {
  const { cluster, leader, hasQuorum, membership, members, foreignServers } = state;
  if (!members.some((member) => member.isListed)) {
    const message = `Waiting until the first member has synchronized with ${listForeign(foreignServers)}`;
    const first = memberSlots(cluster, { participant: 1, observer: 0 });
    return firstReport(first, (slot) => diagnoseJoin(slot, state)) ?? { reason: 'JoiningEnsemble', message };
  }
  const reported = leader?.report?.configuration.version;
  const message =
    hasQuorum && reported !== undefined && reported !== membership.version
      ? `Waiting for a leader with the newest configuration (version ${membership.version}). The leader ${leader?.slot.podName} has version ${reported}`
      : 'Waiting for a leader with a quorum, because only a leader can add or remove members';
  return changing(message);
}

/** Adds the next missing voter, or removes the next surplus one. */
function nextVoter(state: ClusterState): RoleDecision {
  const { cluster, members, membership, requiredSizes } = state;
  const wanted = wantedSlots(cluster, 'participant');
  const size = requiredSizes.participant;
  const joiner = wanted.find(({ serverId }) => !membership.voters.includes(serverId));
  const surplus = members.filter(({ isVoter, slot }) => isVoter && !isAmong(wanted, slot));
  if (joiner !== undefined) {
    // No voter is added while one is absent. So a stand-in that has failed leaves before its member gets the place back.
    const failed = surplus.filter((member) => isAbsentForLong(member, state.now));
    const isReady = members.some(({ slot, isInSync }) => isInSync && slot.podName === joiner.podName);
    if (failed.length === 0 || !isReady) return addVoter(state, joiner);
    return { size: Math.max(size, joiner.index + 1), ...removeVoter(state, failed) };
  }
  if (surplus.length > 0) return { size, ...removeVoter(state, surplus) };
  return { size, report: waitForShrinking(state, 'participant') };
}

/** Starts the pod of a new voter, and adds it to the configuration once it has synchronized. */
function addVoter(state: ClusterState, joiner: MemberSlot): RoleDecision {
  const { currentSizes, requiredSizes, members, membership } = state;
  const hasSlot = joiner.index < currentSizes.participant;
  const grown = Math.max(requiredSizes.participant, joiner.index + 1);
  const what = `Adding ${joiner.podName}`;
  const obstacle = additionObstacle(state, what) ?? (hasSlot ? undefined : leftoverVolume(state, joiner));
  // A pod that exists keeps synchronizing, whatever the others do meanwhile.
  if (obstacle !== undefined) return { size: hasSlot ? grown : requiredSizes.participant, report: obstacle };
  const blocked = hasSlot ? diagnoseJoin(joiner, state) : undefined;
  if (blocked !== undefined) return { size: grown, report: blocked };
  const member = members.find(({ slot }) => slot.podName === joiner.podName);
  if (!hasSlot || member === undefined) {
    return { size: grown, report: changing(`${what}: its pod starts and synchronizes without a vote`) };
  }
  if (!member.isInSync) {
    return { size: grown, report: changing(`${what}: waiting until it has synchronized (${notReadyReason(member)})`) };
  }
  const message = `${joiner.podName} has synchronized and becomes a voter. The ensemble has ${membership.voters.length + 1} voters`;
  return {
    size: grown,
    change: { joining: serverLine(joiner), announce: event('MemberJoining', message) },
    report: changing(`${what} to the configuration`),
  };
}

/**
 * Removes one voter: first one that is absent anyway, then from the last to the first. Every remaining voter must be in sync, so that all
 * acknowledged writes are on enough disks afterwards.
 */
function removeVoter(state: ClusterState, surplus: readonly Member[]): Omit<RoleDecision, 'size'> {
  const { members } = state;
  const [next] = surplus.toSorted((a, b) => Number(a.isInSync) - Number(b.isInSync) || b.slot.index - a.slot.index);
  if (next === undefined) return {};
  const what = `Removing ${next.slot.podName} from the ensemble`;
  const absent = members.filter((member) => member.isVoter && !member.isInSync && !surplus.includes(member));
  if (absent.length > 0) return { report: quorumEndangered(state, what, absent) };
  const remaining = members.filter((member) => member.isVoter && member !== next);
  const inSync = remaining.filter(({ isInSync }) => isInSync);
  if (inSync.length < majorityOf(remaining.length)) {
    const missing = remaining.filter(({ isInSync }) => !isInSync);
    return { report: quorumEndangered(state, what, missing) };
  }
  const report =
    waitForForeignVoters(state, what) ??
    removalBlocker(what, remaining, state) ??
    outdatedConfiguration(state, what, inSync);
  if (report !== undefined) return { report };
  // Removing a member that the update is just restarting could leave two voters, and each further restart would cost the quorum.
  const staysDown = !next.isInSync && (next.diagnosis !== undefined || isAbsentForLong(next, state.now));
  if (isUpdating(state) && !staysDown) return { report: changing(`${what}: waiting for the update of the members`) };
  const why = next.isInSync ? '' : `, which is absent (${notReadyReason(next)})`;
  const message = `${what}${why}. ${state.membership.voters.length - 1} voters remain`;
  return {
    change: { leaving: next.slot.serverId, announce: event('MemberLeaving', message) },
    report: changing(what),
  };
}

/** Observers are part of no quorum: all new ones start together, and any of them may leave. */
function nextObserver(state: ClusterState): RoleDecision {
  const { cluster, members, membership, currentSizes, requiredSizes } = state;
  const wanted = wantedSlots(cluster, 'observer');
  const wantedSize = (wanted.at(-1)?.index ?? -1) + 1;
  const { observers } = membership;
  const size = Math.max(requiredSizes.observer, Math.min(currentSizes.observer, wantedSize));
  const leaver = members
    .filter(({ slot }) => observers.includes(slot.serverId) && !isAmong(wanted, slot))
    .toSorted((a, b) => b.slot.index - a.slot.index)[0];
  if (leaver !== undefined) {
    const message = `Removing observer ${leaver.slot.podName} from the ensemble`;
    return {
      size,
      change: { leaving: leaver.slot.serverId, announce: event('MemberLeaving', message) },
      report: changing(message),
    };
  }
  if (state.foreignObserverSet !== undefined && wanted.length > 0) {
    return { size: requiredSizes.observer, report: observersBlocked(state.foreignObserverSet) };
  }
  const joiners = wanted.filter(({ serverId }) => !observers.includes(serverId));
  if (joiners.length === 0) {
    return { size: requiredSizes.observer, report: waitForShrinking(state, 'observer') };
  }
  const what = `Adding ${joiners.map(({ podName }) => podName).join(', ')}`;
  if (isUpdating(state)) return { size, report: changing(`${what}: waiting for the update of the members`) };
  const leftover = firstReport(joiners, (slot) =>
    slot.index >= currentSizes.observer ? leftoverVolume(state, slot) : undefined,
  );
  if (leftover !== undefined) return { size, report: leftover };
  const grown = Math.max(size, wantedSize);
  const ready = members.find(
    ({ slot, isInSync }) => isInSync && joiners.some(({ podName }) => podName === slot.podName),
  );
  if (ready === undefined) {
    const blocked = firstReport(joiners, (slot) => diagnoseJoin(slot, state));
    const who = joiners.length === 1 ? 'it has' : 'they have';
    return { size: grown, report: blocked ?? changing(`${what}: waiting until ${who} synchronized`) };
  }
  const message = `${ready.slot.podName} has synchronized and becomes an observer`;
  return {
    size: grown,
    change: { joining: serverLine(ready.slot), announce: event('MemberJoining', message) },
    report: changing(what),
  };
}

/** A foreign StatefulSet has the name that the observers need. The voters are not affected. */
function observersBlocked(set: StatefulSet): Report {
  const message =
    `No observer can run: ${describeWithOwner(set)} already exists and does not belong to this cluster. Set spec.observers.replicas ` +
    'to 0, or create this cluster again under another name. The voters are not affected';
  return { reason: 'NameConflict', message };
}

function firstReport(
  slots: readonly MemberSlot[],
  check: (slot: MemberSlot) => Report | undefined,
): Report | undefined {
  for (const slot of slots) {
    const report = check(slot);
    if (report !== undefined) return report;
  }
  return undefined;
}

/** Pods of former members that still exist, or that Kubernetes may still create because it acts on a larger StatefulSet. */
function waitForShrinking(state: ClusterState, role: MemberRole): Report | undefined {
  const { cluster, members, observed, requiredSizes } = state;
  const former = members.filter((member) => member.slot.role === role && !member.isListed);
  if (former.length > 0)
    return changing(`Waiting for the pods of former members to terminate: ${listRemaining(former)}`);
  const set = observedSet(observed, role);
  if (set === undefined) return undefined;
  // Otherwise, a generation that Kubernetes has not seen yet is an update of the template.
  const wasScaling = cluster.status?.conditions?.some(
    ({ type, status }) => type === 'AtDesiredScale' && status === 'False',
  );
  const mayGrow = set.spec.replicas > requiredSizes[role] || (wasScaling === true && !isObservedByKubernetes(set));
  return mayGrow ? changing(`Waiting until Kubernetes has resized the StatefulSet ${set.metadata.name}`) : undefined;
}

/** Members that an update can still restart. They go first: one without the current password would reject a reconfiguration. */
function isUpdating(state: ClusterState): boolean {
  if (state.pendingUpdate !== undefined) return false;
  return state.members.some((member) => member.isOutdated && canLosePod(member, state));
}

/** Why no voter may be added now; undefined if one may. */
function additionObstacle(state: ClusterState, what: string): Report | undefined {
  if (isUpdating(state)) return changing(`${what}: waiting for the update of the members`);
  const voters = state.members.filter(({ isVoter }) => isVoter);
  const absent = voters.filter(({ isInSync }) => !isInSync);
  if (absent.length > 0) return quorumEndangered(state, what, absent);
  return waitForForeignVoters(state, what) ?? outdatedConfiguration(state, what, voters);
}

function waitForForeignVoters({ absentForeignVoters: absent }: ClusterState, what: string): Report | undefined {
  return absent.length === 0 ? undefined : changing(`${what}: waiting for ${listForeign(absent)}`);
}

/** A short absence only delays the change. A long one needs an administrator. */
function quorumEndangered(state: ClusterState, what: string, absent: readonly Member[]): Report {
  const { now, members, cluster } = state;
  if (!absent.some((member) => isAbsentForLong(member, now)))
    return changing(`${what}: waiting for ${listAbsent(absent)}`);
  const { length } = members.filter(({ isVoter }) => isVoter);
  const undo = length % 2 === 1 && length !== cluster.spec.replicas ? `, or set spec.replicas back to ${length}` : '';
  const message = `${what} would endanger the quorum while other members are not in sync: ${listAbsent(absent)}. Bring these members back${undo}`;
  return { reason: 'QuorumEndangered', message };
}

/** A volume that must be deleted before a new member may start: a StatefulSet uses any claim that has the right name. */
export function leftoverVolume(
  { cluster, observed }: ClusterState,
  { claimName, podName }: MemberSlot,
): Report | undefined {
  if (observed.foreignClaims?.has(claimName) === true) {
    const message =
      `${podName} cannot be added: its volume would be ${claimName}, which exists and was not created for this cluster. Delete that volume ` +
      'if its data are not needed, or create this cluster again under another name';
    return { reason: 'NameConflict', message };
  }
  const claim = observed.claims.find(({ metadata }) => metadata.name === claimName);
  const isObsolete = claim?.metadata.deletionTimestamp !== undefined || cluster.spec.storage.whenScaled === 'Delete';
  if (claim === undefined || !isObsolete) return undefined;
  return changing(
    `Adding ${podName}: waiting for the volume ${claimName} of a former member to be deleted. Run kubectl describe pvc to see which pod still uses the volume`,
  );
}

/**
 * A member without the current configuration on its disk would use an older one after a restart, alone or with others. So all members must
 * have it before the next change.
 */
export function outdatedConfiguration(
  { membership }: ClusterState,
  what: string,
  members: readonly Member[],
): Report | undefined {
  const late = members.filter(({ report }) => report?.configuration.version !== membership.version);
  return late.length === 0
    ? undefined
    : changing(`${what}: waiting for the current configuration to reach ${listPods(late)}`);
}

function event(reason: 'MemberJoining' | 'MemberLeaving', message: string): PlannedEvent {
  return { type: 'Normal', reason, message };
}

function changing(message: string): Report {
  return { reason: 'ChangingMembership', message };
}
