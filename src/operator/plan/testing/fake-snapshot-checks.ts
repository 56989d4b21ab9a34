import type { InspectOutput } from '../../../common/job-results.ts';
import type { PersistentVolumeClaim } from '../../resources/kubernetes.ts';
import type { Observed } from '../model/observed.ts';
import { FakeJobs } from './fake-jobs.ts';

/** The outcome of a check: the result for a valid source, an error message, or a pod that cannot start. */
export type CheckOutcome =
  | { readonly sha256: string; readonly nextEpoch?: number; readonly timeline?: string; readonly zxid?: string }
  | { readonly empty: true }
  | { readonly error: string }
  | 'cannot start';

/** A claim with backups, which only one node can mount. */
export const BACKUP_CLAIM: PersistentVolumeClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'disk' },
  spec: { accessModes: ['ReadWriteOnce'] },
};

const TREE = { location: 'today.gz', zxid: '0x5', znodes: 5, digest: '0x9', bytes: 100 };

/** For tests: runs the Jobs that check a snapshot before it is restored. */
export class FakeSnapshotChecks extends FakeJobs {
  outcome: CheckOutcome = { sha256: 'ab'.repeat(32) };
  /** How many pods have read a snapshot. */
  reads = 0;

  observe(): NonNullable<Observed['restoreCheck']> {
    return { jobs: this.all, pods: this.pods };
  }

  /** Each unfinished Job makes its one attempt. */
  run(): void {
    const { outcome } = this;
    for (const job of this.unfinished) {
      if (job.metadata.ownerReferences?.[0]?.kind === 'CoordinationBackup') continue;
      if (outcome === 'cannot start') {
        this.failToStart(job);
        continue;
      }
      this.reads++;
      if ('error' in outcome) this.fail(job, outcome.error);
      else this.succeed(job, { ...TREE, ...outcome } satisfies InspectOutput);
    }
  }
}
