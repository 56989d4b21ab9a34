import { formatZxid } from '../../common/zxid.ts';
import type { Zxid } from '../../common/zxid.ts';
import { EventType } from '../../protocol/opcodes.ts';
import type { History, SessionEvent } from '../history/history.ts';
import { isOneTime, matchesWatch, watchKey } from '../workload/client-watches.ts';
import type { Watch } from '../workload/client-watches.ts';
import { ZnodeChanges } from './znode-changes.ts';
import type { ZnodeChange } from './znode-changes.ts';

/**
 * ZooKeeper's guarantees for watches: a client receives the event of a change before any reply that reflects the change; it receives
 * each event once and in the order of the changes, even if it reconnects; and it receives no other events.
 */
export function checkWatches(history: History): readonly string[] {
  const changes = new ZnodeChanges(history);
  const violations: string[] = [];
  for (const [session, events] of history.sessionEvents) {
    const checker = new SessionChecker(changes, (violation) => violations.push(`${session} ${violation}`));
    for (const event of events) checker.handle(event);
    checker.finish();
  }
  return violations;
}

interface ActiveWatch {
  readonly watch: Watch;
  /** The watch covers changes after this zxid. */
  since: Zxid;
  /** All changes of the watched znode. */
  changes: readonly ZnodeChange[];
  /** The index in `changes` of the next one for which the watch must send an event. */
  next: number;
}

/** The restore of watches after a reconnect, from the `setWatches` request to its reply. */
interface Restore {
  readonly relativeZxid: Zxid;
  /** The watches that have not triggered yet. */
  readonly pending: Set<Watch>;
  /** The events received instead of those that the client missed. */
  readonly events: WatchEvent[];
}

type WatchEvent = Extract<SessionEvent, { type: 'watchEvent' }>;
type Connected = Extract<SessionEvent, { type: 'connected' }>;

/** Follows one session, and compares its watch events with those that its watches must send. */
class SessionChecker {
  readonly #changes: ZnodeChanges;
  readonly #report: (violation: string) => void;
  readonly #watches = new Map<string, ActiveWatch>();
  #lastReplyZxid: Zxid = 0;
  /** The events of the current connection, except for those of missed changes, which have no zxid. */
  #events: WatchEvent[] = [];
  #restore: Restore | undefined;

  constructor(changes: ZnodeChanges, report: (violation: string) => void) {
    this.#changes = changes;
    this.#report = report;
  }

  handle(event: SessionEvent): void {
    switch (event.type) {
      case 'connected':
        this.#startConnection(event);
        return;
      case 'watchEvent':
        if (event.zxid > 0) this.#checkEvent(event);
        else this.#checkMissedEvent(event);
        return;
      case 'watchesRestored':
        this.#finishRestore(event.zxid);
        return;
      case 'reply':
        this.#checkReply(event.zxid);
        if (event.watch !== undefined) this.#addWatch(event.watch, event.zxid);
    }
  }

  /** Called after the last event of the session. */
  finish(): void {
    this.#checkRestoreEvents(Infinity);
  }

  #startConnection({ relativeZxid, restoredWatches }: Connected): void {
    // Without the reply to `setWatches`, its events may be of any later state.
    this.#checkRestoreEvents(Infinity);
    this.#events = [];
    this.#restore =
      restoredWatches.length === 0 ? undefined : { relativeZxid, pending: new Set(restoredWatches), events: [] };
  }

  #finishRestore(zxid: Zxid): void {
    this.#checkRestoreEvents(zxid);
    for (const active of this.#watches.values()) {
      const { kind, path } = active.watch;
      const change = active.changes[active.next];
      const wasCreated = kind === 'exists' && change !== undefined && change.by <= zxid;
      // A znode that was created and deleted while the client was disconnected triggers no event.
      const wasDeletedAgain =
        wasCreated && this.#changes.mayHaveHappened(EventType.nodeDeleted, path, change.after, zxid);
      // Persistent watches send no events for missed changes.
      if (wasDeletedAgain || !isOneTime(active.watch)) this.#startAt(active, zxid);
    }
    this.#checkReply(zxid);
  }

  /** Before a reply, the events of all changes up to its zxid must have arrived. */
  #checkReply(zxid: Zxid): void {
    for (const [key, active] of this.#watches) {
      let due = active.changes[active.next];
      for (; due !== undefined && due.by <= zxid; due = active.changes[active.next]) {
        if (!this.#hasReceived(active, due)) {
          this.#report(
            `received a reply at ${formatZxid(zxid)} before the event for ${describe(due.type, due.path)} by ` +
              `${formatZxid(due.by)}, which it watches (${key}) since ${formatZxid(active.since)}`,
          );
          this.#watches.delete(key);
          break;
        }
        active.next = this.#findNext(active, active.next + 1);
      }
    }
    this.#lastReplyZxid = Math.max(this.#lastReplyZxid, zxid);
  }

  #hasReceived({ watch }: ActiveWatch, due: ZnodeChange): boolean {
    // A one-time watch is removed with its event, so one that is still active has not received it.
    if (isOneTime(watch)) return false;
    return this.#events.some(
      ({ event, path, zxid }) => event === due.type && path === due.path && zxid > due.after && zxid <= due.by,
    );
  }

  #addWatch(watch: Watch, zxid: Zxid): void {
    const key = watchKey(watch);
    if (this.#watches.has(key)) return;
    const changes = this.#changes.at(watch.path, watch.kind === 'recursive');
    const active: ActiveWatch = { watch, since: zxid, changes, next: 0 };
    this.#watches.set(key, active);
    this.#startAt(active, zxid);
  }

  #startAt(active: ActiveWatch, zxid: Zxid): void {
    active.since = zxid;
    active.next = this.#findNext(active, 0);
  }

  #findNext({ watch, since, changes }: ActiveWatch, from: number): number {
    let index = from;
    for (let change = changes[index]; change !== undefined; change = changes[++index]) {
      if (change.after >= since && matchesWatch(watch, change.type, change.path)) break;
    }
    return index;
  }

  #checkEvent(event: WatchEvent): void {
    const { event: type, path, zxid } = event;
    const problem = this.#findProblem(event);
    const isWatched = this.#trigger(type, path);
    this.#events.push(event);
    if (problem === undefined && isWatched) return;
    const description = `${describe(type, path)} at ${formatZxid(zxid)}`;
    this.#report(`received an event for ${description}${problem ?? ', which it did not watch'}`);
  }

  #findProblem({ event: type, path, zxid }: WatchEvent): string | undefined {
    const lastEventZxid = this.#events.at(-1)?.zxid ?? 0;
    if (this.#restore !== undefined) return ' before its watches were restored';
    if (zxid <= this.#lastReplyZxid) return ` after a reply at ${formatZxid(this.#lastReplyZxid)}`;
    if (zxid < lastEventZxid) return ` after an event at ${formatZxid(lastEventZxid)}`;
    // The end of a session deletes several children in one transaction, each with an event for the parent.
    const isUnique = type !== EventType.nodeChildrenChanged;
    if (isUnique && this.#events.some((other) => other.event === type && other.path === path && other.zxid === zxid)) {
      return ' twice';
    }
    return this.#changes.mayHaveHappened(type, path, zxid - 1, zxid) ? undefined : ', which did not happen';
  }

  /** Checks an event that `setWatches` has triggered for a missed change. */
  #checkMissedEvent(event: WatchEvent): void {
    const { event: type, path } = event;
    const watch = [...(this.#restore?.pending ?? [])].find(
      (pending) => isOneTime(pending) && matchesWatch(pending, type, path),
    );
    if (this.#restore === undefined || watch === undefined) {
      this.#report(`received an event for a missed change, ${describe(type, path)}, which it did not watch`);
      return;
    }
    this.#restore.pending.delete(watch);
    this.#restore.events.push(event);
    this.#trigger(type, path);
  }

  /** @param zxid The state at which the watches were restored: the missed changes happened before it. */
  #checkRestoreEvents(zxid: Zxid): void {
    if (this.#restore === undefined) return;
    const { relativeZxid, events } = this.#restore;
    for (const { event, path } of events) {
      // A znode that was deleted and created again has different data.
      const types = event === EventType.nodeDataChanged ? [event, EventType.nodeCreated] : [event];
      if (types.some((type) => this.#changes.mayHaveHappened(type, path, relativeZxid, zxid))) continue;
      this.#report(
        `received an event for a missed change, ${describe(event, path)}, which did not happen after ${formatZxid(relativeZxid)}`,
      );
    }
    this.#restore = undefined;
  }

  /** Removes the one-time watches that the event triggers. Returns whether any watch matches. */
  #trigger(type: number, path: string): boolean {
    let isWatched = false;
    for (const [key, { watch }] of this.#watches) {
      if (!matchesWatch(watch, type, path)) continue;
      isWatched = true;
      if (isOneTime(watch)) this.#watches.delete(key);
    }
    return isWatched;
  }
}

const DESCRIPTIONS = new Map<number, string>([
  [EventType.nodeCreated, 'the creation of'],
  [EventType.nodeDeleted, 'the deletion of'],
  [EventType.nodeDataChanged, 'a data change of'],
  [EventType.nodeChildrenChanged, 'a change of the children of'],
]);

function describe(type: number, path: string): string {
  return `${DESCRIPTIONS.get(type) ?? `an event of type ${type} at`} ${path}`;
}
