import type { ChildFilter } from '../../../protocol/client/keeper.ts';
import type { JuteWriter } from '../../../protocol/jute-writer.ts';
import type { BlockStore } from '../memory/block-store.ts';
import { ownerKind } from './ephemeral-owner.ts';
import { IntField, NO_NODE, type NodeId, type NodeRecords } from './node-records.ts';

/** A shorter list is encoded about as fast as it is looked up. */
const CACHED_CHILDREN_MIN = 32;

/** The memory of all cached lists. Four lists of the largest size that a client accepts by default fit. */
export const CACHED_BYTES_MAX = 4 * 1024 * 1024;

/** The length of shorter lists is not tracked. Their names would need 8 KiB each to reach half of the default `jute.maxbuffer`. */
const TRACKED_CHILDREN_MIN = 64;

interface CachedList {
  /** Stays after a change, because the watchers of a list read it again at once. */
  readonly memory: Uint8Array;
  /** Undefined after a change of the children. */
  names: Uint8Array | undefined;
}

/** Encodes the names of children for replies. Long lists are kept until they change, since many clients read the same one. */
export class ChildLists {
  readonly #records: NodeRecords;
  readonly #blocks: BlockStore;
  /** By parent, in the order in which they were encoded. */
  readonly #lists = new Map<NodeId, CachedList>();
  #cachedBytes = 0;
  /** For each parent of many children, the length of their names in a reply. */
  readonly #lengths = new Map<NodeId, number>();

  constructor(records: NodeRecords, blocks: BlockStore) {
    this.#records = records;
    this.#blocks = blocks;
  }

  get cachedBytes(): number {
    return this.#cachedBytes;
  }

  get lengths(): ReadonlyMap<NodeId, number> {
    return this.#lengths;
  }

  /** Must be called after a znode has got (`sign` 1) or lost (-1) a child. */
  changed(parent: NodeId, child: NodeId, sign: 1 | -1): void {
    const list = this.#lists.size === 0 ? undefined : this.#lists.get(parent);
    if (list !== undefined) list.names = undefined;
    const count = this.#records.int(parent, IntField.childCount);
    if (count >= TRACKED_CHILDREN_MIN) {
      const known = this.#lengths.get(parent);
      const change = sign * (Int32Array.BYTES_PER_ELEMENT + this.#records.int(child, IntField.nameLength));
      this.#lengths.set(parent, known === undefined ? this.namesBytes(parent, Infinity) : known + change);
    } else if (count === TRACKED_CHILDREN_MIN - 1) this.#lengths.delete(parent);
  }

  clear(): void {
    this.#lists.clear();
    this.#cachedBytes = 0;
  }

  /** Writes the number of children and their names. */
  write(parent: NodeId, writer: JuteWriter, filter: ChildFilter): void {
    const records = this.#records;
    const count = this.#count(parent, filter);
    writer.writeInt(count);
    const cached = this.#cached(parent, filter);
    if (cached !== undefined) return writer.writeRaw(cached);
    const start = writer.length;
    for (let id = this.#first(parent, filter); id !== NO_NODE; id = this.#next(id, filter)) {
      const block = records.int(id, IntField.nameBlock);
      writer.writeRange(this.#blocks.memory(block), this.#blocks.offset(block), records.int(id, IntField.nameLength));
    }
    if (filter === 'all' && count >= CACHED_CHILDREN_MIN) this.#keep(parent, writer.view(start));
  }

  /** The length of the names in a reply, up to `bytesMax`. */
  namesBytes(parent: NodeId, bytesMax: number, filter: ChildFilter = 'all'): number {
    const known = filter === 'all' ? this.#lengths.get(parent) : undefined;
    if (known !== undefined) return Math.min(known, bytesMax);
    let bytes = 0;
    for (let id = this.#first(parent, filter); id !== NO_NODE && bytes < bytesMax; id = this.#next(id, filter)) {
      bytes += Int32Array.BYTES_PER_ELEMENT + this.#records.int(id, IntField.nameLength);
    }
    return Math.min(bytes, bytesMax);
  }

  #cached(parent: NodeId, filter: ChildFilter): Uint8Array | undefined {
    return filter === 'all' ? this.#lists.get(parent)?.names : undefined;
  }

  #count(parent: NodeId, filter: ChildFilter): number {
    if (filter === 'all') return this.#records.int(parent, IntField.childCount);
    let count = 0;
    for (let id = this.#first(parent, filter); id !== NO_NODE; id = this.#next(id, filter)) count++;
    return count;
  }

  #first(parent: NodeId, filter: ChildFilter): NodeId {
    return this.#passingFrom(this.#records.int(parent, IntField.firstChild), filter);
  }

  #next(child: NodeId, filter: ChildFilter): NodeId {
    return this.#passingFrom(this.#records.int(child, IntField.nextSibling), filter);
  }

  /** This child or the first of its later siblings that passes the filter. */
  #passingFrom(child: NodeId, filter: ChildFilter): NodeId {
    if (filter === 'all') return child;
    const records = this.#records;
    let id = child;
    for (; id !== NO_NODE; id = records.int(id, IntField.nextSibling)) {
      const owner = ownerKind(records.int(id, IntField.ownerHigh), records.int(id, IntField.ownerLow));
      if ((owner === 'session') === (filter === 'ephemeral')) break;
    }
    return id;
  }

  #keep(parent: NodeId, names: Uint8Array): void {
    const previous = this.#lists.get(parent)?.memory;
    this.#forget(parent);
    // With room for a few more children.
    const capacity = names.length + (names.length >>> 4);
    if (capacity > CACHED_BYTES_MAX) return;
    const memory = previous !== undefined && previous.length >= names.length ? previous : new Uint8Array(capacity);
    for (const oldest of this.#lists.keys()) {
      if (this.#cachedBytes + memory.length <= CACHED_BYTES_MAX) break;
      this.#forget(oldest);
    }
    memory.set(names);
    this.#lists.set(parent, { memory, names: memory.subarray(0, names.length) });
    this.#cachedBytes += memory.length;
  }

  #forget(parent: NodeId): void {
    this.#cachedBytes -= this.#lists.get(parent)?.memory.length ?? 0;
    this.#lists.delete(parent);
  }
}
