import type { Replacement } from '../../../../api/replacement.ts';
import { isSameJson } from '../../../resources/fingerprint.ts';
import { allMemberSlots } from '../../../resources/names.ts';
import type { Report } from '../../model/result.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { isListed } from '../../state/membership.ts';
import { isAmong, replacedPods, wantedSlots } from '../../state/wanted-members.ts';
import { NOTHING_TO_DO, type DutyResult } from '../duty.ts';
import { diagnoseJoin, joinProgress } from '../join-diagnosis.ts';
import { CAUSES, isRequested } from './failure.ts';
import {
  afterReturning,
  afterSetAside,
  deleteStandInVolumes,
  isFullyReplicated,
  repairSetAside,
  type Subject,
} from './set-aside.ts';
import { isRecent, startReplacement } from './start.ts';

/**
 * Replaces a failed member by a stand-in, and takes the member back once it works again.
 *
 * A pod on a node that does not answer may still run. A second pod with its name would have its server id, and the two could complete
 * different quorums. So the pod is left alone: a reconfiguration removes its id, and the stand-in has another one.
 *
 * This duty only keeps the records, from which the wanted members follow. Scaling changes the configuration.
 */
export function planReplacement(state: ClusterState): DutyResult {
  const { cluster, membership, replacements, now } = state;
  if (cluster.spec.hibernated || !membership.isCurrent) return NOTHING_TO_DO;
  const subjects = replacements.flatMap((record) => subjectOf(record, state));
  const next = subjects
    .map((subject) => nextRecord(subject, state))
    .filter((record) => record.phase !== 'Completed' || isRecent(record, now));
  // Scaling waits, because the wanted members are about to change.
  if (!isSameJson(next, cluster.status?.replacements ?? []))
    return { records: { replacements: next }, occupiesMembers: true };
  const inPhase = (phase: Replacement['phase']): Subject[] => subjects.filter(({ record }) => record.phase === phase);
  const start = startReplacement(state);
  if (start.records !== undefined) return start;
  const [replacing] = inPhase('Replacing').toSorted((a, b) => a.slot.serverId - b.slot.serverId);
  const repair = inPhase('SetAside')
    .map((subject) => repairSetAside(subject, state))
    .find(({ steps = [] }) => steps.length > 0);
  // The stand-in may find no node until a member that is set aside has returned. Only the replacement of a failed voter is more urgent.
  if (replacing !== undefined) return { report: progress(replacing, state), ...(isFullyReplicated(state) && repair) };
  const [returning] = isFullyReplicated(state) ? inPhase('Returning') : [];
  return repair ?? { ...start, steps: returning === undefined ? [] : deleteStandInVolumes(returning, state) };
}

function progress({ record, slot }: Subject, state: ClusterState): Report {
  const standIn = state.wanted.find((one) => one.role === slot.role && !isListed(state.membership, one));
  const isReady =
    standIn === undefined || state.members.some((one) => one.isInSync && one.slot.podName === standIn.podName);
  const detail = isReady ? '' : ` by ${standIn.podName}: ${joinProgress(state, [standIn])}`;
  const message = `Replacing ${slot.podName} (${CAUSES[record.cause]})${detail}`;
  return (standIn && diagnoseJoin(standIn, state)) ?? { reason: 'ReplacingMember', message };
}

function subjectOf(record: Replacement, { cluster, members, setAside }: ClusterState): Subject[] {
  const slot = allMemberSlots(cluster).find(({ podName }) => podName === record.member);
  const member = [...members, ...setAside].find((one) => one.slot.podName === record.member);
  // A backup tool may have copied the status from a cluster with another name.
  return slot === undefined ? [] : [{ record, slot, member }];
}

const NEXT_PHASE: Record<Replacement['phase'], (subject: Subject, state: ClusterState) => Replacement['phase']> = {
  Replacing: afterReplacing,
  SetAside: afterSetAside,
  Returning: afterReturning,
  Completed: () => 'Completed',
};

function nextRecord(subject: Subject, state: ClusterState): Replacement {
  const { servingSince = state.now, ...record } = subject.record;
  const phase = NEXT_PHASE[record.phase](subject, state);
  return { ...record, phase, ...(phase === 'SetAside' && subject.member?.isInSync === true && { servingSince }) };
}

/** Until the member has left the configuration, the replacement ends if its reason does. */
function afterReplacing({ record, slot, member }: Subject, state: ClusterState): Replacement['phase'] {
  const { cluster, replacements } = state;
  if (member?.isListed !== true) return 'SetAside';
  const others = replacedPods(replacements).filter((name) => name !== slot.podName);
  const isSurplus = !isAmong(wantedSlots(cluster, others), slot);
  const isDue =
    record.cause !== 'Requested' && cluster.spec.replacement !== undefined && (!member.isPodReady || member.isSick);
  return !isSurplus && (isRequested(member, state) || isDue) ? 'Replacing' : 'Returning';
}
