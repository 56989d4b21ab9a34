import { decodeUtf8 } from '../../../common/utf8.ts';
import type { BlockRef, BlockStore } from '../memory/block-store.ts';
import { HashTable } from '../memory/hash-table.ts';
import type { RecordPool } from '../memory/record-pool.ts';
import { IntField, NO_NODE, type NodeId, ROOT } from './node-records.ts';
import { PathKey, SLASH } from './path-key.ts';

/**
 * Finds znodes by path. Full paths are not stored, which saves much memory: a znode's record holds its name and its
 * parent. A lookup hashes the path and then compares the names of the candidate and its ancestors.
 */
export class PathIndex {
  readonly #records: RecordPool;
  readonly #blocks: BlockStore;
  readonly #hashSeed: number;
  readonly #table: HashTable;

  /** @param hashSeed See {@link PathKey}. */
  constructor(records: RecordPool, blocks: BlockStore, hashSeed: number) {
    this.#records = records;
    this.#blocks = blocks;
    this.#hashSeed = hashSeed;
    this.#table = new HashTable(records, IntField.hash, IntField.hashNext);
  }

  /** How many znodes there are, including the root. */
  get size(): number {
    return this.#table.size;
  }

  /** Creates a key for lookups in this index. Keep it and set it to one path after the other. */
  newKey(): PathKey {
    return new PathKey(this.#hashSeed);
  }

  add(id: NodeId, hash: number): void {
    this.#table.add(id, hash);
  }

  remove(id: NodeId): void {
    this.#table.remove(id);
  }

  /** False for a record that is free, or that only a snapshot reads. */
  has(id: NodeId): boolean {
    const table = this.#table;
    let found = table.first(this.#records.int(id, IntField.hash));
    while (found !== NO_NODE && found !== id) found = table.next();
    return found === id;
  }

  /** @returns the znode at the key's path, or {@link NO_NODE}. */
  find(key: PathKey): NodeId {
    const table = this.#table;
    for (let id = table.first(key.hash); id !== NO_NODE; id = table.next()) {
      if (this.#hasPath(id, key.bytes, key.length)) return id;
    }
    return NO_NODE;
  }

  /** @returns the znode at the path's parent, or {@link NO_NODE}. */
  findParent(key: PathKey): NodeId {
    if (key.parentLength === -1) return NO_NODE;
    const table = this.#table;
    for (let id = table.first(key.parentHash); id !== NO_NODE; id = table.next()) {
      if (this.#hasPath(id, key.bytes, key.parentLength)) return id;
    }
    return NO_NODE;
  }

  /** The same as {@link PathIndex.find}, but faster because the znode's parent is known. */
  findChild(parent: NodeId, key: PathKey): NodeId {
    const table = this.#table;
    for (let id = table.first(key.hash); id !== NO_NODE; id = table.next()) {
      if (this.#records.int(id, IntField.parent) !== parent) continue;
      if (this.#hasName(id, key.bytes, key.parentLength + 1, key.length)) return id;
    }
    return NO_NODE;
  }

  pathOf(id: NodeId): string {
    if (id === ROOT) return '/';
    let path = '';
    for (let at = id; at !== ROOT; at = this.#records.int(at, IntField.parent)) path = `/${this.nameOf(at)}${path}`;
    return path;
  }

  /** The last component of the znode's path. */
  nameOf(id: NodeId): string {
    const block = this.#records.int(id, IntField.nameBlock);
    const start = this.#blocks.offset(block);
    return decodeUtf8(this.#blocks.memory(block), start, start + this.#records.int(id, IntField.nameLength));
  }

  #hasPath(id: NodeId, bytes: Uint8Array, length: number): boolean {
    let end = length;
    let at = id;
    while (at !== ROOT) {
      const record = this.#records.ints(at);
      const offset = this.#records.offset(at);
      const start = end - (record[offset + IntField.nameLength] as number);
      if (start < 1 || bytes[start - 1] !== SLASH) return false;
      if (!this.#isName(record[offset + IntField.nameBlock] as number, bytes, start, end)) return false;
      end = start - 1;
      at = record[offset + IntField.parent] as number;
    }
    return end === 0;
  }

  #hasName(id: NodeId, bytes: Uint8Array, start: number, end: number): boolean {
    if (this.#records.int(id, IntField.nameLength) !== end - start) return false;
    return this.#isName(this.#records.int(id, IntField.nameBlock), bytes, start, end);
  }

  #isName(block: BlockRef, bytes: Uint8Array, start: number, end: number): boolean {
    const memory = this.#blocks.memory(block);
    const offset = this.#blocks.offset(block);
    // Backwards, because the names of siblings usually differ at the end.
    for (let i = end - start - 1; i >= 0; i--) {
      if (memory[offset + i] !== bytes[start + i]) return false;
    }
    return true;
  }
}
