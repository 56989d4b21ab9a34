import { explainSickness } from '../../../common/sickness.ts';
import { isTerminating } from '../shared/objects.ts';
import { explain } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { absentMembers, listAbsent, unexpectedlyAbsent } from '../state/member-health.ts';
import type { Member } from '../state/members.ts';
import { NOTHING_TO_DO, type DutyResult } from './duty.ts';
import { replacementOutlook } from './replacement/start.ts';

/** Reports members that should serve and do not, unless the operator itself has just stopped them. */
export function checkReadiness(state: ClusterState): DutyResult {
  const { cluster, hasQuorum, isHibernated, members } = state;
  if (isHibernated || isTerminating(cluster)) return NOTHING_TO_DO;
  const outage = hasQuorum ? '' : 'The ensemble has no quorum: clients are not served. ';
  const absent = absentMembers(members);
  const mixed = absent.length === 0 ? undefined : mixedTimelines(members);
  if (mixed !== undefined) return { report: { reason: 'MembersNotReady', message: outage + mixed } };
  const failed = absent.find(({ diagnosis }) => diagnosis !== undefined);
  if (failed?.diagnosis !== undefined) {
    const { podName } = failed.slot;
    const message = `${outage}${podName} is not ready: ${explain(failed.diagnosis, `pod/${podName}`)}${replacementOutlook(failed, state)}${listOthers(absent, failed)}`;
    return { report: { reason: failed.diagnosis.problem, message } };
  }
  // Also during an update or scaling: the operator has not caused it.
  const sick = absent.find(({ isSick }) => isSick);
  if (sick?.report?.sickness !== undefined) {
    const { symptom, reaction, remedy } = explainSickness(sick.report.sickness.cause);
    const message = `${outage}${sick.slot.podName} is sick: ${symptom}. ${reaction}. ${remedy}${replacementOutlook(sick, state)}${listOthers(absent, sick)}`;
    return { report: { reason: 'MemberSick', message } };
  }
  if (unexpectedlyAbsent(state).length === 0) return NOTHING_TO_DO;
  return {
    report: { reason: 'MembersNotReady', message: `${outage}Waiting for members to return: ${listAbsent(absent)}` },
  };
}

function listOthers(absent: readonly Member[], named: Member): string {
  const others = absent.filter((member) => member !== named);
  return others.length === 0 ? '' : `. Also not ready: ${listAbsent(others)}`;
}

/** A cluster that is deleted during a restore leaves such volumes. Its record is gone, so only a person knows which data is wanted. */
function mixedTimelines(members: readonly Member[]): string | undefined {
  const found = members.flatMap(({ slot, report }) =>
    report === undefined || Number(report.lastZxid) === 0 ? [] : [{ name: slot.podName, id: report.timeline?.id }],
  );
  if (new Set(found.map(({ id }) => id)).size <= 1) return undefined;
  const list = found.map(({ name, id }) => `${name} (${id === undefined ? 'never restored' : `timeline ${id}`})`);
  return `The members have data of different timelines, and cannot all serve: ${list.join(', ')}. If a majority serves the data that you want, delete the volume claims and pods of the other members. Otherwise use kubectl zab restore`;
}
