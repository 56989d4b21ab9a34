import type { ErrorCode } from '../../../common/error-codes.ts';
import { LimitLog } from '../clients/limit-log.ts';
import type { DataSizeSettings } from '../prepare/data-size-limit.ts';
import type { QuotaExcess } from '../prepare/quota-check.ts';
import type { Step } from '../step.ts';

/** Time between two log lines about the same quota. */
const LOG_INTERVAL_MS = 10_000;

/** Logs and counts the writes that exceed quotas. */
export class QuotaReporter {
  readonly #step: Step;
  /** By the path of the quota: when the next log line is due. */
  readonly #nextLogMs = new Map<string, number>();

  constructor(step: Step) {
    this.#step = step;
  }

  report(excess: QuotaExcess): void {
    const { quota, unit, usage, limit, isRejected } = excess;
    const { counts, nowMs } = this.#step;
    if (isRejected) {
      const namespace = namespaceOf(quota.path);
      counts.quotaRejections.set(namespace, (counts.quotaRejections.get(namespace) ?? 0) + 1);
    }
    if (nowMs < (this.#nextLogMs.get(quota.path) ?? -Infinity)) return;
    this.#nextLogMs.set(quota.path, nowMs + LOG_INTERVAL_MS);
    const code = 'ZK_QUOTA_EXCEEDED' satisfies ErrorCode;
    this.#step.log('warn', messageFor(excess), { code, quota: quota.path, unit, usage, limit });
  }
}

/** The first name of a path. ZooKeeper's metrics of quotas are grouped by it. */
export function namespaceOf(path: string): string {
  return path.split('/', 2)[1] ?? '';
}

function messageFor({ isHardLimit, isRejected }: QuotaExcess): string {
  const remedy = 'Delete znodes below its path, or raise the limit with setquota.';
  if (isRejected) return `rejected a write that exceeds the hard limit of a quota. ${remedy}`;
  if (!isHardLimit) return `a write exceeds the soft limit of a quota. ${remedy}`;
  return `a write exceeds the hard limit of a quota, which is not enforced. Set enforceQuota=true in zoo.cfg to reject such writes.`;
}

/** A limit for all data that counts and logs the writes that it rejects. */
export function reportedDataSizeLimit(bytesMax: number, step: Step): DataSizeSettings {
  const log = new LimitLog(step);
  const message = 'writes fail with QuotaExceeded because the data has reached its limit: delete znodes, or add memory';
  return {
    bytesMax,
    onExceeded: (path) => {
      step.counts.dataSizeRejections++;
      log.report('dataMebibytesMax', message, { path, bytesMax });
    },
  };
}
