import type { SessionId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { STAT_PERSISTED_BYTES, writeAcl } from '../../../protocol/record-codecs.ts';
import type { Acl } from '../../../protocol/records.ts';
import { copyBytes } from '../memory/copy-bytes.ts';
import { setLong } from '../memory/set-long.ts';
import type { State } from '../state.ts';
import type { DataTree } from '../tree/data-tree.ts';
import { IntField, NO_NODE, type NodeId, ROOT } from '../tree/node-records.ts';
import { SLASH } from '../tree/path-key.ts';
import type { DatabaseSnapshot } from '../types.ts';
import { ACL_ID_BYTES, StatOffset } from './snapshot-parser.ts';

const INITIAL_PATH_BYTES = 256;
const INITIAL_CHUNK_BYTES = 4096;
const SESSION_BYTES = 12;
/** A znode without the bytes of its path and data: their lengths, the ACL id and the stat. */
const ZNODE_BYTES_MIN = 4 + 4 + ACL_ID_BYTES + STAT_PERSISTED_BYTES;
/** The `/` at the end, with its length. */
const END = Uint8Array.of(0, 0, 0, 1, SLASH);
/** A new chunk has this much room for the record that reaches `maxBytes`. */
const LAST_RECORD_BYTES = 2048;
/** A long chunk overflows only with its last record, so it needs no double size. */
const GROWTH_BYTES_MAX = 256 * 1024;
const NO_BYTES = new Uint8Array(0);

/**
 * Writes a snapshot of the state at the time of its construction, in chunks. Meanwhile the state may change: the tree
 * keeps the old content readable, see `TreeVersions`.
 *
 * The format is described at `SnapshotParser`.
 */
export class SnapshotBodyWriter implements DatabaseSnapshot {
  readonly zxid: Zxid;
  readonly #tree: DataTree;
  readonly #isReplaced: () => boolean;
  readonly #version: number;
  readonly #retiredBytesBefore: number;
  readonly #znodeBytes: number;
  readonly #digest: bigint | undefined;
  readonly #sessions: readonly (readonly [SessionId, number])[];
  readonly #acls: readonly { readonly id: number; readonly acl: readonly Acl[] }[];
  /** ACL index -> id in the snapshot. A copy, because the tree may reuse an index for another ACL. */
  readonly #aclIds: ReadonlyMap<number, number>;
  /** Encodes sessions and ACLs. Znodes, which can be millions, are written directly to the chunk. */
  readonly #writer = new JuteWriter(INITIAL_CHUNK_BYTES);
  /** The chunk that is being written is `#chunk[0, #chunkLength)`. */
  #chunk: Uint8Array = NO_BYTES;
  #chunkView: DataView = new DataView(NO_BYTES.buffer);
  #chunkLength = 0;
  /** The next one to write, or -1 if their number is to be written first. */
  #nextSession = -1;
  #nextAcl = -1;
  /** The znodes from the root to the next one to write. Their paths are prefixes of `#path`, of these lengths. */
  readonly #stack: NodeId[] = [ROOT];
  readonly #pathLengths: number[] = [0];
  #path = new Uint8Array(INITIAL_PATH_BYTES);
  #phase: 'sessions' | 'acls' | 'znodes' | 'ended' = 'sessions';
  #isOpen = true;

  /** @param isReplaced Whether the database has another state by now. */
  constructor(state: State, isReplaced: () => boolean) {
    this.#isReplaced = isReplaced;
    this.zxid = state.lastZxid;
    this.#tree = state.tree;
    this.#digest = state.tree.digest?.value;
    this.#sessions = [...state.sessions];
    this.#acls = state.tree.acls.list();
    this.#aclIds = state.tree.acls.ids();
    this.#version = state.tree.versions.open();
    this.#retiredBytesBefore = state.tree.versions.retiredBytes;
    // Minus 1, because a snapshot contains the root's path as an empty string.
    this.#znodeBytes = state.tree.paths.size * ZNODE_BYTES_MIN + state.tree.pathAndDataBytes - 1;
  }

  get bodyBytes(): number {
    const acls = new JuteWriter(INITIAL_CHUNK_BYTES);
    for (const { id, acl } of this.#acls) {
      acls.writeExactLong(id);
      writeAcl(acls, acl);
    }
    return 4 + this.#sessions.length * SESSION_BYTES + 4 + acls.length + this.#znodeBytes + END.length;
  }

  get retainedBytes(): number {
    if (this.#isReplaced()) return this.#znodeBytes;
    return this.#isOpen ? this.#tree.versions.retiredBytes - this.#retiredBytesBefore : 0;
  }

  next(maxBytes: number, buffer?: Uint8Array): Uint8Array | undefined {
    if (this.#phase === 'ended') return undefined;
    this.#writer.reset();
    if (this.#phase === 'sessions') this.#writeSessions(maxBytes);
    if (this.#phase === 'acls') this.#writeAcls(maxBytes);
    const expectedBytes = Math.min(maxBytes, this.#writer.length + this.#znodeBytes) + LAST_RECORD_BYTES;
    this.#setChunk(buffer ?? new Uint8Array(expectedBytes));
    this.#chunkLength = 0;
    this.#append(this.#writer.view());
    if (this.#phase === 'znodes') this.#writeZnodes(maxBytes);
    return this.#chunk.subarray(0, this.#chunkLength);
  }

  digest(): bigint | undefined {
    return this.#digest;
  }

  close(): void {
    this.#phase = 'ended';
    if (this.#isOpen) this.#tree.versions.close(this.#version);
    this.#isOpen = false;
  }

  #writeSessions(maxBytes: number): void {
    const writer = this.#writer;
    if (this.#nextSession === -1) {
      writer.writeInt(this.#sessions.length);
      this.#nextSession = 0;
    }
    for (; writer.length < maxBytes; this.#nextSession++) {
      const session = this.#sessions[this.#nextSession];
      if (session === undefined) {
        this.#phase = 'acls';
        return;
      }
      writer.writeLong(session[0]);
      writer.writeInt(session[1]);
    }
  }

  #writeAcls(maxBytes: number): void {
    const writer = this.#writer;
    if (this.#nextAcl === -1) {
      writer.writeInt(this.#acls.length);
      this.#nextAcl = 0;
    }
    for (; writer.length < maxBytes; this.#nextAcl++) {
      const entry = this.#acls[this.#nextAcl];
      if (entry === undefined) {
        this.#phase = 'znodes';
        return;
      }
      writer.writeExactLong(entry.id);
      writeAcl(writer, entry.acl);
    }
  }

  /** Visits the tree depth first, along the links that the records had in the snapshot's version. */
  #writeZnodes(maxBytes: number): void {
    const { records, versions } = this.#tree;
    while (this.#chunkLength < maxBytes) {
      const id = this.#stack.at(-1);
      if (id === undefined) {
        this.#append(END);
        this.close();
        return;
      }
      const record = versions.recordAt(this.#version, id);
      this.#writeZnode(record, this.#pathLengths.at(-1) ?? 0);
      this.#advance(records.int(record, IntField.firstChild));
    }
  }

  /** Moves on to the first child. Without one, to the next sibling of the znode or of its nearest ancestor with one. */
  #advance(firstChild: NodeId): void {
    const { records, versions } = this.#tree;
    let next = firstChild;
    while (next === NO_NODE) {
      const finished = this.#stack.pop();
      this.#pathLengths.pop();
      if (finished === undefined) return;
      next = records.pool.int(versions.recordAt(this.#version, finished), IntField.nextSibling);
    }
    this.#pathLengths.push(this.#appendName(versions.recordAt(this.#version, next), this.#pathLengths.at(-1) ?? 0));
    this.#stack.push(next);
  }

  /** Appends a slash and the znode's name to `#path[0, length)`. @returns the new length. */
  #appendName(record: NodeId, length: number): number {
    const { records, blocks } = this.#tree;
    const nameLength = records.pool.int(record, IntField.nameLength);
    const end = length + 1 + nameLength;
    if (end > this.#path.length) {
      const grown = new Uint8Array(end * 2);
      grown.set(this.#path.subarray(0, length));
      this.#path = grown;
    }
    this.#path[length] = SLASH;
    const block = records.pool.int(record, IntField.nameBlock);
    copyBytes(blocks.memory(block), blocks.offset(block), nameLength, this.#path, length + 1);
    return end;
  }

  #writeZnode(record: NodeId, pathLength: number): void {
    const { records, blocks } = this.#tree;
    const storedLength = records.pool.int(record, IntField.dataLength);
    const dataLength = Math.max(0, storedLength);
    const block = records.pool.int(record, IntField.dataBlock);
    const start = this.#reserve(ZNODE_BYTES_MIN + pathLength + dataLength);
    const view = this.#chunkView;
    view.setInt32(start, pathLength);
    copyBytes(this.#path, 0, pathLength, this.#chunk, start + 4);
    const dataStart = start + 4 + pathLength + 4;
    view.setInt32(dataStart - 4, storedLength);
    copyBytes(blocks.memory(block), blocks.offset(block), dataLength, this.#chunk, dataStart);
    setLong(view, dataStart + dataLength, this.#aclIds.get(records.pool.int(record, IntField.acl)) ?? -1);
    this.#writeStat(record, dataStart + dataLength + ACL_ID_BYTES);
  }

  #writeStat(record: NodeId, at: number): void {
    const stat = this.#tree.records.stat(record);
    const view = this.#chunkView;
    setLong(view, at + StatOffset.czxid, stat.czxid);
    setLong(view, at + StatOffset.mzxid, stat.mzxid);
    setLong(view, at + StatOffset.ctimeMs, stat.ctimeMs);
    setLong(view, at + StatOffset.mtimeMs, stat.mtimeMs);
    view.setInt32(at + StatOffset.version, stat.version);
    view.setInt32(at + StatOffset.cversion, stat.cversion);
    view.setInt32(at + StatOffset.aversion, stat.aversion);
    view.setInt32(at + StatOffset.ephemeralOwner, stat.ownerHigh);
    view.setInt32(at + StatOffset.ephemeralOwner + 4, stat.ownerLow);
    setLong(view, at + StatOffset.pzxid, stat.pzxid);
  }

  #append(bytes: Uint8Array): void {
    const at = this.#reserve(bytes.length);
    this.#chunk.set(bytes, at);
  }

  /** Extends the chunk, in a larger array if need be. @returns where the new bytes start. */
  #reserve(count: number): number {
    const start = this.#chunkLength;
    this.#chunkLength += count;
    if (this.#chunkLength > this.#chunk.length) {
      const written = this.#chunk.subarray(0, start);
      this.#setChunk(new Uint8Array(this.#chunkLength + Math.min(start, GROWTH_BYTES_MAX)));
      this.#chunk.set(written);
    }
    return start;
  }

  #setChunk(bytes: Uint8Array): void {
    this.#chunk = bytes;
    this.#chunkView = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }
}
