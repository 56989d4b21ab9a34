import { formatSessionId } from '../../../common/session-id.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { REQUESTS_PER_SAMPLE } from '../member-observer.ts';
import type { Step } from '../step.ts';
import {
  readRequestType,
  readRequestXid,
  REQUEST_HEADER_BYTES,
  type Client,
  type CloseClient,
} from '../connections/client.ts';
import { typeInDialect } from '../connections/dialect.ts';
import type { LimitLog } from '../limit-log.ts';
import type { Logins } from '../logins/logins.ts';
import type { ReplyBuffer } from '../connections/reply-buffer.ts';
import { requestKind } from '../request-types.ts';
import type { RequestOrder } from './request-order.ts';
import type { RequestService } from '../connections/request-service.ts';
import type { SessionOpener } from './session-opener.ts';
import type { TenantConnections } from '../logins/tenant-connections.ts';

/** In ZooKeeper, setWatches can fail with ThrottledOp too, and the client's watches are then lost without notice. */
const NEVER_TOO_LATE = new Set<number>([OpCode.ping, OpCode.closeSession, OpCode.setWatches, OpCode.setWatches2]);

/** Where a {@link RequestRouter} passes frames, and what it needs to reject them. */
export interface RequestRouterDependencies {
  readonly opener: SessionOpener;
  readonly logins: Logins;
  readonly order: RequestOrder;
  readonly waitMaxMs: number;
  readonly tenants: TenantConnections;
  readonly replies: ReplyBuffer;
  readonly limitLog: LimitLog;
  readonly step: Step;
  readonly close: CloseClient;
}

/**
 * Decides what a frame is: a handshake, a login, a read or a write. Passes it on to the part that processes it, or
 * rejects it because it is malformed, too large or too late.
 */
export class RequestRouter {
  /** Undefined while this member serves no clients. */
  service: RequestService | undefined;
  readonly #opener: SessionOpener;
  readonly #logins: Logins;
  readonly #order: RequestOrder;
  readonly #waitMaxMs: number;
  readonly #tenants: TenantConnections;
  readonly #replies: ReplyBuffer;
  readonly #limitLog: LimitLog;
  readonly #step: Step;
  readonly #close: CloseClient;
  #requestsUntilSample = REQUESTS_PER_SAMPLE;

  constructor(dependencies: RequestRouterDependencies) {
    this.#opener = dependencies.opener;
    this.#logins = dependencies.logins;
    this.#order = dependencies.order;
    this.#waitMaxMs = dependencies.waitMaxMs;
    this.#tenants = dependencies.tenants;
    this.#replies = dependencies.replies;
    this.#limitLog = dependencies.limitLog;
    this.#step = dependencies.step;
    this.#close = dependencies.close;
  }

  process(client: Client, frame: Uint8Array, waitedMs: number): void {
    const { service } = this;
    if (client.phase === 'closed') return;
    if (client.phase !== 'open' || service === undefined) this.#opener.handleFrame(client, frame, service);
    else if (waitedMs > this.#waitMaxMs && !NEVER_TOO_LATE.has(readRequestType(frame))) this.#rejectLate(client, frame);
    else this.#processRequest(client, frame, service);
  }

  #rejectLate(client: Client, frame: Uint8Array): void {
    this.#step.counts.requestsThrottled++;
    this.#limitLog.report('throttledOpWaitTime', 'requests fail with ThrottledOp because they waited too long', {
      address: client.address,
      session: formatSessionId(client.sessionId),
    });
    this.#order.reject(client, readRequestXid(frame), frame, ReplyCode.throttledOp);
  }

  #processRequest(client: Client, frame: Uint8Array, service: RequestService): void {
    if (frame.length < REQUEST_HEADER_BYTES) {
      const text = `a frame of ${frame.length} bytes is too short for a request`;
      this.#close(client, { code: 'malformedRequest', text });
      return;
    }
    const xid = readRequestXid(frame);
    const type = readRequestType(frame);
    const hasTenants = this.#tenants.boundary.isActive;
    if (type === OpCode.auth || type === OpCode.sasl) {
      this.#logins.handleRequest(client, xid, type, frame);
      return;
    }
    if (client.missingLogins.length > 0) {
      this.#logins.rejectRequest(client, xid);
      return;
    }
    // The session is closing, and its connection will be closed with it. ZooKeeper drops such requests too.
    if (!service.accepts(client)) return;
    if (!this.#order.hasRoomFor(frame)) {
      this.#rejectLarge(client, frame);
      return;
    }
    if (type !== OpCode.ping && --this.#requestsUntilSample === 0) this.#sample(client, frame);
    const acceptedType = typeInDialect(type, client.dialect);
    const kind = requestKind(acceptedType);
    const code = hasTenants && kind !== 'unknown' ? this.#tenants.check(client, acceptedType, frame) : ReplyCode.ok;
    if (code !== ReplyCode.ok) {
      this.#order.reject(client, xid, frame, code);
      return;
    }
    switch (kind) {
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
        this.#close(client, { code: 'unsupportedRequest', text: `request type ${type} is not supported` });
        break;
    }
  }

  #sample(client: Client, frame: Uint8Array): void {
    this.#requestsUntilSample = REQUESTS_PER_SAMPLE;
    this.#step.observer.requestSampled?.(client.id, frame);
  }

  #rejectLarge(client: Client, frame: Uint8Array): void {
    this.#step.counts.largeRequestsRejected++;
    const text = `with a request of ${frame.length} bytes, the large requests in progress exceed largeRequestMaxBytes`;
    this.#close(client, { code: 'tooManyLargeRequests', text });
  }
}
