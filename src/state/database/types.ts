import type { TenantRecord } from '../../common/tenants.ts';
import type { SessionId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { ChildFilter } from '../../protocol/client/keeper.ts';
import type { JuteWriter } from '../../protocol/jute-writer.ts';
import type { Acl, Identity, Stat } from '../../protocol/records.ts';
import type { Txn, TxnHeader } from '../../protocol/transactions.ts';

/**
 * The replicated state of a server (znodes, sessions and everything derived from them), and the watches of its clients,
 * which are not replicated.
 *
 * It is pure and deterministic: on every member, the same transactions lead to the same state, byte for byte.
 */
export interface Database {
  /** The zxid of the last applied transaction, initially 0. */
  readonly lastZxid: Zxid;
  /** Includes the root twice, like ZooKeeper's `znode_count`. A new database has 5. */
  readonly znodeCount: number;
  readonly ephemeralCount: number;
  /** The length of all paths and all data in bytes, like ZooKeeper's `approximate_data_size`. */
  readonly dataBytes: number;
  /** The estimated memory of all znodes, with their paths, data and ACLs. */
  readonly sizeBytes: number;
  /** True while {@link Database.compact} has work. */
  readonly needsCompaction: boolean;
  /** The memory of names and data that was left to the garbage collector. It begins at 0 when the whole state is replaced. */
  readonly releasedBytes: number;
  /** False if no znode has more than 8 KiB of data. */
  readonly hasLargeValues: boolean;
  /** Session id -> negotiated timeout in milliseconds. */
  readonly sessions: ReadonlyMap<SessionId, number>;
  readonly watches: Watches;
  /** Another object after the whole state was replaced. */
  readonly tenants: Tenants;
  /** See `DatabaseOptions`. Other tables of paths can use it too. */
  readonly hashSeed: number;

  /** Whether the ACL is stored already, so that another znode needs no memory for it. */
  hasAcl(acl: readonly Acl[]): boolean;

  /** The longest lists of children, the longest first. Lists of fewer than 64 children are left out. */
  longestChildLists(count: number): ChildListSize[];

  /**
   * Applies a committed transaction. An error, or a multi that contains one, changes no znodes, and the result contains
   * the error.
   *
   * The events of triggered watches go to the `watchSink` of `DatabaseOptions` during the call.
   */
  apply(header: TxnHeader, txn: Txn): ApplyResult;

  /**
   * Closes some of the gaps that deleted znodes and watches have left in memory, in less than a millisecond. It changes no state, but
   * invalidates znodes as `apply` does.
   */
  compact(): void;

  /** The znode at a path, or undefined. Valid until the next `apply`. */
  znode(path: string): Znode | undefined;
  /** The number of znodes below a path (for getAllChildrenNumber), or 0 if there is no znode. Visits all of them. */
  descendantCount(path: string): number;
  /** The nearest path with a quota among the path and its ancestors, or undefined. The root has no quota. */
  quotaPath(path: string): string | undefined;
  /** The quota that was set on exactly this path; undefined if its limits or its usage are missing. */
  quota(path: string): Quota | undefined;
  /** All quotas. */
  quotas(): Iterable<Quota>;
  /** The paths of a session's ephemeral znodes. Transactions may be applied while they are read. */
  ephemerals(session: SessionId): Generator<string>;
  ephemeralCountOf(session: SessionId): number;
  /**
   * All containers, and all TTL znodes, for the leader to delete those that have expired. Transactions may be applied
   * while they are read, but each znode is only valid until the next `apply`.
   */
  containers(): Iterable<Znode>;
  ttlZnodes(): Iterable<Znode>;

  /**
   * Writes the ensemble's configuration to `/zookeeper/config`. Every server does this by itself when it starts,
   * without a transaction (ZKDatabase.initConfigInZKDatabase). A later reconfiguration is a transaction.
   */
  setConfig(text: string, version: Zxid, timeMs: number): void;

  /**
   * Takes a consistent snapshot of the current state. It can be read in chunks while further transactions are applied,
   * and several snapshots can be open. Close a snapshot that will not be read to its end: it holds memory.
   */
  snapshot(): DatabaseSnapshot;
  /** Begins to hash the current state, which may change meanwhile. The caller must close the hasher. */
  hasher(): StateHasher;
  /** Resets to the state of a server that has never applied a transaction. The watches stay. */
  clear(): void;
  /** Creates a loader for a snapshot. The state changes when its `finish` is called, and not before. */
  loader(): SnapshotLoader;
  /** The digest of the whole tree, version 2 (ZooKeeper's DigestCalculator), or undefined if `keepDigest` is off. */
  digest(): bigint | undefined;
}

/**
 * Read access to one znode. It reads from the tree's own memory, so it is cheap to create and valid only until the next
 * `apply`. `stat`, `acl` and the names of children are copies and stay valid. `data` is not.
 */
export interface Znode {
  /** Built from the names of the ancestors at every call. */
  readonly path: string;
  /**
   * Null if the client sent null (length -1). A view of the tree's memory: copy it to keep it, and do not change it.
   */
  readonly data: Uint8Array | null;
  /** 0 for null data. */
  readonly dataLength: number;
  readonly acl: readonly Acl[];
  /** A new object at every call. To read one field, use the properties below. */
  readonly stat: Stat;
  readonly mzxid: Zxid;
  readonly pzxid: Zxid;
  readonly mtimeMs: number;
  readonly version: number;
  readonly aversion: number;
  /** The number of children ever created, from which sequence numbers are made. `stat.cversion` is another number. */
  readonly storedCversion: number;
  /** The session of an ephemeral znode, or the mark of a container or TTL znode, see `tree/ephemeral-owner.ts`. */
  readonly storedEphemeralOwner: SessionId;
  readonly children: ZnodeChildren;
  /** Writes the data in the encoding of replies. */
  writeData(writer: JuteWriter): void;
  /** Writes the same as `stat` in the encoding of replies, without creating an object. */
  writeStat(writer: JuteWriter): void;
  /** Writes the names of the children in the encoding of replies, without creating strings. Container and TTL znodes count as persistent. */
  writeChildNames(writer: JuteWriter, filter?: ChildFilter): void;
  /** The length of those names in a reply, up to `bytesMax`. */
  childNamesBytes(bytesMax: number, filter?: ChildFilter): number;
}

/** The names of a znode's children, in the order of their creation. */
export interface ZnodeChildren extends Iterable<string> {
  readonly size: number;
  has(name: string): boolean;
  /** Those that follow a child; none if it does not exist. Takes no time for those before it. */
  after(name: string): Generator<string>;
}

export interface ChildListSize {
  readonly path: string;
  readonly children: number;
  /** The length of their names in a reply. */
  readonly bytes: number;
}

/** Limits the znodes at and below a path. A limit of -1 is none. */
export interface Quota {
  readonly path: string;
  /** Limits that writes may exceed with a warning. */
  readonly softLimits: QuotaAmount;
  /** Limits that writes must not exceed (`countHardLimit`, `byteHardLimit`). */
  readonly hardLimits: QuotaAmount;
  readonly usage: QuotaAmount;
}

/** A number of znodes, and the bytes of their data. */
export interface QuotaAmount {
  readonly znodes: number;
  readonly bytes: number;
}

/** The table of tenants. */
export interface Tenants {
  readonly exist: boolean;
  /** Replaced by another map whenever a record changes. */
  readonly byName: ReadonlyMap<string, Tenant>;
  /** The tenant whose root is at or above a path. */
  containing(path: string): Tenant | undefined;
}

export interface Tenant extends TenantRecord {
  readonly name: string;
  /** The root in UTF-8. */
  readonly rootBytes: Uint8Array;
  /** The znodes at and below the root, and the bytes of their paths, data and ACLs. It follows the tree. */
  readonly usage: QuotaAmount;
}

/** The result of a transaction, from which the reply to the client is made (ZooKeeper's ProcessTxnResult). */
export interface ApplyResult {
  /** The `OpCode` of the transaction, or of this part of a multi. */
  readonly type: number;
  /** A `ReplyCode`. */
  readonly error: number;
  readonly path: string | undefined;
  /** Only for create2, createContainer, createTTL, setData, setACL, and a create in a multi. */
  readonly stat: Stat | undefined;
  /** The results of the parts of a multi. */
  readonly parts: readonly ApplyResult[] | undefined;
}

/** A snapshot that is being read, see `Database.snapshot`. It has no file header and trailer. */
export interface DatabaseSnapshot {
  /** The zxid of the last transaction in it. */
  readonly zxid: Zxid;
  /** The length of the whole snapshot. */
  readonly bodyBytes: number;
  /** An estimate of the memory that it keeps from being freed: what was changed or deleted since, or the whole of a replaced state. */
  readonly retainedBytes: number;
  /**
   * Reads the next chunk. It ends behind the record that reaches `maxBytes`, so it can be longer.
   *
   * @param buffer Memory for the chunk, if it fits, for a caller that no longer needs the chunk before.
   * @returns undefined at the end.
   */
  next(maxBytes: number, buffer?: Uint8Array): Uint8Array | undefined;
  /** See `Database.digest`. */
  digest(): bigint | undefined;
  close(): void;
}

/** Computes a hash that is equal on all members that have applied the same transactions, see `Database.hasher`. */
export interface StateHasher {
  /** Does about as much work as hashing this many bytes. @returns the hash, or undefined if work remains. */
  advance(bytesMax: number): bigint | undefined;
  close(): void;
}

/** Loads a snapshot, without the header and trailer of its file, see `Database.loader`. */
export interface SnapshotLoader {
  /**
   * Takes the next bytes, any number of them.
   *
   * @throws CodedError ZK_SNAPSHOT_CORRUPT if they cannot belong to a snapshot.
   */
  push(bytes: Uint8Array): void;
  /**
   * Replaces the state of the database.
   *
   * @param zxid The zxid of the last transaction in the snapshot.
   * @param digest The expected digest, if it is known. It is compared if the database keeps digests.
   * @throws CodedError ZK_SNAPSHOT_CORRUPT if the snapshot is incomplete or the digest differs.
   */
  finish(zxid: Zxid, digest: bigint | undefined): void;
}

/** Identifies the client connection that set a watch. */
export type Watcher = number;

/** The kinds of watches. `data` watches also fire when a znode is created, and serve `exists`. */
export type WatchKind = 'data' | 'children' | 'persistent' | 'persistentRecursive';

/** The watches that a checkWatches or removeWatches request refers to (ZooKeeper's WatcherType). */
export type WatcherType = WatchKind | 'any';

/** The watches of this server's clients. */
export interface Watches {
  /** The number of watches as ZooKeeper counts them: a persistent watch counts twice, as a data and a child watch. */
  readonly count: number;
  /** An estimate of the memory that all watches take. */
  readonly bytes: number;
  /** An estimate of the memory that a watcher's watches take, including paths that other watchers watch too. */
  bytesOf(watcher: Watcher): number;
  /** The number of paths on which a watcher has watches. */
  pathCountOf(watcher: Watcher): number;
  /** By how much `bytesOf` would grow with a watch on this path; 0 if the watcher already has one. */
  bytesIfAdded(path: string, watcher: Watcher): number;
  add(kind: WatchKind, path: string, watcher: Watcher): void;
  has(type: WatcherType, path: string, watcher: Watcher): boolean;
  /** @returns whether there was such a watch. */
  remove(type: WatcherType, path: string, watcher: Watcher): boolean;
  /** The paths on which a watcher has watches. Watches may change while they are read; those may be missing. */
  pathsOf(watcher: Watcher): Generator<string>;
  /** Each watched path with its watchers. A path whose watches change while they are read may be missing or repeated. */
  byPath(): Generator<readonly [string, readonly Watcher[]]>;
  /** The number of watched paths. */
  readonly pathCount: number;
  readonly watcherCount: number;
  /** Removes all watches of a watcher, whose connection has ended. */
  removeWatcher(watcher: Watcher): void;
}

/**
 * Receives the events of watches during `apply`, with all watchers that must be notified, each listed once.
 *
 * @param acl The ACL of the znode, or the one it had before it was deleted. A watcher without read permission must not
 * get the event.
 */
export type WatchSink = (event: WatchEvent, watchers: readonly Watcher[], acl: readonly Acl[]) => void;

/** An event that triggers watches. */
export interface WatchEvent {
  /** An `EventType`. */
  readonly type: number;
  readonly path: string;
  /** The zxid of the transaction that caused the event. */
  readonly zxid: Zxid;
}

/** Whether an ACL gives at least one of the permissions in `perm` to at least one of the identities. */
export type AclCheck = (acl: readonly Acl[], perm: number, identities: readonly Identity[]) => boolean;
