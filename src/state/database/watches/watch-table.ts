import { decodeUtf8 } from '../../../common/utf8.ts';
import { BlockStore } from '../memory/block-store.ts';
import { Compaction } from '../memory/compaction.ts';
import { HashTable } from '../memory/hash-table.ts';
import { RecordPool } from '../memory/record-pool.ts';
import { hashByte, type PathKey, SLASH, watchedPathOf } from '../tree/path-key.ts';
import type { Watcher } from '../types.ts';

/** The kinds of watches that a watcher can have on one path, as a bit set. */
export const WatchMode = { data: 1, children: 2, persistent: 4, recursive: 8 } as const;

const ALL_MODES = 15;
/** ZooKeeper keeps a table of data watches and one of child watches. Persistent watches are in both. */
const DATA_TABLE = WatchMode.data | WatchMode.persistent | WatchMode.recursive;
const CHILD_TABLE = WatchMode.children | WatchMode.persistent;

/** The fields of a watched path. */
const PathField = {
  block: 0,
  length: 1,
  firstWatch: 2,
  /** How many of its watches have a mode of {@link DATA_TABLE}, of {@link CHILD_TABLE}, and are recursive. */
  dataCount: 3,
  childCount: 4,
  hash: 5,
  hashNext: 6,
  recursiveCount: 7,
} as const;
const PATH_FIELDS = 8;

/** The fields of a watch. It belongs to two linked lists: the watches of its path and those of its watcher. */
const WatchField = {
  path: 0,
  /** An index into `#watchers`. */
  watcher: 1,
  /** See {@link WatchMode}. */
  modes: 2,
  nextOfPath: 3,
  previousOfPath: 4,
  nextOfWatcher: 5,
  previousOfWatcher: 6,
  hash: 7,
  hashNext: 8,
} as const;
const WATCH_FIELDS = 9;

/** Estimated memory of a watch, and of a path without its characters. Includes the hash tables and unused capacity. */
const WATCH_BYTES = 56;
const PATH_BYTES = 60;

interface WatcherEntry {
  readonly watcher: Watcher;
  firstWatch: number;
  /** See `Watches.bytesOf`. */
  bytes: number;
  pathCount: number;
}

/**
 * The watches as a table of (path, watcher, modes). A watch takes 36 bytes in typed arrays, no matter whether ten
 * thousand watchers watch one path or one watcher watches ten thousand paths. A path is stored once for all its
 * watches.
 */
export class WatchTable {
  readonly #blocks = new BlockStore();
  readonly #paths = new RecordPool(PATH_FIELDS);
  readonly #pathIndex = new HashTable(this.#paths, PathField.hash, PathField.hashNext);
  readonly #watches = new RecordPool(WATCH_FIELDS);
  readonly #watchIndex = new HashTable(this.#watches, WatchField.hash, WatchField.hashNext);
  readonly compaction = new Compaction(this.#blocks, {
    end: () => this.#paths.end,
    moveBlocks: (path) => this.#movePath(path),
    hasPinnedBlocks: () => false,
  });
  readonly #watchers: WatcherEntry[] = [];
  /** Watcher -> index into `#watchers`. */
  readonly #watcherIndexes = new Map<Watcher, number>();
  readonly #freeWatcherIndexes: number[] = [];
  #recursiveCount = 0;
  #count = 0;
  #pathBytes = 0;

  /** See `Watches.count`. */
  get count(): number {
    return this.#count;
  }

  get pathCount(): number {
    return this.#pathIndex.size;
  }

  get watcherCount(): number {
    return this.#watcherIndexes.size;
  }

  /** See `Watches.bytes`. */
  get bytes(): number {
    return this.#watches.size * WATCH_BYTES + this.#paths.size * PATH_BYTES + this.#pathBytes;
  }

  /** See `Watches.bytesOf`. */
  bytesOf(watcher: Watcher): number {
    const index = this.#watcherIndexes.get(watcher);
    return index === undefined ? 0 : this.#watcherAt(index).bytes;
  }

  /** See `Watches.pathCountOf`. */
  pathCountOf(watcher: Watcher): number {
    const index = this.#watcherIndexes.get(watcher);
    return index === undefined ? 0 : this.#watcherAt(index).pathCount;
  }

  /** See `Watches.bytesIfAdded`. */
  bytesIfAdded(key: PathKey, watcher: Watcher): number {
    return this.#find(key, watcher) === 0 ? watchBytes(key.length) : 0;
  }

  /** Adds modes to a watcher's watch on a path. */
  add(key: PathKey, watcher: Watcher, modes: number): void {
    const path = this.#findPath(key.bytes, key.length, key.hash) || this.#addPath(key);
    const watcherIndex = this.#watcherIndexes.get(watcher) ?? this.#addWatcher(watcher);
    const watch = this.#findWatch(path, watcherIndex) || this.#addWatch(path, watcherIndex);
    this.#setModes(watch, this.#watches.int(watch, WatchField.modes) | modes);
  }

  /** The modes of a watcher's watch on a path, or 0. */
  modes(key: PathKey, watcher: Watcher): number {
    const watch = this.#find(key, watcher);
    return watch === 0 ? 0 : this.#watches.int(watch, WatchField.modes);
  }

  /** Removes modes from a watcher's watch on a path. @returns those it had. */
  remove(key: PathKey, watcher: Watcher, modes: number): number {
    const watch = this.#find(key, watcher);
    if (watch === 0) return 0;
    const current = this.#watches.int(watch, WatchField.modes);
    this.#setModes(watch, current & ~modes);
    return current & modes;
  }

  removeWatcher(watcher: Watcher): void {
    const index = this.#watcherIndexes.get(watcher);
    if (index === undefined) return;
    for (let watch = this.#watcherAt(index).firstWatch; watch !== 0;) {
      const next = this.#watches.int(watch, WatchField.nextOfWatcher);
      this.#setModes(watch, 0);
      watch = next;
    }
  }

  /** See `Watches.pathsOf`. */
  *pathsOf(watcher: Watcher): Generator<string> {
    const index = this.#watcherIndexes.get(watcher);
    if (index === undefined) return;
    const watches = this.#watches;
    for (const watch of this.#list(this.#watcherAt(index).firstWatch, WatchField.nextOfWatcher)) {
      // Since the list was copied, the record may have been freed or reused.
      if (!watches.isReadable(watch)) continue;
      if (watches.int(watch, WatchField.modes) === 0 || this.#watcherOf(watch) !== watcher) continue;
      yield this.#pathText(watches.int(watch, WatchField.path));
    }
  }

  /** See `Watches.byPath`. */
  *byPath(): Generator<readonly [string, readonly Watcher[]]> {
    const { end } = this.#paths;
    for (let path = 1; path < end; path++) {
      const first = this.#paths.isReadable(path) ? this.#paths.int(path, PathField.firstWatch) : 0;
      if (first === 0) continue;
      yield [this.#pathText(path), this.#list(first, WatchField.nextOfPath).map((watch) => this.#watcherOf(watch))];
    }
  }

  /**
   * Triggers the watches for the creation of a znode or a change of its data. One-time watches are removed.
   *
   * @returns each watcher once: those with data or persistent watches on the path, and with recursive watches on the
   * path or an ancestor.
   */
  triggerData(key: PathKey): Watcher[] {
    const watchers = this.#trigger(key.bytes, key.length, key.hash, DATA_TABLE, WatchMode.data);
    if (this.#recursiveCount > 0) this.#addRecursiveWatchers(key, watchers);
    return watchers;
  }

  /**
   * Triggers the watches for the deletion of a znode: those of {@link WatchTable.triggerData} and the child watches.
   */
  triggerDataAndChildren(key: PathKey): Watcher[] {
    const oneTimeModes = WatchMode.data | WatchMode.children;
    const watchers = this.#trigger(key.bytes, key.length, key.hash, ALL_MODES, oneTimeModes);
    if (this.#recursiveCount > 0) this.#addRecursiveWatchers(key, watchers);
    return watchers;
  }

  /**
   * Triggers the child watches on the parent of the key's path. Recursive watches are not triggered, because they get
   * the event of the child itself.
   */
  triggerParentChildren(key: PathKey): Watcher[] {
    return this.#trigger(key.bytes, key.parentLength, key.parentHash, CHILD_TABLE, WatchMode.children);
  }

  /** Finds the watchers with one of `modes` on a path, and removes their `oneTimeModes`. */
  #trigger(bytes: Uint8Array, length: number, hash: number, modes: number, oneTimeModes: number): Watcher[] {
    const path = this.#findPath(bytes, length, hash);
    const watchers: Watcher[] = [];
    if (path === 0) return watchers;
    // Creating a child must not cost a visit to ten thousand data watches of its parent, and vice versa.
    if (this.#paths.int(path, PathField.childCount) === 0 && modes === CHILD_TABLE) return watchers;
    if (this.#paths.int(path, PathField.dataCount) === 0 && modes === DATA_TABLE) return watchers;
    for (let watch = this.#paths.int(path, PathField.firstWatch); watch !== 0;) {
      const next = this.#watches.int(watch, WatchField.nextOfPath);
      const current = this.#watches.int(watch, WatchField.modes);
      if ((current & modes) !== 0) {
        watchers.push(this.#watcherAt(this.#watches.int(watch, WatchField.watcher)).watcher);
        if ((current & oneTimeModes) !== 0) this.#setModes(watch, current & ~oneTimeModes);
      }
      watch = next;
    }
    return watchers;
  }

  /** Adds the watchers with a recursive watch on the path or an ancestor, except those that are in the list already. */
  #addRecursiveWatchers(key: PathKey, watchers: Watcher[]): void {
    const known = new Set(watchers);
    const { bytes, length } = key;
    let hash = key.hashSeed;
    for (let i = 0; i < length; i++) {
      const byte = bytes[i] as number;
      if (byte === SLASH) this.#collectRecursive(bytes, i, hash, known, watchers);
      hash = hashByte(hash, byte);
    }
  }

  #collectRecursive(bytes: Uint8Array, length: number, hash: number, known: Set<Watcher>, watchers: Watcher[]): void {
    const path = this.#findPath(bytes, length, hash);
    // As in `#trigger`: do not visit the other watches of ancestors.
    if (path === 0 || this.#paths.int(path, PathField.recursiveCount) === 0) return;
    const watches = this.#watches;
    for (let w = this.#paths.int(path, PathField.firstWatch); w !== 0; w = watches.int(w, WatchField.nextOfPath)) {
      if ((watches.int(w, WatchField.modes) & WatchMode.recursive) === 0) continue;
      const { watcher } = this.#watcherAt(watches.int(w, WatchField.watcher));
      if (known.has(watcher)) continue;
      known.add(watcher);
      watchers.push(watcher);
    }
  }

  /** @returns the watch, or 0. */
  #find(key: PathKey, watcher: Watcher): number {
    const index = this.#watcherIndexes.get(watcher);
    if (index === undefined) return 0;
    const path = this.#findPath(key.bytes, key.length, key.hash);
    return path === 0 ? 0 : this.#findWatch(path, index);
  }

  /** @returns the record of the path `bytes[0, length)`, or 0. */
  #findPath(bytes: Uint8Array, length: number, hash: number): number {
    const index = this.#pathIndex;
    for (let path = index.first(hash); path !== 0; path = index.next()) {
      if (this.#paths.int(path, PathField.length) === length) {
        const block = this.#paths.int(path, PathField.block);
        if (containsAt(this.#blocks.memory(block), this.#blocks.offset(block), bytes, length)) return path;
      }
    }
    return 0;
  }

  #addPath(key: PathKey): number {
    const path = this.#paths.allocate();
    this.#paths.setInt(path, PathField.block, this.#blocks.storeRange(key.bytes, 0, key.length));
    this.#paths.setInt(path, PathField.length, key.length);
    this.#pathBytes += key.length;
    this.#pathIndex.add(path, key.hash);
    return path;
  }

  #movePath(path: number): number {
    const paths = this.#paths;
    if (!paths.isReadable(path) || paths.int(path, PathField.firstWatch) === 0) return 0;
    const [block, length] = [paths.int(path, PathField.block), paths.int(path, PathField.length)];
    if (!this.#blocks.mustMove(block)) return 0;
    paths.setInt(path, PathField.block, this.#blocks.move(block, length));
    return length;
  }

  #addWatcher(watcher: Watcher): number {
    const index = this.#freeWatcherIndexes.pop() ?? this.#watchers.length;
    this.#watchers[index] = { watcher, firstWatch: 0, bytes: 0, pathCount: 0 };
    this.#watcherIndexes.set(watcher, index);
    return index;
  }

  #findWatch(path: number, watcherIndex: number): number {
    const index = this.#watchIndex;
    const watches = this.#watches;
    for (let watch = index.first(watchHash(path, watcherIndex)); watch !== 0; watch = index.next()) {
      const isFound =
        watches.int(watch, WatchField.path) === path && watches.int(watch, WatchField.watcher) === watcherIndex;
      if (isFound) return watch;
    }
    return 0;
  }

  /** Adds a watch without modes, first in both of its lists. */
  #addWatch(path: number, watcherIndex: number): number {
    const watches = this.#watches;
    const watch = watches.allocate();
    const entry = this.#watcherAt(watcherIndex);
    const firstOfPath = this.#paths.int(path, PathField.firstWatch);
    watches.setInt(watch, WatchField.path, path);
    watches.setInt(watch, WatchField.watcher, watcherIndex);
    watches.setInt(watch, WatchField.nextOfPath, firstOfPath);
    watches.setInt(watch, WatchField.nextOfWatcher, entry.firstWatch);
    if (firstOfPath !== 0) watches.setInt(firstOfPath, WatchField.previousOfPath, watch);
    if (entry.firstWatch !== 0) watches.setInt(entry.firstWatch, WatchField.previousOfWatcher, watch);
    this.#paths.setInt(path, PathField.firstWatch, watch);
    entry.firstWatch = watch;
    entry.bytes += watchBytes(this.#paths.int(path, PathField.length));
    entry.pathCount++;
    this.#watchIndex.add(watch, watchHash(path, watcherIndex));
    return watch;
  }

  /** Changes the modes of a watch and all counters. A watch without modes is removed. */
  #setModes(watch: number, modes: number): void {
    const previous = this.#watches.int(watch, WatchField.modes);
    const path = this.#watches.int(watch, WatchField.path);
    const data = countIn(modes, DATA_TABLE) - countIn(previous, DATA_TABLE);
    const child = countIn(modes, CHILD_TABLE) - countIn(previous, CHILD_TABLE);
    const recursive = countIn(modes, WatchMode.recursive) - countIn(previous, WatchMode.recursive);
    this.#paths.setInt(path, PathField.dataCount, this.#paths.int(path, PathField.dataCount) + data);
    this.#paths.setInt(path, PathField.childCount, this.#paths.int(path, PathField.childCount) + child);
    this.#paths.setInt(path, PathField.recursiveCount, this.#paths.int(path, PathField.recursiveCount) + recursive);
    this.#count += data + child;
    this.#recursiveCount += recursive;
    this.#watches.setInt(watch, WatchField.modes, modes);
    if (modes === 0) this.#removeWatch(watch);
  }

  /** Removes a watch, and its path and watcher if it was their last. */
  #removeWatch(watch: number): void {
    const watches = this.#watches;
    const path = watches.int(watch, WatchField.path);
    const watcherIndex = watches.int(watch, WatchField.watcher);
    const entry = this.#watcherAt(watcherIndex);
    this.#watchIndex.remove(watch);
    entry.bytes -= watchBytes(this.#paths.int(path, PathField.length));
    entry.pathCount--;

    const nextOfPath = watches.int(watch, WatchField.nextOfPath);
    const previousOfPath = watches.int(watch, WatchField.previousOfPath);
    if (nextOfPath !== 0) watches.setInt(nextOfPath, WatchField.previousOfPath, previousOfPath);
    if (previousOfPath === 0) this.#paths.setInt(path, PathField.firstWatch, nextOfPath);
    else watches.setInt(previousOfPath, WatchField.nextOfPath, nextOfPath);

    const nextOfWatcher = watches.int(watch, WatchField.nextOfWatcher);
    const previousOfWatcher = watches.int(watch, WatchField.previousOfWatcher);
    if (nextOfWatcher !== 0) watches.setInt(nextOfWatcher, WatchField.previousOfWatcher, previousOfWatcher);
    if (previousOfWatcher === 0) entry.firstWatch = nextOfWatcher;
    else watches.setInt(previousOfWatcher, WatchField.nextOfWatcher, nextOfWatcher);

    watches.free(watch);
    if (this.#paths.int(path, PathField.firstWatch) === 0) this.#removePath(path);
    if (entry.firstWatch === 0) {
      this.#watcherIndexes.delete(entry.watcher);
      this.#freeWatcherIndexes.push(watcherIndex);
    }
  }

  #removePath(path: number): void {
    this.#pathIndex.remove(path);
    this.#pathBytes -= this.#paths.int(path, PathField.length);
    this.#blocks.free(this.#paths.int(path, PathField.block));
    this.#paths.free(path);
  }

  /** Copies a linked list of watches. */
  #list(first: number, nextField: number): number[] {
    const list: number[] = [];
    for (let watch = first; watch !== 0; watch = this.#watches.int(watch, nextField)) list.push(watch);
    return list;
  }

  #pathText(path: number): string {
    const block = this.#paths.int(path, PathField.block);
    const start = this.#blocks.offset(block);
    const length = this.#paths.int(path, PathField.length);
    return watchedPathOf(length === 0 ? '' : decodeUtf8(this.#blocks.memory(block), start, start + length));
  }

  #watcherOf(watch: number): Watcher {
    return this.#watcherAt(this.#watches.int(watch, WatchField.watcher)).watcher;
  }

  #watcherAt(index: number): WatcherEntry {
    return this.#watchers[index] as WatcherEntry;
  }
}

/** The estimated memory of a watch, if no other watcher watches the same path. */
function watchBytes(pathLength: number): number {
  return WATCH_BYTES + PATH_BYTES + pathLength;
}

/** 1 if a watch with these modes belongs to the table, else 0. */
function countIn(modes: number, table: number): number {
  return (modes & table) === 0 ? 0 : 1;
}

function watchHash(path: number, watcherIndex: number): number {
  const mixed = Math.imul(path, 0x9e3779b1) ^ Math.imul(watcherIndex, 0x85ebca6b);
  return Math.imul(mixed ^ (mixed >>> 15), 0x2c1b3c6d);
}

/** Whether `memory` has `bytes[0, length)` at `offset`. Compares backwards, because similar paths differ at the end. */
function containsAt(memory: Uint8Array, offset: number, bytes: Uint8Array, length: number): boolean {
  for (let i = length - 1; i >= 0; i--) {
    if (memory[offset + i] !== bytes[i]) return false;
  }
  return true;
}
