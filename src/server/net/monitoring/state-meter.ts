import type { MemberObserver } from '../../pipeline/member-observer.ts';
import { EventType } from '../../../protocol/opcodes.ts';
import { NamespaceMeter } from './namespace-meter.ts';
import { Summary } from '../../../common/summary.ts';

/**
 * Measures how committed transactions spread, to this server and as watch events to its clients, and how throttles delay
 * clients.
 */
export class StateMeter implements MemberObserver {
  readonly propagationMs = new Summary();
  readonly replyBytes = new Summary();
  readonly namespaces = new NamespaceMeter();
  /** The number of clients notified by each event. */
  readonly createdWatchers = new Summary();
  readonly deletedWatchers = new Summary();
  readonly changedWatchers = new Summary();
  readonly childrenWatchers = new Summary();
  /** Bytes of all watch events. */
  watchBytes = 0;
  readonly delayMs = new Summary();
  readonly tokenDeficit = new Summary();

  onCommitted(ageMs: number): void {
    // Negative if this server's clock is behind that of the leader: the age is unknown.
    if (ageMs >= 0) this.propagationMs.record(ageMs);
  }

  onRequestDelayed(waitedMs: number): void {
    this.delayMs.record(waitedMs);
  }

  onSessionRequested(tokenDeficit: number): void {
    this.tokenDeficit.record(tokenDeficit);
  }

  onRead(path: string, bytes: number): void {
    this.namespaces.read(path, bytes);
  }

  onWrite(path: string, bytes: number): void {
    this.namespaces.write(path, bytes);
  }

  onReply(bytes: number): void {
    this.replyBytes.record(bytes);
  }

  onWatchEvent(eventType: number, clients: number, bytes: number): void {
    this.watchBytes += clients * bytes;
    this.#watchersOf(eventType)?.record(clients);
  }

  #watchersOf(eventType: number): Summary | undefined {
    switch (eventType) {
      case EventType.nodeCreated:
        return this.createdWatchers;
      case EventType.nodeDeleted:
        return this.deletedWatchers;
      case EventType.nodeDataChanged:
        return this.changedWatchers;
      case EventType.nodeChildrenChanged:
        return this.childrenWatchers;
      default:
        return undefined;
    }
  }
}
