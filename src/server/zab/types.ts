import type { Patience, Sickness } from '../../common/admin-api.ts';
import type { Timeline } from '../../common/timeline.ts';
import type { ServerId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { Notification, QuorumPacket } from '../../protocol/quorum/messages.ts';
import type { LogEntries, ProposalBatch } from '../../protocol/quorum/proposal-batch.ts';
import type { LogEntry } from '../../protocol/transactions.ts';

/*
 * The contract of the ZAB core: `step(input, nowMs)` takes an event and returns the actions to perform. The core itself
 * has no socket, file, clock or timer. The driver performs the actions strictly in order and reports their results as
 * new inputs.
 *
 * Safety depends on three rules that every driver must keep:
 * 1. `persist` outputs run first in, first out, and the operations within one output run in their order. The driver
 *    reports `persisted` with a ticket only when that output and all earlier ones are durable.
 * 2. Packets for one peer arrive in order, or the connection is reported as closed. Nothing is delivered after that
 *    report.
 * 3. A crash may lose anything that was not yet reported as persisted. A prefix of the pending operations may survive,
 *    and so may a prefix of the entries of one append. The process then starts again from {@link RecoveredState}.
 */

/** The leader's number for one connection of a learner. The driver never reuses a number. */
export type LearnerConnection = number;

/** The number of a `persist` output: 1, 2, 3 and so on. */
export type Ticket = number;

/** The configured role of a server: a participant votes, an observer only replicates. */
export type PeerRole = 'participant' | 'observer';

/** One server of the ensemble's configuration. */
export interface PeerMember {
  readonly id: ServerId;
  readonly role: PeerRole;
}

/**
 * One version of the ensemble's configuration, as ZAB needs it: its members and which of them form a quorum
 * (ZooKeeper's QuorumVerifier). Created by `majorityMembership` and `hierarchicalMembership`.
 */
export interface Membership {
  /** The zxid of the reconfiguration that created it; 0 if the configuration was never changed. */
  readonly version: Zxid;
  readonly members: readonly PeerMember[];
  /** Whether these servers form a quorum. Ids of servers that do not vote are ignored. */
  isQuorum(ids: ReadonlySet<ServerId>): boolean;
  /** A voter's weight in quorums; 0 for observers and unknown servers. A server of weight 0 is never elected leader. */
  weightOf(id: ServerId): number;
  /** The configuration in ZooKeeper's text format, as NEWLEADER and election messages carry it. Empty if standalone. */
  readonly text: string;
}

/** What a peer may keep. The figures can change between two steps. */
export interface ZabMemory {
  /** The committed entries from which learners synchronize. It counts only within the bounds in `history.ts`. */
  readonly historyMemoryBytes: number;
  /** The committed entries that wait for this server's disk, or for one slow learner. */
  readonly backlogBytesMax: number;
}

/** The settings of a peer. */
export interface ZabConfig {
  readonly serverId: ServerId;
  /** The committed configuration at start. */
  readonly membership: Membership;
  /** The length of a tick, the unit of the limits below. */
  readonly tickTimeMs: number;
  /** How many ticks a learner may take to connect to the leader and synchronize. */
  readonly initLimitTicks: number;
  /** After this many ticks without a packet, the connection between leader and learner is closed. */
  readonly syncLimitTicks: number;
  /**
   * How many committed entries stay in memory so that learners can synchronize by DIFF (ZooKeeper's commitLogCount,
   * 500).
   */
  readonly committedLogEntries: number;
  /** The approximate size of the state, and so of a snapshot. It limits the bytes of those entries. */
  readonly stateBytes?: () => number;
  /** The size of the pages that hold those entries. The simulator needs small ones, or it would hardly ever reuse a page. */
  readonly historyPageBytes?: number | undefined;
  readonly memory: ZabMemory;
  /** `jute.maxbuffer`. Large requests delay the heartbeats. */
  readonly requestBytesMax?: number;
  /**
   * Whether observers replicate from followers instead of the leader (observerMasterPort). In the inputs and outputs for the
   * connection between the two, the follower takes the place of the leader.
   */
  readonly hasObserverMasters?: boolean;
  /**
   * Whether to offer that one ACK or COMMIT stands for all proposals up to its zxid. Apache ZooKeeper needs a packet for each proposal,
   * and so gets one, like every server that does not offer it.
   */
  readonly offersCumulativePackets?: boolean;
  /** Whether to offer learners the comparison of trees. Its packets pass through `fromLearner` and `fromLeader`. */
  readonly comparesTrees?: boolean;
  /**
   * Present if this server enforces the boundaries of tenants, which it then tells its leader. While the ensemble has tenants, it rejects
   * the learners that do not.
   */
  readonly tenants?: { exist(): boolean } | undefined;
  /**
   * Whether the rules of `health/` and `StrandedVoters` apply. False in tests that imitate Apache ZooKeeper or an earlier release. A
   * leader sends heartbeats only while all its learners offer them. The leases on sessions depend on this too.
   */
  readonly detectsSickMembers?: boolean;
  /**
   * Whether this server may vote from the start. False if its data may be lost: the disk was empty,
   * `db.autocreate=false`, and there is no `initialize` file. Such a server follows and synchronizes, but its votes and
   * acknowledgements do not count until it has the complete history of an epoch.
   *
   * With `db.autocreate=false`, pass true only if there is an `initialize` file or a `currentEpoch` file. An empty disk
   * is not enough of a test: a crash during the first synchronization leaves a disk with part of the history.
   */
  readonly mayVote: boolean;
  /**
   * Parses a configuration from a log entry or from another server's message. Undefined if the configuration is static
   * (reconfigEnabled=false); such texts are then ignored.
   * @throws CodedError ZK_CONFIG_INVALID if the text is not a valid configuration.
   */
  readonly readMembership?: ((text: string) => Membership) | undefined;
}

/**
 * The data on disk at start. If the file of an epoch is missing, the driver passes the epoch of `lastZxid`, as
 * ZooKeeper does.
 *
 * `currentEpoch` may be older than the epoch of `lastZxid`: the server crashed during synchronization, when the history
 * was durable and the new epoch was not. This is harmless here, while ZooKeeper does not start
 * (QuorumPeer.loadDataBase).
 */
export interface RecoveredState {
  /**
   * The newest epoch that this server accepted from a leader (LEADERINFO). It must not follow a leader of an older one.
   */
  readonly acceptedEpoch: number;
  /** The newest epoch for which this server has logged the complete initial history (NEWLEADER). */
  readonly currentEpoch: number;
  /** The zxid of the last log entry; that of the snapshot if the log is empty. */
  readonly lastZxid: Zxid;
  /** The newest log entries for DIFF, oldest first and without gaps. May be empty. */
  readonly recentEntries: readonly LogEntry[];
  /** The zxid of the snapshot that the log continues, 0 for none. The log cannot be truncated to an earlier zxid. */
  readonly snapshotZxid: Zxid;
  /** The text of the newest configuration in log and snapshot, committed or not. */
  readonly configuration?: string | undefined;
  /** The timeline in the tree, if the data was restored or recovered. See `TimelineFence`. */
  readonly timeline?: Timeline | undefined;
  /** The first epoch of the ensemble's timeline, if it is known from elsewhere than the tree. */
  readonly timelineEpoch?: number | undefined;
}

/** An event for the state machine. */
export type ZabInput =
  /** Starts the first election. Must be the first input. */
  | { readonly type: 'start' }
  /** The time of {@link ZabPeer.nextDeadlineMs} has come. */
  | { readonly type: 'tick' }
  /** About once a second, if the operating system measures these times. */
  | { readonly type: 'cpuTimes'; readonly times: CpuTimes }
  /** An election message arrived. */
  | { readonly type: 'vote'; readonly from: ServerId; readonly notification: Notification }
  /** On the leader: a learner connected, sent a packet, or disconnected. */
  | { readonly type: 'learnerConnected'; readonly connection: LearnerConnection }
  | { readonly type: 'learnerPacket'; readonly connection: LearnerConnection; readonly packet: QuorumPacket }
  | { readonly type: 'learnerClosed'; readonly connection: LearnerConnection }
  /** On the leader: part of a snapshot was sent to a learner. Keeps a slow transfer from timing out. */
  | { readonly type: 'learnerProgress'; readonly connection: LearnerConnection }
  /** On a learner: `connectLeader` succeeded, the leader sent a packet, or the connection failed or ended. */
  | { readonly type: 'leaderConnected' }
  | { readonly type: 'leaderPacket'; readonly packet: QuorumPacket }
  | { readonly type: 'leaderClosed'; readonly reason: string }
  /** On a learner: the leader sent several PROPOSAL packets. */
  | { readonly type: 'leaderProposals'; readonly batch: ProposalBatch }
  /** On a learner: part of the snapshot arrived. Keeps a slow transfer from timing out. */
  | { readonly type: 'snapshotProgress' }
  /** On a learner: the snapshot is complete and has replaced the state. Its zxid is that of the SNAP packet. */
  | {
      readonly type: 'snapshotReceived';
      readonly configuration?: string | undefined;
      readonly timeline?: Timeline | undefined;
    }
  /** The `persist` output with this ticket, and all before it, are durable. */
  | { readonly type: 'persisted'; readonly ticket: Ticket }
  /**
   * `truncateAndReload` is done: log and state now end at `lastZxid`. If that differs from the requested zxid, the peer
   * synchronizes with its leader again.
   */
  | {
      readonly type: 'reloaded';
      readonly lastZxid: Zxid;
      readonly recentEntries: readonly LogEntry[];
      /** As in {@link RecoveredState}. */
      readonly snapshotZxid: Zxid;
      readonly configuration?: string | undefined;
    }
  /** Serving leader only: replicate these entries. Their zxids continue those proposed before, without gaps. */
  | { readonly type: 'propose'; readonly batch: ProposalBatch }
  /**
   * Serving leader only: verify that no other leader has taken over, for a linearizable read. `leadershipConfirmed`
   * follows when a quorum has answered a ping sent after this input (Raft calls this ReadIndex). If the leadership ends
   * first, a `role` output follows instead.
   */
  | { readonly type: 'confirmLeadership'; readonly token: number }
  /**
   * Serving leader only: transfer the leadership to a follower. The transfer waits until every proposal is committed
   * and a follower has logged them all, so new proposals delay it. The peer then votes for that follower and follows
   * the new leader. If no other voter is connected, a normal election starts at once. The follower `to` is preferred if
   * it is connected and has logged all proposals within a tick.
   */
  | { readonly type: 'transferLeadership'; readonly to?: ServerId | undefined }
  /** During an election: deliver the rest of the log, uncommitted. Otherwise that happens only if this server is elected. */
  | { readonly type: 'deliverLog' }
  /** Stop leading or following and start an election, for example before the zxid counter overflows. */
  | { readonly type: 'stepDown'; readonly reason: string };

/** A write to the disk. */
export type PersistOperation =
  | { readonly type: 'append'; readonly entries: LogEntries }
  | { readonly type: 'acceptedEpoch'; readonly epoch: number }
  | { readonly type: 'currentEpoch'; readonly epoch: number }
  /** Remove the log entries after `zxid`. None of them was delivered. */
  | { readonly type: 'truncate'; readonly zxid: Zxid }
  /**
   * Write the state that the leader sent after SNAP as a snapshot at `zxid`, make it durable, and only then delete all
   * log entries beyond `zxid`. Also delete older snapshots and log entries: they may belong to a discarded history, and
   * recovery must never use them again.
   */
  | { readonly type: 'installSnapshot'; readonly zxid: Zxid };

/** An action for the driver. */
export type ZabOutput =
  /**
   * Send an election message. The driver does not queue them: it keeps the newest one for each server and sends it
   * again whenever a connection to that server opens, as ZooKeeper's QuorumCnxManager does.
   */
  | { readonly type: 'sendVote'; readonly to: ServerId; readonly notification: Notification }
  /** Connect to the leader; `leaderConnected` or `leaderClosed` follows. May be repeated after `leaderClosed`. */
  | { readonly type: 'connectLeader'; readonly leader: ServerId; readonly isObserverMaster: boolean }
  /** Close the connection to the leader, or stop connecting. No `leaderClosed` follows. */
  | { readonly type: 'disconnectLeader' }
  | { readonly type: 'sendToLeader'; readonly packet: QuorumPacket }
  /** Send the same packet to each of these learners. */
  | {
      readonly type: 'sendToLearners';
      readonly connections: readonly LearnerConnection[];
      readonly packet: QuorumPacket;
    }
  /** Send the PROPOSAL packets of the batch to each of these learners. */
  | {
      readonly type: 'sendProposals';
      readonly connections: readonly LearnerConnection[];
      readonly batch: ProposalBatch;
    }
  /**
   * Send a snapshot of the current state, which contains all entries delivered so far and no others. It follows the
   * SNAP packet just sent, and precedes all later packets for this learner.
   */
  | { readonly type: 'sendSnapshot'; readonly connection: LearnerConnection }
  /** Close a learner's connection. No `learnerClosed` follows. */
  | { readonly type: 'closeLearner'; readonly connection: LearnerConnection; readonly reason: string }
  | { readonly type: 'persist'; readonly ticket: Ticket; readonly operations: readonly PersistOperation[] }
  /**
   * Apply this entry to the state. Entries come in zxid order without gaps. `committed` is false for entries that are
   * logged but not known to be committed when an election starts. The state must contain them, because the server votes
   * with its whole log, but no client may be told that they succeeded.
   */
  | { readonly type: 'deliver'; readonly entry: LogEntry; readonly committed: boolean }
  /**
   * The leader sends a snapshot next. Drop the state, so that only one is in memory, and report `snapshotReceived` when
   * the snapshot is complete. If it is not completed, `truncateAndReload` follows before the role changes.
   */
  | { readonly type: 'receiveSnapshot'; readonly zxid: Zxid }
  /**
   * Finish all earlier `persist` outputs, durably truncate the log after `zxid`, load the state from disk again, and
   * report `reloaded`. This is the last output of its step. The peer defers inputs that arrive before `reloaded`.
   */
  | { readonly type: 'truncateAndReload'; readonly zxid: Zxid }
  /**
   * This configuration is committed and in force. It must be durable before the driver performs any later output,
   * because the next start needs it as {@link ZabConfig.membership}.
   */
  | { readonly type: 'configuration'; readonly membership: Membership }
  /** This configuration is logged on some server but not known to be committed. Be ready to connect to its servers. */
  | { readonly type: 'nextConfiguration'; readonly membership: Membership }
  /** The role of the peer changed. It serves clients only while `serving` is true. `looking` has a reason, for people. */
  | { readonly type: 'role'; readonly role: ZabRole; readonly electionReason?: string; readonly contact?: Contact }
  /** This server has become sick, or with undefined healthy again. A sick server sheds its clients, even if its role is serving. */
  | { readonly type: 'sickness'; readonly sickness: Sickness | undefined }
  /** On a serving leader: a REQUEST, REVALIDATE, LEASE or PING from a synchronized learner, for the layer above. */
  | {
      readonly type: 'fromLearner';
      readonly connection: LearnerConnection;
      readonly server: ServerId;
      readonly packet: QuorumPacket;
    }
  /**
   * On a serving learner: a PING, REVALIDATE or SYNC from the leader, for the layer above. That layer must answer every
   * PING exactly once and in order, with a PING of the same zxid whose data lists the sessions touched since the last
   * one. The leader counts these answers to confirm its leadership.
   */
  | { readonly type: 'fromLeader'; readonly packet: QuorumPacket }
  /** The answer to `confirmLeadership` with the same token. */
  | { readonly type: 'leadershipConfirmed'; readonly token: number }
  /** Write a line to the server's log. */
  | {
      readonly type: 'log';
      readonly level: 'debug' | 'info' | 'warn';
      readonly message: string;
      readonly fields: Readonly<Record<string, unknown>>;
    };

/** The current role of a peer. `serving`: it may serve clients (a leader with a quorum, a learner after UPTODATE). */
export type ZabRole =
  | { readonly state: 'looking' }
  | {
      readonly state: 'following' | 'observing';
      readonly leader: ServerId;
      /** The follower from which this observer replicates, if it is not connected to the leader. */
      readonly observerMaster?: ServerId;
      readonly serving: boolean;
      readonly epoch: number;
      /** Whether the leader has announced that it can prepare the writes of ClickHouse Keeper. */
      readonly leaderAcceptsKeeperWrites?: boolean;
      /** Whether the leader or observer master has offered the comparison of trees. */
      readonly leaderComparesTrees?: boolean;
      /** Whether the leader grants leases on sessions. */
      readonly leaderGrantsLeases?: boolean;
    }
  | { readonly state: 'leading'; readonly serving: boolean; readonly epoch: number };

/** How long the thread of this server has run since the previous report, and how long it has waited for a CPU. */
export interface CpuTimes {
  readonly ranMs: number;
  readonly waitedMs: number;
}

/** The state of one learner as its leader sees it, for metrics and admin commands. */
export interface LearnerStatus {
  readonly connection: LearnerConnection;
  readonly serverId: ServerId;
  /** Whether it counts in quorums. */
  readonly isVoter: boolean;
  /** Whether it connected as an observer. */
  readonly isObserver: boolean;
  /** Whether it is synchronized and may serve clients. */
  readonly serving: boolean;
  /**
   * The newest zxid that it is known to have. For observers this lags behind, since they report progress only with
   * pings.
   */
  readonly replicatedZxid: Zxid;
  /** Present while it must shed its clients, because it replies late. */
  readonly isLagging?: true;
  /** Whether it enforces the boundaries of tenants. Undefined until it has accepted the epoch. */
  readonly enforcesTenants?: boolean | undefined;
}

/** The ZAB state machine of one server. */
export interface ZabPeer {
  /**
   * Processes one event and returns the actions to perform, in order.
   * @param nowMs Monotonic time in milliseconds.
   * @throws CodedError ZK_ASSERTION if the driver or the core broke an invariant. Stop the process.
   */
  step(input: ZabInput, nowMs: number): readonly ZabOutput[];
  /** When the next `tick` is due, on the clock of `nowMs`; Infinity if none is needed. */
  nextDeadlineMs(): number;
  /** The connected learners of a leader or observer master; empty in any other role. */
  learners(): readonly LearnerStatus[];
  /** Whether this server counts in quorums: it votes in the committed configuration and has not lost its data. */
  isVoting(): boolean;
  /** Whether these servers form a quorum of the committed configuration, and of a newer one in this server's log. */
  isQuorum(ids: ReadonlySet<ServerId>): boolean;
  /** The epoch of the last leader that this server has synchronized with. An election compares it first. */
  currentEpoch(): number;
  /** The first epoch of the timeline that it has, or waits for without data. */
  timelineEpoch(): number;
  /** Undefined during an election. */
  patience(): Patience | undefined;
  /** Undefined unless this server serves, with heartbeats. */
  contact(): Contact | undefined;
}

/** The contact of a learner with its leader, or of a leader with a quorum. */
export interface Contact {
  readonly lastMs: number;
  /** Whether the silence has outlasted this server's patience. */
  readonly isLost: boolean;
}
