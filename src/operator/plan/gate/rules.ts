import { isTerminating, listNames } from '../shared/objects.ts';
import { runningSince } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { foreignVoters, isForeignId, listForeign } from '../state/foreign-servers.ts';
import { listAbsent, listPods } from '../state/member-health.ts';
import { isAbsentForLong, isConnected, majorityOf, type Member } from '../state/members.ts';

/** Why a change has to wait. */
export interface Objection {
  /** Completes "Waiting for". */
  readonly awaited: string;
  /** More than an election or a restart is in the way. */
  readonly isLasting: boolean;
  /** The members that are not in sync, if they are the reason. */
  readonly absent?: readonly Member[];
}

/** The ids of the server that gets a vote, and of the one that loses it. */
export interface VoterChange {
  readonly joining?: number | undefined;
  readonly leaving?: number | undefined;
}

const NO_LEADER: Objection = { awaited: 'a leader with a quorum', isLasting: false };

/** A voter that may be serving restarts only while all other voters are in sync, and are a quorum. */
export function objectToRestart(state: ClusterState, id: number): Objection | undefined {
  const { cluster, membership, members, takeOver } = state;
  const { voters } = membership;
  if (!voters.includes(id)) return undefined;
  const member = members.find(({ slot }) => slot.serverId === id);
  if (member?.losesVolumeWithPod === true && objectToVolumeLoss(state, [id]) !== undefined)
    return permanentVolumes(state);
  const isUp = member ? mayServe(member, state) : takeOver?.oldServers.some((old) => old.id === id && old.isServing);
  if (isUp !== true) return undefined;
  const objection =
    awaitSync(
      state,
      voters.filter((other) => other !== id),
    ) ?? (state.leaderId === undefined ? NO_LEADER : undefined);
  // An ensemble that is meant to have two voters, or has only one, cannot be updated without a pause.
  const isMeant = takeOver !== undefined || cluster.spec.replicas + foreignVoters(membership).length === 2;
  if (objection !== undefined || voters.length !== 2 || isMeant) return objection;
  return { awaited: 'the end of the scaling, because two voters have no quorum while one restarts', isLasting: false };
}

/** A volume is deleted only while a quorum of other voters is in sync: their disks have every acknowledged write. */
export function objectToVolumeLoss(state: ClusterState, ids: readonly number[]): Objection | undefined {
  const { voters, isCurrent } = state.membership;
  if (!isCurrent) return NO_LEADER;
  const others = voters.filter((id) => !ids.includes(id));
  if (others.filter((id) => isInSync(state, id)).length >= majorityOf(voters.length)) return undefined;
  return (
    awaitSync(state, others) ?? { awaited: 'three voters, so that a quorum of others has the data', isLasting: true }
  );
}

/** The remedy for a member whose volume may be what keeps it from a node, as a clause; undefined if the volume must stay. */
export function adviseNewVolume(state: ClusterState, id: number): string | undefined {
  const { claims = [], diagnosis } = state.members.find(({ slot }) => slot.serverId === id) ?? {};
  const isTied = diagnosis?.problem === 'Unschedulable' && claims.some(({ status }) => status?.capacity !== undefined);
  if (!isTied || objectToVolumeLoss(state, [id]) !== undefined) return undefined;
  return `give up its volume with kubectl delete pvc ${claims.map(({ metadata }) => metadata.name).join(' ')}`;
}

/** The voters change only while all that are to stay are in sync, and a quorum of the new voters has volumes that stay. */
export function objectToVoterChange(state: ClusterState, { joining, leaving }: VoterChange): Objection | undefined {
  const { membership, members, wanted, takeOver } = state;
  if (!membership.isCurrent) return NO_LEADER;
  const remaining = membership.voters.filter((id) => id !== leaving);
  const next = joining === undefined ? remaining : [...remaining, joining];
  const own = members.filter(({ slot }) => remaining.includes(slot.serverId));
  // A lost server must block neither direction of a take-over.
  const staying = takeOver
    ? []
    : next.filter((id) => wanted.some(({ serverId }) => serverId === id) || isForeignId(state.cluster, id));
  const inSync = next.filter((id) => isInSync(state, id));
  const absence = awaitSync(state, inSync.length < majorityOf(next.length) ? next : staying);
  if (absence !== undefined) return absence;
  const fleeting = members.filter((one) => one.losesVolumeWithPod && inSync.includes(one.slot.serverId));
  const isEvenExchange = joining !== undefined && !fleeting.some(({ slot }) => slot.serverId === joining);
  if (leaving !== undefined && !isEvenExchange && inSync.length - fleeting.length < majorityOf(next.length))
    return permanentVolumes(state);
  // A member without the current configuration on its disk would use an older one after a restart.
  const late = own.filter(
    (one) => !takeOver && one.isInSync && one.report?.configuration.version !== membership.version,
  );
  return late.length === 0
    ? undefined
    : { awaited: `the current configuration to reach ${listPods(late)}`, isLasting: false };
}

/** A new timeline starts only after every pod has ended. So a serving ensemble is not stopped while one of them may never end. */
export function objectToStop(state: ClusterState): Objection | undefined {
  const { members, setAside, leaderId, isQuorumUnknown, observed } = state;
  // A leader may have followers whose new pods the operator has not seen yet.
  if (leaderId === undefined && !isQuorumUnknown) return undefined;
  const absent = [...members, ...setAside].filter((member) => {
    const { pod, hasLivePod, isPodReady, report } = member;
    if (pod === undefined) return false;
    const isSilent = member.isSilent && !isConnected(member, state);
    const isOnDeadNode =
      observed.unreadyNodes?.has(pod.spec?.nodeName ?? '') ?? (report === undefined && runningSince(pod) !== undefined);
    return !hasLivePod || isSilent || (!isPodReady && isOnDeadNode) || report?.sickness?.cause === 'slowDisk';
  });
  if (absent.length === 0) return undefined;
  return {
    awaited: listAbsent(absent),
    isLasting: absent.some(({ diagnosis, isSick }) => diagnosis !== undefined || isSick),
  };
}

function mayServe(member: Member, state: ClusterState): boolean {
  return member.isPodReady || member.report?.serving === true || isConnected(member, state);
}

function isInSync({ members, absentForeignVoters, leaderId }: ClusterState, id: number): boolean {
  const member = members.find(({ slot }) => slot.serverId === id);
  return member?.isInSync ?? (leaderId !== undefined && !absentForeignVoters.some((voter) => voter.id === id));
}

function awaitSync({ members, absentForeignVoters, now }: ClusterState, ids: readonly number[]): Objection | undefined {
  const absent = members.filter((member) => ids.includes(member.slot.serverId) && !member.isInSync);
  if (absent.length > 0)
    return { awaited: listAbsent(absent), isLasting: absent.some((member) => isAbsentForLong(member, now)), absent };
  const foreign = absentForeignVoters.filter(({ id }) => ids.includes(id));
  return foreign.length === 0 ? undefined : { awaited: listForeign(foreign), isLasting: false };
}

function permanentVolumes(state: ClusterState): Objection {
  return {
    awaited: `enough members with permanent volumes. ${explainTerminatingClaims(state) ?? ''}`,
    isLasting: true,
  };
}

/**
 * Kubernetes keeps a deleted claim until its pod ends, and a deletion cannot be undone. Says which claims those are, and what
 * to do; undefined if there are none. It names one pod, because deleting several together could lose acknowledged writes.
 */
export function explainTerminatingClaims(state: ClusterState): string | undefined {
  const affected = state.members.filter((one) => one.losesVolumeWithPod && one.hasLivePod);
  const dispensable = affected.find(({ slot }) => objectToVolumeLoss(state, [slot.serverId]) === undefined);
  const first = (dispensable ?? affected[0])?.slot;
  if (first === undefined) return undefined;
  const names = listNames(affected.flatMap(({ claims }) => claims.findLast(isTerminating) ?? []));
  const loss =
    affected.length === 1
      ? `Volume claim ${names} was deleted: its data are lost when the pod ends`
      : `Volume claims ${names} were deleted: their data are lost when the pods end`;
  if (dispensable !== undefined)
    return `${loss}. Delete pod ${first.podName} while all members serve. The operator then rebuilds the member from the others`;
  return `${loss}. Take a backup and ${howToGetCopies(state)}, so that other members have the data before the pod ${first.podName} stops`;
}

function howToGetCopies({ cluster, membership }: ClusterState): string {
  if (cluster.spec.replicas < 3) return 'set spec.replicas to 3';
  return membership.voters.length < 3
    ? 'let a third voter join (the condition AtDesiredScale says what it waits for)'
    : 'bring all voters into sync';
}
