import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PacketType, PeerState } from '../../../protocol/quorum/messages.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { packet } from '../packets.ts';
import { entry, hasLine, packets } from '../testing/peer-harness.ts';
import { ELECTION, EPOCH, join, reply, servingLeader, starve } from '../testing/serving-peers.ts';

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

test('a leader dates the loss of its quorum from the last reply of a quorum', () => {
  const peer = servingLeader();
  reply(peer, [1, 2], 1_000);
  reply(peer, [2], 30, 30);
  const lastMs = peer.nowMs;
  peer.advance(1_000);
  assert.deepEqual(peer.contact, { lastMs, isLost: true });
});
