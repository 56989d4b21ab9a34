import type { TreeComparison } from '../../common/tree-comparison.ts';
import type { ServerId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { DatabaseSnapshot } from '../../state/database/types.ts';
import type { Notification, QuorumPacket } from '../../protocol/quorum/messages.ts';
import type { LogEntries, ProposalBatch } from '../../protocol/quorum/proposal-batch.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import type { CpuTimes, LearnerConnection, LearnerStatus, Ticket, ZabRole } from '../zab/types.ts';
import type { AdminAccess } from './auth/admin-access.ts';
import type { Origin } from './auth/authenticate.ts';
import type { ConnectionSecurity } from './auth/login-settings.ts';
import type { ClientFlow, ClientId, CloseReason } from './client-connection.ts';
import type { ClientOutput } from './connections/client-output.ts';
import type { ClientInfo, EnsembleStatus, Inspection, MemberStatus, ZxidDigest } from './member-status.ts';

/** The time of a step: a monotonic clock for timeouts, and the wall clock for ctime and mtime. */
export interface Now {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

/** An event for {@link Member.step}. */
export type MemberInput =
  /**
   * The first input, after the state on disk was recovered into {@link Member.recovery}. For `mayVote`, see
   * ZabConfig.mayVote.
   */
  | {
      readonly type: 'start';
      readonly acceptedEpoch: number;
      readonly currentEpoch: number;
      readonly mayVote: boolean;
      /** The first epoch of the ensemble's timeline, if it is known from elsewhere than the tree. */
      readonly timelineEpoch?: number;
    }
  | { readonly type: 'tick' }
  /** See the input of ZAB with this name. */
  | { readonly type: 'cpuTimes'; readonly times: CpuTimes }
  /* clients */
  | {
      readonly type: 'clientConnected';
      readonly client: ClientId;
      readonly address: string;
      readonly security?: ConnectionSecurity;
    }
  /** A frame without its length prefix. The member may keep the bytes, so the driver must not reuse their memory. */
  | { readonly type: 'clientFrame'; readonly client: ClientId; readonly frame: Uint8Array }
  | { readonly type: 'clientClosed'; readonly client: ClientId }
  /** A client has not received much of what was sent to it. `clientDrained` follows when it has. */
  | { readonly type: 'clientBehind'; readonly client: ClientId }
  /** A paused client has received a further part of what was sent to it. */
  | { readonly type: 'clientProgress'; readonly client: ClientId }
  /** A client that is paused or behind has received everything that was sent to it. */
  | { readonly type: 'clientDrained'; readonly client: ClientId }
  /** Whether the unsent replies of all clients have reached `unsentBytesMax`. See `UnsentMemory`. */
  | { readonly type: 'socketsFull'; readonly isFull: boolean }
  /* the ensemble */
  | { readonly type: 'vote'; readonly from: ServerId; readonly notification: Notification }
  | { readonly type: 'learnerConnected'; readonly connection: LearnerConnection }
  | { readonly type: 'learnerPacket'; readonly connection: LearnerConnection; readonly packet: QuorumPacket }
  | { readonly type: 'learnerClosed'; readonly connection: LearnerConnection }
  /** A part of the snapshot for this learner was written to its socket. */
  | { readonly type: 'learnerProgress'; readonly connection: LearnerConnection }
  | { readonly type: 'leaderConnected' }
  | { readonly type: 'leaderPacket'; readonly packet: QuorumPacket }
  /** Several PROPOSAL packets. */
  | { readonly type: 'leaderProposals'; readonly batch: ProposalBatch }
  /**
   * A part of the snapshot that follows a SNAP packet. `end` is true when the driver has read the signature after the
   * last part.
   */
  | { readonly type: 'leaderSnapshot'; readonly bytes: Uint8Array; readonly end: boolean }
  | { readonly type: 'leaderClosed'; readonly reason: string }
  /* the disk */
  | { readonly type: 'persisted'; readonly ticket: Ticket }
  | { readonly type: 'snapshotSaved'; readonly zxid: Zxid }
  /** `truncateAndReload` is complete: the state was recovered again into {@link Member.recovery}. */
  | { readonly type: 'reloaded' }
  /**
   * Shut down: complete outstanding requests, transfer the leadership, close all clients. The last output is `stopped`.
   */
  | { readonly type: 'stop' }
  /**
   * Transfer the leadership to a synchronized follower, preferably `to`. Ignored if this member does not lead, or has
   * no such follower.
   */
  | { readonly type: 'transferLeadership'; readonly to?: ServerId | undefined }
  /** Close the connections of all clients. Their sessions stay, and they may connect again. */
  | { readonly type: 'disconnectClients' }
  /** The same for this many clients. */
  | { readonly type: 'moveClients'; readonly count: number }
  /** A `sync` without a client. The output `synced` follows, unless the member does not serve or stops serving first. */
  | { readonly type: 'sync'; readonly token: number };

export type ClientInput = Extract<MemberInput, { readonly client: ClientId }>;

/** A snapshot that is serialized while the driver reads it. Structurally equal to the SnapshotSource of the storage. */
export interface StateSnapshot {
  readonly zxid: Zxid;
  /** See `DatabaseSnapshot.retainedBytes`. */
  readonly retainedBytes: number;
  next(maxBytes: number): Uint8Array | undefined;
  digest(): bigint | undefined;
  /** Releases a snapshot that is not read to its end. */
  close(): void;
}

/**
 * Operations for the disk: those of ZAB, with the source of the snapshot added. Structurally equal to the
 * StorageOperation of the storage.
 */
export type MemberPersistOperation =
  | { readonly type: 'append'; readonly entries: LogEntries }
  | { readonly type: 'acceptedEpoch'; readonly epoch: number }
  | { readonly type: 'currentEpoch'; readonly epoch: number }
  | { readonly type: 'truncate'; readonly zxid: Zxid }
  | { readonly type: 'installSnapshot'; readonly source: StateSnapshot };

/** An action that {@link Member.step} requests from the driver. */
export type MemberOutput =
  /* clients */
  /** `framesOf` returns what is to be written to the socket. */
  | ({ readonly type: 'toClient'; readonly client: ClientId } & ClientOutput)
  /** Close the connection after all earlier output is written. No `clientClosed` input follows. */
  | { readonly type: 'closeClient'; readonly client: ClientId; readonly reason: CloseReason }
  /** Unless the flow is `open`, the input `clientDrained` must follow whenever all output for the client is written. */
  | { readonly type: 'clientFlow'; readonly client: ClientId; readonly flow: ClientFlow }
  /* the ensemble */
  | { readonly type: 'sendVote'; readonly to: ServerId; readonly notification: Notification }
  | { readonly type: 'connectLeader'; readonly leader: ServerId; readonly isObserverMaster: boolean }
  | { readonly type: 'disconnectLeader' }
  /** The next step may overwrite the memory of the packet's data. */
  | { readonly type: 'sendToLeader'; readonly packet: QuorumPacket }
  | {
      readonly type: 'sendToLearners';
      readonly connections: readonly LearnerConnection[];
      readonly packet: QuorumPacket;
    }
  | {
      readonly type: 'sendProposals';
      readonly connections: readonly LearnerConnection[];
      readonly batch: ProposalBatch;
    }
  /** Stream this snapshot and its signature to the learner, before any later packet. */
  | { readonly type: 'sendSnapshot'; readonly connection: LearnerConnection; readonly source: StateSnapshot }
  | { readonly type: 'closeLearner'; readonly connection: LearnerConnection; readonly reason: string }
  /* the disk */
  | { readonly type: 'persist'; readonly ticket: Ticket; readonly operations: readonly MemberPersistOperation[] }
  | { readonly type: 'saveSnapshot'; readonly source: StateSnapshot }
  /** Abort a running `saveSnapshot`, which would keep a dropped state in memory. Still report `snapshotSaved`. */
  | { readonly type: 'cancelSnapshot' }
  /**
   * Truncate the log to `zxid`, recover the state into {@link Member.recovery}, and pass the input `reloaded`. The
   * member must not get any other input in between.
   */
  | { readonly type: 'truncateAndReload'; readonly zxid: Zxid }
  /**
   * This configuration is now active. It must be durable before the following outputs are carried out, because the next
   * start reads it ({@link ZabConfig.membership}).
   */
  | { readonly type: 'configuration'; readonly text: string; readonly version: Zxid }
  /** This configuration is proposed but not active yet. Its servers may have to be reachable already. */
  | { readonly type: 'nextConfiguration'; readonly text: string }
  /**
   * A quorum agrees on another tree. This is the last output. The member must start again without its snapshots and log, and with
   * `mayVote` false until it has synchronized: it has forgotten what it had acknowledged.
   */
  | { readonly type: 'outvoted'; readonly comparison: TreeComparison }
  /* reporting */
  | { readonly type: 'role'; readonly role: ZabRole }
  /** The member has applied everything that the ensemble had committed at the input `sync` with this token. */
  | { readonly type: 'synced'; readonly token: number }
  | {
      readonly type: 'log';
      readonly level: 'debug' | 'info' | 'warn';
      readonly message: string;
      readonly fields: Readonly<Record<string, unknown>>;
    }
  | { readonly type: 'stopped' };

/**
 * Receives the state on disk, at start and after `truncateAndReload`. Structurally equal to the RecoveryReceiver of the
 * storage.
 */
export interface StateReceiver {
  begin(): void;
  snapshotChunk(bytes: Uint8Array): void;
  snapshotEnd(zxid: Zxid, digest: bigint | undefined): void;
  entry(entry: LogEntry): void;
}

/**
 * A member of an ensemble as a pure state machine, which combines ZAB, the data tree, sessions and request processing.
 * The server drives it with sockets and files, the simulator with simulated ones. Both must carry out the outputs in
 * order, and read all sockets before the first step after a pause. The rules of zab/types.ts apply too.
 */
export interface Member {
  /** Receives the state on disk before the `start` input. */
  readonly recovery: StateReceiver;
  /**
   * Processes all inputs of one turn of the event loop, and returns the outputs in the order in which to carry them
   * out. Requests of the same step are proposed, logged and acknowledged together (group commit).
   */
  step(inputs: readonly MemberInput[], now: Now): readonly MemberOutput[];
  /** When the next step is due at the latest, by the monotonic clock. Infinity if no timeout is running. */
  nextDeadlineMs(): number;
  status(): MemberStatus;
  /** The newest result of comparing its tree with those of the others. */
  treeComparison(): TreeComparison | undefined;
  ensemble(): EnsembleStatus;
  clients(): readonly ClientInfo[];
  inspect(): Inspection;
  /** Digests of the data tree after every 128th transaction, oldest first; undefined if digests are disabled. */
  digests(): readonly ZxidDigest[] | undefined;
  /** The learners that are connected to this leader; empty on other members. */
  learners(): readonly LearnerStatus[];
  /**
   * Returns a consistent snapshot that can be read while further steps run. The caller must read it to its end or close
   * it. Undefined unless the member serves: only then is all of its state committed.
   */
  snapshot(): DatabaseSnapshot | undefined;
  /** Checks whether an HTTP request with this Authorization header may run administrative commands. */
  checkAdminAccess(authorization: string | undefined, origin: Origin): AdminAccess;
}
