import { Fifo } from '../../../common/fifo.ts';
import type { SessionId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';

/**
 * The most characters in the paths of one closeSession transaction. With more, the transaction has no list, which means all
 * ephemerals of the session. Otherwise the packet could exceed what a learner accepts, and no leader could ever close the session.
 */
const LIST_LENGTH_MAX = 256 * 1024;

/** The same for all outstanding closeSession transactions. Hundreds of sessions can end at once, and their paths may fill the tree. */
const LISTS_LENGTH_MAX = 4 * LIST_LENGTH_MAX;

interface SessionEnd {
  readonly session: SessionId;
  readonly zxid: Zxid;
  readonly listLength: number;
}

/**
 * The outstanding closeSession transactions that delete znodes. One entry stands for all znodes of a session. A record for each of them
 * could take more memory than the leader has, and each later leader would then die of the same session.
 */
export class EndingSessions {
  readonly #ends = new Fifo<SessionEnd>();
  /** A session can be closed twice, for example by its client and by its expiry. */
  readonly #latestZxids = new Map<SessionId, Zxid>();
  #listsLength = 0;

  /** The most characters that the next transaction may list. */
  get listLengthMax(): number {
    return Math.min(LIST_LENGTH_MAX, LISTS_LENGTH_MAX - this.#listsLength);
  }

  add(end: SessionEnd): void {
    this.#ends.push(end);
    this.#latestZxids.set(end.session, end.zxid);
    this.#listsLength += end.listLength;
  }

  /** Whether one of the transactions deletes a znode of this owner that was last changed at `changedZxid`. */
  deletes(owner: SessionId, changedZxid: Zxid): boolean {
    return this.#latestZxids.size > 0 && changedZxid < (this.#latestZxids.get(owner) ?? 0);
  }

  discardApplied(zxid: Zxid): void {
    for (let end = this.#ends.peek(); end !== undefined && end.zxid <= zxid; end = this.#ends.peek()) {
      this.#ends.shift();
      this.#listsLength -= end.listLength;
      if (this.#latestZxids.get(end.session) === end.zxid) this.#latestZxids.delete(end.session);
    }
  }
}
