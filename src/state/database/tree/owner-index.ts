import { IdSet } from '../memory/id-set.ts';
import { ownerFromHalves, ownerKind } from './ephemeral-owner.ts';

/** Finds the ephemeral znodes of a session, the containers and the TTL znodes. Holds the ids of their records. */
export class OwnerIndex {
  readonly containers = new IdSet();
  readonly ttlNodes = new IdSet();
  readonly #bySession = new Map<bigint, IdSet>();
  #ephemeralCount = 0;

  get ephemeralCount(): number {
    return this.#ephemeralCount;
  }

  /** A session's ephemeral znodes, in the order of their creation. */
  ephemerals(session: bigint): IdSet {
    return this.#bySession.get(session) ?? NO_NODES;
  }

  /** @param high The upper half of the znode's `ephemeralOwner`. @param low The lower half. */
  add(id: number, high: number, low: number): void {
    const kind = ownerKind(high, low);
    if (kind === 'none') return;
    if (kind === 'container') this.containers.add(id);
    else if (kind === 'ttl') this.ttlNodes.add(id);
    else this.#addEphemeral(ownerFromHalves(high, low), id);
  }

  remove(id: number, high: number, low: number): void {
    const kind = ownerKind(high, low);
    if (kind === 'none') return;
    if (kind === 'container') this.containers.delete(id);
    else if (kind === 'ttl') this.ttlNodes.delete(id);
    else this.#removeEphemeral(ownerFromHalves(high, low), id);
  }

  #addEphemeral(session: bigint, id: number): void {
    const ids = this.#bySession.get(session) ?? new IdSet();
    if (ids.size === 0) this.#bySession.set(session, ids);
    ids.add(id);
    this.#ephemeralCount++;
  }

  #removeEphemeral(session: bigint, id: number): void {
    const ids = this.#bySession.get(session);
    if (ids === undefined || !ids.delete(id)) return;
    if (ids.size === 0) this.#bySession.delete(session);
    this.#ephemeralCount--;
  }
}

const NO_NODES = new IdSet();
