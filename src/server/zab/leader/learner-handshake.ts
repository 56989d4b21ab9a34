import { dataEpoch } from '../../../common/timeline.ts';
import type { ServerId } from '../../../common/types.ts';
import { epochOf, formatZxid, makeZxid } from '../../../common/zxid.ts';
import { PacketType, QUORUM_PROTOCOL_VERSION, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { decodeEpochAck, decodeLearnerInfo } from '../../../protocol/quorum/packet-codec.ts';
import type { PeerContext } from '../context.ts';
import { isPlausibleEpoch } from '../epoch-bounds.ts';
import { throwViolation } from '../protocol-violation.ts';
import { NON_VOTING_ZXID } from '../vote.ts';
import type { LearnerHandler } from './learner-handler.ts';

/*
 * The three packets with which a learner joins a leader or an observer master. Each function throws a CodedError if it gets
 * another packet or an invalid one.
 */

/** Why a server may not be in an ensemble with tenants, and the remedy. */
export const UNFIT_FOR_TENANTS =
  'is Apache ZooKeeper, is an earlier release, or accepts session passwords without a secret; upgrade it, and set sessionPassword.secretFile without sessionPassword.apache';

/** Reads FOLLOWERINFO or OBSERVERINFO, and records the learner's role and configuration version in its handler. */
export function readLearnerInfo(
  handler: LearnerHandler,
  { type, zxid, data }: QuorumPacket,
  context: PeerContext,
): { readonly serverId: ServerId; readonly acceptedEpoch: number } {
  if (type !== PacketType.followerInfo && type !== PacketType.observerInfo) {
    throwViolation(`received packet type ${type} instead of FOLLOWERINFO or OBSERVERINFO`);
  }
  if (data === null) throwViolation('FOLLOWERINFO or OBSERVERINFO has no data');
  const { serverId, protocolVersion, configVersion, timeline } = decodeLearnerInfo(data);
  if (protocolVersion < QUORUM_PROTOCOL_VERSION) {
    throwViolation(`learner ${serverId} uses the protocol of ZooKeeper 3.3 or older; upgrade it`);
  }
  const acceptedEpoch = epochOf(zxid);
  context.fence.checkLearner(serverId, acceptedEpoch);
  context.fence.checkTimeline(`learner ${serverId}`, timeline);
  const { membership, nextMembership, config } = context;
  // While reconfigEnabled is switched on member by member, a learner may have the initial configuration with the version that an earlier
  // leader gave it. That is no reconfiguration, and rejecting it could leave a static leader without a quorum.
  const isOnlyVersioned = config.readMembership === undefined && configVersion === makeZxid(epochOf(configVersion), 0);
  if (configVersion > (nextMembership ?? membership).version && !isOnlyVersioned) {
    throwViolation(`learner ${serverId} has a newer configuration than this server: ${formatZxid(configVersion)}`);
  }
  if (!isPlausibleEpoch(context, acceptedEpoch)) {
    throwViolation(
      `learner ${serverId} reports an impossible epoch: ${acceptedEpoch}; replace its disk with an empty one`,
    );
  }
  handler.isObserver = type === PacketType.observerInfo;
  handler.configVersion = configVersion;
  return { serverId, acceptedEpoch };
}

/** Reads ACKEPOCH, and records the bounds of the learner's log in its handler. Returns the current epoch that it reports. */
export function readEpochAck(
  handler: LearnerHandler,
  { type, zxid, data }: QuorumPacket,
  context: PeerContext,
): number {
  if (type !== PacketType.ackEpoch || data === null) throwViolation(`received packet type ${type} instead of ACKEPOCH`);
  const { currentEpoch, snapshotZxid, acceptsCumulativeCommits, acceptsHeartbeats, enforcesTenants } =
    decodeEpochAck(data);
  handler.enforcesTenants = enforcesTenants === true;
  if (!handler.enforcesTenants && context.config.tenants?.exist() === true) {
    throwViolation(`the ensemble has tenants, and learner ${handler.serverId} ${UNFIT_FOR_TENANTS}`);
  }
  context.fence.checkLearner(handler.serverId, dataEpoch(currentEpoch, zxid));
  handler.lastZxid = zxid;
  handler.snapshotZxid = snapshotZxid;
  handler.hasDurableHistory = zxid !== NON_VOTING_ZXID;
  handler.isCommitCumulative = acceptsCumulativeCommits && context.config.offersCumulativePackets === true;
  handler.acceptsHeartbeats = acceptsHeartbeats === true;
  return currentEpoch;
}

/** Checks that a packet is the ACK of NEWLEADER for this epoch. */
export function checkHistoryAck({ type, zxid }: QuorumPacket, epoch: number): void {
  if (type === PacketType.ack && zxid === makeZxid(epoch, 0)) return;
  throwViolation(`received packet type ${type}, zxid ${formatZxid(zxid)}, instead of the ACK of NEWLEADER`);
}
