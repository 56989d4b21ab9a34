import { EventType } from '../../protocol/opcodes.ts';

/** The kinds of watches. `exists` is a watch on a znode that does not exist yet. */
export type WatchKind = 'data' | 'exists' | 'children' | 'persistent' | 'recursive';

export interface Watch {
  readonly kind: WatchKind;
  readonly path: string;
}

/** Whether the server removes the watch after its first event. */
export function isOneTime({ kind }: Watch): boolean {
  return kind !== 'persistent' && kind !== 'recursive';
}

/** Whether the watch receives events of this EventType at this path. */
export function matchesWatch(watch: Watch, type: number, path: string): boolean {
  if (watch.kind === 'recursive') {
    return type !== EventType.nodeChildrenChanged && (path === watch.path || path.startsWith(`${watch.path}/`));
  }
  return path === watch.path && TYPES[watch.kind].includes(type);
}

const { nodeCreated, nodeDeleted, nodeDataChanged, nodeChildrenChanged } = EventType;
const TYPES: Readonly<Record<Exclude<WatchKind, 'recursive'>, readonly number[]>> = {
  data: [nodeDataChanged, nodeDeleted],
  exists: [nodeCreated],
  children: [nodeChildrenChanged, nodeDeleted],
  persistent: [nodeCreated, nodeDeleted, nodeDataChanged, nodeChildrenChanged],
};

/** The watches that a client has set, to restore them after a reconnect. */
export class ClientWatches {
  readonly #watches = new Map<string, Watch>();

  get all(): readonly Watch[] {
    return [...this.#watches.values()];
  }

  add(watch: Watch): void {
    this.#watches.set(watchKey(watch), watch);
  }

  /** Removes the one-time watches that an event has triggered. */
  removeTriggered(type: number, path: string): void {
    for (const [key, watch] of this.#watches) {
      if (isOneTime(watch) && matchesWatch(watch, type, path)) this.#watches.delete(key);
    }
  }

  clear(): void {
    this.#watches.clear();
  }
}

/** Identifies a watch: setting one of the same kind on the same path again has no effect. */
export function watchKey({ kind, path }: Watch): string {
  return `${kind} ${path}`;
}
