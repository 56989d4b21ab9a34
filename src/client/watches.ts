import { EventType } from '../protocol/opcodes.ts';
import type { SetWatchesRequest } from '../protocol/client/requests.ts';

/** The event of a watch. */
export interface WatchEvent {
  readonly type: 'created' | 'deleted' | 'dataChanged' | 'childrenChanged';
  /** Without the chroot of the client. */
  readonly path: string;
}

/** Called when the watched znode changes: at most once, unless its watch is `persistent` or `recursive`. */
export type Watcher = (event: WatchEvent) => void;

/**
 * What a watch is set on. `data` and `exists` watches fire on the same events. They differ after a reconnect: the server fires a `data` watch if
 * the znode is missing, and an `exists` watch if it is there.
 */
export type WatchKind = 'data' | 'exists' | 'children' | 'persistent' | 'recursive';

/** Limit for one setWatches request. With all watches in one request, it could exceed `jute.maxbuffer` (ZOOKEEPER-706). */
const SET_WATCHES_BYTES_MAX = 128 * 1024;

/** The watches of a client that have not fired yet, by their path on the server. */
export class Watches {
  readonly #tables: Readonly<Record<WatchKind, Map<string, Set<Watcher>>>> = {
    data: new Map(),
    exists: new Map(),
    children: new Map(),
    persistent: new Map(),
    recursive: new Map(),
  };

  add(kind: WatchKind, path: string, watcher: Watcher): void {
    const table = this.#tables[kind];
    const watchers = table.get(path) ?? new Set();
    watchers.add(watcher);
    table.set(path, watchers);
  }

  remove(kinds: readonly WatchKind[], path: string): void {
    for (const kind of kinds) this.#tables[kind].delete(path);
  }

  /**
   * Returns the watchers that an event triggers, and removes those that fire once.
   *
   * @param type A value of `EventType`.
   */
  take(type: number, path: string): Set<Watcher> {
    const { data, exists, children, persistent, recursive } = this.#tables;
    const isOfChildren = type === EventType.nodeChildrenChanged;
    const ofChildren = isOfChildren || type === EventType.nodeDeleted ? [children] : [];
    const watchers = takeWatchers(path, ...(isOfChildren ? [] : [data, exists]), ...ofChildren);
    for (const watcher of persistent.get(path) ?? []) watchers.add(watcher);
    for (const [root, own] of isOfChildren ? [] : recursive) {
      if (root === '/' || `${path}/`.startsWith(`${root}/`)) for (const watcher of own) watchers.add(watcher);
    }
    return watchers;
  }

  /**
   * The requests that register all watches with another server after a reconnect.
   *
   * @param relativeZxid The newest zxid that the client has seen. The server fires watches on znodes that changed after it.
   */
  setWatchesRequests(relativeZxid: number): SetWatchesRequest[] {
    const requests: SetWatchesRequest[] = [];
    let remainingBytes = 0;
    let batch = emptyBatch();
    for (const kind of ['data', 'exists', 'children', 'persistent', 'recursive'] as const) {
      for (const path of this.#tables[kind].keys()) {
        if (path.length > remainingBytes) {
          batch = emptyBatch();
          remainingBytes = SET_WATCHES_BYTES_MAX;
          requests.push({
            relativeZxid,
            dataWatches: batch.data,
            existWatches: batch.exists,
            childWatches: batch.children,
            persistentWatches: batch.persistent,
            persistentRecursiveWatches: batch.recursive,
          });
        }
        batch[kind].push(path);
        remainingBytes -= path.length;
      }
    }
    return requests;
  }
}

function emptyBatch(): Record<WatchKind, string[]> {
  return { data: [], exists: [], children: [], persistent: [], recursive: [] };
}

function takeWatchers(path: string, ...tables: readonly Map<string, Set<Watcher>>[]): Set<Watcher> {
  const watchers = new Set<Watcher>();
  for (const table of tables) {
    for (const watcher of table.get(path) ?? []) watchers.add(watcher);
    table.delete(path);
  }
  return watchers;
}
