import type { ServerId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { Identity } from '../records.ts';

/** The types of the packets between a leader and its learners (constants of Leader.java). */
export const PacketType = {
  request: 1,
  proposal: 2,
  ack: 3,
  commit: 4,
  ping: 5,
  revalidate: 6,
  sync: 7,
  inform: 8,
  commitAndActivate: 9,
  newLeader: 10,
  followerInfo: 11,
  upToDate: 12,
  diff: 13,
  trunc: 14,
  snap: 15,
  observerInfo: 16,
  leaderInfo: 17,
  ackEpoch: 18,
  informAndActivate: 19,
  /** An extension of zabkeeper, only in answer to {@link Verdict.probePeers}: a quorum without the leader replies in time. */
  peersPunctual: 100,
  /**
   * An extension of zabkeeper, if UPTODATE has offered it. A learner lists sessions as in a PING. The leader extends
   * them, has a quorum confirm its leadership, and answers in order with those of them that have ended.
   */
  lease: 101,
  /** Extensions of zabkeeper, for the comparison of trees. A learner joins if UPTODATE has offered it; no other learner gets these. */
  treeCheckJoin: 110,
  treeHashRequest: 111,
  treeHashes: 112,
} as const;

/**
 * The only byte in the data of a heartbeat, which is a PING to a learner that has offered heartbeats in ACKEPOCH. An extension of
 * zabkeeper: other pings of a leader have no data.
 */
export const Verdict = {
  /** The leader stops its heartbeats. */
  none: 0,
  healthy: 1,
  /** The learner replies late while a quorum is punctual. */
  lagging: 2,
  /** No quorum replies to the leader in time. The follower must find out whether the other voters reply to it in time. */
  probePeers: 3,
  /** The leader hears nothing from this learner, or from no quorum. For the learner, that is like a silent leader. */
  unheard: 4,
} as const;

/** A packet between a leader and a learner. Null fields are encoded as length -1. */
export interface QuorumPacket {
  readonly type: number;
  readonly zxid: Zxid;
  readonly data: Uint8Array | null;
  readonly authinfo: readonly Identity[] | null;
}

/**
 * The zxid of a REQUEST or REVALIDATE that a learner sends for its own clients. ZooKeeper ignores the field. An observer master
 * of zabkeeper puts the number of the observer's connection there. The leader can then reject a late request of a session that
 * has moved between two observers of one master (ZOOKEEPER-417).
 */
export const OWN_CLIENTS = -1;

/** The data of FOLLOWERINFO and OBSERVERINFO. */
export interface LearnerInfo {
  readonly serverId: ServerId;
  readonly protocolVersion: number;
  readonly configVersion: Zxid;
  /** The `timelineName` of the learner's data, if that was restored or recovered. An extension of zabkeeper. */
  readonly timeline?: string | undefined;
}

/** The data of LEADERINFO. */
export type LeaderInfo = Pick<LearnerInfo, 'protocolVersion' | 'timeline'>;

/** The version of the protocol between leader and learners, as sent in LEADERINFO and {@link LearnerInfo}. */
export const QUORUM_PROTOCOL_VERSION = 0x10000;

/** The string that follows a snapshot on the connection to a learner. */
export const SNAPSHOT_SIGNATURE = 'BenWasHere';

/** The state of a server in election messages (QuorumPeer.ServerState). */
export const PeerState = { looking: 0, following: 1, leading: 2, observing: 3 } as const;

/** An election message (FastLeaderElection.Notification): the vote and state of a server. */
export interface Notification {
  /** A {@link PeerState}. */
  readonly state: number;
  /** The proposed leader; -2^63 if the sender proposes none. */
  readonly leader: ServerId;
  /** The last logged zxid of the proposed leader. */
  readonly zxid: Zxid;
  /** The sender's election round (its logical clock). */
  readonly electionEpoch: number;
  /** The epoch of the proposed leader. */
  readonly peerEpoch: number;
  /** The sender's committed configuration in ZooKeeper's text format; empty if it was not sent. */
  readonly config: string;
  /**
   * A newer configuration in the sender's log that is not known to be committed; empty if there is none. An extension
   * of zabkeeper.
   */
  readonly nextConfig: string;
  /** The epoch of the sender's own data, if that is below `peerEpoch` or `timeline` follows. An extension of zabkeeper. */
  readonly senderEpoch?: number;
  /** As in {@link LearnerInfo}. It is sent only together with `senderEpoch`. */
  readonly timeline?: string;
  /** Present if the sender reaches no quorum directly. An extension of zabkeeper. */
  readonly isStranded?: true;
}

/** A message from the start of a stream, and its length in bytes. */
export interface Decoded<Value> {
  readonly value: Value;
  readonly length: number;
}
