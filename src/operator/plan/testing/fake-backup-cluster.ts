import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import {
  parseCoordinationBackup,
  type CoordinationBackup,
  type CoordinationBackupStatus,
} from '../../../api/coordination-backup.ts';
import { parseCoordinationCluster, type CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { KubeObject } from '../../../api/objects.ts';
import type { Restrictions } from '../../../api/restrictions.ts';
import type { BackupOutput } from '../../../common/job-results.ts';
import { backupJobName, removalJobName } from '../../resources/backup/backup-jobs.ts';
import type { Job } from '../../resources/kubernetes.ts';
import type { ObservedBackup, ResourcePlan } from '../backup/model.ts';
import { planBackup } from '../backup/plan-backup.ts';
import type { PlannedEvent, Step } from '../model/result.ts';
import { FakeJobs } from './fake-jobs.ts';

/** The outcome of the next attempt of a Job. */
export type AttemptOutcome = 'succeeds' | 'fails' | 'is killed after storing' | 'cannot start';

const STORED: BackupOutput = {
  location: 'monday.gz',
  zxid: '0x1',
  znodes: 5,
  digest: '0x9',
  bytes: 100,
  sha256: 'ab',
  version: '1',
  member: 'zoo-1.peers:8080',
};

/**
 * For tests: a CoordinationBackup named `monday` of the cluster `zoo`, Kubernetes that runs its Jobs, and an operator that executes the
 * plans. It checks that the Job which stores the snapshot is gone before the snapshot is removed.
 */
export class FakeBackupCluster {
  /** The clusters that restore a snapshot; undefined if one of them does not match the schema of the operator. */
  restoringClusters: readonly CoordinationCluster[] | undefined = [];
  isClusterAvailable = true;
  /** What of the cluster does not match the schema of the operator. */
  clusterSchemaErrors: string | undefined;
  clusterImage = 'zabkeeper:test';
  /** `spec.jobs` of the cluster. */
  jobOptions: object | undefined;
  /** What the installer allows. */
  restrictions: Restrictions = {};
  podCreationError: string | undefined;
  /** How many snapshots were stored in all, and whether one is there now. */
  stored = { count: 0, isPresent: false };
  /** The Events that the operator recorded. */
  readonly events: PlannedEvent[] = [];
  readonly #objects = new Map<string, KubeObject>();
  readonly jobs = new FakeJobs(this.#objects, () => this.#now);
  #resource: CoordinationBackup | undefined;
  /** Kubernetes merges Events with the same content about the same version of the resource. */
  #recorded: { version?: CoordinationBackup | undefined; events: Set<string> } = { events: new Set() };
  #number = 0;
  #nowMs = Date.parse('2026-01-01T00:00:00Z');

  constructor(spec: object = {}) {
    this.#resource = parseCoordinationBackup({
      apiVersion: 'zabkeeper.dev/v1alpha1',
      kind: 'CoordinationBackup',
      metadata: { name: 'monday', namespace: 'default', uid: 'uid-b', generation: 1 },
      spec: { clusterRef: { name: 'zoo' }, destination: { s3: { bucket: 'backups' } }, ...spec },
    } as Parameters<typeof parseCoordinationBackup>[0]);
  }

  /** The CoordinationBackup as the API server has it. */
  get resource(): CoordinationBackup {
    assert.ok(this.#resource, 'the CoordinationBackup exists');
    return this.#resource;
  }

  /** Whether the CoordinationBackup is deleted. */
  get isGone(): boolean {
    return this.#resource === undefined;
  }

  get status(): CoordinationBackupStatus {
    return this.resource.status ?? {};
  }

  /** The message of the condition `Complete`. */
  get message(): string {
    return this.status.conditions?.find(({ type }) => type === 'Complete')?.message ?? '';
  }

  /** The reasons of the recorded Events, with their types. */
  get eventReasons(): string[] {
    return this.events.map(({ type, reason }) => `${type} ${reason}`);
  }

  /** The Job that takes the backup. */
  get job(): Job | undefined {
    return this.jobs.get(backupJobName(this.resource));
  }

  /** `kubectl edit`. */
  edit(change: Partial<CoordinationBackup['spec']>): void {
    this.#resource = { ...this.resource, spec: { ...this.resource.spec, ...change } };
  }

  /** `kubectl delete`. */
  delete(): void {
    const metadata = { ...this.resource.metadata, deletionTimestamp: this.#now };
    this.#resource = { ...this.resource, metadata };
    this.#collectGarbage();
  }

  /** The operator reconciles once. @param writesMax It crashes after this many writes. */
  reconcile(writesMax = Infinity): void {
    if (this.isGone) return;
    const { steps, events, status } = this.#plan();
    let writes = 0;
    for (const step of steps) {
      if (writes++ >= writesMax) return;
      this.#perform(step);
    }
    for (const event of events) {
      if (writes++ >= writesMax) return;
      this.#record(event);
    }
    if (this.isGone || status === undefined || writes >= writesMax) return;
    if (!isDeepStrictEqual(status, this.resource.status)) this.#resource = { ...this.resource, status };
  }

  /** The operator reconciles, then each unfinished Job makes one attempt, repeatedly. */
  run(rounds = 8, outcome: AttemptOutcome = 'succeeds'): void {
    for (let round = 0; round < rounds; round++) {
      this.reconcile();
      if (!this.isGone) this.tick(outcome);
    }
  }

  /** Each unfinished Job makes one attempt. */
  tick(outcome: AttemptOutcome = 'succeeds'): void {
    this.#nowMs += 10_000;
    for (const job of this.jobs.unfinished) this.#attempt(job, outcome);
  }

  /** The Jobs exceed their deadline: Kubernetes deletes their pods, counts them as failed, and only later ends the Jobs. */
  exceedDeadline(): void {
    const { jobs } = this;
    for (const job of jobs.all) jobs.setStatus(job, { ...job.status, failed: 1 });
    jobs.deletePods();
    this.reconcile();
    const failed = { type: 'Failed', status: 'True', reason: 'DeadlineExceeded' };
    for (const job of jobs.unfinished) jobs.setStatus(job, { conditions: [failed] });
  }

  get #now(): string {
    return new Date(this.#nowMs).toISOString();
  }

  #plan(): ResourcePlan<CoordinationBackupStatus> {
    const { clusterSchemaErrors, podCreationError, restoringClusters } = this;
    const observed: ObservedBackup = {
      now: this.#now,
      cluster: clusterSchemaErrors === undefined ? this.#cluster() : undefined,
      clusterSchemaErrors,
      job: this.job,
      removalJob: this.jobs.get(removalJobName(this.resource)),
      pods: this.jobs.pods,
      podCreationError,
      restoringClusters,
    };
    return planBackup(this.resource, observed, {
      defaultImage: 'zabkeeper:test',
      operatorNamespace: 'zabkeeper-system',
      restrictions: this.restrictions,
    });
  }

  #record(event: PlannedEvent): void {
    if (this.#recorded.version !== this.#resource) this.#recorded = { version: this.#resource, events: new Set() };
    const content = JSON.stringify(event);
    if (this.#recorded.events.has(content)) return;
    this.#recorded.events.add(content);
    this.events.push(event);
  }

  #attempt(job: Job, outcome: AttemptOutcome): void {
    const { name } = job.metadata;
    if (outcome === 'cannot start') return this.jobs.failToStart(job);
    if (outcome === 'fails') return this.jobs.fail(job, 'ZK_BACKUP_FAILED: no answer');
    if (name === removalJobName(this.resource)) {
      assert.equal(this.job, undefined, 'no Job stores a snapshot while it is removed');
      this.stored.isPresent = false;
    } else if (!this.stored.isPresent) {
      this.stored = { count: this.stored.count + 1, isPresent: true };
    }
    if (outcome === 'is killed after storing') return this.jobs.fail(job, '');
    this.jobs.succeed(job, STORED);
  }

  #perform(step: Step): void {
    switch (step.do) {
      case 'create': {
        const { name } = step.object.metadata;
        assert.equal(this.jobs.get(name), undefined, `${name} is created once`);
        const metadata = { ...step.object.metadata, uid: `uid-${++this.#number}`, creationTimestamp: this.#now };
        this.#objects.set(`Job/${name}`, { ...step.object, metadata });
        return;
      }
      case 'delete':
        assert.equal(this.jobs.get(step.name)?.metadata.uid, step.uid);
        this.#objects.delete(`Job/${step.name}`);
        this.jobs.deletePods();
        return;
      case 'setFinalizers':
        if (step.announce !== undefined) this.#record(step.announce);
        this.#resource = {
          ...this.resource,
          metadata: { ...this.resource.metadata, finalizers: step.finalizers },
        };
        this.#collectGarbage();
        return;
      default:
        assert.fail(`the plan of a backup has no step ${step.do}`);
    }
  }

  #collectGarbage(): void {
    const { deletionTimestamp, finalizers = [] } = this.resource.metadata;
    if (deletionTimestamp === undefined || finalizers.length > 0) return;
    this.#resource = undefined;
    this.#objects.clear();
    this.jobs.deletePods();
  }

  #cluster(): CoordinationCluster {
    const status = this.isClusterAvailable ? 'True' : 'False';
    const message = '0 of 3 voters serve';
    const lastTransitionTime = '2026-01-01T00:00:00Z';
    return parseCoordinationCluster({
      apiVersion: 'zabkeeper.dev/v1alpha1',
      kind: 'CoordinationCluster',
      metadata: { name: 'zoo', namespace: 'default', uid: 'uid-c' },
      spec: { image: this.clusterImage, jobs: this.jobOptions },
      status: {
        conditions: [{ type: 'Available', status, reason: 'QuorumServes', message, lastTransitionTime }],
        members: ['zoo-0', 'zoo-1'].map((name, id) => ({ name, id, role: 'follower', ready: true })),
      },
    });
  }
}
