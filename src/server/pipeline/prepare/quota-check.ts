import type { Database, Quota, QuotaAmount } from '../../../state/database/types.ts';
import type { OutstandingQuotaUsage } from './outstanding-quota-usage.ts';

/** A write that exceeds a limit of a quota. */
export interface QuotaExcess {
  readonly quota: Quota;
  readonly unit: keyof QuotaAmount;
  /** The usage with the write. */
  readonly usage: number;
  readonly limit: number;
  readonly isHardLimit: boolean;
  /** False for a soft limit, and if hard limits are not enforced. */
  readonly isRejected: boolean;
}

/** How the leader treats writes that exceed a quota. */
export interface QuotaSettings {
  /** Whether to reject writes that exceed a hard limit (`enforceQuota`). */
  readonly enforceQuota: boolean;
  /** Called for each write that exceeds a limit. */
  readonly onQuotaExceeded: (excess: QuotaExcess) => void;
}

const UNITS = ['znodes', 'bytes'] as const;

/**
 * Checks writes against quotas. Corresponds to ZooKeeperServer.checkQuota, with one difference: the usage contains
 * outstanding proposals and earlier operations of the same multi. In ZooKeeper, both can exceed a hard limit.
 *
 * A change of a quota takes effect when it is applied. Writes in progress are checked against the earlier quota.
 */
export class QuotaCheck {
  readonly #database: Database;
  readonly #outstanding: OutstandingQuotaUsage;
  readonly #settings: QuotaSettings;

  constructor(database: Database, outstanding: OutstandingQuotaUsage, settings: QuotaSettings) {
    this.#database = database;
    this.#outstanding = outstanding;
    this.#settings = settings;
  }

  /**
   * True unless the write exceeds an enforced hard limit.
   *
   * @param added What the write adds at the path. A limit of something that the write does not change does not apply.
   */
  allows(path: string, added: QuotaAmount): boolean {
    const quotaPath = this.#database.quotaPath(path);
    const quota = quotaPath === undefined ? undefined : this.#database.quota(quotaPath);
    if (quota === undefined) return true;
    const outstanding = this.#outstanding.get(quota.path);
    for (const unit of UNITS) {
      if (added[unit] === 0) continue;
      const usage = quota.usage[unit] + outstanding[unit] + added[unit];
      const isHardLimit = isExceeded(quota.hardLimits[unit], usage);
      if (!isHardLimit && !isExceeded(quota.softLimits[unit], usage)) continue;
      const limit = (isHardLimit ? quota.hardLimits : quota.softLimits)[unit];
      const isRejected = isHardLimit && this.#settings.enforceQuota;
      this.#settings.onQuotaExceeded({ quota, unit, usage, limit, isHardLimit, isRejected });
      if (isRejected) return false;
    }
    return true;
  }
}

function isExceeded(limit: number, usage: number): boolean {
  return limit >= 0 && usage > limit;
}
