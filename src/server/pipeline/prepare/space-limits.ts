import { Fifo } from '../../../common/fifo.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { Database, QuotaAmount, Tenant } from '../../../state/database/types.ts';

/** The limit for all data, and what is called for each write that a limit rejects. */
export interface SpaceSettings {
  /** For {@link Database.sizeBytes}. Undefined for no limit. */
  readonly sizeBytesMax?: number | undefined;
  readonly onDataFull: (path: string) => void;
  readonly onTenantFull: (tenant: Tenant, unit: keyof QuotaAmount) => void;
}

interface Reserved {
  znodes: number;
  bytes: number;
}

/**
 * Holds each tenant to its limits for znodes and bytes, also against the super user, and without `enforceQuota`. It also keeps all data
 * small enough for the memory of the members: an ensemble that has outgrown it cannot even start to delete znodes. Only the leader checks
 * the limits, so members with different ones still have the same data.
 *
 * What a proposal adds counts at once, and what it frees only when it is applied. A write that adds nothing always passes.
 */
export class SpaceLimits {
  readonly #database: Database;
  readonly #settings: SpaceSettings;
  readonly #reservations = new Fifo<QuotaAmount & { readonly zxid: Zxid; readonly total: Reserved }>();
  readonly #ofAll: Reserved = { znodes: 0, bytes: 0 };
  /** By the usage of a tenant, which stays the same object when its record changes. */
  readonly #ofTenants = new WeakMap<QuotaAmount, Reserved>();

  constructor(database: Database, settings: SpaceSettings) {
    this.#database = database;
    this.#settings = settings;
  }

  get hasTenants(): boolean {
    return this.#database.tenants.exist;
  }

  /** Reserves room for what the proposal `zxid` adds at a path, as tenants count it and in memory. Returns false if there is none. */
  reserve(path: string, znodes: number, bytes: number, memoryBytes: number, zxid: Zxid): boolean {
    this.#releaseApplied();
    const tenant = bytes > 0 ? this.#database.tenants.containing(path) : undefined;
    if (tenant !== undefined && !this.#reserveOf(tenant, znodes, bytes, zxid)) return false;
    const { sizeBytesMax, onDataFull } = this.#settings;
    if (memoryBytes <= 0 || sizeBytesMax === undefined) return true;
    const fits = this.#database.sizeBytes + this.#ofAll.bytes + memoryBytes <= sizeBytesMax;
    if (fits) this.#add(this.#ofAll, 0, memoryBytes, zxid);
    else onDataFull(path);
    return fits;
  }

  #reserveOf(tenant: Tenant, znodes: number, bytes: number, zxid: Zxid): boolean {
    const { usage, limits } = tenant;
    const total = this.#ofTenants.get(usage) ?? { znodes: 0, bytes: 0 };
    this.#ofTenants.set(usage, total);
    const hasAllZnodes = znodes > 0 && usage.znodes + total.znodes + znodes > (limits.znodes ?? Infinity);
    const fits = !hasAllZnodes && usage.bytes + total.bytes + bytes <= (limits.bytes ?? Infinity);
    if (fits) this.#add(total, znodes, bytes, zxid);
    else this.#settings.onTenantFull(tenant, hasAllZnodes ? 'znodes' : 'bytes');
    return fits;
  }

  #add(total: Reserved, znodes: number, bytes: number, zxid: Zxid): void {
    total.znodes += znodes;
    total.bytes += bytes;
    this.#reservations.push({ zxid, znodes, bytes, total });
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
