import { findCondition } from '../../../api/conditions.ts';
import { allMemberSlots, memberSlots, serverLine, type MemberRole, type MemberSlot } from '../../resources/names.ts';
import { objectToRestart, objectToVoterChange, type Objection } from '../gate/rules.ts';
import type { PlannedEvent, Report } from '../model/result.ts';
import { describeWithOwner } from '../shared/ownership.ts';
import type { ClusterState, StateIn } from '../state/cluster-state.ts';
import { listForeign } from '../state/foreign-servers.ts';
import { listRemaining, notReadyReason, outdatedMembers } from '../state/member-health.ts';
import { isAbsentForLong, isConnected, type Member } from '../state/members.ts';
import { isListed } from '../state/membership.ts';
import { isObservedByKubernetes, observedSet } from '../state/stateful-sets.ts';
import { isAmong, replacedPods, wantedSlots } from '../state/wanted-members.ts';
import { hold, NOTHING_TO_DO, type DutyResult, type StatusFields } from './duty.ts';
import { diagnoseJoin, joinProgress, undoScaling } from './join-diagnosis.ts';
import { reconfigure, type Change } from './reconfiguration.ts';
import { deleteRetiredClaims } from './retired-claims.ts';
import { withoutRivals } from './rival-pods.ts';

/** The next change for one role. */
interface RoleDecision {
  /** The members that are not listed yet, and get a pod. */
  readonly starting?: readonly MemberSlot[];
  readonly change?: Change;
  readonly report?: Report | undefined;
}

/**
 * Brings the configuration to the wanted members, for scaling and for replacements alike. A pod synchronizes without a vote
 * before it joins, and leaves before it ends. A member that takes the place of another does so in one reconfiguration, so the
 * number of voters never dips. Everything follows from what is observed, so it does not matter where an operator stopped.
 *
 * Without a leader that reports the configuration, no pod that has run is removed: silence is no reason to shrink.
 */
export function planScaling(state: ClusterState): DutyResult {
  const { cluster, membership, currentSizes, requiredSizes, wanted } = state;
  const hasWantedCount =
    isAsManyAsWanted(state, 'participant', membership.voters) &&
    isAsManyAsWanted(state, 'observer', membership.observers);
  if (cluster.spec.hibernated || !membership.isCurrent) {
    const isAtScale = hasWantedCount && wanted.every((slot) => isListed(membership, slot));
    const sizes = withoutRivals(state, (role) => Math.max(currentSizes[role], requiredSizes[role]));
    return isAtScale || cluster.spec.hibernated ? { sizes } : { sizes, report: waitForLeader(state) };
  }
  const next = { participant: decide(state, 'participant'), observer: decide(state, 'observer') };
  const sizes = withoutRivals(state, (role) =>
    Math.max(
      requiredSizes[role],
      ...[...(next[role].starting ?? []), ...heldSlots(state, role)].map(({ index }) => index + 1),
    ),
  );
  const change = next.participant.change ?? next.observer.change;
  const report = next.participant.report ?? next.observer.report;
  // A replacement reports its own progress, and leaves the scale as it is.
  const isReplacing = hasWantedCount && state.replacements.some(({ phase }) => phase === 'Replacing');
  return {
    sizes,
    steps: [...deleteRetiredClaims(state, sizes), ...(change === undefined ? [] : reconfigure(state, change))],
    report: isReplacing && report?.reason === 'ChangingMembership' ? undefined : report,
  };
}

function isAsManyAsWanted({ wanted, foreignServers }: ClusterState, role: MemberRole, ids: readonly number[]): boolean {
  const own = ids.filter((id) => !foreignServers.some((server) => server.id === id));
  return own.length === wanted.filter((slot) => slot.role === role).length;
}

/** A member that is set aside keeps its pod, and so its volume, also while no member above it is listed. Only a smaller manifest ends that. */
function heldSlots({ cluster, replacements, currentSizes }: ClusterState, role: MemberRole): readonly MemberSlot[] {
  const replaced = replacedPods(replacements);
  return wantedSlots(cluster, []).filter(
    (slot) => slot.role === role && slot.index < currentSizes[role] && replaced.includes(slot.podName),
  );
}

/** Reports a change of `spec.replicas` that has to wait for the bootstrap. */
export function postponeScaling({ cluster: { spec }, latch }: StateIn<'Forming'>): DutyResult {
  if (spec.replicas === latch.replicas) return NOTHING_TO_DO;
  const message =
    `The ensemble is being formed with ${latch.replicas} voters. The operator scales the ensemble to ${spec.replicas} afterwards. If the ensemble cannot be formed, ` +
    `the bootstrap is retried with ${spec.replicas} voters`;
  return hold('WaitingForBootstrap', message);
}

/** The configuration that the leader reports. Without a leader, the last one stays in the status. */
export function membershipStatus({ membership: { isCurrent, ...membership } }: ClusterState): StatusFields {
  return isCurrent ? { membership } : {};
}

function waitForLeader(state: ClusterState): Report {
  const { cluster, leader, hasQuorum, membership, members, foreignServers } = state;
  if (!members.some((member) => member.isListed)) {
    const message = `Waiting until the first member has synchronized with ${listForeign(foreignServers)}`;
    const [blocked] = memberSlots(cluster, { participant: 1, observer: 0 }).flatMap(
      (slot) => diagnoseJoin(slot, state) ?? [],
    );
    return blocked ?? { reason: 'JoiningEnsemble', message };
  }
  const reported = leader?.report?.configuration.version;
  const message =
    hasQuorum && reported !== undefined && reported !== membership.version
      ? `Waiting for a leader with the newest configuration (version ${membership.version}). The leader ${leader?.slot.podName} has version ${reported}`
      : 'Waiting for a leader with a quorum, because only a leader can add or remove members';
  return changing(message);
}

function decide(state: ClusterState, role: MemberRole): RoleDecision {
  const { cluster, members, membership, currentSizes, wanted, foreignObserverSet } = state;
  const missing = wanted.filter((slot) => slot.role === role && !isListed(membership, slot));
  // One that is absent anyway leaves first, and then from the last to the first.
  const presence = (member: Member): number => Number(member.isInSync) + Number(isConnected(member, state));
  const [surplus] = members
    .filter((member) => member.slot.role === role && member.isListed && !isAmong(wanted, member.slot))
    .toSorted((a, b) => presence(a) - presence(b) || b.slot.index - a.slot.index);
  // A new timeline lists the pods without a vote as observers, because a server must be in its own zoo.cfg.
  const stray = allMemberSlots(cluster).find(
    (slot) => slot.role === 'participant' && membership.observers.includes(slot.serverId),
  );
  if (stray !== undefined)
    return {
      starting: missing.filter(({ index }) => index < currentSizes[role]),
      change: { leaving: stray.serverId },
      report: changing(`Removing observer ${stray.podName} from the ensemble`),
    };
  if (missing.length === 0)
    return surplus === undefined ? { report: waitForShrinking(state, role) } : exchange(state, undefined, surplus);
  if (role === 'observer' && foreignObserverSet !== undefined) {
    const message = `No observer can run: ${describeWithOwner(foreignObserverSet)} already exists and does not belong to this cluster. Set spec.observers.replicas to 0, or create this cluster again under another name. The voters are not affected`;
    return hold('NameConflict', message);
  }

  // Observers are part of no quorum, so all new ones start together.
  const joiners = role === 'observer' ? missing : missing.slice(0, 1);
  const { started = [], unstarted = [] } = Object.groupBy(joiners, ({ index }) =>
    index < currentSizes[role] ? 'started' : 'unstarted',
  );
  const what = `Adding ${joiners.map(({ podName }) => podName).join(', ')}`;
  const ready = members.find(({ slot, isInSync }) => isInSync && isAmong(started, slot));
  // The only voter leaves after its successor has joined, so that both configurations share a voter.
  const leaver = role === 'participant' && membership.voters.length === 1 ? undefined : surplus;
  if (ready !== undefined) return { starting: started, ...exchange(state, ready.slot, leaver) };
  const obstacle =
    awaitUpdate(state, what, surplus) ??
    awaitOwnAddress(state, what) ??
    (role === 'participant' && surplus === undefined
      ? reportOf(state, what, objectToVoterChange(state, {}))
      : undefined) ??
    unstarted.flatMap((slot) => leftoverVolume(state, slot) ?? [])[0];
  // A pod that exists keeps synchronizing, whatever the others do meanwhile.
  if (obstacle !== undefined) return { starting: started, report: obstacle };
  const [blocked] = started.flatMap((slot) => diagnoseJoin(slot, state) ?? []);
  return { starting: joiners, report: blocked ?? changing(`${what}: ${joinProgress(state, joiners)}`) };
}

/** Adds a member that is in sync, removes one, or does both at once. */
function exchange(state: ClusterState, joiner: MemberSlot | undefined, leaver: Member | undefined): RoleDecision {
  const isVote = (joiner ?? leaver?.slot)?.role === 'participant';
  const removal = `Removing ${isVote ? '' : 'observer '}${leaver?.slot.podName} from the ensemble`;
  const what = joiner === undefined ? removal : `Adding ${joiner.podName}`;
  const ids = { joining: joiner?.serverId, leaving: leaver?.slot.serverId };
  const obstacle =
    (isVote ? reportOf(state, what, objectToVoterChange(state, ids)) : undefined) ?? awaitUpdate(state, what, leaver);
  if (obstacle !== undefined) return { report: obstacle };
  const voters = state.membership.voters.length + (joiner ? 1 : 0) - (leaver ? 1 : 0);
  const announce: PlannedEvent[] = [];
  if (leaver !== undefined) {
    const why = leaver.isInSync ? '' : `, which is absent (${notReadyReason(leaver)})`;
    const message = `${removal}${why}${isVote ? `. ${voters} voters remain` : ''}`;
    announce.push({ type: 'Normal', reason: 'MemberLeaving', message });
  }
  if (joiner !== undefined) {
    const message = `${joiner.podName} has synchronized and becomes ${isVote ? `a voter. The ensemble has ${voters} voters` : 'an observer'}`;
    announce.push({ type: 'Normal', reason: 'MemberJoining', message });
  }
  const change = {
    ...(joiner && { joining: serverLine(joiner) }),
    ...(leaver && { leaving: leaver.slot.serverId }),
    announce,
  };
  return { change, report: changing(joiner === undefined ? what : `${what} to the configuration`) };
}

/** An update goes first, because a member without the current password would reject a reconfiguration. But the update may wait for this change. */
function awaitUpdate(state: ClusterState, what: string, leaver: Member | undefined): Report | undefined {
  const staysDown =
    leaver !== undefined && !leaver.isInSync && (leaver.diagnosis !== undefined || isAbsentForLong(leaver, state.now));
  const canRestart = ({ slot }: Member): boolean => {
    const objection = objectToRestart(state, slot.serverId);
    return objection === undefined || (objection.absent !== undefined && !objection.isLasting);
  };
  const isUpdating = state.pendingUpdate === undefined && outdatedMembers(state).some(canRestart);
  // The update waits for an observer without a node, which only this change may free.
  const isStuck = state.members.some((one) => one.isListed && !one.isVoter && one.lacksNode);
  return isUpdating && !staysDown && !isStuck ? changing(`${what}: waiting for the update of the members`) : undefined;
}

/** A new member stores the configuration of the leader. With the address of the original in it, that member would be a copy too. */
function awaitOwnAddress({ leader }: ClusterState, what: string): Report | undefined {
  return leader?.original === undefined
    ? undefined
    : changing(`${what}: waiting for the new address of ${leader.slot.podName}`);
}

/** A short absence only delays the change. A long one needs an administrator. */
function reportOf(state: ClusterState, what: string, objection: Objection | undefined): Report | undefined {
  if (objection === undefined) return undefined;
  const { awaited, isLasting, absent } = objection;
  if (!isLasting) return changing(`${what}: waiting for ${awaited}`);
  const remedy = ['Bring these members back', undoScaling(state) ?? []].flat().join(', or ');
  const why =
    absent === undefined ? `until there are ${awaited}` : `while other members are not in sync: ${awaited}. ${remedy}`;
  return { reason: 'QuorumEndangered', message: `${what} would endanger the quorum ${why}` };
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
  const wasScaling = findCondition(cluster.status?.conditions, 'AtDesiredScale')?.status === 'False';
  const mayGrow = set.spec.replicas > requiredSizes[role] || (wasScaling && !isObservedByKubernetes(set));
  return mayGrow ? changing(`Waiting until Kubernetes has resized the StatefulSet ${set.metadata.name}`) : undefined;
}

/** A volume that must be deleted before a new member may start: a StatefulSet uses any claim that has the right name. */
function leftoverVolume({ cluster, observed }: ClusterState, { claimName, podName }: MemberSlot): Report | undefined {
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

function changing(message: string): Report {
  return { reason: 'ChangingMembership', message };
}
