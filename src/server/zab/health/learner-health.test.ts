import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeerState, Verdict } from '../../../protocol/quorum/messages.ts';
import { hasLine, packets } from '../testing/peer-harness.ts';
import {
  ELECTION,
  EPOCH,
  heartbeat,
  HEARTBEAT_MS,
  servingFollower,
  shareDoubt,
  starve,
} from '../testing/serving-peers.ts';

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

test('a follower gives its leader time for the largest request that is allowed, up to 3 s', () => {
  for (const [requestMib, limitMs] of [
    [20, 600],
    [50, 1_500],
    [1024, 3_000],
  ] as const) {
    const peer = servingFollower({ requestBytesMax: requestMib * 1024 * 1024 });
    peer.receiveFromLeader(heartbeat(Verdict.healthy));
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

test('a sick follower gives the others a second to elect a leader without it', () => {
  const peer = servingFollower();
  peer.receiveFromLeader(heartbeat(Verdict.lagging));
  peer.step('the leader crashes', { type: 'leaderClosed', reason: 'reset' });
  peer.advance(999);
  assert.ok(!hasLine(peer.trace, 'vote to'));
  peer.advance(1);
  assert.ok(hasLine(peer.trace, 'vote to'));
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

test('a follower whose probes have encouraged another one to leave does not stay behind', () => {
  for (const verdict of [Verdict.probePeers, Verdict.healthy]) {
    const peer = servingFollower();
    peer.receiveFromLeader(heartbeat(verdict));
    peer.advance(HEARTBEAT_MS);
    peer.receiveVote(2, PeerState.looking, 2, 0, 1, 5);
    assert.equal(hasLine(peer.trace, ELECTION), verdict === Verdict.probePeers);
  }
});

test('a follower blames its own network only if the stalls repeat, and a content voter answers late too', () => {
  for (const [stallsMs, other, isSick] of [
    [[800, 800, 800], 'late', true],
    [[1_800, 1_800], 'late', true],
    [[800, 800], 'late', false],
    [[5_000], 'late', false],
    [[800, 800, 800], 'punctual', false],
    [[800, 800, 800], 'doubting', false],
    [[800, 800, 800], 'dead', false],
  ] as const) {
    const peer = servingFollower();
    peer.receiveFromLeader(heartbeat(Verdict.healthy));
    for (const stallMs of stallsMs) {
      for (let elapsedMs = 100; elapsedMs <= stallMs; elapsedMs += 100) {
        peer.advance(100);
        if (other === 'punctual') peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
      }
      peer.receiveFromLeader(heartbeat(Verdict.healthy));
      if (other === 'doubting') peer.receiveVote(2, PeerState.looking, 3, 0, 1, 0);
      if (other !== 'dead') peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
    }
    assert.equal(hasLine(peer.trace, 'is sick: slowReplies'), isSick, `${stallsMs.join()}, ${other}`);
    assert.ok(!hasLine(peer.trace, 'is healthy') && !hasLine(peer.trace, ELECTION));
    for (let beat = 0; beat < 30; beat++) {
      peer.advance(HEARTBEAT_MS);
      peer.receiveFromLeader(heartbeat(Verdict.healthy));
    }
    assert.equal(hasLine(peer.trace, 'is healthy'), isSick);
  }
});
