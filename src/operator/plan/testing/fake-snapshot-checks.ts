import type { KubeObject } from '../../../api/objects.ts';
import { SNAPSHOT_CONTAINER } from '../../resources/backup/snapshot-job.ts';
import type { ContainerState, Job, Pod } from '../../resources/kubernetes.ts';
import type { Observed } from '../model/observed.ts';

/** The outcome of a check: the result for a valid source, an error message, or a pod that cannot start. */
export type CheckOutcome =
  | { readonly sha256: string; readonly nextEpoch?: number; readonly timeline?: string }
  | { readonly empty: true }
  | { readonly error: string }
  | 'cannot start';

/** The status of a container that a webhook has added. */
export const SIDECAR = { name: 'proxy', state: { running: {} } };

/** For tests: runs the Jobs that check a snapshot before it is restored. */
export class FakeSnapshotChecks {
  outcome: CheckOutcome = { sha256: 'ab'.repeat(32) };
  /** How many pods have read a snapshot. */
  reads = 0;
  /** A webhook adds a container that never ends, and so no Job does. */
  hasSidecar = false;
  readonly #objects: Map<string, KubeObject>;
  readonly #pods = new Map<string, Pod>();

  constructor(objects: Map<string, KubeObject>) {
    this.#objects = objects;
  }

  observe(): NonNullable<Observed['restoreCheck']> {
    return { jobs: this.#jobs, pods: [...this.#pods.values()] };
  }

  /** Each unfinished Job makes its one attempt. */
  run(): void {
    for (const job of this.#jobs) if (job.status?.conditions === undefined) this.#attempt(job);
  }

  /** Kubernetes deletes finished Jobs and their pods. */
  deleteFinishedJobs(): void {
    for (const job of this.#jobs) if (job.status?.conditions !== undefined) this.#objects.delete(keyOf(job));
    this.deletePods();
  }

  deletePods(): void {
    this.#pods.clear();
  }

  get #jobs(): Job[] {
    return [...this.#objects.values()].filter((object): object is Job => object.kind === 'Job');
  }

  #attempt(job: Job): void {
    const { outcome } = this;
    if (outcome === 'cannot start') {
      const waiting = { reason: 'CreateContainerConfigError', message: 'secret "keys" not found' };
      return this.#setPod(job, { waiting });
    }
    this.reads++;
    const isValid = !('error' in outcome);
    const message = isValid
      ? JSON.stringify({ zxid: '0x5', znodes: 5, digest: '0x9', bytes: 100, ...outcome })
      : outcome.error;
    this.#setPod(job, { terminated: { exitCode: isValid ? 0 : 1, message } });
    if (this.hasSidecar) return;
    const conditions = [{ type: isValid ? 'Complete' : 'Failed', status: 'True' }];
    const finished: Job = { ...job, status: { conditions, ...(isValid ? {} : { failed: 1 }) } };
    this.#objects.set(keyOf(job), finished);
  }

  #setPod({ metadata: { name } }: Job, state: ContainerState): void {
    const metadata = { name: `${name}-1`, labels: { 'batch.kubernetes.io/job-name': name } };
    const status = { containerStatuses: [{ name: SNAPSHOT_CONTAINER, state }, ...(this.hasSidecar ? [SIDECAR] : [])] };
    this.#pods.set(name, { apiVersion: 'v1', kind: 'Pod', metadata, status });
  }
}

function keyOf({ metadata }: Job): string {
  return `Job/${metadata.name}`;
}
