import type { Random, ServerId, SessionId } from '../../../common/types.ts';
import { CONTAINER_OWNER } from '../../../state/database/tree/ephemeral-owner.ts';

/**
 * Generates ids for the sessions that one server opens. As in ZooKeeper, the highest byte is the server id, so servers
 * never generate the same id. The other 56 bits are random instead of consecutive: ZooKeeper's session passwords follow
 * from the id, so a client must not be able to guess the ids of others.
 */
export class SessionIds {
  readonly #random: Random;
  readonly #id = new DataView(new ArrayBuffer(8));
  readonly #randomBytes = new Uint8Array(this.#id.buffer, 1);

  constructor(serverId: ServerId, random: Random) {
    this.#id.setUint8(0, serverId);
    this.#random = random;
  }

  /** Returns a new id. */
  next(isTaken: (id: SessionId) => boolean): SessionId {
    for (;;) {
      this.#random.fill(this.#randomBytes);
      const id = this.#id.getBigInt64(0);
      if (id !== 0n && id !== CONTAINER_OWNER && !isTaken(id)) return id;
    }
  }
}
