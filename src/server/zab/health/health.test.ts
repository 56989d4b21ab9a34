import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeZxid } from '../../../common/zxid.ts';
import { PacketType, PeerState, Verdict } from '../../../protocol/quorum/messages.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { ackEpochPacket, packet } from '../packets.ts';
import { fiveVoters, threeVotersAndAnObserver } from '../testing/memberships.ts';
import { entry, hasLine, packets, PeerHarness } from '../testing/peer-harness.ts';
import type { Membership } from '../types.ts';

const EPOCH = makeZxid(1, 0);
const HEARTBEAT_MS = 200;
const ELECTION = 'starting a leader election';

const heartbeat = (verdict: number) => packet(PacketType.ping, EPOCH, Uint8Array.of(verdict));

/** Synchronizes a follower. Its connection has the number of its server id. */
function join(peer: PeerHarness, serverId: number, epoch = 1, isOld = false): void {
  const ack = { currentEpoch: 0, snapshotZxid: 0, acceptsCumulativeCommits: false };
  peer.connectLearner(serverId, serverId, 0);
  peer.completeDiskWrites();
  peer.receiveFromLearner(serverId, ackEpochPacket(0, isOld ? ack : { ...ack, acceptsHeartbeats: true }));
  peer.completeDiskWrites();
  peer.receiveFromLearner(serverId, packets.ack(makeZxid(epoch, 0)));
}

/** Server 3 as the leader of servers 1 and 2. The trace starts after the election. */
function servingLeader(isServer1Old = false): PeerHarness {
  const peer = new PeerHarness({ membership: threeVotersAndAnObserver, serverId: 3, detectsSickMembers: true });
  peer.receiveVote(2, PeerState.looking, 3, 0, 0, 1);
  peer.advance(200);
  join(peer, 2);
  peer.advance(1);
  join(peer, 1, 1, isServer1Old);
  peer.trace.length = 0;
  return peer;
}

/** Server 1 as a follower of server 3. The trace starts after the election. */
function servingFollower(): PeerHarness {
  const peer = new PeerHarness({ membership: threeVotersAndAnObserver, serverId: 1, detectsSickMembers: true });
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
function reply(peer: PeerHarness, followers: readonly number[], durationMs: number, intervalMs = HEARTBEAT_MS): void {
  for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += intervalMs) {
    peer.advance(intervalMs);
    for (const id of followers) peer.receiveFromLearner(id, packets.ping(EPOCH));
  }
}

/** Advances the clock of a follower while the other follower sends probes too. */
function shareDoubt(peer: PeerHarness, durationMs: number): void {
  for (let leftMs = durationMs; leftMs > 0; leftMs -= 100) {
    peer.receiveVote(2, PeerState.looking, 3, 0, 1, 0);
    peer.advance(Math.min(100, leftMs));
  }
}

test('a follower stays with a silent leader until a quorum without that leader doubts it', () => {
  const peer = servingFollower();
  peer.receiveFromLeader(heartbeat(Verdict.healthy));
  peer.advance(5_000);
  peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  peer.advance(200);
  assert.ok(!hasLine(peer.trace, ELECTION));
  shareDoubt(peer, 200);
  assert.ok(hasLine(peer.trace, ELECTION));
});

test('a follower leaves a silent leader after 600 ms, but only while that leader sends heartbeats', () => {
  for (const [pings, limitMs] of [
    [[heartbeat(Verdict.healthy)], 600],
    [[packets.ping(EPOCH)], 10_000],
    [[heartbeat(Verdict.healthy), heartbeat(Verdict.none)], 10_000],
  ] as const) {
    const peer = servingFollower();
    peer.receiveFromLeader(...pings);
    shareDoubt(peer, limitMs - 1);
    assert.ok(!hasLine(peer.trace, ELECTION));
    peer.advance(1);
    assert.ok(hasLine(peer.trace, ELECTION));
  }
});

test('a follower that was paused does not blame its leader, and syncLimit stays the upper bound', () => {
  const peer = servingFollower();
  peer.receiveFromLeader(heartbeat(Verdict.healthy));
  peer.nowMs += 5_000;
  shareDoubt(peer, 4_999);
  assert.ok(!hasLine(peer.trace, ELECTION));
  peer.advance(1);
  assert.ok(hasLine(peer.trace, ELECTION));
});

test('a follower returns to a leader that has stalled only after six seconds', () => {
  for (const [gapMs, waitMs] of [
    [HEARTBEAT_MS, 0],
    [600, 6_000],
  ] as const) {
    const peer = servingFollower();
    peer.receiveFromLeader(heartbeat(Verdict.healthy));
    peer.advance(gapMs);
    peer.receiveFromLeader(heartbeat(Verdict.healthy));
    peer.step('the connection breaks', { type: 'leaderClosed', reason: 'reset' });
    const leftAtMs = peer.nowMs;
    for (let second = 0; second < 10; second++) {
      peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
      peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
      if (hasLine(peer.trace, 'is FOLLOWING')) break;
      peer.advance(1_000);
    }
    assert.equal(peer.nowMs - leftAtMs, waitMs);
  }
});

test('a leader that has stalled can win again sooner if the quorum needs it', () => {
  const peer = servingFollower();
  peer.receiveFromLeader(heartbeat(Verdict.healthy));
  peer.advance(1_000);
  peer.receiveVote(3, PeerState.looking, 3, EPOCH + 1, 1, 5);
  peer.advance(2_999);
  assert.ok(!hasLine(peer.trace, 'is FOLLOWING'));
  peer.advance(201);
  assert.ok(hasLine(peer.trace, 'is FOLLOWING'));
});

test('a follower loses its patience when another one has left the leader', () => {
  const [restarted, hasLeft] = [1, 5];
  for (const [round, isStarved, leaves] of [
    [hasLeft, false, true],
    [hasLeft, true, true],
    [restarted, false, false],
  ] as const) {
    const peer = servingFollower();
    peer.receiveFromLeader(heartbeat(Verdict.healthy));
    peer.receiveVote(2, PeerState.looking, 2, 0, 1, round);
    peer.advance(500);
    peer.receiveFromLeader(heartbeat(Verdict.healthy));
    if (isStarved) starve(peer);
    shareDoubt(peer, 599);
    assert.ok(!hasLine(peer.trace, ELECTION));
    peer.advance(1);
    assert.equal(hasLine(peer.trace, ELECTION), leaves);
  }
});

test('one learner without heartbeats ends them for all, until it has left', () => {
  const peer = servingLeader(true);
  const pingsInASecond = () =>
    peer.traceOf(() => reply(peer, [2], 1_000)).filter((line) => /to learner.*PING/.test(line)).length;
  assert.equal(pingsInASecond(), 1);
  peer.step('server 1 disconnects', { type: 'learnerClosed', connection: 1 });
  reply(peer, [2], 1_000);
  assert.equal(pingsInASecond(), 1 + 5);
});

test('a leader keeps a silent follower until syncLimit, and reports it as lagging', () => {
  const peer = servingLeader();
  reply(peer, [2], 9_000);
  assert.deepEqual(
    peer.learners.map(({ serverId, isLagging }) => [serverId, isLagging]),
    [
      [2, undefined],
      [1, true],
    ],
  );
  assert.ok(!hasLine(peer.trace, ELECTION));
});

test('a follower that reconnects keeps the score of its stalls', () => {
  const peer = servingLeader();
  reply(peer, [1, 2], 6_000, 600);
  peer.step('server 1 disconnects', { type: 'learnerClosed', connection: 1 });
  join(peer, 1);
  peer.receiveFromLearner(2, packet(PacketType.peersPunctual, 0));
  assert.ok(hasLine(peer.trace, 'is sick: slowReplies'));
});

test('a transfer passes over a sick follower, even if that one is named', () => {
  const peer = servingLeader();
  reply(peer, [1], 3_000);
  peer.step('transfers', { type: 'transferLeadership', to: 2 });
  assert.ok(hasLine(peer.trace, 'transferring the leadership to server 1'));
});

test('a sick follower gives the others a second to elect a leader without it', () => {
  const peer = servingFollower();
  peer.receiveFromLeader(heartbeat(Verdict.lagging));
  peer.step('the leader crashes', { type: 'leaderClosed', reason: 'reset' });
  peer.advance(999);
  assert.ok(!hasLine(peer.trace, 'vote to'));
  peer.advance(1);
  assert.ok(hasLine(peer.trace, 'vote to'));
});

test('a slow leader resigns only after the report of a follower, and not again soon', () => {
  const peer = servingLeader();
  const report = (): readonly string[] =>
    peer.traceOf(() => peer.receiveFromLearner(2, packet(PacketType.peersPunctual, 0)));
  assert.ok(!hasLine(report(), ELECTION));
  reply(peer, [1, 2], 6_000, 600);
  assert.ok(!hasLine(peer.trace, ELECTION));
  assert.ok(hasLine(report(), 'is sick: slowReplies'));

  const abstention = peer.traceOf(() => {
    peer.receiveVote(2, PeerState.looking, 2, 0, 1, 2);
    peer.advance(2_999);
  });
  assert.ok(!hasLine(abstention, 'vote to'));
  peer.advance(1);
  peer.receiveVote(2, PeerState.looking, 3, 0, 1, 2);
  peer.advance(200);
  for (const id of [1, 2]) join(peer, id, 2);
  assert.ok(hasLine(peer.trace, 'is healthy'));
  reply(peer, [1, 2], 6_000, 600);
  assert.ok(!hasLine(report(), ELECTION));
  reply(peer, [1, 2], 24_000, 600);
  assert.ok(hasLine(report(), ELECTION));
});

test('a follower reports that the others are punctual only if their answers to its probes are', () => {
  for (const [answersEvery, isReported] of [
    [1, true],
    [3, false],
  ] as const) {
    const peer = servingFollower();
    for (let beat = 0; beat < 30; beat++) {
      peer.receiveFromLeader(heartbeat(Verdict.probePeers));
      peer.advance(HEARTBEAT_MS);
      if (beat % answersEvery === 0) peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
    }
    assert.equal(hasLine(peer.trace, 'to leader: PEERSPUNCTUAL'), isReported);
  }
});

test('a leader whose disk hangs steps down without a quorum of disks only if the other voters could form one', () => {
  for (const [writers, stepsDown] of [
    [[], false],
    [[2], true],
  ] as const) {
    const peer = servingLeader();
    peer.step('server 1 disconnects', { type: 'learnerClosed', connection: 1 });
    peer.step('proposes', { type: 'propose', batch: ProposalBatch.of([entry(EPOCH + 1, 'a')]) });
    for (const id of writers) peer.receiveFromLearner(id, packets.ack(EPOCH + 1));
    reply(peer, [2], 12_000);
    assert.equal(hasLine(peer.trace, 'is sick: slowDisk'), stepsDown);
    assert.equal(hasLine(peer.trace, ELECTION), stepsDown);
  }
});

test('an elected server whose disk hangs yields once, and then gets the time that it needs', () => {
  const peer = new PeerHarness({ membership: threeVotersAndAnObserver, serverId: 3, detectsSickMembers: true });
  const win = (round: number): readonly string[] =>
    peer.traceOf(() => {
      peer.receiveVote(2, PeerState.looking, 3, 0, 0, round);
      peer.advance(200);
      peer.connectLearner(round, 2, 0);
      peer.advance(10_000);
    });
  assert.ok(hasLine(win(1), 'is sick: slowDisk'));
  assert.equal(peer.nextDeadlineMs, Infinity);
  peer.completeDiskWrites();
  assert.ok(hasLine(peer.trace, 'is healthy'));
  const second = win(2);
  assert.ok(hasLine(second, 'persists') && !hasLine(second, ELECTION));
});

test('only a stranded voter with its data follows a leader on its word', () => {
  const joins = (membership: Membership, mayVote: boolean, lookingMs: number): boolean => {
    const peer = new PeerHarness({ membership, serverId: 1, mayVote, detectsSickMembers: true });
    peer.advance(lookingMs);
    peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
    return hasLine(peer.trace, 'connects to leader 3');
  };
  assert.equal(joins(fiveVoters, true, 1_000), true);
  assert.equal(joins(fiveVoters, true, 100), false);
  assert.equal(joins(fiveVoters, false, 1_000), false);
});

test('a leader of stranded voters needs a quorum of voters whose histories are not newer', () => {
  const peer = new PeerHarness({ membership: fiveVoters, serverId: 1, detectsSickMembers: true });
  const receiveStrandedVotes = (electionEpoch: number): void => {
    const vote = { state: PeerState.looking, leader: 5, zxid: 0, peerEpoch: 0, electionEpoch };
    const notification = { ...vote, config: '', nextConfig: '', isStranded: true } as const;
    for (const from of [4, 5]) peer.step(`server ${from} votes`, { type: 'vote', from, notification });
  };
  receiveStrandedVotes(1);
  peer.advance(200);
  assert.ok(hasLine(peer.trace, 'connects to leader 5'), 'the winner of the votes gets the first attempt');
  peer.advance(1_000);
  peer.step('server 5 does not lead', { type: 'leaderClosed', reason: 'rejected' });
  receiveStrandedVotes(2);

  for (const id of [3, 4, 5]) peer.connectLearner(id, id, 0);
  peer.completeDiskWrites();
  const acknowledge = (id: number, lastZxid: number): readonly string[] =>
    peer.traceOf(() => peer.receiveFromLearner(id, packets.ackEpoch(lastZxid, 0)));
  acknowledge(4, 0);
  const newer = acknowledge(5, 1);
  assert.ok(hasLine(newer, 'closes learner #5') && !hasLine(newer, 'persists') && !hasLine(newer, ELECTION));
  assert.ok(hasLine(acknowledge(3, 0), 'persists'));
});

function starve(peer: PeerHarness, ranMs = 100, waitedMs = 900): void {
  peer.step('the server has waited for a CPU', { type: 'cpuTimes', times: { ranMs, waitedMs } });
}

test('a follower waits longer for its leader if it is starved, and not if it is busy or idle', () => {
  for (const [ranMs, waitedMs, limitMs] of [
    [100, 900, 3_400],
    [500, 500, 600],
    [2, 40, 600],
  ] as const) {
    const peer = servingFollower();
    starve(peer, ranMs, waitedMs);
    peer.receiveFromLeader(heartbeat(Verdict.healthy));
    shareDoubt(peer, limitMs - 100);
    assert.ok(!hasLine(peer.trace, ELECTION));
    peer.advance(100);
    assert.ok(hasLine(peer.trace, ELECTION));
  }
});

test('a starved leader blames no follower until the shortage ends', () => {
  const peer = servingLeader();
  const isBlamed = (): boolean => peer.learners.some(({ isLagging }) => isLagging === true);
  starve(peer);
  reply(peer, [1, 2], 10_000);
  reply(peer, [2], 4_000);
  assert.ok(!isBlamed());
  reply(peer, [2], 2_000);
  assert.ok(isBlamed());
});

test('a starved follower does not make its leader resign', () => {
  const peer = servingFollower();
  starve(peer);
  for (let beat = 0; beat < 30; beat++) {
    peer.receiveFromLeader(heartbeat(Verdict.probePeers));
    peer.advance(HEARTBEAT_MS);
    peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  }
  assert.ok(!hasLine(peer.trace, 'to leader: PEERSPUNCTUAL'));
});

test('after two stalls of its network a leader resigns, but not after two pauses of its own', () => {
  for (const isPaused of [false, true]) {
    const peer = servingLeader();
    for (const stalls of [1, 2]) {
      if (isPaused) peer.nowMs += 500;
      else peer.advance(500);
      reply(peer, [1, 2], 2_000);
      peer.receiveFromLearner(2, packet(PacketType.peersPunctual, 0));
      assert.equal(hasLine(peer.trace, ELECTION), stalls === 2 && !isPaused);
    }
  }
});

test('a starved leader does not resign after two stalls, and keeps its clients when it does resign', () => {
  const peer = servingLeader();
  starve(peer);
  for (let stalls = 0; stalls < 2; stalls++) {
    peer.advance(500);
    reply(peer, [1, 2], 400);
  }
  peer.receiveFromLearner(2, packet(PacketType.peersPunctual, 0));
  assert.ok(!hasLine(peer.trace, ELECTION));
  reply(peer, [1, 2], 3_000, 600);
  peer.receiveFromLearner(2, packet(PacketType.peersPunctual, 0));
  assert.ok(hasLine(peer.trace, ELECTION) && !hasLine(peer.trace, 'is sick'));
});

test('the probes during one pause of the leader do not count for a report', () => {
  const peer = servingFollower();
  peer.receiveFromLeader(heartbeat(Verdict.healthy));
  for (let beat = 0; beat < 18; beat++) {
    if (beat >= 15) peer.receiveFromLeader(heartbeat(Verdict.probePeers));
    peer.advance(HEARTBEAT_MS);
    peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  }
  assert.ok(!hasLine(peer.trace, 'to leader: PEERSPUNCTUAL'));
});

test('a leader that was paused during a write does not blame its disk, but a running one does', () => {
  for (const [isPaused, isSick] of [
    [true, false],
    [false, true],
  ]) {
    const peer = servingLeader();
    reply(peer, [1, 2], 1_000);
    peer.step('a client writes', { type: 'propose', batch: ProposalBatch.of([entry(EPOCH + 1, 'a')]) });
    if (isPaused === true) peer.nowMs += 2_500;
    else reply(peer, [1, 2], 2_500);
    for (const id of [1, 2]) peer.receiveVote(id, PeerState.looking, 2, 0, 1, 2);
    assert.ok(hasLine(peer.trace, ELECTION));
    assert.equal(hasLine(peer.trace, 'is sick: slowDisk'), isSick);
  }
});

test('a voter that has never followed the leader has not left it, whatever its round', () => {
  for (const [epoch, hasLeft] of [
    [0, false],
    [1, true],
  ] as const) {
    const peer = servingFollower();
    peer.receiveFromLeader(heartbeat(Verdict.healthy));
    peer.advance(600);
    peer.receiveFromLeader(heartbeat(Verdict.healthy));
    peer.receiveVote(2, PeerState.looking, 2, 0, epoch, 5);
    assert.equal(hasLine(peer.trace, ELECTION), hasLeft);
  }
});

test('a mild shortage of CPU makes a follower patient only if it lasts', () => {
  for (const [seconds, leaves] of [
    [2, true],
    [4, false],
  ] as const) {
    const peer = servingFollower();
    for (let second = 0; second < seconds; second++) starve(peer, 100, 500);
    peer.receiveFromLeader(heartbeat(Verdict.healthy));
    shareDoubt(peer, 1_000);
    assert.equal(hasLine(peer.trace, ELECTION), leaves);
  }
});

test('a leader resigns when one link has stalled twice, but only if the other one has stalled too', () => {
  for (const hasOtherStalled of [true, false]) {
    const peer = servingLeader();
    for (const punctual of [[2], hasOtherStalled ? [1] : [1, 2], [2]]) {
      reply(peer, punctual, 400);
      reply(peer, [1, 2], 600);
    }
    peer.receiveFromLearner(2, packet(PacketType.peersPunctual, 0));
    assert.equal(hasLine(peer.trace, ELECTION), hasOtherStalled);
  }
});

test('a leader blames a stalling follower beside jitter on the other link, but itself beside retransmissions', () => {
  for (const [lateMs, isLeaderSick] of [
    [60, false],
    [130, true],
  ] as const) {
    const peer = servingLeader();
    for (let stalls = 0; stalls < 3; stalls++) {
      reply(peer, [2], 200);
      peer.advance(lateMs);
      reply(peer, [2], 200);
      reply(peer, [1, 2], 600);
    }
    assert.equal(
      peer.learners.some(({ isLagging }) => isLagging === true),
      !isLeaderSick,
    );
    peer.receiveFromLearner(2, packet(PacketType.peersPunctual, 0));
    assert.equal(hasLine(peer.trace, ELECTION), isLeaderSick);
  }
});

test('a follower whose probes have encouraged another one to leave does not stay behind', () => {
  for (const verdict of [Verdict.probePeers, Verdict.healthy]) {
    const peer = servingFollower();
    peer.receiveFromLeader(heartbeat(verdict));
    peer.advance(HEARTBEAT_MS);
    peer.receiveVote(2, PeerState.looking, 2, 0, 1, 5);
    assert.equal(hasLine(peer.trace, ELECTION), verdict === Verdict.probePeers);
  }
});

test('two stalls make a follower shed its clients only beside retransmissions on its link alone', () => {
  for (const [lateMs, otherLateMs, sheds] of [
    [0, 0, false],
    [130, 0, true],
    [130, 130, false],
  ] as const) {
    const peer = servingLeader();
    reply(peer, [1], otherLateMs, otherLateMs);
    reply(peer, [1, 2], 400);
    for (let stalls = 0; stalls < 2; stalls++) {
      reply(peer, [2], lateMs, lateMs);
      reply(peer, [1, 2], 400);
      reply(peer, [2], 400);
      reply(peer, [1, 2], 600);
    }
    assert.equal(
      peer.learners.some(({ isLagging }) => isLagging === true),
      sheds,
    );
  }
});
