import { Fifo } from '../../../common/fifo.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { Database, QuotaAmount } from '../../../state/database/types.ts';

interface UsageChange extends QuotaAmount {
  readonly quotaPath: string;
  readonly zxid: Zxid;
}

const NOTHING: QuotaAmount = { znodes: 0, bytes: 0 };

/** Counting more would stall the leader until it is replaced, and then the next one. The rest counts when the proposal is applied. */
const COUNTED_DELETIONS_MAX = 100_000;

/**
 * What the proposals that are not applied yet add to the usage of each quota. Without it, a client that does not wait
 * for replies could exceed a hard limit.
 */
export class OutstandingQuotaUsage {
  readonly #database: Database;
  readonly #changes = new Fifo<UsageChange>();
  /** The sum of all changes, by the path of the quota. */
  readonly #totals = new Map<string, QuotaAmount>();
  /** Set while a multi is prepared: its changes so far. */
  #changesOfMulti: UsageChange[] | undefined;

  constructor(database: Database) {
    this.#database = database;
  }

  get(quotaPath: string): QuotaAmount {
    return this.#totals.get(quotaPath) ?? NOTHING;
  }

  /** Registers that the proposal `zxid` adds znodes or data at a path. The amount can be negative. */
  add(path: string, zxid: Zxid, { znodes, bytes }: QuotaAmount): void {
    const quotaPath = this.#database.quotaPath(path);
    if (quotaPath === undefined) return;
    const change = { quotaPath, zxid, znodes, bytes };
    this.#addToTotal(change, 1);
    if (this.#changesOfMulti === undefined) this.#changes.push(change);
    else this.#changesOfMulti.push(change);
  }

  /** Like {@link add} for each deleted znode, but keeps only one change for each quota. */
  addDeletions(deleted: Iterable<{ readonly path: string; readonly dataLength: number }>, zxid: Zxid): void {
    const [anyQuota] = this.#database.quotas();
    if (anyQuota === undefined) return;
    const sums = new Map<string, QuotaAmount>();
    let count = 0;
    for (const { path, dataLength } of deleted) {
      if (++count > COUNTED_DELETIONS_MAX) break;
      const quotaPath = this.#database.quotaPath(path);
      if (quotaPath === undefined) continue;
      const { znodes, bytes } = sums.get(quotaPath) ?? NOTHING;
      sums.set(quotaPath, { znodes: znodes - 1, bytes: bytes - dataLength });
    }
    for (const [quotaPath, sum] of sums) this.add(quotaPath, zxid, sum);
  }

  /** Removes the changes of all proposals up to `zxid`: the usage in the database contains them now. */
  discardApplied(zxid: Zxid): void {
    const changes = this.#changes;
    for (let change = changes.peek(); change !== undefined && change.zxid <= zxid; change = changes.peek()) {
      changes.shift();
      this.#addToTotal(change, -1);
    }
  }

  beginMulti(): void {
    this.#changesOfMulti = [];
  }

  commitMulti(): void {
    for (const change of this.#changesOfMulti ?? []) this.#changes.push(change);
    this.#changesOfMulti = undefined;
  }

  /** Reverts all changes since {@link beginMulti}. */
  rollbackMulti(): void {
    for (const change of this.#changesOfMulti ?? []) this.#addToTotal(change, -1);
    this.#changesOfMulti = undefined;
  }

  #addToTotal({ quotaPath, znodes, bytes }: UsageChange, sign: 1 | -1): void {
    const before = this.get(quotaPath);
    const total = { znodes: before.znodes + sign * znodes, bytes: before.bytes + sign * bytes };
    if (total.znodes === 0 && total.bytes === 0) this.#totals.delete(quotaPath);
    else this.#totals.set(quotaPath, total);
  }
}
