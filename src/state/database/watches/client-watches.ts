import type { Zxid } from '../../../common/zxid.ts';
import { EventType } from '../../../protocol/opcodes.ts';
import type { Acl } from '../../../protocol/records.ts';
import { PathKey } from '../tree/path-key.ts';
import type { Watcher, WatcherType, Watches, WatchKind, WatchSink } from '../types.ts';
import { WatchMode, WatchTable } from './watch-table.ts';

/**
 * The watches of a server's clients, and the events that trigger them. In ZooKeeper, these are the two WatchManagers of
 * DataTree. A watcher gets an event once, even if the event triggers several of its watches.
 */
export class ClientWatches implements Watches {
  readonly #table = new WatchTable();
  readonly #sink: WatchSink;
  readonly #key: PathKey;

  /** @param hashSeed The same as that of the keys passed to the `fire` methods. */
  constructor(sink: WatchSink, hashSeed: number) {
    this.#sink = sink;
    this.#key = new PathKey(hashSeed);
  }

  get compaction(): WatchTable['compaction'] {
    return this.#table.compaction;
  }

  get count(): number {
    return this.#table.count;
  }

  get pathCount(): number {
    return this.#table.pathCount;
  }

  get watcherCount(): number {
    return this.#table.watcherCount;
  }

  get bytes(): number {
    return this.#table.bytes;
  }

  bytesOf(watcher: Watcher): number {
    return this.#table.bytesOf(watcher);
  }

  pathCountOf(watcher: Watcher): number {
    return this.#table.pathCountOf(watcher);
  }

  bytesIfAdded(path: string, watcher: Watcher): number {
    this.#key.setWatched(path);
    return this.#table.bytesIfAdded(this.#key, watcher);
  }

  add(kind: WatchKind, path: string, watcher: Watcher): void {
    this.#key.setWatched(path);
    this.#table.add(this.#key, watcher, MODES[kind]);
  }

  has(type: WatcherType, path: string, watcher: Watcher): boolean {
    this.#key.setWatched(path);
    return (this.#table.modes(this.#key, watcher) & MODES[type]) !== 0;
  }

  remove(type: WatcherType, path: string, watcher: Watcher): boolean {
    this.#key.setWatched(path);
    return this.#table.remove(this.#key, watcher, MODES[type]) !== 0;
  }

  removeWatcher(watcher: Watcher): void {
    this.#table.removeWatcher(watcher);
  }

  byPath(): Generator<readonly [string, readonly Watcher[]]> {
    return this.#table.byPath();
  }

  pathsOf(watcher: Watcher): Generator<string> {
    return this.#table.pathsOf(watcher);
  }

  /** @param key Must be set to `path`, as in all `fire` methods. */
  fireCreated(key: PathKey, path: string, zxid: Zxid, acl: readonly Acl[], parentAcl: readonly Acl[]): void {
    this.#notify(EventType.nodeCreated, path, zxid, this.#table.triggerData(key), acl);
    this.#fireChildrenChanged(key, path, zxid, parentAcl);
  }

  fireDeleted(key: PathKey, path: string, zxid: Zxid, acl: readonly Acl[], parentAcl: readonly Acl[]): void {
    this.#notify(EventType.nodeDeleted, path, zxid, this.#table.triggerDataAndChildren(key), acl);
    this.#fireChildrenChanged(key, path, zxid, parentAcl);
  }

  fireDataChanged(key: PathKey, path: string, zxid: Zxid, acl: readonly Acl[]): void {
    this.#notify(EventType.nodeDataChanged, path, zxid, this.#table.triggerData(key), acl);
  }

  #fireChildrenChanged(key: PathKey, path: string, zxid: Zxid, acl: readonly Acl[]): void {
    const watchers = this.#table.triggerParentChildren(key);
    if (watchers.length === 0) return;
    const parent = path.slice(0, path.lastIndexOf('/'));
    this.#notify(EventType.nodeChildrenChanged, parent === '' ? '/' : parent, zxid, watchers, acl);
  }

  #notify(type: number, path: string, zxid: Zxid, watchers: readonly Watcher[], acl: readonly Acl[]): void {
    if (watchers.length > 0) this.#sink({ type, path, zxid }, watchers, acl);
  }
}

const MODES: Readonly<Record<WatcherType, number>> = {
  ...WatchMode,
  persistentRecursive: WatchMode.recursive,
  any: WatchMode.data | WatchMode.children | WatchMode.persistent | WatchMode.recursive,
};
