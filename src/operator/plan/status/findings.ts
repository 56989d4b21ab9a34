import { CLUSTER_REASONS } from '../../../api/cluster-reasons.ts';
import type { DutyCondition } from '../../../api/conditions.ts';
import type { Outcome } from '../duties/run-duties.ts';
import type { Report } from '../model/report.ts';
import type { StepFailure } from '../model/step.ts';

/** Something that keeps the cluster from being as the manifest asks, by priority in a list of them. */
export interface Finding extends Report {
  /** The condition that is False because of it. */
  readonly condition?: DutyCondition | undefined;
}

const CONDITIONS_OF_FAILURES: Readonly<Partial<Record<StepFailure['reason'], DutyCondition>>> = {
  VolumeExpansionRejected: 'StorageHealthy',
  ReconfigRejected: 'AtDesiredScale',
  ReconfigTimedOut: 'AtDesiredScale',
  CertManagerUnavailable: 'TlsHealthy',
};

/** What a person can do about a rejected step; the message of a failure has only the answer of the server. */
const REMEDIES: Readonly<Partial<Record<StepFailure['reason'], string>>> = {
  StepRejected: 'The operator continues by itself once this is corrected',
  VolumeExpansionRejected: 'Set spec.storage.size to its former value, or allow expansion in the StorageClass',
  CertManagerUnavailable: 'Install or repair cert-manager, or remove spec.tls.issuerRef',
  ReconfigRejected: 'The operator tries again. If this persists, see the log of the leader',
};

/** The failed steps, followed by the reports of the duties. */
export function findings(outcomes: readonly Outcome[], failures: readonly StepFailure[]): readonly Finding[] {
  return [
    ...failures.map(({ reason, message }) => ({
      reason,
      message: [message, REMEDIES[reason] ?? []].flat().join('. '),
      condition: CONDITIONS_OF_FAILURES[reason],
    })),
    ...outcomes.flatMap(({ duty: { condition }, result: { report } }) => (report ? [{ ...report, condition }] : [])),
  ];
}

/** Whether the finding stays until a person changes something. */
export function needsPerson({ reason }: Report): boolean {
  return CLUSTER_REASONS[reason].progress === 'blocked';
}

/** Whether the operator cannot carry out the manifest as it is because of the finding. */
export function preventsManifest({ reason }: Report): boolean {
  return CLUSTER_REASONS[reason].phase === 'Blocked';
}
