import { Fifo } from '../../../common/fifo.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { Database, QuotaAmount, Tenant } from '../../../state/database/types.ts';

/** Called for each write that is rejected. */
export type OnTenantFull = (tenant: Tenant, unit: keyof QuotaAmount) => void;

interface Reserved {
  znodes: number;
  bytes: number;
}

/**
 * Holds each tenant to its limits for znodes and bytes, also against the super user, and without `enforceQuota`. What a proposal adds counts at
 * once, and what it frees only when it is applied. A write that adds nothing always passes.
 */
export class TenantQuota {
  readonly #database: Database;
  readonly #onFull: OnTenantFull;
  readonly #reservations = new Fifo<QuotaAmount & { readonly zxid: Zxid; readonly total: Reserved }>();
  /** By the usage of a tenant, which stays the same object when its record changes. */
  readonly #totals = new WeakMap<QuotaAmount, Reserved>();

  constructor(database: Database, onFull: OnTenantFull) {
    this.#database = database;
    this.#onFull = onFull;
  }

  get isActive(): boolean {
    return this.#database.tenants.exist;
  }

  /** Reserves room for what the proposal `zxid` adds at a path. Returns false if there is none. */
  reserve(path: string, znodes: number, bytes: number, zxid: Zxid): boolean {
    const tenant = bytes > 0 ? this.#database.tenants.containing(path) : undefined;
    if (tenant === undefined) return true;
    this.#releaseApplied();
    const { usage, limits } = tenant;
    const total = this.#totals.get(usage) ?? { znodes: 0, bytes: 0 };
    const hasAllZnodes = znodes > 0 && usage.znodes + total.znodes + znodes > (limits.znodes ?? Infinity);
    if (hasAllZnodes || usage.bytes + total.bytes + bytes > (limits.bytes ?? Infinity)) {
      this.#onFull(tenant, hasAllZnodes ? 'znodes' : 'bytes');
      return false;
    }
    total.znodes += znodes;
    total.bytes += bytes;
    this.#totals.set(usage, total);
    this.#reservations.push({ zxid, znodes, bytes, total });
    return true;
  }

  #releaseApplied(): void {
    const reservations = this.#reservations;
    const { lastZxid } = this.#database;
    for (let next = reservations.peek(); next !== undefined && next.zxid <= lastZxid; next = reservations.peek()) {
      reservations.shift();
      next.total.znodes -= next.znodes;
      next.total.bytes -= next.bytes;
    }
  }
}
