import type { ServerId, SessionId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import { JuteReader } from '../jute-reader.ts';
import { JuteWriter } from '../jute-writer.ts';
import { readIdentities, writeIdentities } from '../record-codecs.ts';
import type { LeaderInfo, LearnerInfo, QuorumPacket } from './messages.ts';

/*
 * The packets between a leader and its learners, and the contents of their `data` field. Packets have no length prefix,
 * so QuorumPacketStream determines where they end.
 */

const scratch = new JuteWriter(4096);

export function writeQuorumPacket(writer: JuteWriter, packet: QuorumPacket): void {
  writer.writeInt(packet.type);
  writer.writeExactLong(packet.zxid);
  writer.writeBuffer(packet.data);
  writeIdentities(writer, packet.authinfo);
}

/** Buffers in the result are views of the input. */
export function readQuorumPacket(reader: JuteReader): QuorumPacket {
  return {
    type: reader.readInt(),
    zxid: reader.readExactLong(),
    data: reader.readBuffer(),
    authinfo: readIdentities(reader),
  };
}

/** Encodes a packet in newly allocated memory. */
export function encodeQuorumPacket(packet: QuorumPacket): Uint8Array {
  return encode(() => writeQuorumPacket(scratch, packet));
}

export function encodeLearnerInfo(info: LearnerInfo): Uint8Array {
  return encode(() => {
    scratch.writeExactLong(info.serverId);
    scratch.writeInt(info.protocolVersion);
    scratch.writeExactLong(info.configVersion);
    if (info.timeline !== undefined) scratch.writeString(info.timeline);
  });
}

/** The data of FOLLOWERINFO and OBSERVERINFO. Old learners omit the later fields. */
export function decodeLearnerInfo(data: Uint8Array): LearnerInfo {
  const reader = new JuteReader(data);
  return {
    serverId: reader.readExactLong(),
    protocolVersion: reader.remaining >= 4 ? reader.readInt() : 1,
    configVersion: reader.remaining >= 8 ? reader.readExactLong() : 0,
    ...readTimeline(reader),
  };
}

export function encodeLeaderInfo({ protocolVersion, timeline }: LeaderInfo): Uint8Array {
  return encode(() => {
    scratch.writeInt(protocolVersion);
    if (timeline !== undefined) scratch.writeString(timeline);
  });
}

export function decodeLeaderInfo(data: Uint8Array): LeaderInfo {
  const reader = new JuteReader(data);
  return { protocolVersion: reader.readInt(), ...readTimeline(reader) };
}

/** ZooKeeper's servers send no timeline, and ignore one. */
function readTimeline(reader: JuteReader): Pick<LearnerInfo, 'timeline'> {
  return reader.remaining >= 4 ? { timeline: reader.readString() } : {};
}

/** The data of ACKEPOCH. */
export interface EpochAck {
  /**
   * The learner's current epoch; -1 if it had accepted the leader's epoch before, so that this does not count twice.
   */
  readonly currentEpoch: number;
  /**
   * The zxid of the learner's snapshot, to which its log can be truncated at most; 0 if not sent. An extension of
   * zabkeeper: ZooKeeper's learners do not send it, and its leaders ignore it.
   */
  readonly snapshotZxid: Zxid;
  /** Whether one COMMIT may stand for all proposals up to its zxid. An extension of zabkeeper too. */
  readonly acceptsCumulativeCommits: boolean;
  /** Present if the learner understands heartbeats, see `Verdict`. An extension of zabkeeper too. */
  readonly acceptsHeartbeats?: true;
  /** Present if the learner enforces the boundaries of tenants. An extension of zabkeeper too. */
  readonly enforcesTenants?: true;
}

export function encodeEpochAck(ack: EpochAck): Uint8Array {
  const {
    currentEpoch,
    snapshotZxid,
    acceptsCumulativeCommits,
    acceptsHeartbeats = false,
    enforcesTenants = false,
  } = ack;
  return encode(() => {
    scratch.writeInt(currentEpoch);
    scratch.writeExactLong(snapshotZxid);
    const features = [acceptsCumulativeCommits, acceptsHeartbeats, enforcesTenants];
    for (const feature of features.slice(0, features.lastIndexOf(true) + 1)) scratch.writeBoolean(feature);
  });
}

export function decodeEpochAck(data: Uint8Array): EpochAck {
  const reader = new JuteReader(data);
  return {
    currentEpoch: reader.readInt(),
    snapshotZxid: reader.remaining >= 8 ? reader.readExactLong() : 0,
    acceptsCumulativeCommits: reader.remaining > 0 && reader.readBoolean(),
    ...(reader.remaining > 0 && reader.readBoolean() && { acceptsHeartbeats: true }),
    ...(reader.remaining > 0 && reader.readBoolean() && { enforcesTenants: true }),
  };
}

/**
 * The data of REQUEST, a client request that a learner forwards to the leader, and of SYNC, where the body is empty.
 */
export interface ForwardedRequest {
  readonly sessionId: SessionId;
  readonly cxid: number;
  /** An OpCode. */
  readonly type: number;
  /** The body of the client's request, without its header. */
  readonly body: Uint8Array;
}

/** Appends the request to the writer, and returns that part of it as a view. */
export function encodeForwardedRequest(request: ForwardedRequest, writer = new JuteWriter()): Uint8Array {
  const start = writer.length;
  writer.writeLong(request.sessionId);
  writer.writeInt(request.cxid);
  writer.writeInt(request.type);
  writer.writeRaw(request.body);
  return writer.view(start);
}

/** The body in the result is a view of the input. */
export function decodeForwardedRequest(data: Uint8Array): ForwardedRequest {
  const reader = new JuteReader(data);
  return {
    sessionId: reader.readLong(),
    cxid: reader.readInt(),
    type: reader.readInt(),
    body: reader.readRaw(reader.remaining),
  };
}

/** A session that had client activity (SessionTracker.touchSession). */
export interface TouchedSession {
  readonly sessionId: SessionId;
  readonly timeoutMs: number;
}

/** The data of a learner's PING: the sessions with client activity since the last one. */
export function encodeTouchedSessions(sessions: Iterable<TouchedSession>): Uint8Array {
  return encode(() => {
    for (const { sessionId, timeoutMs } of sessions) {
      scratch.writeLong(sessionId);
      scratch.writeInt(timeoutMs);
    }
  });
}

export function decodeTouchedSessions(data: Uint8Array): TouchedSession[] {
  const reader = new JuteReader(data);
  const sessions: TouchedSession[] = [];
  while (reader.remaining > 0) sessions.push({ sessionId: reader.readLong(), timeoutMs: reader.readInt() });
  return sessions;
}

/** The data of a learner's REVALIDATE, which asks whether the session of a reconnecting client still exists. */
export function encodeRevalidateRequest(session: TouchedSession): Uint8Array {
  return encodeTouchedSessions([session]);
}

export function decodeRevalidateRequest(data: Uint8Array): TouchedSession {
  const reader = new JuteReader(data);
  return { sessionId: reader.readLong(), timeoutMs: reader.readInt() };
}

/** The data of the leader's REVALIDATE, the answer to a learner. */
export interface RevalidateResponse {
  readonly sessionId: SessionId;
  readonly valid: boolean;
}

export function encodeRevalidateResponse(response: RevalidateResponse): Uint8Array {
  return encode(() => {
    scratch.writeLong(response.sessionId);
    scratch.writeBoolean(response.valid);
  });
}

export function decodeRevalidateResponse(data: Uint8Array): RevalidateResponse {
  const reader = new JuteReader(data);
  return { sessionId: reader.readLong(), valid: reader.readBoolean() };
}

/** The data of COMMITANDACTIVATE (the designated leader) and INFORMANDACTIVATE (followed by the proposal). */
export function encodeDesignatedLeader(leader: ServerId, proposal: Uint8Array = NO_BYTES): Uint8Array {
  return encode(() => {
    scratch.writeExactLong(leader);
    scratch.writeRaw(proposal);
  });
}

export function decodeDesignatedLeader(data: Uint8Array): { readonly leader: ServerId; readonly proposal: Uint8Array } {
  const reader = new JuteReader(data);
  return { leader: reader.readExactLong(), proposal: reader.readRaw(reader.remaining) };
}

const NO_BYTES = new Uint8Array(0);

// The shared writer is safe because encoding is synchronous and not reentrant.
function encode(write: () => void): Uint8Array {
  scratch.reset();
  write();
  return scratch.copy();
}
