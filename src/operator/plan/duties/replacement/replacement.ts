import type { Replacement } from '../../../../api/replacement.ts';
import { canonicalJson } from '../../../resources/fingerprint.ts';
import { allMemberSlots } from '../../../resources/names.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { NOTHING_TO_DO, type DutyResult } from '../duty.ts';
import { keptSizes } from '../scaling.ts';
import { afterReturning, afterSetAside, deleteStandInVolumes, isFullyReplicated, repairSetAside } from './set-aside.ts';
import { afterReplacing, passOverStandIn, swapMembers, type Subject } from './stand-in.ts';
import { isRecent, startReplacement } from './start.ts';

/**
 * Replaces a failed member by a stand-in, and takes the member back once it works again.
 *
 * A pod on a node that does not answer may still run. A second pod with its name would have its server id, and the two could complete
 * different quorums. So the pod is left alone: a reconfiguration removes its id, and the stand-in has another one.
 *
 * Each phase is recorded before its steps. Only one member is in the phase Replacing at a time.
 */
export function planReplacement(state: ClusterState): DutyResult {
  const { cluster, membership, now } = state;
  if (cluster.spec.hibernated) return NOTHING_TO_DO;
  const records = cluster.status?.replacements ?? [];
  const subjects = records.flatMap((record) => subjectOf(record, state));
  const next = subjects
    .map((subject) => (membership.isCurrent ? nextRecord(subject, state) : subject.record))
    .filter((record) => record.phase !== 'Completed' || isRecent(record, now));
  if (canonicalJson(next) !== canonicalJson(records))
    return { records: { replacements: next }, sizes: keptSizes(state) };
  const inPhase = (phase: Replacement['phase']): Subject[] => subjects.filter(({ record }) => record.phase === phase);
  const [replacing] = inPhase('Replacing');
  if (replacing !== undefined) return passOverStandIn(replacing, state) ?? swapMembers(replacing, state);
  const start = startReplacement(state, records);
  if (start.records !== undefined) return start;
  const repair = inPhase('SetAside')
    .map((subject) => repairSetAside(subject, state))
    .find(({ steps = [] }) => steps.length > 0);
  const [returning] = isFullyReplicated(state) ? inPhase('Returning') : [];
  return repair ?? { ...start, steps: returning === undefined ? [] : deleteStandInVolumes(returning, state) };
}

function subjectOf(record: Replacement, { cluster, members, setAside }: ClusterState): Subject[] {
  const slot = allMemberSlots(cluster).find(({ podName }) => podName === record.member);
  const member = [...members, ...setAside].find((one) => one.slot.podName === record.member);
  // A backup tool may have copied the status from a cluster with another name.
  return slot === undefined ? [] : [{ record, slot, member }];
}

function nextRecord(subject: Subject, state: ClusterState): Replacement {
  const { servingSince = state.now, ...record } = subject.record;
  const phase = nextPhase(subject, state);
  return { ...record, phase, ...(phase === 'SetAside' && subject.member?.isInSync === true && { servingSince }) };
}

function nextPhase(subject: Subject, state: ClusterState): Replacement['phase'] {
  switch (subject.record.phase) {
    case 'Replacing':
      return afterReplacing(subject, state);
    case 'SetAside':
      return afterSetAside(subject, state);
    case 'Returning':
      return afterReturning(subject, state);
    case 'Completed':
      return 'Completed';
  }
}
