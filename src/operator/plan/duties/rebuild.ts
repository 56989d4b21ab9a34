import { findCondition } from '../../../api/conditions.ts';
import { mayBootstrap } from '../../resources/backup/restore.ts';
import { SELECTED_NODE_ANNOTATION } from '../../resources/names.ts';
import { objectToVolumeLoss } from '../gate/rules.ts';
import type { Observed } from '../model/observed.ts';
import type { Step } from '../model/result.ts';
import { deleteIfUnchanged, isCreatedSince } from '../shared/objects.ts';
import { NOT_READY_TIMEOUT_MS, unchangedMs } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { listAbsent, listPods } from '../state/member-health.ts';
import { isAbsentForLong, majorityOf, type Member } from '../state/members.ts';
import { idsByRole, INITIAL_VERSION, versionNumber } from '../state/membership.ts';
import { hasSameDemands } from '../state/observed-member.ts';
import { isObservedByKubernetes, observedSet } from '../state/stateful-sets.ts';
import { isAmong } from '../state/wanted-members.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from './duty.ts';

/**
 * Replaces the lost, damaged or obsolete volume of a member. The member synchronizes from the leader, and votes only afterwards.
 * That needs a leader and a quorum of other voters in sync: their disks have every acknowledged write. One member at a time.
 */
export function planRebuild(state: ClusterState): DutyResult {
  const { cluster, members, observed } = state;
  if (cluster.spec.hibernated) return NOTHING_TO_DO;
  // A pod on a dead node keeps its claims, and must not hold up the others.
  for (const member of members.filter(({ diagnosis }) => diagnosis?.problem !== 'PodStuckTerminating')) {
    const loss = member.dataLoss ?? misplacedVolume(member, state) ?? obsoleteConfiguration(member, state);
    if (loss !== undefined) return rebuild(member, loss, state);
  }
  // Without a quorum, the report of the outage has more remedies.
  const unreachable = members.find(
    (member) =>
      member.report === undefined &&
      (unreachableClaim(member, observed) !== undefined || occupantOfNode(member, state)?.isServing === true),
  );
  if (unreachable === undefined) return NOTHING_TO_DO;
  // The volume may be intact, so only an administrator may delete it.
  const { podName, serverId } = unreachable.slot;
  const claimName = unreachableClaim(unreachable, observed) ?? unreachable.slot.claimName;
  const occupant = occupantOfNode(unreachable, state)?.slot.podName;
  const claimNames = unreachable.claims.map(({ metadata }) => metadata.name).join(' ');
  const giveUp =
    objectToVolumeLoss(state, [serverId]) !== undefined
      ? ''
      : `, or give up the volume with kubectl delete pvc ${claimNames}. The operator then rebuilds the member from the others`;
  return hold(
    'VolumeUnreachable',
    occupant === undefined
      ? `No node can use the volume ${claimName} of ${podName}. Add a node that can use the volume${giveUp}`
      : `The volume ${claimName} of ${podName} is on the node of ${occupant}, which cannot run both. Free resources there, or correct spec.scheduling${giveUp}`,
  );
}

/** The name of a claim of the member, for its data or its log, that no present node can use. */
export function unreachableClaim({ claims }: Member, { unreachableClaims }: Observed): string | undefined {
  return claims.map(({ metadata }) => metadata.name).find((name) => unreachableClaims.has(name));
}

/** The running voter on the node that holds the volume of a waiting member. One of the two got that node while the other one restarted. */
export function occupantOfNode(member: Member, { voters, observed, now }: ClusterState): Member | undefined {
  const node = observed.nodesOfVolumes?.get(member.slot.podName)?.find(({ holdsVolume }) => holdsVolume);
  if (node === undefined || !findsNoNode(member, now)) return undefined;
  // With other demands, the new template may be what keeps the member from its node.
  const isAlike = (one: Member): boolean => !one.isOutdated || hasSameDemands(one.pod, member.pod);
  return voters.find((one) => one.report !== undefined && isAlike(one) && one.pod?.spec?.nodeName === node.name);
}

function findsNoNode({ pod, diagnosis, isOutdated }: Member, now: string): boolean {
  const isLasting = pod !== undefined && unchangedMs(pod, now) >= NOT_READY_TIMEOUT_MS;
  return isLasting && diagnosis?.problem === 'Unschedulable' && !isOutdated;
}

/**
 * A member that has yet to join takes all data from the leader, so its new volume is worth nothing. That volume must not tie the member
 * to a node on which it cannot run. Only a StorageClass that waits for the scheduler would choose a better place next time.
 */
function misplacedVolume(member: Member, state: ClusterState): string | undefined {
  const { slot, isListed, claim, claims } = member;
  const { cluster, wanted, replacements, membership, now } = state;
  const changingSince = findCondition(cluster.status?.conditions, 'Ready')?.lastTransitionTime ?? now;
  // An older volume was retained on purpose.
  const isNew = isCreatedSince(claim, changingSince);
  const isReturning = replacements.some((one) => one.member === slot.podName && one.phase !== 'Completed');
  const isJoining = membership.isCurrent && !isListed && !isReturning && isAmong(wanted, slot);
  const isTied = claims.some(
    ({ status, metadata }) =>
      status?.capacity !== undefined && metadata.annotations?.[SELECTED_NODE_ANNOTATION] !== undefined,
  );
  const isMisplaced = isJoining && isNew && isTied && findsNoNode(member, now);
  return isMisplaced ? 'it has not joined yet, and no node can run it with its volume' : undefined;
}

/**
 * A server asks only the voters of its stored configuration for the leader. If all of them have left while it was away, it never finds the
 * ensemble. Its data is an earlier state of the same timeline, which a synchronization would replace too.
 */
function obsoleteConfiguration({ slot, report, diagnosis, isVoter }: Member, state: ClusterState): string | undefined {
  const { membership, members, wanted } = state;
  if (report?.serving !== false || diagnosis?.problem !== 'NotReady' || isVoter || !isAmong(wanted, slot))
    return undefined;
  const { configuration, timeline } = report;
  const serving = members.filter(({ isServing }) => isServing);
  const isEarlier =
    configuration.version !== INITIAL_VERSION &&
    versionNumber(configuration) < versionNumber(membership) &&
    serving.some((other) => other.report?.timeline?.id === timeline?.id);
  const informed = new Set([...membership.voters, ...serving.map((other) => other.slot.serverId)]);
  const knowsSome = idsByRole(configuration.servers).voters.some((id) => informed.has(id));
  return membership.isCurrent && isEarlier && !knowsSome
    ? 'all voters that it knows have left the ensemble'
    : undefined;
}

/** Gives a member a new volume, once a quorum of other voters is in sync. @param loss Why, as a clause. */
export function rebuild(member: Member, loss: string, state: ClusterState): DutyResult {
  const { voters, membership, observed, now, takeOver } = state;
  const { podName, claimName, role, serverId } = member.slot;
  if (!membership.isCurrent) {
    const remedy =
      takeOver === undefined || state.stage === 'Moving'
        ? 'Bring another member back. If that is impossible, run kubectl zab recover to see the remaining data'
        : 'Bring the servers of the source back';
    const why =
      membership.voters.length === 1
        ? 'the member is the only voter. Restore its volume, or restore a backup or the archive with kubectl zab restore'
        : `no leader has a quorum. ${remedy}`;
    return hold('RebuildBlocked', `${podName} cannot be rebuilt (${loss}): ${why}`);
  }
  const objection = objectToVolumeLoss(state, [serverId]);
  const restarting = voters.filter((other) => other !== member && !other.isInSync && !isAbsentForLong(other, now));
  if (objection !== undefined || restarting.length > 0) {
    const message = `${podName} will be rebuilt from the others (${loss}). Waiting for ${objection?.awaited ?? listAbsent(restarting)}`;
    return hold(objection === undefined ? 'WaitingToRebuild' : 'RebuildBlocked', message);
  }
  const set = observedSet(observed, role);
  // With the template of the bootstrap, the new pod would start a new ensemble on its empty volume and vote.
  if (set === undefined || mayBootstrap(set.spec.template) || !isObservedByKubernetes(set)) {
    const message = `${podName} will be rebuilt from the others (${loss}). Waiting for Kubernetes to observe the new pod template`;
    return hold('WaitingToRebuild', message);
  }
  const message = `Rebuilding ${podName} from the other members, on a new volume ${claimName}: ${loss}`;
  return {
    steps: replaceVolumes(member, message),
    report: { reason: 'RebuildingMember', message },
    occupiesMembers: true,
  };
}

/** Deletes the claims of a member, and its pod: Kubernetes keeps a deleted claim until the pod is gone. */
export function replaceVolumes({ claim, claims, pod }: Member, message: string): readonly Step[] {
  return [
    ...deleteIfUnchanged('PersistentVolumeClaim', claim, { type: 'Warning', reason: 'RebuildingMember', message }),
    // Snapshots and log are usable only together. If a crash leaves one of them, the server rejects it, and is rebuilt again.
    ...claims.flatMap((one) => (one === claim ? [] : deleteIfUnchanged('PersistentVolumeClaim', one))),
    ...deleteIfUnchanged('Pod', pod),
  ];
}

/** Reports that too few voters have data to ever form a quorum. Those that have are not ready either, and must not be taken for the fault. */
export function checkDataLoss({ voters, membership, hasQuorum }: ClusterState): DutyResult {
  const { lost = [], others = [] } = Object.groupBy(voters, (member) =>
    hasEmptyDisk(member) || member.dataLoss !== undefined ? 'lost' : 'others',
  );
  const count = membership.voters.length;
  if (hasQuorum || lost.length === 0 || count - lost.length >= majorityOf(count)) return NOTHING_TO_DO;
  if (others.length === 0) {
    const message = `The data of all voters are lost. Bring a lost volume back, or restore a backup or the archive with kubectl zab restore`;
    return hold('MajorityLostData', message);
  }
  const claims = others.map(({ slot }) => slot.claimName).join(', ');
  const message =
    `The data of ${listPods(lost)} are lost, and the other voters are not a majority. Do not delete ${claims}: only ${listPods(others)} may ` +
    'still have the data. Bring a lost volume back, or run kubectl zab recover to see how to continue with the remaining data';
  return hold('MajorityLostData', message);
}

/** A voter that starts with an empty disk does not vote until it has synchronized. */
export function hasEmptyDisk({ report }: Member): boolean {
  return report?.voting === false && Number(report.lastZxid) === 0;
}
