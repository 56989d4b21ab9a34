import { makeZxid } from '../../../common/zxid.ts';
import { PacketType, PeerState, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { ackEpochPacket, packet } from '../packets.ts';
import { threeVotersAndAnObserver } from './memberships.ts';
import { packets, PeerHarness, type PeerHarnessOptions } from './peer-harness.ts';

type Limits = Pick<PeerHarnessOptions, 'requestBytesMax' | 'backlogBytesMax'>;

export const EPOCH = makeZxid(1, 0);
export const HEARTBEAT_MS = 200;
export const ELECTION = 'starting a leader election';

export const heartbeat = (verdict: number): QuorumPacket => packet(PacketType.ping, EPOCH, Uint8Array.of(verdict));

/** Synchronizes a follower. Its connection has the number of its server id. */
export function join(peer: PeerHarness, serverId: number, epoch = 1, isOld = false): void {
  const ack = { currentEpoch: 0, snapshotZxid: 0, acceptsCumulativeCommits: false };
  peer.connectLearner(serverId, serverId, 0);
  peer.completeDiskWrites();
  peer.receiveFromLearner(serverId, ackEpochPacket(0, isOld ? ack : { ...ack, acceptsHeartbeats: true }));
  peer.completeDiskWrites();
  peer.receiveFromLearner(serverId, packets.ack(makeZxid(epoch, 0)));
}

/** Server 3 as the leader of servers 1 and 2. The trace starts after the election. */
export function servingLeader(isServer1Old = false, limits: Limits = {}): PeerHarness {
  const peer = new PeerHarness({
    membership: threeVotersAndAnObserver,
    serverId: 3,
    detectsSickMembers: true,
    ...limits,
  });
  peer.receiveVote(2, PeerState.looking, 3, 0, 0, 1);
  peer.advance(200);
  join(peer, 2);
  peer.advance(1);
  join(peer, 1, 1, isServer1Old);
  peer.trace.length = 0;
  return peer;
}

/** Server 1 as a follower of server 3. The trace starts after the election. */
export function servingFollower(limits: Limits = {}): PeerHarness {
  const peer = new PeerHarness({
    membership: threeVotersAndAnObserver,
    serverId: 1,
    detectsSickMembers: true,
    ...limits,
  });
  peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
  peer.step('connected', { type: 'leaderConnected' });
  peer.receiveFromLeader(packets.leaderInfo(EPOCH));
  peer.completeDiskWrites();
  peer.receiveFromLeader(packets.diff(0), packets.newLeader(EPOCH));
  peer.completeDiskWrites();
  peer.receiveFromLeader(packets.upToDate());
  peer.trace.length = 0;
  return peer;
}

/** Advances the clock while these followers reply after every `intervalMs`. */
export function reply(
  peer: PeerHarness,
  followers: readonly number[],
  durationMs: number,
  intervalMs = HEARTBEAT_MS,
): void {
  for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += intervalMs) {
    peer.advance(intervalMs);
    for (const id of followers) peer.receiveFromLearner(id, packets.ping(EPOCH));
  }
}

/** Advances the clock of a follower while the other follower sends probes too. */
export function shareDoubt(peer: PeerHarness, durationMs: number): void {
  for (let leftMs = durationMs; leftMs > 0; leftMs -= 100) {
    peer.receiveVote(2, PeerState.looking, 3, 0, 1, 0);
    peer.advance(Math.min(100, leftMs));
  }
}

export function starve(peer: PeerHarness, ranMs = 100, waitedMs = 900): void {
  peer.step('the server has waited for a CPU', { type: 'cpuTimes', times: { ranMs, waitedMs } });
}
