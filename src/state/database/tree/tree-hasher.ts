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

/** Visiting a znode misses the processor's caches, and takes about as long as hashing this many bytes. */
const VISIT_BYTES = 1024;

/** A znode that is still to be visited. */
interface Pending {
  id: NodeId;
  /** The hash of its parent's path. */
  readonly parentHash: number;
}

/**
 * Hashes the znodes and sessions as they were at its construction, in slices. Meanwhile they may change, see `TreeVersions`. Unlike
 * the running `TreeDigest`, it reads the memory that clients are served from, so it also notices a bit that flips there.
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
  /** Creating a view takes longer than hashing a small znode. */
  readonly #views = new Map<Uint8Array, DataView>();
  /** One znode for each level of the tree. */
  readonly #pending: Pending[] = [{ id: ROOT, parentHash: START }];
  /** A damaged link can form a cycle. */
  #visitsLeft: number;
  readonly #sum = new DigestSum();

  constructor(tree: DataTree, sessions: ReadonlyMap<SessionId, number>) {
    this.#tree = tree;
    this.#systemRoot = tree.systemRoot;
    this.#sessions = [...sessions];
    this.#acls = tree.acls.byIndex();
    this.#visitsLeft = tree.paths.size;
    this.#version = tree.versions.open();
  }

  advance(bytesMax: number): bigint | undefined {
    let bytes = 0;
    while (bytes < bytesMax) {
      const next = this.#pending.at(-1);
      if (next !== undefined && this.#visitsLeft > 0) bytes += this.#visit(next);
      else if (!this.#addSession()) return this.#sum.value;
      bytes += VISIT_BYTES;
    }
    return undefined;
  }

  close(): void {
    this.#tree.versions.close(this.#version);
    this.#views.clear();
  }

  /** @returns the bytes of the znode's name and data. */
  #visit(next: Pending): number {
    const { records, versions } = this.#tree;
    const { pool } = records;
    const { id, parentHash } = next;
    const record = versions.recordAt(this.#version, id);
    this.#visitsLeft--;
    next.id = pool.int(record, IntField.nextSibling);
    if (next.id === NO_NODE) this.#pending.pop();
    if (id === this.#systemRoot) return 0;

    const nameLength = pool.int(record, IntField.nameLength);
    const pathHash = this.#mixBlock(parentHash, pool.int(record, IntField.nameBlock), nameLength);
    const firstChild = records.int(record, IntField.firstChild);
    if (firstChild !== NO_NODE) this.#pending.push({ id: firstChild, parentHash: pathHash });

    const dataLength = pool.int(record, IntField.dataLength);
    const hash = this.#mixBlock(pathHash, pool.int(record, IntField.dataBlock), dataLength);
    this.#sum.add(this.#mixStat(mix(hash, this.#aclHash(pool.int(record, IntField.acl))), record) >>> 0);
    return nameLength + Math.max(0, dataLength);
  }

  #mixBlock(hash: number, block: BlockRef, length: number): number {
    const { blocks } = this.#tree;
    const memory = blocks.memory(block);
    let view = this.#views.get(memory);
    if (view === undefined) this.#views.set(memory, (view = viewOf(memory)));
    return mixBytes(hash, view, blocks.offset(block), length);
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
  return mixBytes(hash, viewOf(bytes), 0, bytes.length);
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

function viewOf({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length);
}
