import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import {
  COORDINATION_CLUSTER,
  parseCoordinationCluster,
  type CoordinationCluster,
} from '../../../api/coordination-cluster.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { EventRecorder } from '../../kube/event-recorder.ts';
import { keyOf } from '../../kube/informer/object-cache.ts';
import type { Observed, PlanSettings } from '../../plan/model/observed.ts';
import { REQUEUE, type MemberRequest, type Plan, type Reconfiguration } from '../../plan/model/result.ts';
import { planCluster } from '../../plan/plan.ts';
import { clusterViolation, kdcViolation } from '../../plan/restrictions/violations.ts';
import { isOneOf, stageOf, TAKE_OVER_STAGES } from '../../plan/state/stage.ts';
import { REJECTED_RETRY_MS, type ControlledKind } from '../loop/controlled-kind.ts';
import { isDestructive } from '../loop/execute-steps.ts';
import { NodeReader } from '../observe/node-reader.ts';
import { observeRedirectedServices, type SourceObserver } from '../observe/observe-source.ts';
import { adminTls } from '../observe/observe-tls.ts';
import { observeTopology } from '../observe/observe-topology.ts';
import { observe, observeAgain, type ObservationSources } from '../observe/observe.ts';
import type { SourceAccess } from '../observe/source-access.ts';
import type { AskMember } from './ask-member.ts';
import { ReconfigAttempts } from './reconfig-attempts.ts';
import type { Reconfigure, ReconfigureOutcome } from './reconfigure.ts';
import { withSecretAccess } from './secret-access.ts';
import { leaderProbe, type Probes, type SettledClusters } from './settled-clusters.ts';
import { UpdateTurns } from './update-turns.ts';

/** What the reconcile of a cluster reads with, and how it changes the ensemble. */
export interface ClusterKindOptions {
  readonly sources: ObservationSources & { readonly client: Pick<KubeClient, 'create'> };
  readonly reconfigure: Reconfigure;
  readonly askMember: AskMember;
  /** How many ensembles are updated at a time before an update that a new operator causes has to wait. */
  readonly concurrentUpdates: number;
  readonly observeSource: SourceObserver;
  readonly settled: Pick<SettledClusters, 'add' | 'remove'>;
  readonly settings: PlanSettings;
  readonly events: EventRecorder;
}

interface Planned {
  readonly observed: Observed;
  readonly plan: Plan;
  /** Set in the stages of a take-over. */
  readonly access?: SourceAccess | undefined;
}

/**
 * How CoordinationClusters are reconciled.
 *
 * @param afterSteps Further work that needs the observation, but no decision of the plan.
 */
export function clusterKind(
  options: ClusterKindOptions,
  afterSteps?: (cluster: CoordinationCluster, observed: Observed) => Promise<void>,
): ControlledKind<CoordinationCluster, CoordinationClusterStatus> {
  const attempts = new ReconfigAttempts();
  const { settled } = options;
  const shared = { nodes: new NodeReader(options.sources.client), turns: new UpdateTurns(options.concurrentUpdates) };

  async function askMember(
    cluster: CoordinationCluster,
    step: MemberRequest,
    { superUser, pods, tls }: Observed,
  ): Promise<string | undefined> {
    const pod = pods.find(({ metadata }) => metadata.name === step.podName);
    if (pod === undefined || superUser === undefined) return 'the pod or the Secret of the super user does not exist';
    return await options.askMember(step, { pod, superUser, tls: adminTls(cluster, tls, pod) });
  }

  async function reconfigure(
    cluster: CoordinationCluster,
    { user, ...change }: Reconfiguration,
    { observed: { superUser, pods, tls }, access }: Planned,
  ): Promise<ReconfigureOutcome> {
    const login = user ?? superUser;
    if (login === undefined) return { result: 'unknown', why: 'the Secret of the super user does not exist yet' };
    const pod = pods.find(({ metadata }) => metadata.name === change.through.podName);
    const isElsewhere = cluster.spec.bootstrap?.takeOver?.servers?.includes(change.through.podName) === true;
    const port = access?.[isElsewhere ? 'servers' : 'pods'] ?? { tls: pod && adminTls(cluster, tls, pod) };
    const outcome = await options.reconfigure(change, login, port.tls, port.sasl).finally(access?.release);
    return attempts.recordOutcome(cluster.metadata.uid ?? '', change, outcome);
  }

  function probesOf(cluster: CoordinationCluster, last: Observed, intervalMs: number): Probes {
    const { sources, settings } = options;
    const full = async (): Promise<boolean> => {
      const observed = await observeAgain(cluster, last, sources);
      const areOthersUpdating = shared.turns.areTaken(cluster.metadata.uid ?? '', Date.parse(observed.now));
      return planCluster(cluster, { ...observed, areOthersUpdating }, settings).isSettled !== true;
    };
    return { intervalMs, full, leader: leaderProbe(cluster, last, sources.readMembers) };
  }

  return {
    type: COORDINATION_CLUSTER,
    parse: parseCoordinationCluster,
    plan: async (cluster) => {
      const planned = await observeAndPlan(cluster, options, shared);
      const { observed, plan } = planned;
      return {
        steps: plan.steps,
        existing: observed.existing,
        issue: async (order) => await options.sources.pki.issue(order),
        reconfigure: async (change) => await reconfigure(cluster, change, planned),
        askMember: async (step) => await askMember(cluster, step, observed),
        afterSteps: async () => await afterSteps?.(cluster, observed),
        conclude: (failures) => {
          const { events, status } = failures.length === 0 ? plan : plan.afterFailures(failures);
          if (plan.isSettled === true && failures.length === 0) {
            const probes = probesOf(
              { ...cluster, ...(status && { status }) },
              observed,
              plan.requeueAfterMs ?? REQUEUE.idleMs,
            );
            return { events, status, requeueAfterMs: settled.add(keyOf(cluster), probes) };
          }
          settled.remove(keyOf(cluster));
          const isStopped = failures.some(({ stopsPlan }) => stopsPlan);
          return { events, status, requeueAfterMs: isStopped ? REJECTED_RETRY_MS : plan.requeueAfterMs };
        },
      };
    },
    forget: (uid) => attempts.forget(uid),
  };
}

/** Plans on caches; if that leads to a destructive step, plans once more on what the API server has now. */
async function observeAndPlan(
  cluster: CoordinationCluster,
  { settings, events, sources: shared, observeSource }: ClusterKindOptions,
  { nodes, turns }: { readonly nodes: NodeReader; readonly turns: UpdateTurns },
): Promise<Planned> {
  const sources = { ...shared, client: withSecretAccess(shared.client, cluster, events) };
  const planOn = (observed: Observed): Planned => {
    const [uid, nowMs] = [cluster.metadata.uid ?? '', Date.parse(observed.now)];
    const plan = planCluster(cluster, { ...observed, areOthersUpdating: turns.areTaken(uid, nowMs) }, settings);
    turns.note(uid, plan.status, nowMs);
    return { observed, plan };
  };
  const request = cluster.spec.bootstrap?.takeOver;
  if (request !== undefined && isOneOf(TAKE_OVER_STAGES, stageOf(cluster))) {
    // The source has no cache, and is probed only once.
    const observed = await observe(cluster, sources, 'api');
    // The operator does not connect to endpoints that its restrictions forbid.
    const violation = clusterViolation(cluster, [], settings);
    const allowed = violation === undefined ? request : { ...request, servers: [] };
    const { source, access } = await observeSource(
      cluster,
      allowed,
      observed.pods,
      sources.client,
      (kdcs) => violation ?? kdcViolation(cluster, kdcs, settings),
    );
    return { ...planOn({ ...observed, source }), access };
  }
  const redirectedServices = await observeRedirectedServices(cluster, sources.client);
  const observed = await observe(cluster, sources, 'cache');
  const topology = await observeTopology(cluster, observed.pods, nodes);
  const cached = planOn({ ...observed, redirectedServices, topology });
  const isRisky = cached.plan.steps.some((step) => isDestructive(step, cached.observed.existing));
  return isRisky ? planOn({ ...(await observe(cluster, sources, 'api')), redirectedServices, topology }) : cached;
}
