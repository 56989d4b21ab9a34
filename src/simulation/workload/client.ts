import type { SeededRandom } from '../../common/testing/seeded-random.ts';
import type { ServerId, SessionId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import { readConnectResponse, writeConnectRequest } from '../../protocol/client/connect.ts';
import { isMalformed, JuteReader } from '../../protocol/jute-reader.ts';
import { JuteWriter } from '../../protocol/jute-writer.ts';
import { OpCode, SpecialXid } from '../../protocol/opcodes.ts';
import { writeSetWatches2Request, writeSetWatchesRequest } from '../../protocol/client/requests.ts';
import { readWatcherEvent } from '../../protocol/client/responses.ts';
import type { WindowUpdate } from '../cluster/client-socket.ts';
import type { Environment } from '../cluster/environment.ts';
import { hostOf } from '../cluster/network.ts';
import type { Host, Network, Stream } from '../cluster/network.ts';
import type { Scheduled, Scheduler } from '../cluster/scheduler.ts';
import type { History, SessionEvent } from '../history/history.ts';
import { readReply, requestFrame, splitFrames } from './client-frames.ts';
import type { Reply } from './client-frames.ts';
import { ClientWatches, isOneTime } from './client-watches.ts';
import type { Watch, WatchKind } from './client-watches.ts';

/** A request. */
export interface Call {
  readonly type: number;
  readonly body?: (writer: JuteWriter) => void;
  /** Called once: with undefined if the connection ends before the reply arrives. */
  readonly onReply: (reply: Reply | undefined) => void;
  /** The watch that the request sets if the reply has this ReplyCode. */
  readonly watch?: (code: number) => Watch | undefined;
}

/** Logs a new connection in, and then calls `done`. */
export type Login = (client: SimulatedClient, done: () => void) => void;

interface Connection {
  readonly stream: Stream;
  readonly server: ServerId;
  /** Whether the server has accepted the session. */
  isEstablished: boolean;
  isLoggedIn: boolean;
  /** Whether `closeSession` was sent. */
  isClosing: boolean;
}

const RECONNECT_DELAY_MAX_MS = 400;

/**
 * A client that behaves like ZooKeeper's: it has one session on one connection at a time, sends pings, and reconnects to a random
 * server when its connection breaks or is silent for too long. What it observes goes into the history.
 */
export class SimulatedClient {
  readonly host: Host;
  sessionId: SessionId = 0n;
  connectedSinceMs = -1;
  /** Whether the session was opened by a server without a quorum. */
  isReadOnly = false;
  /** Called after every connect and reconnect. */
  onReady: () => void = () => {};
  /** Whether it tries the servers in turn, as real clients do, and so finds a healthy one in a bounded time. */
  triesServersInTurn = false;
  /** Whether it waits for ever while its connection exists. No timeout then hides a request that a server has lost. */
  isPatient = false;
  login: Login = (_client, done) => done();
  /** Like kazoo, which starts again on each connection. */
  private readonly restartsXids: boolean;
  /** While the process is frozen: what it does when it continues. */
  private whenThawed: (() => void)[] | undefined;
  private recorded: { readonly sessionId: SessionId; readonly events: SessionEvent[] } | undefined;
  private lastServer: ServerId | undefined;
  private password = new Uint8Array(16);
  private lastZxid: Zxid = 0;
  private connection: Connection | undefined;
  private xid = 0;
  private readonly pendingCalls: { readonly xid: number; readonly call: Call }[] = [];
  private readonly watches = new ClientWatches();
  private lastReceivedMs = 0;
  private timer: Scheduled | undefined;
  private isStopped = false;
  private readonly scheduler: Scheduler;
  private readonly network: Network;
  private readonly random: SeededRandom;
  private readonly servers: readonly ServerId[];
  private readonly timeoutMs: number;
  private readonly acceptsReadOnly: boolean;
  private readonly history: History;

  constructor(
    host: Host,
    servers: readonly ServerId[],
    timeoutMs: number,
    { scheduler, network, random, history }: Environment,
    acceptsReadOnly = false,
  ) {
    this.host = host;
    this.servers = servers;
    this.timeoutMs = timeoutMs;
    this.acceptsReadOnly = acceptsReadOnly;
    this.scheduler = scheduler;
    this.network = network;
    this.random = random;
    this.history = history;
    this.restartsXids = random.chance(0.6);
  }

  /** Whether requests can be sent. */
  get isReady(): boolean {
    return this.connection?.isLoggedIn === true && !this.connection.isClosing && !this.isFrozen;
  }

  /** The server on which its session is open. */
  get server(): ServerId | undefined {
    return this.isReady ? this.connection?.server : undefined;
  }

  get isFrozen(): boolean {
    return this.whenThawed !== undefined;
  }

  private get isServerSilent(): boolean {
    return this.scheduler.nowMs - this.lastReceivedMs > (this.timeoutMs * 2) / 3;
  }

  private nextServer(): ServerId {
    const { servers, lastServer } = this;
    if (!this.triesServersInTurn || lastServer === undefined) return this.random.pick(servers);
    return servers[(servers.indexOf(lastServer) + 1) % servers.length] ?? lastServer;
  }

  connect(): void {
    const server = this.nextServer();
    this.lastServer = server;
    this.network.dial(
      this.host,
      hostOf(server),
      'client',
      (stream) => {
        const connection: Connection = { stream, server, isEstablished: false, isLoggedIn: false, isClosing: false };
        this.connection = connection;
        if (this.restartsXids) this.xid = 0;
        this.lastReceivedMs = this.scheduler.nowMs;
        stream.send(this.connectFrame());
        this.scheduleHeartbeat(connection);
        return {
          message: (message) => this.whenRunning(() => this.receive(connection, message as Uint8Array)),
          closed: () => this.whenRunning(() => this.handleDisconnect(connection)),
        };
      },
      () => this.reconnectLater(),
    );
  }

  /** Sends a request. The client must be ready. */
  send(call: Call): void {
    this.sendAs(++this.xid, call);
  }

  sendAs(xid: number, call: Call): void {
    this.pendingCalls.push({ xid, call });
    this.connection?.stream.send(requestFrame(xid, call.type, call.body));
  }

  /** Closes the session and continues with a new one, even if no reply arrives. The client must be ready. */
  closeSession(onReply: (reply: Reply | undefined) => void): void {
    const { connection } = this;
    this.send({
      type: OpCode.closeSession,
      onReply: (reply) => {
        this.forgetSession();
        onReply(reply);
        this.disconnect();
      },
    });
    if (connection !== undefined) connection.isClosing = true;
    // A process that exits does not wait for the reply.
    if (this.random.chance(0.5)) this.disconnect();
  }

  /** Closes the connection. The client reconnects, unless it was stopped. */
  disconnect(): void {
    const { connection } = this;
    if (connection === undefined) return;
    connection.stream.close();
    this.handleDisconnect(connection);
  }

  /** Reconnects without closing the connection, as after a reset that only the client has received. */
  abandonConnection(): void {
    if (this.connection !== undefined) this.handleDisconnect(this.connection);
  }

  /** Stops the process until {@link thaw}. Its kernel still accepts replies. */
  freeze(): void {
    this.whenThawed ??= [];
  }

  thaw(): void {
    const actions = this.whenThawed ?? [];
    this.whenThawed = undefined;
    for (const action of actions) this.whenRunning(action);
  }

  /** Reads only so many further outputs of its server on this connection. */
  limitReading(outputs: number): void {
    this.connection?.stream.send({ outputs } satisfies WindowUpdate);
  }

  private whenRunning(action: () => void): void {
    if (this.whenThawed === undefined) action();
    else this.whenThawed.push(action);
  }

  stop(): void {
    this.isStopped = true;
    this.disconnect();
  }

  private connectFrame(): Uint8Array {
    const writer = new JuteWriter();
    writeConnectRequest(writer, {
      protocolVersion: 0,
      lastZxidSeen: this.lastZxid,
      timeoutMs: this.timeoutMs,
      sessionId: this.sessionId,
      password: this.password,
      readOnly: this.acceptsReadOnly,
    });
    return writer.copy();
  }

  private receive(connection: Connection, bytes: Uint8Array): void {
    if (connection !== this.connection) return;
    this.lastReceivedMs = this.scheduler.nowMs;
    for (const frame of splitFrames(bytes)) {
      if (connection !== this.connection) return;
      try {
        if (connection.isEstablished) this.receiveReply(frame);
        else this.receiveConnectResponse(connection, frame);
      } catch (error) {
        if (!isMalformed(error)) throw error;
        this.history.contradictions.push(`${this.host} got a reply that does not fit its request`);
      }
    }
  }

  private receiveConnectResponse(connection: Connection, frame: Uint8Array): void {
    const response = readConnectResponse(new JuteReader(frame));
    if (response.sessionId === 0n) {
      const { host: client, sessionId, timeoutMs, connectedSinceMs } = this;
      const reportedMs = this.scheduler.nowMs;
      if (!this.isReadOnly) {
        this.history.expirations.push({ client, sessionId, timeoutMs, connectedSinceMs, reportedMs });
      }
      this.forgetSession();
      this.disconnect();
      return;
    }
    this.recordSessionOwner(response.sessionId);
    this.isReadOnly = response.readOnly === true;
    if (this.isReadOnly && !this.acceptsReadOnly) {
      this.history.contradictions.push(`${this.host} does not accept a read-only server, but was connected to one`);
    }
    this.connectedSinceMs = this.scheduler.nowMs;
    this.sessionId = response.sessionId;
    this.password = Uint8Array.from(response.password);
    connection.isEstablished = true;
    this.login(this, () => {
      connection.isLoggedIn = true;
      this.restoreWatches();
      this.onReady();
    });
  }

  /** Sends `setWatches` before any other request: the server then sends an event for each change that the client missed. */
  private restoreWatches(): void {
    const restoredWatches = this.watches.all;
    const relativeZxid = this.lastZxid;
    this.record({ type: 'connected', relativeZxid, restoredWatches });
    if (restoredWatches.length === 0) return;
    const pathsOf = (kind: WatchKind): string[] =>
      restoredWatches.filter((watch) => watch.kind === kind).map(({ path }) => path);
    const body = {
      relativeZxid,
      dataWatches: pathsOf('data'),
      existWatches: pathsOf('exists'),
      childWatches: pathsOf('children'),
      persistentWatches: pathsOf('persistent'),
      persistentRecursiveWatches: pathsOf('recursive'),
    };
    // Like ZooKeeper's client, which sends the older request unless it has persistent watches.
    const isOld = restoredWatches.every(isOneTime);
    this.sendAs(SpecialXid.setWatches, {
      type: isOld ? OpCode.setWatches : OpCode.setWatches2,
      body: (writer) => (isOld ? writeSetWatchesRequest(writer, body) : writeSetWatches2Request(writer, body)),
      onReply: () => {},
    });
  }

  private record(event: SessionEvent): void {
    if (this.recorded?.sessionId !== this.sessionId) {
      const session = `${this.host}/${this.sessionId.toString(16)}`;
      this.recorded = { sessionId: this.sessionId, events: this.history.sessionEvents.get(session) ?? [] };
      this.history.sessionEvents.set(session, this.recorded.events);
    }
    this.recorded.events.push(event);
  }

  /** Records a contradiction if two clients receive the same session. */
  private recordSessionOwner(sessionId: SessionId): void {
    const owner = this.history.sessionOwners.get(sessionId);
    this.history.sessionOwners.set(sessionId, this.host);
    if (owner === undefined || owner === this.host) return;
    this.history.contradictions.push(`session ${sessionId.toString(16)} was given to ${owner} and to ${this.host}`);
  }

  private forgetSession(): void {
    this.sessionId = 0n;
    this.password = new Uint8Array(16);
    this.connectedSinceMs = -1;
    this.watches.clear();
  }

  /** Like an application that opens a new client, because a read-only server does not continue a session of the ensemble. */
  private startAgain(): void {
    this.forgetSession();
    this.lastZxid = 0;
  }

  private receiveReply(frame: Uint8Array): void {
    const reply = readReply(frame);
    const { xid, zxid } = reply.header;
    if (xid === SpecialXid.ping) return;
    if (xid === SpecialXid.watchEvent) {
      this.receiveEvent(reply);
      return;
    }
    // Like ZooKeeper's client, this ignores the zxid of watch events: the client has not yet read the change.
    this.lastZxid = Math.max(this.lastZxid, zxid);
    const next = this.pendingCalls.shift();
    if (next === undefined || next.xid !== xid) {
      this.history.contradictions.push(
        `${this.host} received the reply to request ${xid}, but the next one due was ${next?.xid ?? 'none'}`,
      );
      return;
    }
    // The replies of a login have no zxid.
    if (this.connection?.isLoggedIn !== true) return next.call.onReply(reply);
    const watch = next.call.watch?.(reply.header.error);
    if (watch !== undefined) this.watches.add(watch);
    this.record({ type: xid === SpecialXid.setWatches ? 'watchesRestored' : 'reply', zxid, watch });
    next.call.onReply(reply);
  }

  private receiveEvent({ header, body }: Reply): void {
    const { type, path } = readWatcherEvent(body);
    this.watches.removeTriggered(type, path);
    this.record({ type: 'watchEvent', event: type, path, zxid: header.zxid, atMs: this.scheduler.nowMs });
  }

  private scheduleHeartbeat(connection: Connection): void {
    this.timer?.cancel();
    this.timer = this.scheduler.after(this.timeoutMs / 3, () => this.whenRunning(() => this.heartbeat(connection)));
  }

  private heartbeat(connection: Connection): void {
    if (connection !== this.connection) return;
    if (this.isServerSilent && (!this.isPatient || connection.stream.isOrphaned())) {
      this.disconnect();
      return;
    }
    if (connection.isEstablished) connection.stream.send(requestFrame(SpecialXid.ping, OpCode.ping));
    this.scheduleHeartbeat(connection);
  }

  private handleDisconnect(connection: Connection): void {
    if (connection !== this.connection) return;
    this.connection = undefined;
    this.timer?.cancel();
    for (const { call } of this.pendingCalls.splice(0)) call.onReply(undefined);
    if (this.acceptsReadOnly && !this.isReadOnly) this.startAgain();
    this.reconnectLater();
  }

  private reconnectLater(): void {
    this.scheduler.after(this.random.between(10, RECONNECT_DELAY_MAX_MS), () => {
      this.whenRunning(() => {
        if (this.connection === undefined && !this.isStopped) this.connect();
      });
    });
  }
}
