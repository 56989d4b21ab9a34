import { formatSessionId } from '../../../common/session-id.ts';
import type { SessionId } from '../../../common/types.ts';
import type { Database } from '../../../state/database/types.ts';
import type { CloseReason } from '../client-connection.ts';
import type { MemberConfig } from '../member-config.ts';
import { type SessionIds } from '../sessions/session-ids.ts';
import type { Step } from '../step.ts';
import { createSessionRequest, type Client } from '../connections/client.ts';
import { acceptConnectRequest, checkSessionPassword, writeHandshakeReply } from './handshake.ts';
import type { ReplyBuffer } from '../connections/reply-buffer.ts';
import type { RequestService } from '../connections/request-service.ts';
import type { SessionAdmission } from './session-admission.ts';

/**
 * After a member has started or lost its quorum, new clients wait this long for a quorum before they are rejected. Most
 * elections are faster, and a rejected client pauses before it reconnects.
 */
const QUORUM_WAIT_TIMEOUT_MS = 1_000;

/** Maximum size of the frames that a client sends before its session is open. Well-behaved clients send none. */
const EARLY_FRAMES_BYTES_MAX = 64 * 1024;

/** Memory that a frame needs in addition to its bytes. */
const FRAME_OVERHEAD_BYTES = 128;

const NO_QUORUM: CloseReason = {
  code: 'notServing',
  text: 'this server is not serving clients, because it has no quorum',
};
const TOO_MANY_CONNECT: CloseReason = {
  code: 'tooManyConnect',
  text: 'more clients connect at once than connectionMaxTokens and connectionTokenFillTime allow',
};

/** What {@link SessionOpener} does with connections. */
export interface ConnectionHandler {
  close(client: Client, reason: CloseReason): void;
  /** The ConnectRequest is accepted, so the client's session timeout is known. */
  accepted(client: Client): void;
  /** Handles a frame again that had to wait for a quorum. */
  replay(client: Client, frame: Uint8Array): void;
}

/**
 * Takes a connection from its ConnectRequest to an open session: it waits for a quorum and for admission, and then
 * creates a session or continues one. No request of an open session passes through here.
 */
export class SessionOpener {
  /** The epoch in which this member serves; undefined while it has no quorum. */
  #epoch: number | undefined;
  /** While this member does not serve: new clients wait for a quorum until this time. */
  #quorumWaitDeadlineMs = 0;
  readonly #waitingForQuorum = new Set<Client>();
  readonly #bySession = new Map<SessionId, Client>();
  readonly #config: MemberConfig;
  readonly #database: Database;
  readonly #step: Step;
  readonly #replies: ReplyBuffer;
  readonly #sessionIds: SessionIds;
  readonly #admission: SessionAdmission;
  readonly #handler: ConnectionHandler;

  constructor(
    config: MemberConfig,
    database: Database,
    step: Step,
    replies: ReplyBuffer,
    sessionIds: SessionIds,
    admission: SessionAdmission,
    handler: ConnectionHandler,
  ) {
    this.#config = config;
    this.#database = database;
    this.#step = step;
    this.#replies = replies;
    this.#sessionIds = sessionIds;
    this.#admission = admission;
    this.#handler = handler;
  }

  get hasQuorum(): boolean {
    return this.#epoch !== undefined;
  }

  /** When {@link admitWaiting} and {@link rejectLate} must be called next. */
  get nextDeadlineMs(): number {
    const quorumWaitMs = this.#waitingForQuorum.size === 0 ? Infinity : this.#quorumWaitDeadlineMs;
    return Math.min(quorumWaitMs, this.#admission.nextDeadlineMs);
  }

  /** The connection of a session at this member. */
  clientOf(sessionId: SessionId): Client | undefined {
    return this.#bySession.get(sessionId);
  }

  /** Continues with the clients that waited for a quorum. @param epoch Undefined if the member is read-only. */
  start(epoch: number | undefined): void {
    this.#epoch = epoch;
    for (const client of this.#waitingForQuorum) {
      this.#waitingForQuorum.delete(client);
      for (const frame of client.earlyFrames.splice(0)) this.#handler.replay(client, frame);
    }
  }

  /** The member serves no clients any more. */
  stop(): void {
    this.#epoch = undefined;
    this.#quorumWaitDeadlineMs = this.#step.nowMs + QUORUM_WAIT_TIMEOUT_MS;
  }

  /** Handles a frame that cannot be a request: the session is not open yet, or there is no service. */
  handleFrame(client: Client, frame: Uint8Array, service: RequestService | undefined): void {
    if (service === undefined) this.#waitForQuorum(client, frame);
    else if (client.phase === 'new') this.#requestAdmission(client, frame, service);
    else this.#deferEarlyFrame(client, frame);
  }

  /** Replies to the ConnectRequest. Returns whether this has opened the session. */
  complete(client: Client, isSessionValid: boolean): boolean {
    if (client.phase !== 'opening') return false;
    writeHandshakeReply(client, isSessionValid, this.#replies, this.#config);
    if (isSessionValid) {
      client.phase = 'open';
    } else {
      const text = `the client asked to continue session ${formatSessionId(client.sessionId)}, which has expired`;
      this.#handler.close(client, { code: 'sessionExpired', text });
    }
    return isSessionValid;
  }

  /** Continues with the clients that waited for admission, as far as the limit allows. */
  admitWaiting(service: RequestService): void {
    if (this.#step.nowMs < this.#admission.nextDeadlineMs) return;
    for (let next = this.#admission.takeAdmitted(); next !== undefined; next = this.#admission.takeAdmitted()) {
      this.#beginHandshake(next.client, next.frame, service);
    }
  }

  /** Closes the clients that waited too long for admission or for a quorum. */
  rejectLate(): void {
    for (const client of this.#admission.takeLate()) this.#rejectConnection(client);
    if (this.#step.nowMs >= this.#quorumWaitDeadlineMs) this.closeWaitingForQuorum(NO_QUORUM);
  }

  closeWaitingForQuorum(reason: CloseReason): void {
    for (const client of this.#waitingForQuorum) this.#handler.close(client, reason);
  }

  /** Removes a client whose connection is closed. */
  remove(client: Client): void {
    this.#waitingForQuorum.delete(client);
    this.#admission.remove(client);
    if (this.#bySession.get(client.sessionId) === client) this.#bySession.delete(client.sessionId);
  }

  #waitForQuorum(client: Client, frame: Uint8Array): void {
    if (client.phase !== 'new' || this.#step.nowMs >= this.#quorumWaitDeadlineMs) {
      this.#handler.close(client, NO_QUORUM);
      return;
    }
    this.#waitingForQuorum.add(client);
    this.#deferEarlyFrame(client, frame);
  }

  #requestAdmission(client: Client, frame: Uint8Array, service: RequestService): void {
    switch (this.#admission.request(client, frame)) {
      case 'admit':
        this.#beginHandshake(client, frame, service);
        break;
      case 'wait':
        client.phase = 'waiting';
        break;
      case 'drop':
        this.#rejectConnection(client);
        break;
    }
  }

  #rejectConnection(client: Client): void {
    this.#step.counts.connectionsThrottled++;
    this.#handler.close(client, TOO_MANY_CONNECT);
  }

  #beginHandshake(client: Client, frame: Uint8Array, service: RequestService): void {
    const request = acceptConnectRequest(client, frame, this.#database.lastZxid, this.#epoch, this.#config);
    if ('code' in request) {
      this.#handler.close(client, request);
      return;
    }
    client.phase = 'opening';
    this.#handler.accepted(client);
    if (request.sessionId === 0n) this.#openSession(client, service);
    else this.#renewSession(client, request.sessionId, request.password, service);
  }

  #openSession(client: Client, service: RequestService): void {
    client.sessionId = this.#sessionIds.next((id) => this.#database.sessions.has(id));
    this.#bySession.set(client.sessionId, client);
    service.openSession(client, createSessionRequest(client, this.#step.nowMs));
  }

  #renewSession(client: Client, sessionId: SessionId, password: Uint8Array, service: RequestService): void {
    client.sessionId = sessionId;
    this.#step.counts.sessionsRenewed++;
    const rejection = checkSessionPassword(client, password, this.#config);
    if (rejection !== undefined) {
      // Without a quorum, this server cannot know that a session of the ensemble has expired. A local session owns nothing, so
      // it ends as in ZooKeeper, and its client can open a read-only one.
      const isLocal = this.#config.localSessions !== undefined && !this.#database.sessions.has(sessionId);
      if (!client.isReadOnly || isLocal) writeHandshakeReply(client, false, this.#replies, this.#config);
      this.#handler.close(client, rejection);
      return;
    }
    const former = this.#bySession.get(sessionId);
    if (former !== undefined) this.#handler.close(former, { code: 'reconnected', text: 'the client has reconnected' });
    this.#bySession.set(sessionId, client);
    service.renewSession(client);
  }

  #deferEarlyFrame(client: Client, frame: Uint8Array): void {
    // A copy, because the frame shares its memory with those of other clients, and may wait for long.
    client.earlyFrames.push(new Uint8Array(frame));
    client.earlyBytes += FRAME_OVERHEAD_BYTES + frame.length;
    if (client.earlyBytes > EARLY_FRAMES_BYTES_MAX) {
      const text = `the client sent more than ${EARLY_FRAMES_BYTES_MAX} bytes of requests before its session was open`;
      this.#handler.close(client, { code: 'tooManyEarlyRequests', text });
    }
  }
}
