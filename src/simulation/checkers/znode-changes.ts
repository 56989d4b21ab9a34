import type { SessionId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import { EventType } from '../../protocol/opcodes.ts';
import type { History, OperationRecord } from '../history/history.ts';
import { parentOf } from '../workload/znodes.ts';
import { endedSessions, lastAliveZxids, newestZxidBefore, zxidsByValue } from './history-queries.ts';

/** The zxids at which something happened: later than `after`, and not later than `by`. */
interface ZxidRange {
  readonly after: Zxid;
  /** Infinity if it may not have happened at all. */
  readonly by: Zxid;
}

/** A change for which watches receive an event. */
export interface ZnodeChange extends ZxidRange {
  /** An EventType. */
  readonly type: number;
  readonly path: string;
}

const { nodeCreated, nodeDeleted, nodeDataChanged, nodeChildrenChanged } = EventType;

/** All changes of znodes in a run, as far as the operations of the clients show them: those that certainly happened, and those that may have. */
export class ZnodeChanges {
  /** By path, ordered by `by`. */
  readonly #certain = new Map<string, ZnodeChange[]>();
  readonly #possible = new Map<string, ZnodeChange[]>();
  /** Creates without a reply, of which the sequence number in the path is unknown. */
  readonly #unknownPaths: { readonly prefix: string; readonly after: Zxid; readonly mayBeDeleted: boolean }[] = [];
  readonly #createdPaths = new Set<string>();
  readonly #newestZxidBefore: (ms: number) => Zxid;

  constructor(history: History) {
    this.#newestZxidBefore = newestZxidBefore(history);
    const zxids = zxidsByValue(history);
    for (const record of history.operations) if (record.outcome.type !== 'error') this.#addOperation(record, zxids);
    this.#addExpiredEphemerals(history);
    for (const changes of this.#certain.values()) changes.sort((a, b) => a.by - b.by);
  }

  /** The changes that certainly happened to a znode and the list of its children; with `isRecursive` also to its descendants. */
  at(path: string, isRecursive: boolean): readonly ZnodeChange[] {
    if (!isRecursive) return this.#certain.get(path) ?? [];
    const below = [...this.#certain].filter(([each]) => each === path || each.startsWith(`${path}/`));
    return below.flatMap(([, changes]) => changes).toSorted((a, b) => a.by - b.by);
  }

  /** Whether a change of this type may have happened after the zxid `after` and not later than `by`. */
  mayHaveHappened(type: number, path: string, after: Zxid, by: Zxid): boolean {
    const matches = (change: ZnodeChange): boolean => change.type === type && change.by > after && change.after < by;
    if (this.#certain.get(path)?.some(matches) === true || this.#possible.get(path)?.some(matches) === true)
      return true;
    return this.#unknownPaths.some((create) => {
      if (create.after >= by) return false;
      if (type === nodeChildrenChanged) return parentOf(create.prefix) === path;
      if (!path.startsWith(create.prefix) || this.#createdPaths.has(path)) return false;
      return type === nodeCreated || (type === nodeDeleted && create.mayBeDeleted);
    });
  }

  #addOperation(record: OperationRecord, zxids: ReadonlyMap<string, ReadonlySet<Zxid>>): void {
    const { operation, outcome, invokedMs } = record;
    const result = outcome.type === 'ok' ? outcome : undefined;
    switch (operation.type) {
      case 'set':
      case 'multi': {
        const [observedZxid] = zxids.get(operation.value) ?? [];
        const paths = operation.type === 'set' ? [operation.path] : operation.paths;
        const range = this.#rangeOf(invokedMs, result?.mzxid ?? observedZxid);
        for (const path of paths) this.#add(nodeDataChanged, path, range);
        return;
      }
      case 'updateExpiring':
        this.#add(nodeDataChanged, operation.path, this.#rangeOf(invokedMs, result?.mzxid));
        return;
      case 'append':
      case 'createExpiring': {
        const mayBeDeleted = operation.type === 'createExpiring' || operation.ephemeral;
        const range = this.#rangeOf(invokedMs, result?.czxid);
        if (result?.path === undefined) {
          this.#unknownPaths.push({ prefix: operation.path, after: range.after, mayBeDeleted });
          return;
        }
        this.#createdPaths.add(result.path);
        this.#add(nodeCreated, result.path, range);
        // The server may remove it at any time.
        if (operation.type === 'createExpiring') {
          this.#add(nodeDeleted, result.path, { after: range.by, by: Infinity });
        }
        return;
      }
      case 'createChild':
        this.#add(nodeCreated, operation.path, this.#rangeOf(invokedMs, result?.czxid));
        return;
      case 'delete':
      case 'deleteChild': {
        const after = this.#newestZxidBefore(invokedMs);
        this.#add(nodeDeleted, operation.path, { after, by: result?.zxid ?? Infinity });
        return;
      }
      case 'get':
      case 'syncedGet':
      case 'getChildren':
      case 'exists':
      case 'addWatch':
      case 'closeSession':
        return;
    }
  }

  /** Ephemeral znodes are deleted when their session is closed, or at an unknown moment when it expires. */
  #addExpiredEphemerals(history: History): void {
    const closed = new Map<SessionId, ZxidRange>();
    for (const { operation, outcome, sessionId, invokedMs } of history.operations) {
      if (operation.type !== 'closeSession' || outcome.type !== 'ok') continue;
      closed.set(sessionId, { after: this.#newestZxidBefore(invokedMs), by: outcome.zxid });
    }
    const ended = endedSessions(history);
    const aliveZxids = lastAliveZxids(history);
    for (const { operation, outcome, sessionId } of history.operations) {
      if (operation.type !== 'append' || !operation.ephemeral || outcome.type !== 'ok') continue;
      const { path = '', czxid = 0 } = outcome;
      const range = closed.get(sessionId);
      if (range !== undefined) this.#add(nodeDeleted, path, range);
      else if (ended.has(sessionId)) {
        this.#add(nodeDeleted, path, { after: Math.max(czxid, aliveZxids.get(sessionId) ?? 0), by: Infinity });
      }
    }
  }

  /** @param zxid The exact zxid of the operation, if any reply shows it. */
  #rangeOf(invokedMs: number, zxid: Zxid | undefined): ZxidRange {
    if (zxid !== undefined) return { after: zxid - 1, by: zxid };
    return { after: this.#newestZxidBefore(invokedMs), by: Infinity };
  }

  #add(type: number, path: string, { after, by }: ZxidRange): void {
    const changes = by === Infinity ? this.#possible : this.#certain;
    listOf(changes, path).push({ type, path, after, by });
    const parent = parentOf(path);
    if (type !== nodeDataChanged) listOf(changes, parent).push({ type: nodeChildrenChanged, path: parent, after, by });
  }
}

function listOf(changes: Map<string, ZnodeChange[]>, path: string): ZnodeChange[] {
  const list = changes.get(path) ?? [];
  changes.set(path, list);
  return list;
}
