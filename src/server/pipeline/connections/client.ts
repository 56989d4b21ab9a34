import { Fifo } from '../../../common/fifo.ts';
import type { Greed, WaitReason } from '../../../common/greed.ts';
import type { SessionId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { ApplyResult, Tenant } from '../../../state/database/types.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { Identity } from '../../../protocol/records.ts';
import type { SaslMechanism } from '../../../security/sasl/mechanism.ts';
import type { Expirable } from '../sessions/expiry-queue.ts';
import type { RecordedOrigin } from '../sessions/session-origins.ts';
import type { TrackedSession } from '../sessions/session-tracker.ts';
import type { ClientId, CloseReason } from '../client-connection.ts';
import type { ClientInfo, TenantCounts } from '../member-status.ts';
import { Account } from './account.ts';
import type { Dialect } from './dialect.ts';

/**
 * The phases of a connection, in order: `new` until the ConnectRequest arrives, `waiting` while too many clients
 * connect, `opening` until the session is ready, `open`, and `closed`.
 */
export type ClientPhase = 'new' | 'waiting' | 'opening' | 'open' | 'closed';

const NO_LOGINS: Client['missingLogins'] = [];

/**
 * One client connection. A session has at most one connection per server; a client that reconnects gets a new `Client`.
 */
export class Client implements Expirable {
  readonly id: ClientId;
  readonly address: string;
  phase: ClientPhase = 'new';
  dialect: Dialect = 'zookeeper';
  /**
   * The identities that the client has proved. The array is replaced, never modified: pending requests keep the one
   * that was valid when they arrived.
   */
  identities: readonly Identity[];
  /** The client is not served until it has logged in with one method of each of these lists. */
  missingLogins: readonly (readonly string[])[] = NO_LOGINS;
  /** Set by the login of a tenant, for as long as the connection lasts. */
  tenant: ConnectedTenant | undefined;
  /** The subject of the client's verified certificate. */
  subject: string | undefined;
  /** A connection has at most one SASL exchange. */
  sasl: SaslMechanism | undefined;
  /** 0 until the ConnectRequest is processed. */
  sessionId: SessionId = 0n;
  timeoutMs = 0;
  /** Whether the ConnectRequest contained the field `readOnly`. The response contains it only then. */
  sentReadOnlyField = false;
  /** The session belongs to this server only, because it has no quorum. */
  isReadOnly = false;
  /** Only this member knows the session (`localSessionsEnabled`). */
  hasLocalSession = false;
  /** On the leader, once the session is open. Saves a map lookup for each request. */
  session: TrackedSession | undefined;
  readonly lease: Lease = { confirmedMs: -Infinity, requestedMs: -Infinity, timeoutMs: 0, isRenewalDue: false };
  /** Whether this connection has caused a transaction. */
  hasWritten = false;
  /** Whether another connection has caused a transaction of the session since this one was opened. */
  hasRival = false;
  /** An ephemeral znode of the continued session, for whose tenant this connection has not logged in yet. */
  unprovenEphemeral: string | undefined;
  /** On a learner: the reply to the leader's next PING will report that the session is active. */
  isInNextPing = false;
  /** Writes and syncs in progress, and the requests that arrived after them. Replies are sent in this order. */
  readonly pendingRequests = new Fifo<PendingRequest>();
  /**
   * Syncs in progress. Writes that follow wait for them: otherwise a read between the sync and the write could see the
   * write.
   */
  pendingSyncs = 0;
  /** Writes, and the syncs after them, that are submitted when the syncs in progress have completed. */
  readonly requestsBehindSync = new Fifo<PendingRequest>();
  /** Number of reads in {@link pendingRequests}. A read that can have a large reply counts as several. */
  queuedReadCost = 0;
  /** The longest write since {@link pendingRequests} was empty. The reads behind it may return its data. */
  longestWriteBytes = 0;
  /**
   * Bytes of replies and events that are written and not sent. Expensive work with a short reply counts as bytes too.
   */
  replyBytes = 0;
  /** The memory of its events that are written and not sent. */
  unsentEventBytes = 0;
  account: Account;
  /** The reply to its last request, if that was answered at once. */
  lastReadBytes = 0;
  /** The watch events that one of its recent writes has caused on this member, on average. */
  eventBytesPerWrite = 0;
  /** Between the inputs `clientBehind` and `clientDrained`. */
  isBehind = false;
  /** The client has disconnected, but its waiting writes are still processed. */
  isDisconnected = false;
  /** The client has exceeded its watch quota, and the log says so. */
  isWatchQuotaLogged = false;
  /** The client has sent closeSession. */
  isClosingSession = false;
  /** Frames that arrived before the session was open. */
  readonly earlyFrames: Uint8Array[] = [];
  earlyBytes = 0;
  /** Ranges of the step's reply buffer to send to this client: start and end offsets in turn. */
  replySegments: number[] = [];
  framesReceived = 0;
  framesSent = 0;
  /** The xid and zxid of the last reply to a request, for the command `cons`. */
  lastCxid = -1;
  lastZxid: Zxid = 0;
  /** What was recorded about its last write, and the identities of that write. */
  lastOrigin: RecordedOrigin | undefined;
  lastOriginIdentities: readonly Identity[] | undefined;
  expiresMs = 0;
  bucketMs = 0;

  constructor(id: ClientId, address: string) {
    this.id = id;
    this.address = address;
    this.account = new Account(address);
    this.identities = [{ scheme: 'ip', id: address }];
  }
}

/** What `SessionLeases` knows of one connection. */
interface Lease {
  /** When this member sent the newest request for a lease, and the newest one that was granted. */
  requestedMs: number;
  confirmedMs: number;
  /** No leader expires the session within this time after {@link confirmedMs}. */
  timeoutMs: number;
  /** The client was heard after {@link requestedMs}. */
  isRenewalDue: boolean;
}

/** What all connections of one tenant to this member share. */
export class ConnectedTenant {
  record: Tenant;
  /** Each with the hash of the password that it has proved. */
  readonly connections = new Map<Client, string>();
  readonly account: Account;
  /** Not lowered when a watch ends. The watches are counted again when this reaches the limit. */
  watchesAtMost = 0;
  readonly counts: TenantCounts = {
    requests: 0,
    requestsDelayed: 0,
    rateDelays: 0,
    requestsDenied: 0,
    writesRejected: 0,
    znodesRejected: 0,
    connectionsRejected: 0,
    watchesRejected: 0,
  };

  constructor(record: Tenant) {
    this.record = record;
    this.account = new Account(record.name, this);
  }
}

/** The state of a connection for administrators. */
export function describeClient(client: Client, greed: Greed | undefined, waitsFor: WaitReason | undefined): ClientInfo {
  return {
    client: client.id,
    address: client.address,
    sessionId: client.sessionId,
    identities: client.identities,
    timeoutMs: client.timeoutMs,
    received: client.framesReceived,
    sent: client.framesSent,
    outstanding: client.pendingRequests.length,
    lastCxid: client.lastCxid,
    lastZxid: client.lastZxid,
    expiresMs: client.expiresMs,
    greed,
    waitsFor,
  };
}

/** Closes the connection of a client, after the replies that are already written. */
export type CloseClient = (client: Client, reason: CloseReason) => void;

/** Length of a request header: xid and type. */
export const REQUEST_HEADER_BYTES = 8;

export function readRequestXid(frame: Uint8Array): number {
  return readInt(frame, 0);
}

export function readRequestType(frame: Uint8Array): number {
  return readInt(frame, 4);
}

function readInt(bytes: Uint8Array, at: number): number {
  return ((bytes[at] ?? 0) << 24) | ((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);
}

/** What a write in progress takes of the limit `heavyWrites`. */
export interface HeavyWrite {
  readonly client: Client;
  readonly account: Account;
  readonly bytes: number;
}

/** A request that waits for its reply: a write, a sync, or a read after one of them. */
export class PendingRequest {
  readonly client: Client;
  readonly account: Account;
  readonly sessionId: SessionId;
  readonly xid: number;
  readonly type: number;
  /** The whole frame. The request body begins at {@link PendingRequest.offset}. */
  readonly frame: Uint8Array;
  readonly offset: number;
  /** The identities of the client when the request arrived. */
  readonly identities: readonly Identity[];
  /** False for writes and syncs until they are completed. */
  isReady: boolean;
  /** On a learner: the cxid under which it was last forwarded. See `RequestTags`. */
  tag = 0;
  /** The reply code of a completed write or sync. */
  error = 0;
  result: ApplyResult | undefined;
  /** The share of a read in {@link Client.queuedReadCost}. */
  readCost = 0;
  /** Of a read, if it is known to be large. */
  expectedReplyBytes = 0;
  heavyWrite: HeavyWrite | undefined;

  constructor(client: Client, xid: number, type: number, frame: Uint8Array, offset: number, isReady: boolean) {
    this.client = client;
    this.account = client.account;
    this.sessionId = client.sessionId;
    this.xid = xid;
    this.type = type;
    this.frame = frame;
    this.offset = offset;
    this.identities = client.identities;
    this.isReady = isReady;
  }
}

/** Returns the request that creates the session of a client in the ensemble. Its commit is the first lease. */
export function createSessionRequest(client: Client, nowMs: number): PendingRequest {
  const { lease } = client;
  lease.requestedMs = lease.confirmedMs = nowMs;
  lease.timeoutMs = client.timeoutMs;
  const body = new Uint8Array(4);
  new DataView(body.buffer).setInt32(0, client.timeoutMs);
  return new PendingRequest(client, 0, OpCode.createSession, body, 0, false);
}
