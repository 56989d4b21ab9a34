import type { SeededRandom } from '../../common/testing/seeded-random.ts';
import type { ServerId } from '../../common/types.ts';
import type { Notification } from '../../protocol/quorum/messages.ts';
import { hostOf } from './network.ts';
import type { Network } from './network.ts';
import type { Scheduler } from './scheduler.ts';

/** How long a broken link waits before it tries to send again. */
const RECONNECT_DELAY_MS = 150;

/** One direction between two servers. */
interface Link {
  /** The notification that waits for the connection to come back. */
  unsent: Notification | undefined;
  /** The last notification, sent or not. */
  last: Notification | undefined;
  lastDeliveryMs: number;
}

/**
 * The connections on which servers elect a leader, as ZooKeeper's QuorumCnxManager manages them: notifications arrive in order;
 * of those that cannot be sent, only the newest is kept; and a new connection starts with the last notification, even if that
 * was delivered before.
 */
export class ElectionLinks {
  private readonly scheduler: Scheduler;
  private readonly network: Network;
  private readonly random: SeededRandom;
  private readonly receivers = new Map<ServerId, (from: ServerId, notification: Notification) => void>();
  /** By `from>to`. */
  private readonly links = new Map<string, Link>();

  constructor(scheduler: Scheduler, network: Network, random: SeededRandom) {
    this.scheduler = scheduler;
    this.network = network;
    this.random = random;
  }

  /** Connects a server that has started. */
  attach(server: ServerId, receive: (from: ServerId, notification: Notification) => void): void {
    this.receivers.set(server, receive);
    for (const [key, link] of this.links) {
      const [from, to] = key.split('>').map(Number);
      if (to !== server || from === undefined || link.last === undefined || link.unsent !== undefined) continue;
      link.unsent = link.last;
      this.retryLater(from, to, link);
    }
  }

  /** Disconnects a server that has ended. */
  detach(server: ServerId): void {
    this.receivers.delete(server);
    for (const [key, link] of this.links) {
      if (key.startsWith(`${server}>`)) {
        link.unsent = undefined;
        link.last = undefined;
      }
      // Messages on a new connection do not wait for the delivery of those on the old one.
      if (key.split('>').includes(String(server))) link.lastDeliveryMs = 0;
    }
  }

  send(from: ServerId, to: ServerId, notification: Notification): void {
    const key = `${from}>${to}`;
    const link = this.links.get(key) ?? { unsent: undefined, last: undefined, lastDeliveryMs: 0 };
    this.links.set(key, link);
    link.last = notification;
    if (this.random.chance(this.network.conditions.breakProbability) || !this.isConnected(from, to)) {
      const isWaiting = link.unsent !== undefined;
      link.unsent = notification;
      if (!isWaiting) this.retryLater(from, to, link);
      return;
    }
    link.unsent = undefined;
    const atMs = Math.max(link.lastDeliveryMs, this.scheduler.nowMs + this.network.delayMs(hostOf(from), hostOf(to)));
    link.lastDeliveryMs = atMs;
    this.scheduler.after(atMs - this.scheduler.nowMs, () => this.receivers.get(to)?.(from, notification));
  }

  private retryLater(from: ServerId, to: ServerId, link: Link): void {
    this.scheduler.after(RECONNECT_DELAY_MS, () => {
      const { unsent } = link;
      if (unsent === undefined || !this.receivers.has(from)) return;
      if (!this.isConnected(from, to)) {
        this.retryLater(from, to, link);
        return;
      }
      link.unsent = undefined;
      this.send(from, to, unsent);
    });
  }

  private isConnected(from: ServerId, to: ServerId): boolean {
    const [a, b] = [hostOf(from), hostOf(to)];
    return this.receivers.has(to) && !this.network.isBlocked(a, b) && !this.network.isBlocked(b, a);
  }
}
