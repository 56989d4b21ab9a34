import { Fifo } from '../../../common/fifo.ts';
import type { SessionId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';

/** The memory of the lists and records of all outstanding ends, from which on no further session expires. */
const LISTED_BYTES_MAX = 4 * 1024 * 1024;

/** The memory of one listed znode, without its path. */
const RECORD_BYTES = 300;

interface SessionEnd {
  readonly session: SessionId;
  readonly zxid: Zxid;
  readonly listedBytes: number;
}

/**
 * The outstanding closeSession transactions. Ephemeral znodes may fill the tree, and a record for each would take more memory than the
 * leader has. Each later leader would then die of the same sessions. So the listed znodes have a limit, and the others have no records.
 */
export class EndingSessions {
  readonly #ends = new Fifo<SessionEnd>();
  /** The latest end without a list, by session. A session can be closed twice, for example by its client and by its expiry. */
  readonly #unlistedZxids = new Map<SessionId, Zxid>();
  #listedBytes = 0;

  /** An end without a list takes little memory, but several of them in one step would take too long. */
  get isFull(): boolean {
    return this.#listedBytes >= LISTED_BYTES_MAX || this.hasUnlisted;
  }

  get hasUnlisted(): boolean {
    return this.#unlistedZxids.size > 0;
  }

  /** @param paths As in the transaction. */
  add(session: SessionId, zxid: Zxid, paths: readonly string[] | null): void {
    const listedBytes = paths?.reduce((sum, { length }) => sum + RECORD_BYTES + length, 0) ?? 0;
    this.#ends.push({ session, zxid, listedBytes });
    this.#listedBytes += listedBytes;
    if (paths === null) this.#unlistedZxids.set(session, zxid);
  }

  /** Whether a transaction without a list deletes a znode of this owner that was last changed at `changedZxid`. */
  deletes(owner: SessionId, changedZxid: Zxid): boolean {
    return this.hasUnlisted && changedZxid < (this.#unlistedZxids.get(owner) ?? 0);
  }

  discardApplied(zxid: Zxid): void {
    for (let end = this.#ends.peek(); end !== undefined && end.zxid <= zxid; end = this.#ends.peek()) {
      this.#ends.shift();
      this.#listedBytes -= end.listedBytes;
      if (this.#unlistedZxids.get(end.session) === end.zxid) this.#unlistedZxids.delete(end.session);
    }
  }
}
