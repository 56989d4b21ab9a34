import { CLUSTER_REASONS } from '../../../api/cluster-reasons.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { TakeOver, TakeOverStatus } from '../../../api/take-over.ts';
import { resolveWildcards } from '../../../common/source-ensemble.ts';
import { CLUSTER_FINALIZER } from '../../resources/names.ts';
import { takeOverRecord } from '../../resources/take-over/member-config.ts';
import { checkClientSecrets } from '../duties/listeners.ts';
import { planPause } from '../duties/pause.ts';
import { checkPreconditions } from '../duties/preconditions.ts';
import { REQUEUE, type Conclusion, type Observed, type Plan, type PlanSettings, type Report } from '../model.ts';
import { isBootstrapped } from '../shared/bootstrap-latch.ts';
import { isTerminating } from '../shared/objects.ts';
import { deriveState, type ClusterState } from '../state/cluster-state.ts';
import { statusEvents } from '../status/events.ts';
import { findings } from '../status/findings.ts';
import { addFinalizer, createSecret } from '../steps/plan-steps.ts';
import { assess } from './assessment.ts';
import { proceed, type Decision, type ObservedSource } from './model.ts';
import { withoutTls } from './own-members.ts';
import { advance, deleteConfigMaps, REVERTED } from './stages.ts';
import { takeOverState, type TakeOverState } from './state.ts';
import { statusDuringTakeOver } from './status.ts';

/** What the manifest asks to take over, as long as {@link planTakeOver} is responsible for the cluster. */
export function pendingTakeOver(cluster: CoordinationCluster): TakeOver | undefined {
  return isBootstrapped(cluster) ? undefined : cluster.spec.bootstrap?.takeOver;
}

/** The record of a take-over that has started and was not reverted. */
export function startedTakeOver(cluster: CoordinationCluster): TakeOverStatus | undefined {
  const record = takeOverRecord(cluster);
  return record?.stage === 'Reverted' ? undefined : record;
}

/** What to do next for a cluster that takes over an ensemble. Like `planCluster`, it is pure and safe to carry out only in part. */
export function planTakeOver(
  cluster: CoordinationCluster,
  spec: TakeOver,
  observed: Observed,
  probed: ObservedSource,
  settings: PlanSettings,
): Plan {
  const own = deriveState(withoutTls(cluster), observed, settings);
  const started = startedTakeOver(cluster);
  const allowsWildcards = spec.statefulSet !== undefined || (started?.attachOnly ?? spec.goal === 'Attach');
  const source = allowsWildcards ? { ...probed, probes: resolveWildcards(probed.probes, started?.servers) } : probed;
  // Deleting the manifest must not delete members that the quorum of the source depends on.
  const goal = isTerminating(cluster) ? 'Revert' : spec.goal;
  const state = started && takeOverState(own, source, started, goal);
  if (isTerminating(cluster) && (state === undefined || hasNoPods(observed, source))) {
    const finalizers = (cluster.metadata.finalizers ?? []).filter((name) => name !== CLUSTER_FINALIZER);
    const steps = [...cleanUp(cluster, source), { do: 'setFinalizers', finalizers } as const];
    return { steps, events: [], afterFailures: () => ({ events: [] }) };
  }
  const recorded = takeOverRecord(cluster);
  const { report, steps = [], record = recorded } = decide(own, state, spec, source);
  const conclude = (finding: Report, next: TakeOverStatus | undefined): Conclusion => {
    const status = statusDuringTakeOver(own, state, finding, next);
    return { status, events: statusEvents(cluster.status, status) };
  };
  return {
    steps,
    ...conclude(report, record),
    afterFailures(failures) {
      const { reason, message } = findings([], failures)[0] ?? report;
      return conclude({ reason, message }, recorded);
    },
    // Each reconcile opens a session on every server.
    requeueAfterMs: CLUSTER_REASONS[report.reason].progress === 'working' ? REQUEUE.waitingMs : REQUEUE.idleMs,
  };
}

function decide(own: ClusterState, state: TakeOverState | undefined, spec: TakeOver, source: ObservedSource): Decision {
  const { cluster } = own;
  const isReverting = (state?.goal ?? spec.goal) === 'Revert';
  const report =
    pauseReport(own, state) ??
    checkPreconditions(own).report ??
    (isReverting ? undefined : checkClientSecrets(own).report);
  if (report !== undefined) return { report };
  const preparation = isTerminating(cluster) ? [] : [...addFinalizer(cluster), ...createSecret(own)];
  if (preparation.length > 0) return proceed('Preparing the take-over', preparation);
  if (state !== undefined) return advance(state);
  return spec.goal === 'Revert' ? { ...REVERTED, steps: cleanUp(cluster, source) } : assess(own, spec, source);
}

function pauseReport(own: ClusterState, state: TakeOverState | undefined): Report | undefined {
  const { report } = planPause(own);
  if (report === undefined || state?.record.statefulSet === undefined || state.source.set !== undefined) return report;
  const danger = 'Do so soon: the old pods have no StatefulSet at the moment, so a lost one is not replaced';
  return { ...report, message: `${report.message}. ${danger}` };
}

/** Without a record of its own, the ConfigMaps are those of an earlier cluster of this name, and the source may still need them. */
function cleanUp(cluster: CoordinationCluster, source: ObservedSource): Plan['steps'] {
  return takeOverRecord(cluster)?.stage === 'Reverted' ? deleteConfigMaps(source) : [];
}

/** Nothing is left to revert when the whole namespace is deleted. */
function hasNoPods({ pods, statefulSet }: Observed, source: ObservedSource): boolean {
  return (statefulSet ?? source.set) === undefined && pods.length + source.pods.length === 0;
}
