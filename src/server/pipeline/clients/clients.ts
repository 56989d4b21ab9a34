import { formatSessionId } from '../../../common/session-id.ts';
import type { Random, SessionId } from '../../../common/types.ts';
import type { ApplyResult, Database } from '../../../state/database/types.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import type { ConnectionSecurity } from '../auth/login-settings.ts';
import { ExpiryQueue } from '../sessions/expiry-queue.ts';
import type { SessionIds } from '../sessions/session-ids.ts';
import type { Step } from '../step.ts';
import type { ClientId, CloseReason } from '../client-connection.ts';
import type { MemberConfig } from '../member-config.ts';
import type { MemberObserver } from '../member-observer.ts';
import type { ClientInfo } from '../member-status.ts';
import { ClientBackpressure, REPLY_BYTES_PER_STEP } from './client-backpressure.ts';
import {
  Client,
  describeClient,
  readRequestType,
  readRequestXid,
  REQUEST_HEADER_BYTES,
  type DeferredFrame,
  type PendingRequest,
} from './client.ts';
import { typeInDialect } from './dialect.ts';
import { LimitLog } from './limit-log.ts';
import { Logins } from './logins.ts';
import type { ReplyBuffer } from './reply-buffer.ts';
import { requestKind } from './request-kind.ts';
import { RequestOrder } from './request-order.ts';
import type { ReadService, RequestService } from './request-service.ts';
import { RequestThrottle } from './request-throttle.ts';
import { SessionAdmission } from './session-admission.ts';
import { SessionOpener } from './session-opener.ts';
import type { WriteResponder } from './write-responder.ts';

/** A connection without a session is closed after this time without a frame (ZooKeeper's sessionlessCnxnTimeout). */
const SESSIONLESS_TIMEOUT_MS = 10_000;

const SHUTTING_DOWN: CloseReason = { code: 'stopping', text: 'this server is stopping' };

/**
 * The client connections of this member. Accepts and closes them, and passes each request on to the service that
 * processes it. {@link SessionOpener} opens their sessions.
 */
export class Clients {
  /** Undefined while this member serves no clients. */
  #service: RequestService | undefined;
  #isShuttingDown = false;
  /** True while reading from all clients is paused, because too many requests are outstanding. */
  readsPaused = false;
  readonly #clients = new Map<ClientId, Client>();
  readonly #expiry: ExpiryQueue<Client>;
  readonly #config: MemberConfig;
  readonly #database: Database;
  readonly #step: Step;
  readonly #replies: ReplyBuffer;
  readonly #order: RequestOrder;
  readonly #logins: Logins;
  readonly #limitLog: LimitLog;
  readonly #throttle: RequestThrottle;
  readonly #backpressure: ClientBackpressure;
  readonly #opener: SessionOpener;
  readonly #observer: Partial<MemberObserver>;
  #framesReceived = 0;

  constructor(
    config: MemberConfig,
    database: Database,
    step: Step,
    replies: ReplyBuffer,
    readService: ReadService,
    writeResponder: WriteResponder,
    sessionIds: SessionIds,
    random: Random,
    observer: Partial<MemberObserver>,
  ) {
    this.#config = config;
    this.#database = database;
    this.#step = step;
    this.#replies = replies;
    this.#observer = observer;
    this.#order = new RequestOrder(
      readService,
      writeResponder,
      (client, reason) => this.close(client, reason),
      config.largeRequests,
    );
    this.#logins = new Logins(config, replies, step.counts, (client, reason) => this.close(client, reason));
    this.#limitLog = new LimitLog(step);
    this.#throttle = new RequestThrottle(config.requestThrottle, this.#order, step, this.#limitLog);
    this.#backpressure = new ClientBackpressure(
      config.replyBytesPerStep ?? REPLY_BYTES_PER_STEP,
      this.#throttle,
      step,
      {
        process: (client, frame) => this.#processFrame(client, frame),
        processLate: (client, frame) => this.#processLateFrame(client, frame),
        remove: (client) => this.#remove(client),
      },
    );
    const admission = new SessionAdmission(config.connectionThrottle, random, step, this.#limitLog, observer);
    this.#opener = new SessionOpener(config, database, step, replies, sessionIds, admission, {
      close: (client, reason) => this.close(client, reason),
      accepted: (client) => this.#expiry.touch(client, step.nowMs, Math.max(client.timeoutMs, SESSIONLESS_TIMEOUT_MS)),
      replay: (client, frame) => this.#backpressure.handleFrame(client, frame),
    });
    this.#expiry = new ExpiryQueue(config.zab.tickTimeMs);
  }

  get serving(): boolean {
    return this.#opener.hasQuorum;
  }

  /** The member has a quorum: serves all clients, including those that waited for it. */
  startServing(service: RequestService, epoch: number): void {
    this.#service = service;
    this.#opener.start(epoch);
  }

  /** The member has no quorum, and serves only clients that accept this. */
  startReadOnly(service: RequestService): void {
    this.#service = service;
    this.#opener.start(undefined);
  }

  /** The member has no quorum. */
  stopServing(): void {
    this.#service = undefined;
    this.#opener.stop();
  }

  /** Completes outstanding requests, but accepts neither new requests nor new clients. */
  beginShutdown(): void {
    this.#isShuttingDown = true;
    this.#opener.closeWaitingForQuorum(SHUTTING_DOWN);
  }

  get count(): number {
    return this.#clients.size;
  }

  /** Requests that wait for their reply. */
  get outstandingRequests(): number {
    return this.#order.outstanding;
  }

  get framesReceived(): number {
    return this.#framesReceived;
  }

  get(id: ClientId): Client | undefined {
    return this.#clients.get(id);
  }

  list(): ClientInfo[] {
    return [...this.#clients.values()].map(describeClient);
  }

  handleConnect(id: ClientId, address: string, security: ConnectionSecurity | undefined): void {
    const client = new Client(id, address);
    this.#logins.handleConnect(client, security);
    this.#clients.set(id, client);
    this.#expiry.add(client, this.#step.nowMs, SESSIONLESS_TIMEOUT_MS);
    if (this.#isShuttingDown) this.close(client, SHUTTING_DOWN);
  }

  /** The connection was closed by the client. Its session stays alive until it expires. */
  handleDisconnect(id: ClientId): void {
    const client = this.#clients.get(id);
    if (client === undefined) return;
    if (this.#throttle.waiting.has(client) && !this.#throttle.config.dropsDisconnected) client.isDisconnected = true;
    else this.#remove(client);
  }

  handleFrame(id: ClientId, frame: Uint8Array): void {
    const client = this.#clients.get(id);
    // The frame can arrive after this member has closed the connection.
    if (client === undefined || this.#isShuttingDown) return;
    client.framesReceived++;
    this.#framesReceived++;
    if (frame.length > this.#config.maxFrameBytes) {
      const text = `a frame of ${frame.length} bytes exceeds jute.maxbuffer (${this.#config.maxFrameBytes} bytes)`;
      this.close(client, { code: 'requestTooLarge', text });
    } else {
      this.#backpressure.handleFrame(client, frame);
    }
  }

  /** A paused client has received everything that was sent to it. */
  handleDrain(id: ClientId): void {
    const client = this.#clients.get(id);
    if (client !== undefined && !this.#isShuttingDown) this.#backpressure.handleDrain(client);
  }

  /** Replies to the ConnectRequest of a client, once it is known whether its session is valid. */
  completeHandshake(client: Client, isSessionValid: boolean): void {
    if (!this.#opener.complete(client, isSessionValid)) return;
    this.#expiry.touch(client, this.#step.nowMs, client.timeoutMs);
    for (const frame of client.earlyFrames.splice(0)) {
      if (this.#clients.has(client.id) && this.#service !== undefined) this.#backpressure.handleFrame(client, frame);
    }
  }

  /** Completes a write or sync, and replies to it and to the reads after it. */
  completeRequest(request: PendingRequest, error: number, result: ApplyResult | undefined): void {
    const { client } = request;
    if (client.phase === 'closed') return;
    if (request.type === OpCode.createSession) this.completeHandshake(client, error === ReplyCode.ok);
    else this.#order.complete(request, error, result, this.#service);
  }

  /** Closes the connection of a closed session, unless the client itself closed the session: it gets a reply first. */
  handleSessionClosed(sessionId: SessionId): void {
    const client = this.#opener.clientOf(sessionId);
    if (client !== undefined && !client.isClosingSession) {
      const text = `session ${formatSessionId(sessionId)} with a timeout of ${client.timeoutMs} ms has expired or was closed`;
      this.close(client, { code: 'sessionExpired', text });
    }
  }

  closeAll(reason: CloseReason): void {
    for (const client of this.#clients.values()) this.close(client, reason);
  }

  /** Closes a connection after sending the replies that are already written. */
  close(client: Client, reason: CloseReason): void {
    this.#replies.flushClient(client, this.#step.outputs);
    this.#step.emit({ type: 'closeClient', client: client.id, reason });
    this.#remove(client);
  }

  /** Closes clients that were silent for too long, or that waited too long for a quorum. */
  closeIdle(): void {
    const { nowMs } = this.#step;
    this.#opener.rejectLate();
    for (const client of this.#throttle.overdueClients()) this.#closeOverdue(client);
    for (const client of this.#expiry.poll(nowMs, Infinity)) {
      const timeoutMs = client.timeoutMs || SESSIONLESS_TIMEOUT_MS;
      if (this.#isReadPaused(client)) this.#expiry.add(client, nowMs, timeoutMs);
      else this.close(client, { code: 'clientSilent', text: `the client sent nothing for ${timeoutMs} ms` });
    }
  }

  /**
   * Extends the sessions of clients that this server does not read from: their heartbeats cannot arrive. Must be called
   * before sessions are expired.
   */
  touchPausedSessions(): void {
    const service = this.#service;
    if (service === undefined) return;
    // This runs for each PING of the leader, and each sync causes one. So do not visit all clients every time.
    for (const client of this.readsPaused ? this.#clients.values() : this.#backpressure.pausedClients) {
      if (client.phase === 'open' && this.#isReadPaused(client)) service.touch(client);
    }
  }

  nextDeadlineMs(): number {
    return Math.min(this.#expiry.nextDeadlineMs(), this.#opener.nextDeadlineMs, this.#throttle.nextCheckMs);
  }

  /** True if {@link admitWaiting} can let a request in. */
  get canAdmitWaiting(): boolean {
    return this.#backpressure.canAdmitWaiting;
  }

  /** Continues with the clients and requests that had to wait, as far as the limits allow. */
  admitWaiting(): void {
    this.#backpressure.admitWaiting();
    if (this.#service !== undefined) this.#opener.admitWaiting(this.#service);
  }

  /** How likely a client that connects is dropped at random. */
  get connectionDropProbability(): number {
    return this.#opener.dropProbability;
  }

  /**
   * True if the client may be silent because of this server: it has paused reading from all clients, or from this one
   * until its writes are committed or admitted. A client that is paused because it does not read its replies can still
   * time out.
   */
  #isReadPaused(client: Client): boolean {
    if (client.isDisconnected) return false;
    return (
      this.readsPaused || (client.isPaused && (client.pendingRequests.length > 0 || this.#throttle.waiting.has(client)))
    );
  }

  #processFrame(client: Client, frame: Uint8Array): void {
    const service = this.#service;
    if (client.phase === 'open' && service !== undefined) this.#processRequest(client, frame, service);
    else if (client.phase !== 'closed') this.#opener.handleFrame(client, frame, service);
  }

  /** Processes a frame that had to wait because its client was paused. */
  #processLateFrame(client: Client, deferred: DeferredFrame): void {
    const { frame, sinceMs } = deferred;
    this.#observer.onRequestDelayed?.(this.#step.nowMs - sinceMs);
    // A disconnected client cannot receive the reply to a read.
    if (client.isDisconnected && requestKind(readRequestType(frame)) !== 'write') return;
    if (this.#throttle.isOverdue(client, deferred)) this.#closeOverdue(client);
    else if (client.phase === 'open' && this.#throttle.isTooLate(deferred)) this.#rejectLate(client, frame);
    else this.#processFrame(client, frame);
  }

  #closeOverdue(client: Client): void {
    this.#step.counts.requestsDropped++;
    const text = `a request has waited longer than the session timeout of ${client.timeoutMs} ms`;
    this.close(client, { code: 'requestOverdue', text });
  }

  #rejectLate(client: Client, frame: Uint8Array): void {
    this.#step.counts.requestsThrottled++;
    this.#limitLog.report('throttledOpWaitTime', 'requests fail with ThrottledOp because they waited too long', {
      address: client.address,
      session: formatSessionId(client.sessionId),
    });
    this.#service?.touch(client);
    this.#order.reject(client, readRequestXid(frame), frame, ReplyCode.throttledOp);
  }

  #processRequest(client: Client, frame: Uint8Array, service: RequestService): void {
    if (frame.length < REQUEST_HEADER_BYTES) {
      const text = `a frame of ${frame.length} bytes is too short for a request`;
      this.close(client, { code: 'malformedRequest', text });
      return;
    }
    const xid = readRequestXid(frame);
    const type = readRequestType(frame);
    this.#expiry.touch(client, this.#step.nowMs, client.timeoutMs);
    if (type === OpCode.auth || type === OpCode.sasl) {
      this.#logins.handleRequest(client, xid, type, frame);
      return;
    }
    if (client.missingLogins.length > 0) {
      this.#logins.rejectRequest(client, xid);
      return;
    }
    // The session is closing, and its connection will be closed with it. ZooKeeper drops such requests too.
    if (!service.touch(client)) return;
    if (!this.#order.hasRoomFor(frame)) {
      this.#rejectLarge(client, frame);
      return;
    }
    const acceptedType = typeInDialect(type, client.dialect);
    switch (requestKind(acceptedType)) {
      case 'read':
        this.#order.handleRead(client, xid, acceptedType, frame);
        break;
      case 'write':
      case 'sync':
        this.#order.handleWrite(client, xid, acceptedType, frame, service);
        break;
      case 'unknown':
        // As in ZooKeeper, the zxid is -1: the request did not reach the database.
        this.#replies.replyHeader(client, xid, -1, ReplyCode.unimplemented);
        this.close(client, { code: 'unsupportedRequest', text: `request type ${type} is not supported` });
        break;
    }
  }

  #rejectLarge(client: Client, frame: Uint8Array): void {
    this.#step.counts.largeRequestsRejected++;
    const text = `with a request of ${frame.length} bytes, the large requests in progress exceed largeRequestMaxBytes`;
    this.close(client, { code: 'tooManyLargeRequests', text });
  }

  #remove(client: Client): void {
    client.phase = 'closed';
    client.replySegments.length = 0;
    client.sasl?.release?.();
    this.#backpressure.remove(client);
    this.#clients.delete(client.id);
    this.#opener.remove(client);
    this.#expiry.remove(client);
    this.#database.watches.removeWatcher(client.id);
    this.#order.removeClient(client);
  }
}
