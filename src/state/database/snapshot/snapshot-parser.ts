import { CodedError } from '../../../common/errors.ts';
import type { SessionId } from '../../../common/types.ts';
import { decodeUtf8 } from '../../../common/utf8.ts';
import { ByteQueue } from '../../../protocol/byte-queue.ts';
import { STAT_PERSISTED_BYTES } from '../../../protocol/record-codecs.ts';
import { ownerKind, type OwnerKind } from '../tree/ephemeral-owner.ts';
import { SLASH } from '../tree/path-key.ts';

/**
 * Receives the content of a snapshot from a {@link SnapshotParser}, in the order of the snapshot. All methods are
 * optional. Arrays passed to them are only valid during the call.
 */
export interface SnapshotVisitor {
  /** Called once, before the sessions. */
  sessionCount?(count: number): void;
  session?(id: SessionId, timeoutMs: number): void;
  /** Called once, before the entries of the ACL map. */
  aclCount?(count: number): void;
  /** An entry of the ACL map. @param bytes The encoded entry, which starts with the id. */
  aclEntry?(id: number, bytes: Uint8Array): void;
  znode?(znode: ZnodeRecord): void;
}

/**
 * A znode in a snapshot: path, data, ACL id and stat. To avoid copying, it is described by offsets into `memory`, and
 * into `view`, which has the same offsets.
 */
export interface ZnodeRecord {
  readonly memory: Uint8Array;
  readonly view: DataView;
  /** The encoded record. */
  readonly start: number;
  readonly end: number;
  /** The path, which is empty for the root. */
  readonly pathStart: number;
  readonly pathEnd: number;
  /** The data, which is empty for null. */
  readonly dataStart: number;
  readonly dataEnd: number;
  readonly isDataNull: boolean;
  /** The key of its ACL in the ACL map, or `OPEN_ACL_ID`. */
  readonly aclId: number;
  /** The stat, see {@link StatOffset}. It ends at `end`. */
  readonly statStart: number;
  readonly ownerKind: OwnerKind;
}

/** Offsets of the fields of a stat in a snapshot (StatPersisted in ZooKeeper's zookeeper.jute). */
export const StatOffset = {
  czxid: 0,
  mzxid: 8,
  ctimeMs: 16,
  mtimeMs: 24,
  version: 32,
  cversion: 36,
  aversion: 40,
  ephemeralOwner: 44,
  pzxid: 52,
} as const;

const SESSION_BYTES = 12;
/** The id at the start of an entry of the ACL map. */
export const ACL_ID_BYTES = 8;
/** The fields that must be exact in a JavaScript number. */
const EXACT_LONGS = [StatOffset.czxid, StatOffset.mzxid, StatOffset.ctimeMs, StatOffset.mtimeMs, StatOffset.pzxid];
/**
 * The longest accepted path, data or ACL. A damaged length above this is detected at once, instead of after the rest of
 * the snapshot has been buffered for it.
 */
const FIELD_BYTES_MAX = 512 * 1024 * 1024;

type Phase = 'sessionCount' | 'sessions' | 'aclCount' | 'acls' | 'znodes' | 'ended' | 'failed';

/**
 * Parses a snapshot in chunks of any size and passes its content to visitors. It keeps nothing, so a snapshot can be
 * larger than the memory.
 *
 * The format is that of SerializeUtils.serializeSnapshot and DataTree.serialize, without the header and trailer of a
 * snapshot file: the sessions, the ACL map, the znodes with parents before their children, and `/`.
 */
export class SnapshotParser {
  readonly #visitors: readonly SnapshotVisitor[];
  readonly #queue = new ByteQueue();
  #memory: Uint8Array = this.#queue.view();
  #view = new DataView(this.#memory.buffer);
  /** Where `#memory` starts in the snapshot. */
  #memoryOffset = 0;
  #phase: Phase = 'sessionCount';
  /** Sessions or ACLs still to come. */
  #remaining = 0;

  constructor(visitors: readonly SnapshotVisitor[]) {
    this.#visitors = visitors;
  }

  /** @throws CodedError ZK_SNAPSHOT_CORRUPT if the bytes cannot belong to a snapshot, and at every call after that. */
  push(bytes: Uint8Array): void {
    this.#queue.append(bytes);
    this.#memory = this.#queue.view();
    this.#view = new DataView(this.#memory.buffer, this.#memory.byteOffset, this.#memory.byteLength);
    let parsed = 0;
    try {
      for (let end = this.#parseNext(0); end !== INCOMPLETE; end = this.#parseNext(end)) parsed = end;
    } catch (error) {
      this.#phase = 'failed';
      throw error;
    }
    this.#queue.drop(parsed);
    this.#memoryOffset += parsed;
  }

  /**
   * To be called after the last `push`.
   *
   * @throws CodedError ZK_SNAPSHOT_CORRUPT if the snapshot is incomplete or too long.
   */
  end(): void {
    if (this.#phase !== 'ended') this.#fail(0, `it ends too early, ${PHASE_NAMES[this.#phase]}`);
    if (this.#queue.length > 0) this.#fail(0, `${this.#queue.length} bytes follow its end`);
  }

  /** Parses the item at `at`. @returns the offset behind it, or INCOMPLETE if more bytes are needed. */
  #parseNext(at: number): number {
    switch (this.#phase) {
      case 'sessionCount':
        return this.#parseSessionCount(at);
      case 'sessions':
        return this.#remaining === 0 ? this.#enter('aclCount', 0, at) : this.#parseSession(at);
      case 'aclCount':
        return this.#parseAclCount(at);
      case 'acls':
        return this.#remaining === 0 ? this.#enter('znodes', 0, at) : this.#parseAclEntry(at);
      case 'znodes':
        return this.#parseZnode(at);
      case 'ended':
        return INCOMPLETE;
      case 'failed':
        return this.#fail(at, 'an error was found before');
    }
  }

  #parseSessionCount(at: number): number {
    const count = this.#countAt(at, 'sessions');
    if (count === INCOMPLETE) return INCOMPLETE;
    for (const visitor of this.#visitors) visitor.sessionCount?.(count);
    return this.#enter('sessions', count, at + 4);
  }

  #parseSession(at: number): number {
    if (at + SESSION_BYTES > this.#memory.length) return INCOMPLETE;
    const id = this.#view.getBigInt64(at);
    const timeoutMs = this.#view.getInt32(at + 8);
    for (const visitor of this.#visitors) visitor.session?.(id, timeoutMs);
    this.#remaining--;
    return at + SESSION_BYTES;
  }

  #parseAclCount(at: number): number {
    const count = this.#countAt(at, 'ACLs');
    if (count === INCOMPLETE) return INCOMPLETE;
    for (const visitor of this.#visitors) visitor.aclCount?.(count);
    return this.#enter('acls', count, at + 4);
  }

  #parseAclEntry(at: number): number {
    const end = this.#aclEntryEnd(at);
    if (end === INCOMPLETE) return INCOMPLETE;
    const id = this.#exactLongAt(at);
    const bytes = this.#memory.subarray(at, end);
    for (const visitor of this.#visitors) visitor.aclEntry?.(id, bytes);
    this.#remaining--;
    return end;
  }

  /** An entry consists of id, count, and for each identity of the ACL permissions, scheme and id. */
  #aclEntryEnd(start: number): number {
    let at = start + ACL_ID_BYTES;
    const count = this.#countAt(at, 'identities of an ACL');
    if (count === INCOMPLETE) return INCOMPLETE;
    at += 4;
    for (let i = 0; i < count; i++) {
      at += 4;
      for (const what of ['bytes of a scheme', 'bytes of an identity']) {
        const length = this.#lengthAt(at, what);
        if (length === INCOMPLETE) return INCOMPLETE;
        at += 4 + Math.max(0, length);
      }
    }
    return at > this.#memory.length ? INCOMPLETE : at;
  }

  #parseZnode(start: number): number {
    const memory = this.#memory;
    const view = this.#view;
    const pathLength = this.#countAt(start, 'bytes of a path');
    if (pathLength === INCOMPLETE) return INCOMPLETE;
    const pathStart = start + 4;
    const pathEnd = pathStart + pathLength;
    // The root's path is empty here, and every other path is longer than one byte. So this is the `/` at the end.
    if (pathLength === 1) {
      if (pathEnd > memory.length) return INCOMPLETE;
      if (memory[pathStart] !== SLASH) this.#fail(start, 'a path has one byte, which is not a slash');
      return this.#enter('ended', 0, pathEnd);
    }
    const dataLength = this.#lengthAt(pathEnd, 'bytes of data');
    if (dataLength === INCOMPLETE) return INCOMPLETE;
    const dataStart = pathEnd + 4;
    const dataEnd = dataStart + Math.max(0, dataLength);
    const statStart = dataEnd + ACL_ID_BYTES;
    const end = statStart + STAT_PERSISTED_BYTES;
    if (end > memory.length) return INCOMPLETE;
    const aclId = this.#exactLongAt(dataEnd);
    for (const offset of EXACT_LONGS) this.#exactLongAt(statStart + offset);
    const owner = statStart + StatOffset.ephemeralOwner;
    const record = {
      memory,
      view,
      start,
      end,
      pathStart,
      pathEnd,
      dataStart,
      dataEnd,
      isDataNull: dataLength === NULL,
      aclId,
      statStart,
      ownerKind: ownerKind(view.getInt32(owner), view.getInt32(owner + 4)),
    };
    for (const visitor of this.#visitors) visitor.znode?.(record);
    return end;
  }

  #enter(phase: Phase, remaining: number, at: number): number {
    this.#phase = phase;
    this.#remaining = remaining;
    return at;
  }

  /** The length of a field: NULL for null, or INCOMPLETE if more bytes are needed. */
  #lengthAt(at: number, what: string): number {
    if (at + 4 > this.#memory.length) return INCOMPLETE;
    const length = this.#view.getInt32(at);
    if (length < NULL || length > FIELD_BYTES_MAX) this.#fail(at, `it claims to contain ${length} ${what}`);
    return length;
  }

  /** As `#lengthAt`, for what cannot be null. */
  #countAt(at: number, what: string): number {
    const count = this.#lengthAt(at, what);
    return count === NULL ? this.#fail(at, `it claims to contain ${count} ${what}`) : count;
  }

  #exactLongAt(at: number): number {
    const value = longAt(this.#view, at);
    if (!Number.isSafeInteger(value)) this.#fail(at, `the number ${this.#view.getBigInt64(at)} is out of range`);
    return value;
  }

  #fail(at: number, reason: string): never {
    return throwCorrupt(reason, this.#memoryOffset + at);
  }
}

const NULL = -1;
const INCOMPLETE = -2;

const PHASE_NAMES: Readonly<Record<Phase, string>> = {
  sessionCount: 'before the sessions',
  sessions: 'within the sessions',
  aclCount: 'before the ACLs',
  acls: 'within the ACLs',
  znodes: 'within the znodes',
  ended: 'after the znodes',
  failed: 'after an error',
};

/** A 64-bit integer as a number, which is exact for the fields of a {@link ZnodeRecord} except `ephemeralOwner`. */
export function longAt(view: DataView, at: number): number {
  return view.getInt32(at) * 0x1_0000_0000 + view.getUint32(at + 4);
}

/** The znode's path, for messages. */
export function pathIn({ memory, pathStart, pathEnd }: ZnodeRecord): string {
  return decodeUtf8(memory, pathStart, pathEnd);
}

/**
 * @param offset Where in the snapshot the error is, if that is known.
 * @throws CodedError ZK_SNAPSHOT_CORRUPT always.
 */
export function throwCorrupt(reason: string, offset?: number): never {
  const place = offset === undefined ? '' : ` at byte ${offset}`;
  throw new CodedError('ZK_SNAPSHOT_CORRUPT', `the snapshot is corrupt${place}: ${reason}`);
}
