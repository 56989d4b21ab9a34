import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import { admitSteps, objectToSteps } from '../gate/admit.ts';
import type { Report } from '../model/result.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { DUTIES } from './duty-table.ts';
import { NOTHING_TO_DO, type Duty, type DutyResult, type StatusFields } from './duty.ts';

/** A duty with what it decided. */
export interface Outcome {
  readonly duty: Duty;
  readonly result: DutyResult;
}

/** The second part of the plan: runs the duties of the stage by priority, and drops the steps of those that must wait for another one. */
export function runDuties(state: ClusterState): readonly Outcome[] {
  const outcomes: Outcome[] = [];
  for (const duty of DUTIES) {
    if (duty.stages.includes(state.stage)) outcomes.push({ duty, result: runAfter(outcomes, duty, state) });
  }
  return outcomes;
}

function runAfter(earlier: readonly Outcome[], duty: Duty, state: ClusterState): DutyResult {
  const active = earlier.filter(({ result }) => result.report !== undefined || result.releasesResource === true);
  if (duty.runs === 'inTurn' && active.length > 0) return NOTHING_TO_DO;
  const result = duty.run(state);
  const alone = active.find((outcome) => outcome.duty.runs === 'alone');
  // A policy may reject the replacement of a StatefulSet for days.
  const goesFirst = duty.actsFirst === true && alone?.result.replacesSet !== undefined;
  if (alone !== undefined && !goesFirst) {
    // Its report is dropped too: the status describes the duty that runs alone.
    const isKept =
      result.report === undefined || (duty.runs === 'together' && !UPDATE_REASONS.has(result.report.reason));
    return { report: isKept ? result.report : alone.result.report, occupiesMembers: result.occupiesMembers === true };
  }
  const mustWait = duty.runs === 'members' && earlier.some((outcome) => outcome.result.occupiesMembers === true);
  return mustWait ? { ...result, steps: [], occupiesMembers: false } : admitted(result, state);
}

/** A report with one of these reasons is untrue without its steps, unlike one of a fault. */
const UPDATE_REASONS: ReadonlySet<Report['reason']> = new Set([
  'Updating',
  'IssuingCertificates',
  'LoadingCertificates',
  'RotatingCa',
  'ChangingTlsMode',
]);

/** Every step passes the gate. The steps of a duty belong together, so one objection holds back all of them. */
function admitted(result: DutyResult, state: ClusterState): DutyResult {
  const { steps = [], report } = result;
  const objection = objectToSteps(state, steps);
  if (objection === undefined) return { ...result, steps: admitSteps(state, steps) };
  const message = `${report?.message}. Waiting for ${objection.awaited}`;
  return { ...result, steps: [], occupiesMembers: false, report: report && { ...report, message } };
}

/** The decisions of the duties that acted. */
export function recordedFields(outcomes: readonly Outcome[]): StatusFields {
  return mergeFields(outcomes.map(({ result }) => result.records));
}

/** The first defined value of each field. */
export function mergeFields(parts: readonly (StatusFields | undefined)[]): CoordinationClusterStatus {
  const entries = parts.toReversed().flatMap((part) => Object.entries(part ?? {}));
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}
