import { PORTS } from '../../../api/ports.ts';
import { explainSickness } from '../../../common/sickness.ts';
import type { Report } from '../model/result.ts';
import { isTerminating } from '../shared/objects.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import {
  absentMembers,
  firstFailure,
  listAbsent,
  listPods,
  spreadAdvice,
  unexpectedlyAbsent,
} from '../state/member-health.ts';
import { wasEmpty, type Member } from '../state/members.ts';
import { diagnoseTls } from '../state/tls-failures.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from './duty.ts';
import { mixedTimelines } from './mixed-timelines.ts';
import { hasEmptyDisk, occupantOfNode } from './rebuild.ts';
import { replacementOutlook } from './replacement/start.ts';

/** No member is changed while the operator cannot tell whether the ensemble serves. */
export function checkReachability(state: ClusterState): DutyResult {
  return state.isQuorumUnknown ? { report: unreachableMembers(state), occupiesMembers: true } : NOTHING_TO_DO;
}

/** Why it is unknown whether the ensemble serves. */
export function unreachableMembers(state: ClusterState): Report {
  const remedy = diagnoseTls(state)?.message ?? "If this lasts, check the operator's CPU and its network to the pods";
  const silent = state.members.filter(({ isSilent }) => isSilent);
  const why = state.takeOver
    ? 'some servers are ready, but none answers the operator as the leader'
    : `Kubernetes counts ${listPods(silent)} as ready, but the operator gets no answer at port ${PORTS.admin}`;
  const message = `It is unknown whether clients are served: ${why}. The operator changes no member meanwhile. ${remedy}`;
  return { reason: 'MembersUnreachable', message };
}

/** Reports members that should serve and do not, unless the operator itself has just stopped them. */
export function checkReadiness(state: ClusterState): DutyResult {
  const { cluster, hasQuorum, isHibernated, members } = state;
  if (isHibernated || isTerminating(cluster)) return NOTHING_TO_DO;
  const outage = hasQuorum || state.isQuorumUnknown ? '' : 'The ensemble has no quorum: clients are not served. ';
  const absent = absentMembers(members);
  const mixed = absent.length === 0 ? undefined : mixedTimelines(state);
  const failed = firstFailure(absent);
  if (mixed !== undefined) return hold(failed?.reason ?? 'MembersNotReady', outage + mixed);
  if (failed !== undefined) {
    const { member, podName, reason, why } = failed;
    return hold(
      reason,
      `${outage}${podName} is not ready: ${why}${replacementOutlook(member, state)}${spreadAdvice(state)}${listOthers(absent, member)}${outage && lastResort(state)}`,
    );
  }
  // Also during an update or scaling: the operator has not caused it.
  const sick = absent.find(({ isSick }) => isSick);
  if (sick?.report?.sickness !== undefined) {
    const { symptom, reaction, remedy } = explainSickness(sick.report.sickness.cause);
    const message = `${outage}${sick.slot.podName} is sick: ${symptom}. ${reaction}. ${remedy}${replacementOutlook(sick, state)}${listOthers(absent, sick)}`;
    return hold('MemberSick', message);
  }
  if (unexpectedlyAbsent(state).length === 0) return NOTHING_TO_DO;
  return hold('MembersNotReady', `${outage}Waiting for members to return: ${listAbsent(absent)}`);
}

/** Reports a pod that cannot end. Whatever waits for the pod or for its volume, such as scaling or a deletion, needs a person. */
export function checkStuckPods({ cluster, members, setAside }: ClusterState): DutyResult {
  const awaited = isTerminating(cluster) ? [...members, ...setAside] : members;
  const stuck = firstFailure(awaited.filter(({ diagnosis }) => diagnosis?.problem === 'PodStuckTerminating'));
  return stuck === undefined ? NOTHING_TO_DO : hold(stuck.reason, `${stuck.podName} is still there: ${stuck.why}`);
}

/** No repair may bring the quorum back: a voter that cannot start may be empty too, and no further node helps one whose node is taken. */
function lastResort(state: ClusterState): string {
  const { cluster, voters } = state;
  const empty = listPods(voters.filter((one) => (one.report ? hasEmptyDisk(one) : wasEmpty(cluster, one))));
  const displaced = listPods(voters.filter((one) => occupantOfNode(one, state) !== undefined));
  const obstacles = [
    empty && `. There are no data on ${empty}`,
    displaced && `. The volumes of ${displaced} are on the nodes of other voters`,
  ].join('');
  return obstacles && `${obstacles}. If no other member can return, run kubectl zab recover`;
}

function listOthers(absent: readonly Member[], named: Member): string {
  const others = absent.filter((member) => member !== named);
  return others.length === 0 ? '' : `. Also not ready: ${listAbsent(others)}`;
}
