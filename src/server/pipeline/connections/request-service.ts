import type { TouchedSession } from '../../../protocol/quorum/packet-codec.ts';
import type { Identity } from '../../../protocol/records.ts';
import type { TxnHeader } from '../../../protocol/transactions.ts';
import type { Client, PendingRequest } from './client.ts';

/**
 * Processes writes, syncs and sessions while this member serves. The leader prepares and proposes them; a learner
 * forwards them to the leader.
 */
export interface RequestService {
  /** Notes that the client is alive, which extends its session. */
  touch(client: Client): void;
  /** False if the session has moved or is closing. Its requests are dropped, and its connection is closed. */
  accepts(client: Client): boolean;
  /** Submits a write. It completes when its transaction has been applied on this member. */
  submit(request: PendingRequest): void;
  /**
   * Submits a sync. It completes when this member has applied everything that the ensemble had committed when the
   * request arrived.
   */
  sync(request: PendingRequest): void;
  /** Creates the session of a client, with the id and timeout that the client already has. */
  openSession(client: Client, request: PendingRequest): void;
  /** Checks whether the existing session of a reconnected client is still alive. The result may arrive later. */
  renewSession(client: Client): void;
}

/** The service of a member that has a quorum. */
export interface QuorumService extends RequestService {
  /** Continues with a client whose connection has stayed open through an election. */
  adopt(client: Client): void;
}

/** A service whose epoch has ended. It still knows the requests of this member's clients. */
export interface FormerService {
  /** Removes and returns the request that has led to this transaction, if there is one. */
  takeRequestOf(header: TxnHeader): PendingRequest | undefined;
  /** The writes without a transaction and the syncs without an answer, in the order of each session. */
  unanswered(): PendingRequest[];
}

/** Receives the sessions that got no lease. */
export type LeasesRenewed = (ended: readonly TouchedSession[]) => void;

/** Gets leases from the leader. See `SessionLeases`. */
export interface LeaseService {
  /** Calls `done` when the leader has extended the sessions, and a quorum has confirmed the leader after that. */
  renewLeases(sessions: readonly TouchedSession[], done: LeasesRenewed): void;
}

/** Processes reads from the state of this member. */
export interface ReadService {
  /** About how long the reply to a read would be now. It may be 0 for a few KiB, and too low beyond the replies of one step. */
  largeReplyBytes(type: number, frame: Uint8Array): number;
  /**
   * Executes a read and writes its reply, which may be an error.
   *
   * @param identities The identities of the client when the request arrived.
   */
  respond(client: Client, xid: number, type: number, frame: Uint8Array, identities: readonly Identity[]): void;
}
