import type { SessionId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import type { Acl } from '../../protocol/records.ts';
import type { Txn, TxnHeader } from '../../protocol/transactions.ts';
import { SnapshotBodyLoader } from './snapshot/snapshot-loader.ts';
import { SnapshotBodyWriter } from './snapshot/snapshot-writer.ts';
import { initialState, setConfig, type State } from './state.ts';
import { TransactionApplier } from './transaction-applier.ts';
import type { DataTree, TreeOptions } from './tree/data-tree.ts';
import { NO_NODE, type NodeId, walkSubtree } from './tree/node-records.ts';
import { PathKey } from './tree/path-key.ts';
import { IntField } from './tree/node-records.ts';
import { ZNODE_BYTES } from './tree/size-estimate.ts';
import { TreeHasher } from './tree/tree-hasher.ts';
import { TreeZnode } from './tree/znode.ts';
import type {
  ApplyResult,
  ChildListSize,
  Database,
  DatabaseSnapshot,
  Quota,
  SnapshotLoader,
  StateHasher,
  Tenants,
  WatchSink,
  Znode,
} from './types.ts';
import { ClientWatches } from './watches/client-watches.ts';

const COMPACTED_BYTES_PER_WRITE = 8 * 1024;
const COMPACTED_BYTES_PER_CALL = 256 * 1024;

/** Options of {@link createDatabase}. */
export interface DatabaseOptions {
  readonly watchSink: WatchSink;
  /**
   * Whether to keep the digest of the tree up to date. This costs a checksum of every changed znode. Default: false.
   */
  readonly keepDigest?: boolean;
  /**
   * A 32-bit integer from which the hashes of paths are computed. Use a random one in production: a client that knows
   * it could create paths with colliding hashes, which makes lookups slow. The state does not depend on it. Default: 0.
   */
  readonly hashSeed?: number;
}

/** Creates a database with the system znodes that every ZooKeeper server starts with. */
export function createDatabase(options: DatabaseOptions): Database {
  return new TreeDatabase(options);
}

class TreeDatabase implements Database {
  readonly watches: ClientWatches;
  readonly hashSeed: number;
  readonly #options: TreeOptions;
  readonly #applier: TransactionApplier;
  /** For lookups, see {@link PathKey}. */
  readonly #key: PathKey;
  #state: State;

  constructor({ watchSink, keepDigest = false, hashSeed = 0 }: DatabaseOptions) {
    this.hashSeed = hashSeed;
    this.#options = { keepDigest, hashSeed };
    this.#state = initialState(this.#options);
    this.#key = new PathKey(hashSeed);
    this.watches = new ClientWatches(watchSink, hashSeed);
    this.#applier = new TransactionApplier(this.watches, hashSeed);
  }

  get lastZxid(): Zxid {
    return this.#state.lastZxid;
  }

  get znodeCount(): number {
    return this.#tree.paths.size + 1;
  }

  get ephemeralCount(): number {
    return this.#tree.owners.ephemeralCount;
  }

  get dataBytes(): number {
    return this.#tree.pathAndDataBytes;
  }

  hasAcl(acl: readonly Acl[]): boolean {
    return this.#tree.acls.has(acl);
  }

  get sizeBytes(): number {
    return this.dataBytes + this.znodeCount * ZNODE_BYTES + this.#tree.acls.bytes;
  }

  longestChildLists(count: number): ChildListSize[] {
    const { childLists, paths, records } = this.#tree;
    let longest: (readonly [parent: number, bytes: number])[] = [];
    for (const entry of childLists.lengths) {
      if (entry[1] > (longest[count - 1]?.[1] ?? 0))
        longest = [...longest, entry].sort((a, b) => b[1] - a[1]).slice(0, count);
    }
    return longest.map(([id, bytes]) => ({
      path: paths.pathOf(id),
      children: records.int(id, IntField.childCount),
      bytes,
    }));
  }

  get needsCompaction(): boolean {
    return this.#tree.needsCompaction || this.watches.compaction.hasWork;
  }

  get releasedBytes(): number {
    return this.#tree.blocks.releasedBytes;
  }

  get hasLargeValues(): boolean {
    return this.#tree.blocks.hasLargeBlocks;
  }

  get sessions(): ReadonlyMap<SessionId, number> {
    return this.#state.sessions;
  }

  get tenants(): Tenants {
    return this.#state.tenants;
  }

  apply(header: TxnHeader, txn: Txn): ApplyResult {
    // So the compaction keeps up with any load, and also runs while a log is replayed.
    if (this.#tree.needsCompaction)
      this.#tree.compact(COMPACTED_BYTES_PER_WRITE * (txn.type === OpCode.multi ? txn.parts.length : 1));
    return this.#applier.apply(this.#state, header, txn);
  }

  compact(): void {
    this.#tree.compact(COMPACTED_BYTES_PER_CALL);
    this.watches.compaction.step(COMPACTED_BYTES_PER_CALL);
  }

  znode(path: string): Znode | undefined {
    const id = this.#find(path);
    return id === NO_NODE ? undefined : new TreeZnode(this.#tree, id);
  }

  descendantCount(path: string): number {
    if (path === '/') return this.#tree.paths.size - 1;
    const id = this.#find(path);
    let count = 0;
    if (id !== NO_NODE) walkSubtree(this.#tree.records, id, () => count++);
    return Math.max(0, count - 1);
  }

  quotaPath(path: string): string | undefined {
    return this.#state.quotas.quotaPath(path);
  }

  quota(path: string): Quota | undefined {
    return this.#state.quotas.quota(path);
  }

  quotas(): Iterable<Quota> {
    return this.#state.quotas.all();
  }

  *ephemerals(session: SessionId): Generator<string> {
    const { owners, paths } = this.#tree;
    for (const id of owners.ephemerals(session)) yield paths.pathOf(id);
  }

  ephemeralCountOf(session: SessionId): number {
    return this.#tree.owners.ephemerals(session).size;
  }

  containers(): Iterable<Znode> {
    return this.#znodes(this.#tree.owners.containers);
  }

  ttlZnodes(): Iterable<Znode> {
    return this.#znodes(this.#tree.owners.ttlNodes);
  }

  clear(): void {
    this.#state = initialState(this.#options);
  }

  setConfig(text: string, version: Zxid, timeMs: number): void {
    setConfig(this.#state, text, version, timeMs);
  }

  snapshot(): DatabaseSnapshot {
    const state = this.#state;
    return new SnapshotBodyWriter(state, () => this.#state !== state);
  }

  hasher(): StateHasher {
    return new TreeHasher(this.#tree, this.#state.sessions);
  }

  loader(): SnapshotLoader {
    return new SnapshotBodyLoader(this.#options, (state) => {
      this.#state = state;
    });
  }

  digest(): bigint | undefined {
    return this.#tree.digest?.value;
  }

  get #tree(): DataTree {
    return this.#state.tree;
  }

  #find(path: string): NodeId {
    this.#key.set(path);
    return this.#tree.paths.find(this.#key);
  }

  *#znodes(ids: Iterable<NodeId>): Generator<Znode> {
    for (const id of ids) yield new TreeZnode(this.#tree, id);
  }
}
