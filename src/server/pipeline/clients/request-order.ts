import type { ApplyResult } from '../../../state/database/types.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { CloseReason } from '../client-connection.ts';
import { PendingRequest, REQUEST_HEADER_BYTES, type Client, type CloseClient } from '../connections/client.ts';
import { QUEUED_READ_COST_MAX, readCost, REPLY_BYTES_PER_STEP, requestKind } from '../request-types.ts';
import type { ReplyRoom } from '../scheduler/reply-room.ts';
import type { Shares } from '../scheduler/shares.ts';
import type { ReadService, RequestService } from '../connections/request-service.ts';
import type { LargeRequestConfig } from '../throttle-config.ts';
import type { WriteResponder } from './write-responder.ts';

const SESSION_CLOSED: CloseReason = { code: 'sessionClosed', text: 'the client has closed its session' };

export const SESSION_MOVED: CloseReason = {
  code: 'sessionMoved',
  text: 'the client has moved its session to another server, but still sends requests here',
};

/** The reads behind a write are answered in one step, so together they should cause the replies of one step. */
const BYTES_PER_READ_COST = REPLY_BYTES_PER_STEP / QUEUED_READ_COST_MAX;

/** Znodes can grow while reads wait, and those reads cannot wait any longer once the next write is applied. */
const REPLIES_TOO_LARGE: CloseReason = {
  code: 'responsesNotRead',
  text: 'znodes grew while reads waited for a write, and the replies do not fit into memory; send fewer such reads at once',
};

/**
 * Keeps the requests of a session in order. Replies are sent in the order of the requests, and a request sees the
 * effects of all requests before it. A read is answered immediately unless a write or sync of the same client is in
 * progress. Corresponds to ZooKeeper's CommitProcessor.
 */
export class RequestOrder {
  readonly #shares: Shares;
  readonly #room: ReplyRoom;
  readonly #readService: ReadService;
  readonly #writeResponder: WriteResponder;
  readonly #close: CloseClient;
  readonly #largeRequests: LargeRequestConfig;
  #largeBytes = 0;

  /** @param largeRequests Undefined for no limit. */
  constructor(
    readService: ReadService,
    writeResponder: WriteResponder,
    close: CloseClient,
    shares: Shares,
    room: ReplyRoom,
    largeRequests: LargeRequestConfig = { thresholdBytes: Infinity, totalBytesMax: Infinity },
  ) {
    this.#readService = readService;
    this.#writeResponder = writeResponder;
    this.#close = close;
    this.#shares = shares;
    this.#room = room;
    this.#largeRequests = largeRequests;
  }

  handleRead(client: Client, xid: number, type: number, frame: Uint8Array): void {
    if (client.pendingRequests.length === 0) {
      this.#readService.respond(client, xid, type, frame, client.identities);
    } else {
      const replyBytes = this.#readService.largeReplyBytes(type, frame);
      const bytes = Math.max(client.longestWriteBytes, replyBytes);
      const cost = Math.max(readCost(type), Math.floor(bytes / BYTES_PER_READ_COST));
      client.queuedReadCost += cost;
      this.#enqueue(client, xid, type, frame, true, replyBytes).readCost = cost;
    }
  }

  /** Submits a write or sync. */
  handleWrite(client: Client, xid: number, type: number, frame: Uint8Array, service: RequestService): void {
    if (type === OpCode.closeSession) client.isClosingSession = true;
    if (client.pendingRequests.length === 0 || frame.length > client.longestWriteBytes)
      client.longestWriteBytes = frame.length;
    this.#submit(this.#enqueue(client, xid, type, frame, false), service);
  }

  /** Replies with an error instead of processing the request, in the order of requests. */
  reject(client: Client, xid: number, frame: Uint8Array, error: number): void {
    const isNext = client.pendingRequests.length === 0;
    // No type of its own, so that the reply is only a header.
    const request = this.#enqueue(client, xid, OpCode.error, frame, true);
    request.error = error;
    if (isNext) this.complete(request, error, undefined, undefined);
  }

  /** Whether the memory for large requests has room for this one. */
  hasRoomFor({ length }: Uint8Array): boolean {
    const { thresholdBytes, totalBytesMax } = this.#largeRequests;
    return length <= thresholdBytes || this.#largeBytes + length <= totalBytesMax;
  }

  /** Completes a write or sync, and replies to it and to the reads after it. */
  complete(
    request: PendingRequest,
    error: number,
    result: ApplyResult | undefined,
    service: RequestService | undefined,
  ): void {
    request.error = error;
    request.result = result;
    request.isReady = true;
    const { client } = request;
    const { pendingRequests } = client;
    for (let next = pendingRequests.peek(); next?.isReady === true; next = pendingRequests.peek()) {
      pendingRequests.shift();
      this.#release(next);
      if (next.type === OpCode.sync) client.pendingSyncs--;
      this.#respond(client, next);
      if (client.phase === 'closed') return;
    }
    if (service !== undefined) this.#submitRequestsBehindSync(client, service);
  }

  /** Drops the requests of a closed connection. */
  removeClient(client: Client): void {
    for (const request of client.pendingRequests.toArray()) this.#release(request);
    client.pendingRequests.clear();
    for (const unsubmitted of client.requestsBehindSync.toArray()) this.#shares.releaseWrite(unsubmitted);
    client.requestsBehindSync.clear();
  }

  #enqueue(
    client: Client,
    xid: number,
    type: number,
    frame: Uint8Array,
    isReady: boolean,
    expectedReplyBytes = 0,
  ): PendingRequest {
    const request = new PendingRequest(client, xid, type, frame, REQUEST_HEADER_BYTES, isReady);
    request.expectedReplyBytes = expectedReplyBytes;
    client.pendingRequests.push(request);
    this.#shares.addOutstanding(request);
    if (frame.length > this.#largeRequests.thresholdBytes) this.#largeBytes += frame.length;
    return request;
  }

  #release(request: PendingRequest): void {
    const { frame } = request;
    this.#shares.removeOutstanding(request);
    if (frame.length > this.#largeRequests.thresholdBytes) this.#largeBytes -= frame.length;
  }

  /** Submits a write or sync, or holds it back until earlier syncs have completed. */
  #submit(request: PendingRequest, service: RequestService): void {
    const { client, type } = request;
    const isSync = type === OpCode.sync;
    if (client.requestsBehindSync.length > 0 || (!isSync && client.pendingSyncs > 0)) {
      client.requestsBehindSync.push(request);
    } else if (isSync) {
      client.pendingSyncs++;
      service.sync(request);
    } else {
      service.submit(request);
    }
  }

  #submitRequestsBehindSync(client: Client, service: RequestService): void {
    const { requestsBehindSync } = client;
    if (requestsBehindSync.length === 0 || client.pendingSyncs > 0) return;
    // Another sync among them holds the requests after it back again.
    const requests: PendingRequest[] = [];
    for (let next = requestsBehindSync.shift(); next !== undefined; next = requestsBehindSync.shift()) {
      requests.push(next);
    }
    for (const request of requests) this.#submit(request, service);
  }

  #respond(client: Client, request: PendingRequest): void {
    const { xid, type, frame, identities } = request;
    if (requestKind(type) === 'read') {
      client.queuedReadCost -= request.readCost;
      if (this.#room.overflowsWith(request)) this.#close(client, REPLIES_TOO_LARGE);
      else this.#readService.respond(client, xid, type, frame, identities);
    } else if (this.#writeResponder.respond(request) === 'close') {
      this.#close(client, type === OpCode.closeSession ? SESSION_CLOSED : SESSION_MOVED);
    }
  }
}
