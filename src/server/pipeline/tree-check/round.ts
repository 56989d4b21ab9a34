import type { TreeComparison } from '../../../common/tree-comparison.ts';
import type { ServerId } from '../../../common/types.ts';
import { formatZxid, type Zxid } from '../../../common/zxid.ts';
import type { TreeHashes } from '../../../protocol/quorum/tree-hash-codec.ts';
import type { Database, StateHasher } from '../../../state/database/types.ts';

/** Whether these servers form a quorum. */
export type IsQuorum = (ids: ReadonlySet<ServerId>) => boolean;

/** One comparison on one member: its own hash at a zxid, those of the others, and what follows from them. */
export class Round {
  readonly zxid: Zxid;
  /** Undefined until the tree is hashed. */
  ownHash: bigint | undefined;
  /** What the leader has collected so far. */
  hashes: TreeHashes = new Map();
  readonly #serverId: ServerId;
  readonly #hasher: StateHasher;
  #isDecided = false;

  constructor(serverId: ServerId, database: Database) {
    this.zxid = database.lastZxid;
    this.#serverId = serverId;
    this.#hasher = database.hasher();
  }

  /** Hashes the next slice of the tree. */
  advance(bytesMax: number): void {
    this.ownHash = this.#hasher.advance(bytesMax);
    if (this.ownHash !== undefined) this.close();
  }

  close(): void {
    this.#hasher.close();
  }

  /** The hash of a quorum. One server is never enough: a single voter can be wrong, as its observer can. */
  agreedHash(isQuorum: IsQuorum): bigint | undefined {
    for (const [hash, servers] of this.#serversByHash()) {
      if (servers.size < 2 || !isQuorum(servers)) continue;
      return hash;
    }
    return undefined;
  }

  /** The result, once, as soon as a quorum agrees. */
  decide(isQuorum: IsQuorum): TreeComparison | undefined {
    const agreed = this.#mayConclude ? this.agreedHash(isQuorum) : undefined;
    if (agreed === undefined) return undefined;
    return this.#conclude(agreed === this.ownHash ? 'confirmed' : 'outvoted');
  }

  /** The result of a round that ends without a decision. Undefined if no difference is known. */
  giveUp(): TreeComparison | undefined {
    return this.#mayConclude && this.#serversByHash().size > 1 ? this.#conclude('undecided') : undefined;
  }

  get #mayConclude(): boolean {
    return this.ownHash !== undefined && !this.#isDecided;
  }

  /** The own hash replaces the leader's copy of it, so a report that was damaged on its way stops no member. */
  #knownHashes(): TreeHashes {
    if (this.ownHash === undefined) return this.hashes;
    return new Map(this.hashes).set(this.#serverId, this.ownHash);
  }

  #serversByHash(): ReadonlyMap<bigint, ReadonlySet<ServerId>> {
    const groups = new Map<bigint, Set<ServerId>>();
    for (const [id, hash] of this.#knownHashes()) groups.set(hash, (groups.get(hash) ?? new Set<ServerId>()).add(id));
    return groups;
  }

  #conclude(outcome: TreeComparison['outcome']): TreeComparison {
    const hashes = [...this.#knownHashes()].map(([id, hash]) => [id, BigInt.asUintN(64, hash).toString(16)] as const);
    this.#isDecided = true;
    return { outcome, zxid: formatZxid(this.zxid), hashes: Object.fromEntries(hashes) };
  }
}
