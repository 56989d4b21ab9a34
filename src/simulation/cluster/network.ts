import type { SeededRandom } from '../../common/testing/seeded-random.ts';
import type { ServerId } from '../../common/types.ts';
import type { Scheduler } from './scheduler.ts';

/** The name of a host: a server or a client. */
export type Host = string;

export const hostOf = (server: ServerId): Host => `server-${server}`;

/** The callbacks of one end of a connection. None is called after `closed`. */
export interface StreamHandler {
  message(message: unknown): void;
  closed(): void;
}

/** One end of a connection. Like TCP, it delivers messages in order, or the connection breaks. */
export interface Stream {
  send(message: unknown): void;
  /** Closes the connection. Only the other end's `closed` is called. */
  close(): void;
  /** Whether the other end no longer exists. TCP finds that out when its retransmissions fail. */
  isOrphaned(): boolean;
}

/** How the network delivers messages. Probabilities are per message. */
export interface NetworkConditions {
  readonly delayMinMs: number;
  readonly delayMaxMs: number;
  /** How often a message is lost, and its connection breaks. */
  readonly breakProbability: number;
  /** How often a message takes 2 to 100 times as long. */
  readonly slowProbability: number;
}

/** A network without faults. */
export const HEALTHY: NetworkConditions = { delayMinMs: 0, delayMaxMs: 3, breakProbability: 0, slowProbability: 0 };

/** TCP's shortest retransmission timeout, which doubles with each further loss. */
const RETRANSMIT_MIN_MS = 200;
/** Without a limit, every bound on an outage would fail for some seed. */
const RETRANSMISSIONS_MAX = 3;

/** TCP repeats an unanswered SYN after a second. */
const SYN_RETRY_MS = 1_000;

/** The last message of a stream. */
const END = Symbol('end of stream');

/** One direction of a connection. */
interface Direction {
  lastDeliveryMs: number;
  /** Messages that wait for the end of a partition. */
  readonly blockedMessages: unknown[];
}

/** Connections between hosts, with delays, breaks and partitions, which may block one direction only. */
export class Network {
  conditions: NetworkConditions;
  /** When the last slow message arrives. Until then it stalls its connection, even if the conditions have improved. */
  lastSlowArrivalMs = 0;
  /** By port: how long an attempt to connect waits in a partition, as in TCP. Attempts at other ports fail at once. */
  readonly connectTimeoutsMs = new Map<string, number>();
  /** If set, the next transfer of a snapshot breaks off, and its sender then calls this. */
  onSnapshotBroken: ((sender: ServerId) => void) | undefined;
  private readonly scheduler: Scheduler;
  private readonly random: SeededRandom;
  private readonly acceptors = new Map<string, (from: Host, stream: Stream) => StreamHandler>();
  private readonly connections = new Set<Connection>();
  /** Blocked directions, as `from>to`. */
  private readonly blocked = new Set<string>();
  /** The longest additional delay of slow directions, by `from>to`. */
  private readonly extraDelaysMs = new Map<string, number>();
  /** How likely a packet from or to a host is lost. */
  private readonly losses = new Map<Host, number>();

  constructor(scheduler: Scheduler, random: SeededRandom, conditions: NetworkConditions) {
    this.scheduler = scheduler;
    this.random = random;
    this.conditions = conditions;
  }

  /** Accepts connections to a port of `host`. Replaces an earlier acceptor. */
  listen(host: Host, port: string, accept: (from: Host, stream: Stream) => StreamHandler): void {
    this.acceptors.set(`${host}:${port}`, accept);
  }

  /**
   * Closes all ports and connections of a host.
   *
   * @param silently Whether the other ends are not notified: a machine that loses power cannot reset its connections, while
   *   the kernel does so for a process that dies.
   */
  removeHost(host: Host, silently: boolean): void {
    for (const key of this.acceptors.keys()) if (key.startsWith(`${host}:`)) this.acceptors.delete(key);
    for (const connection of this.connections) if (connection.hasEnd(host)) connection.removeEnd(host, silently);
  }

  /** Connects to a port. Later calls either `connected` or `failed`, once. */
  dial(from: Host, to: Host, port: string, connected: (stream: Stream) => StreamHandler, failed: () => void): void {
    const attempt = (remainingMs: number): void => {
      const accept = this.acceptors.get(`${to}:${port}`);
      const isBlocked = this.isBlocked(from, to) || this.isBlocked(to, from);
      if (isBlocked && remainingMs > 0) this.scheduler.after(SYN_RETRY_MS, () => attempt(remainingMs - SYN_RETRY_MS));
      else if (isBlocked || accept === undefined) failed();
      else {
        const connection = new Connection(this, from, to);
        this.connections.add(connection);
        connection.open(connected, accept);
      }
    };
    this.scheduler.after(this.delayMs(from, to), () => attempt(this.connectTimeoutsMs.get(port) ?? 0));
  }

  /** Blocks or unblocks one direction between two hosts. Messages that were blocked are then delivered. */
  setBlocked(from: Host, to: Host, isBlocked: boolean): void {
    const key = `${from}>${to}`;
    if (isBlocked) this.blocked.add(key);
    else if (this.blocked.delete(key)) for (const connection of this.connections) connection.deliverBlocked(from, to);
  }

  /** Delays every message in one direction by a random time up to `delayMaxMs`; 0 ends the delay. */
  setExtraDelay(from: Host, to: Host, delayMaxMs: number): void {
    if (delayMaxMs === 0) this.extraDelaysMs.delete(`${from}>${to}`);
    else this.extraDelaysMs.set(`${from}>${to}`, delayMaxMs);
  }

  /** Loses packets from and to a host. They are sent again, and delay all later messages of their connection. */
  setLoss(host: Host, probability: number): void {
    this.losses.set(host, probability);
  }

  /** Ends all partitions, additional delays and losses. */
  reset(): void {
    this.heal();
    this.onSnapshotBroken = undefined;
    this.losses.clear();
    this.extraDelaysMs.clear();
  }

  /** Ends all partitions. */
  heal(): void {
    for (const key of this.blocked) {
      const [from = '', to = ''] = key.split('>');
      this.setBlocked(from, to, false);
    }
  }

  isBlocked(from: Host, to: Host): boolean {
    return this.blocked.size > 0 && this.blocked.has(`${from}>${to}`);
  }

  /** A random delay for a message that is sent now. */
  delayMs(from: Host, to: Host): number {
    const { delayMinMs, delayMaxMs, slowProbability } = this.conditions;
    const delayMs =
      this.random.between(delayMinMs, delayMaxMs) + this.extraDelayMs(from, to) + this.lossDelayMs(from, to);
    if (!this.random.chance(slowProbability)) return delayMs;
    const slowDelayMs = delayMs * this.random.between(2, 100);
    this.lastSlowArrivalMs = Math.max(this.lastSlowArrivalMs, this.scheduler.nowMs + slowDelayMs);
    return slowDelayMs;
  }

  /** @internal For connections. */
  schedule(delayMs: number, action: () => void): void {
    this.scheduler.after(delayMs, action);
  }

  /** @internal For connections: like {@link delayMs}, but a message never overtakes an earlier one. */
  deliveryDelayMs(from: Host, to: Host, direction: Direction): number {
    const atMs = Math.max(direction.lastDeliveryMs, this.scheduler.nowMs + this.delayMs(from, to));
    direction.lastDeliveryMs = atMs;
    return atMs - this.scheduler.nowMs;
  }

  /** @internal For connections. */
  shouldBreak(): boolean {
    return this.random.chance(this.conditions.breakProbability);
  }

  /** @internal For connections. */
  removeConnection(connection: Connection): void {
    this.connections.delete(connection);
  }

  private lossDelayMs(from: Host, to: Host): number {
    const probability = this.losses.size === 0 ? undefined : (this.losses.get(from) ?? this.losses.get(to));
    if (probability === undefined) return 0;
    let losses = 0;
    while (losses < RETRANSMISSIONS_MAX && this.random.chance(probability)) losses++;
    return RETRANSMIT_MIN_MS * (2 ** losses - 1);
  }

  private extraDelayMs(from: Host, to: Host): number {
    const maxMs = this.extraDelaysMs.size === 0 ? undefined : this.extraDelaysMs.get(`${from}>${to}`);
    return maxMs === undefined ? 0 : this.random.between(0, maxMs);
  }
}

/** A connection from the host that dialed (`from`) to the one that accepted (`to`). */
class Connection {
  private readonly network: Network;
  private readonly from: Host;
  private readonly to: Host;
  private readonly toAcceptor: Direction = { lastDeliveryMs: 0, blockedMessages: [] };
  private readonly toDialer: Direction = { lastDeliveryMs: 0, blockedMessages: [] };
  private dialer: StreamHandler | undefined;
  private acceptor: StreamHandler | undefined;

  constructor(network: Network, from: Host, to: Host) {
    this.network = network;
    this.from = from;
    this.to = to;
  }

  open(connected: (stream: Stream) => StreamHandler, accept: (from: Host, stream: Stream) => StreamHandler): void {
    // What either end sends at once is delivered later, when both handlers exist.
    this.acceptor = accept(this.from, {
      send: (m) => this.send(false, m),
      close: () => this.close(false),
      isOrphaned: () => this.dialer === undefined,
    });
    this.dialer = connected({
      send: (m) => this.send(true, m),
      close: () => this.close(true),
      isOrphaned: () => this.acceptor === undefined,
    });
  }

  hasEnd(host: Host): boolean {
    return this.from === host || this.to === host;
  }

  /** Handles that one host is gone. See {@link Network.removeHost}. */
  removeEnd(host: Host, silently: boolean): void {
    if (!silently) this.close(host === this.from);
    else if (host === this.from) this.dialer = undefined;
    else this.acceptor = undefined;
  }

  deliverBlocked(from: Host, to: Host): void {
    const byDialer = from === this.from && to === this.to;
    if (!byDialer && !(from === this.to && to === this.from)) return;
    const { blockedMessages } = this.direction(byDialer);
    for (const message of blockedMessages.splice(0)) this.transmit(byDialer, message);
  }

  private send(byDialer: boolean, message: unknown): void {
    if (this.isBlocked(byDialer)) this.direction(byDialer).blockedMessages.push(message);
    else if (this.network.shouldBreak()) this.network.schedule(this.delayMs(byDialer), () => this.closeBothEnds());
    else this.transmit(byDialer, message);
  }

  private transmit(byDialer: boolean, message: unknown): void {
    this.network.schedule(this.delayMs(byDialer), () => {
      const receiver = byDialer ? this.acceptor : this.dialer;
      if (message === END) this.closeBothEnds();
      else receiver?.message(message);
    });
  }

  private close(byDialer: boolean): void {
    if (byDialer) this.dialer = undefined;
    else this.acceptor = undefined;
    // A partition also blocks the packet that closes a connection.
    if (this.isBlocked(byDialer)) this.direction(byDialer).blockedMessages.push(END);
    else this.transmit(byDialer, END);
  }

  private closeBothEnds(): void {
    const { dialer, acceptor } = this;
    this.dialer = undefined;
    this.acceptor = undefined;
    this.network.removeConnection(this);
    dialer?.closed();
    acceptor?.closed();
  }

  private direction(byDialer: boolean): Direction {
    return byDialer ? this.toAcceptor : this.toDialer;
  }

  private delayMs(byDialer: boolean): number {
    return byDialer
      ? this.network.deliveryDelayMs(this.from, this.to, this.toAcceptor)
      : this.network.deliveryDelayMs(this.to, this.from, this.toDialer);
  }

  private isBlocked(byDialer: boolean): boolean {
    return byDialer ? this.network.isBlocked(this.from, this.to) : this.network.isBlocked(this.to, this.from);
  }
}
