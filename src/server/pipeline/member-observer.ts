import type { Sickness } from '../../common/admin-api.ts';
import type { Greed } from '../../common/greed.ts';
import type { SessionId } from '../../common/types.ts';
import type { Identity } from '../../protocol/records.ts';
import type { LogEntry, TxnHeader } from '../../protocol/transactions.ts';
import type { ApplyResult } from '../../state/database/types.ts';
import type { ClientId, CloseCode } from './client-connection.ts';
import type { SessionOwner } from './sessions/session-tracker.ts';

/** One of this many requests is sampled. A prime, so that the sample does not fall into step with a client's loop. */
export const REQUESTS_PER_SAMPLE = 61;

export interface WitnessedClient {
  readonly id: ClientId;
  readonly address: string;
  readonly sessionId: SessionId;
  readonly identities: readonly Identity[];
}

/** A session whose closeSession transaction is about to be applied. Valid only during the call. */
export interface EndingSession {
  readonly header: TxnHeader;
  readonly timeoutMs: number;
  readonly ephemeralCount: number;
  readonly ephemerals: Iterable<string>;
  /** Its connection to this member, if one is open. */
  readonly client: (WitnessedClient & { readonly isClosingSession: boolean }) | undefined;
  /** Undefined unless this member leads. */
  readonly owner: SessionOwner | undefined;
}

/** A write of a client of this member. */
export interface ClientWrite {
  readonly client: { readonly address: string };
  readonly sessionId: SessionId;
  /** An OpCode. */
  readonly type: number;
  /** Contains the request body from {@link offset} to the end. */
  readonly frame: Uint8Array;
  readonly offset: number;
  readonly identities: readonly Identity[];
}

/** For metrics, the audit log, the recorder and checkers. The methods are called within a step, and must not change the member. */
export interface MemberObserver {
  onApplied?(entry: LogEntry, committed: boolean, previousZxid: LogEntry['zxid']): void;
  /** The member starts to serve clients. Everything applied so far is committed. */
  onServing?(): void;
  /**
   * While the member serves: a committed transaction was applied.
   *
   * @param ageMs Time since the leader created it, measured by the clocks of two servers.
   */
  onCommitted?(ageMs: number): void;
  /** A request is processed after its client was paused for this time. */
  onRequestDelayed?(waitedMs: number): void;
  /** A client has requested a session. `tokenDeficit`: the tokens that its bucket lacks until it is full. */
  onSessionRequested?(tokenDeficit: number): void;
  /**
   * A watch event was sent.
   *
   * @param eventType An EventType.
   * @param clients Number of clients that received it.
   * @param bytes Size of the frame for each client.
   */
  onWatchEvent?(eventType: number, clients: number, bytes: number): void;
  /** A client of this member has read this znode: `bytes` of data, or of the names of children. */
  onRead?(path: string, bytes: number): void;
  /** While the member serves: a committed transaction has changed this znode, and written `bytes` of data. */
  onWrite?(path: string, bytes: number): void;
  /** A reply of this size, without its length prefix, was written for a client. */
  onReply?(bytes: number): void;
  /**
   * The member is about to allocate this much memory, which is a MiB or more, for one reply or transaction.
   * @param retainedBytes What an open snapshot would keep of the znodes that the transaction changes.
   */
  allocationExpected?(bytes: number, retainedBytes?: number): void;
  /**
   * A write of a client of this member is completed, even if the client has disconnected.
   *
   * @param error The ReplyCode, `ok` unless the leader or this member rejected the request.
   */
  writeCompleted?(write: ClientWrite, error: number, applied: ApplyResult | undefined): void;
  /** A session has ended, and these ephemeral znodes with it. Every member that serves reports it. */
  ephemeralsDeleted?(session: SessionId, paths: readonly string[]): void;
  electionStarted?(reason: string): void;
  sicknessChanged?(sickness: Sickness | undefined): void;
  /** Repeated every few seconds while the client stays greedy. */
  clientSlowed?(client: WitnessedClient, greed: Greed): void;
  /** A connection has ended, and its session goes on. @param code Undefined if the client's side ended it. */
  clientDisconnected?(client: WitnessedClient, code: CloseCode | undefined): void;
  sessionEnding?(session: EndingSession): void;
  /** See {@link REQUESTS_PER_SAMPLE}. Never a handshake or a login. */
  requestSampled?(client: ClientId, frame: Uint8Array): void;
}
