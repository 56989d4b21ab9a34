import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { MemberReport } from '../../plan/model/member-report.ts';
import type { Observed } from '../../plan/model/observed.ts';
import { REQUEUE } from '../../plan/model/result.ts';
import type { MemberReader } from '../observe/member-reader.ts';
import { adminTls } from '../observe/observe-tls.ts';

/** Each settled cluster adds this much to the rest of all, so together they cause about eight reconciles a second. */
const REST_PER_CLUSTER_MS = 120;

/** No watch reports a changed Secret, a full volume or the state of the archiver, so this is how long they can go unnoticed. */
const REST_MAX_MS = 60_000;

/** Asks whether something has happened to an ensemble. It never rejects. */
export type Probe = () => Promise<boolean>;

/**
 * The clusters whose last reconcile changed nothing. If there are many, each rests for longer than the idle interval. A probe then takes
 * the place of the reconciles in between, and costs the API server nothing.
 */
export class SettledClusters {
  readonly #wake: (key: string) => void;
  readonly #timers = new Map<string, NodeJS.Timeout>();

  /** @param wake Queues a reconcile. */
  constructor(wake: (key: string) => void) {
    this.#wake = wake;
  }

  /** Returns how long the cluster may rest, in milliseconds. */
  add(key: string, hasChanged: Probe): number {
    this.remove(key);
    const restMs = Math.max(REQUEUE.idleMs, Math.min(this.#timers.size * REST_PER_CLUSTER_MS, REST_MAX_MS));
    let restedMs = 0;
    const probe = async (): Promise<void> => {
      if ((await hasChanged()) && this.#timers.get(key) === timer) this.#wake(key);
    };
    const timer = setInterval(() => {
      restedMs += REQUEUE.idleMs;
      if (restedMs < restMs) void probe();
      // A cluster that is gone is not reconciled again.
      else if (restedMs > restMs + REST_MAX_MS) this.remove(key);
    }, REQUEUE.idleMs).unref();
    this.#timers.set(key, timer);
    return restMs;
  }

  remove(key: string): void {
    clearInterval(this.#timers.get(key));
    this.#timers.delete(key);
  }
}

/** Asks only the leader, because its report also shows whether the other members follow it. Without a leader here, any member serves. */
export function leaderProbe(cluster: CoordinationCluster, observed: Observed, readMembers: MemberReader): Probe {
  const { pods, reports } = observed;
  const leader = pods.find(({ metadata }) => reports.get(metadata.name)?.state === 'leader');
  const pod = leader ?? pods.find(({ metadata }) => reports.has(metadata.name)) ?? pods[0];
  if (pod === undefined) return async () => false;
  const tls = adminTls(cluster, observed.tls, pod);
  const known = summaryOf(reports.get(pod.metadata.name));
  return async () => {
    const answers = await readMembers([pod], { tls: () => tls, onTlsError: () => undefined });
    return summaryOf(answers.get(pod.metadata.name)) !== known;
  };
}

/** Without the numbers that change with every write. */
function summaryOf(report: MemberReport | undefined): string {
  if (report === undefined) return '';
  const { state, serving, epoch, configuration, learners = [], sickness, treeComparison } = report;
  const followers = learners.map(({ id, sick }) => `${id} ${sick === true}`).sort();
  return JSON.stringify([state, serving, epoch, configuration.version, followers, sickness, treeComparison]);
}
