import type { SessionId } from '../../../common/types.ts';
import { encodeUtf8 } from '../../../common/utf8.ts';
import type { Acl } from '../../../protocol/records.ts';
import type { BlockRef } from '../memory/block-store.ts';
import type { StateHasher } from '../types.ts';
import type { AclIndex } from './acl-table.ts';
import type { DataTree } from './data-tree.ts';
import { DigestSum } from './digest-sum.ts';
import { IntField, NO_NODE, type NodeId, ROOT } from './node-records.ts';

const TWO_POW_32 = 0x1_0000_0000;

const START = -1;

/** In place of the hash of a path in `/zookeeper`. No hash has this value. */
const OMITTED = TWO_POW_32;

/** Visiting a znode, and skipping a free record, take about as long as hashing this many bytes. */
const VISIT_BYTES = 512;
const SKIP_BYTES = 8;

const CACHED_PATHS_MAX = 65_536;

/**
 * Hashes the znodes and sessions as they were at its construction, in slices. Meanwhile they may change, see `TreeVersions`. Unlike
 * the running `TreeDigest`, it reads the memory that clients are served from, so it also notices a bit that flips there.
 *
 * It visits the records in the order of memory. Following their links takes several times as long once siblings are scattered.
 *
 * The hash depends only on what every member must agree on:
 * - It is a sum, because the order of children and sessions differs after a snapshot of Apache ZooKeeper.
 * - It has the content of ACLs, because each member numbers them by itself.
 * - It omits `/zookeeper`, where each member writes the configuration and the usage of quotas without a transaction.
 *
 * Members of different releases compare these hashes. Another function needs another bit in UPTODATE.
 */
export class TreeHasher implements StateHasher {
  readonly #tree: DataTree;
  readonly #version: number;
  readonly #systemRoot: NodeId;
  readonly #sessions: (readonly [SessionId, number])[];
  /** A copy, because the tree may reuse an index for another ACL. */
  readonly #acls: readonly (readonly Acl[] | undefined)[];
  readonly #aclHashes = new Map<AclIndex, number>();
  /** The hashes of the paths of recent parents. */
  readonly #cachedIds: Int32Array;
  readonly #cachedHashes: Float64Array;
  readonly #end: NodeId;
  #next = ROOT;
  #workBytes = 0;
  /** The XOR of all ids and of all links to a first child or next sibling. One link leads to each znode but the root, so it ends as 0. */
  #links = ROOT;
  readonly #sum = new DigestSum();

  constructor(tree: DataTree, sessions: ReadonlyMap<SessionId, number>) {
    this.#tree = tree;
    this.#systemRoot = tree.systemRoot;
    this.#sessions = [...sessions];
    this.#acls = tree.acls.byIndex();
    this.#end = tree.records.pool.end;
    this.#cachedIds = new Int32Array(Math.min(CACHED_PATHS_MAX, 2 ** Math.ceil(Math.log2(tree.paths.size))));
    this.#cachedHashes = new Float64Array(this.#cachedIds.length);
    this.#version = tree.versions.open();
    // These copies are not hashed, so a bit that flips in one must not outlast the round.
    tree.childLists.clear();
  }

  advance(bytesMax: number): bigint | undefined {
    const { versions } = this.#tree;
    this.#workBytes = 0;
    while (this.#next < this.#end) {
      if (this.#workBytes >= bytesMax) return undefined;
      const id = this.#next++;
      const record = versions.znodeAt(this.#version, id);
      if (record === NO_NODE) this.#workBytes += SKIP_BYTES;
      else this.#visit(id, record);
    }
    while (this.#addSession()) if ((this.#workBytes += VISIT_BYTES) >= bytesMax) return undefined;
    return this.#sum.value ^ BigInt(this.#links);
  }

  close(): void {
    this.#tree.versions.close(this.#version);
  }

  #visit(id: NodeId, record: NodeId): void {
    const { records } = this.#tree;
    const { pool } = records;
    const firstChild = records.int(record, IntField.firstChild);
    this.#links ^= id ^ firstChild ^ pool.int(record, IntField.nextSibling);
    const pathHash = this.#mixName(this.#pathHash(pool.int(record, IntField.parent)), id);
    if (firstChild !== NO_NODE) this.#cache(id, pathHash);
    if (pathHash === OMITTED) return;
    const dataLength = pool.int(record, IntField.dataLength);
    const hash = this.#mixBlock(pathHash, pool.int(record, IntField.dataBlock), dataLength);
    this.#sum.add(this.#mixStat(mix(hash, this.#aclHash(pool.int(record, IntField.acl))), record) >>> 0);
  }

  /** The name and the parent of a znode never change, so its current record has them. */
  #pathHash(id: NodeId): number {
    if (id === NO_NODE) return START;
    const slot = this.#slotOf(id);
    if (this.#cachedIds[slot] === id) return this.#cachedHashes[slot] as number;
    const { pool } = this.#tree.records;
    const uncached: NodeId[] = [];
    let at = id;
    // A damaged link can form a cycle.
    while (at !== NO_NODE && this.#cachedIds[this.#slotOf(at)] !== at && uncached.length < this.#end) {
      uncached.push(at);
      at = pool.int(at, IntField.parent);
    }
    let hash = at === NO_NODE ? START : (this.#cachedHashes[this.#slotOf(at)] as number);
    for (const ancestor of uncached.reverse()) this.#cache(ancestor, (hash = this.#mixName(hash, ancestor)));
    return hash;
  }

  #cache(id: NodeId, pathHash: number): void {
    this.#cachedIds[this.#slotOf(id)] = id;
    this.#cachedHashes[this.#slotOf(id)] = pathHash;
  }

  /** Multiplied, because parents often have ids at equal distances. */
  #slotOf(id: NodeId): number {
    return (Math.imul(id, 0x9e3779b1) >>> 16) & (this.#cachedIds.length - 1);
  }

  #mixName(parentHash: number, id: NodeId): number {
    const { pool } = this.#tree.records;
    this.#workBytes += VISIT_BYTES;
    if (parentHash === OMITTED || id === this.#systemRoot) return OMITTED;
    return this.#mixBlock(parentHash, pool.int(id, IntField.nameBlock), pool.int(id, IntField.nameLength));
  }

  #mixBlock(hash: number, block: BlockRef, length: number): number {
    const { blocks } = this.#tree;
    this.#workBytes += length;
    return mixBytes(hash, blocks.view(block), blocks.offset(block), length);
  }

  #mixStat(start: number, record: NodeId): number {
    const stat = this.#tree.records.stat(record);
    let hash = mixLong(mixLong(mixLong(start, stat.czxid), stat.mzxid), stat.pzxid);
    hash = mixLong(mixLong(hash, stat.ctimeMs), stat.mtimeMs);
    hash = mix(mix(mix(hash, stat.version), stat.cversion), stat.aversion);
    return mix(mix(mix(hash, stat.ownerHigh), stat.ownerLow), stat.childCount);
  }

  #aclHash(index: AclIndex): number {
    let hash = this.#aclHashes.get(index);
    if (hash !== undefined) return hash;
    hash = START;
    for (const { perms, scheme, id } of this.#acls[index] ?? []) hash = mixText(mixText(mix(hash, perms), scheme), id);
    this.#aclHashes.set(index, hash);
    return hash;
  }

  /** @returns false if no session is left. */
  #addSession(): boolean {
    const session = this.#sessions.pop();
    if (session === undefined) return false;
    const [id, timeoutMs] = session;
    const hash = mix(mix(START, Number(id >> 32n)), Number(BigInt.asIntN(32, id)));
    this.#sum.add(mix(hash, timeoutMs) >>> 0);
    return true;
  }
}

/** Adds 32 bits to a hash. Each operation can be inverted, so a change of only one value always changes the result. */
function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x9e3779b1);
  return product ^ (product >>> 15);
}

function mixLong(hash: number, value: number): number {
  return mix(mix(hash, Math.floor(value / TWO_POW_32)), value);
}

/** As UTF-8, the form in which a snapshot stores it. */
function mixText(hash: number, text: string): number {
  const bytes = encodeUtf8(text);
  return mixBytes(hash, new DataView(bytes.buffer), bytes.byteOffset, bytes.length);
}

/** In two lanes, which the processor computes at the same time. That is several times faster than a CRC-32 in JavaScript. */
function mixBytes(hash: number, view: DataView, start: number, length: number): number {
  const end = start + length;
  let first = mix(hash, length);
  let second = START;
  let at = start;
  for (; at + 8 <= end; at += 8) {
    first = mix(first, view.getInt32(at, true));
    second = mix(second, view.getInt32(at + 4, true));
  }
  for (; at < end; at++) first = mix(first, view.getUint8(at));
  return mix(first, second);
}
