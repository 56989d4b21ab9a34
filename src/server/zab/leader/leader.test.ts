import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodedError } from '../../../common/errors.ts';
import { COUNTER_MAX, makeZxid } from '../../../common/zxid.ts';
import { PacketType, PeerState } from '../../../protocol/quorum/messages.ts';
import { readMembership } from '../../config/reconfiguration.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { ackEpochPacket, packet } from '../packets.ts';
import { configurationText } from '../testing/configurations.ts';
import { fiveVoters, threeVotersAndAnObserver } from '../testing/memberships.ts';
import { entry, hasLine, packets, PeerHarness } from '../testing/peer-harness.ts';

const EPOCH = makeZxid(1, 0);

const isAssertion = (error: unknown): boolean => error instanceof CodedError && error.code === 'ZK_ASSERTION';

/** Server 3 of three, elected by server 2. */
function electedLeader(): PeerHarness {
  const peer = new PeerHarness({ membership: threeVotersAndAnObserver, serverId: 3 });
  peer.receiveVote(2, PeerState.looking, 3, 0, 0, 1);
  peer.advance(200);
  return peer;
}

/** Connects a learner and synchronizes it up to its ACK of NEWLEADER. */
function synchronize(peer: PeerHarness, connection: number, serverId: number, observer = false): void {
  peer.connectLearner(connection, serverId, 0, observer);
  peer.completeDiskWrites();
  peer.receiveFromLearner(connection, packets.ackEpoch(0, 0));
  peer.completeDiskWrites();
  peer.receiveFromLearner(connection, packets.ack(EPOCH));
}

/** Server 3 as a serving leader, with server 2 as its follower on connection 12. */
function servingLeader(): PeerHarness {
  const peer = electedLeader();
  synchronize(peer, 12, 2);
  return peer;
}

/** Advances the clock while these connections answer every ping. */
function advanceHalfTicks(peer: PeerHarness, halfTicks: number, answering: readonly number[]): void {
  for (let i = 0; i < halfTicks; i++) {
    peer.advance(1_000);
    for (const connection of answering) {
      peer.receiveFromLearner(connection, packet(PacketType.ping, EPOCH, new Uint8Array(0)));
    }
  }
}

test('a follower that has offered it gets one COMMIT for a batch, and one of Apache ZooKeeper a COMMIT for each proposal', () => {
  const peer = new PeerHarness({ membership: threeVotersAndAnObserver, serverId: 3, offersCumulativePackets: true });
  peer.receiveVote(2, PeerState.looking, 3, 0, 0, 1);
  peer.advance(200);
  synchronize(peer, 12, 2);
  peer.connectLearner(11, 1, 0);
  const offer = ackEpochPacket(0, { currentEpoch: 0, snapshotZxid: 0, acceptsCumulativeCommits: true });
  peer.receiveFromLearner(11, offer, packets.ack(EPOCH));
  peer.step('proposes', { type: 'propose', batch: ProposalBatch.of([1, 2, 3].map((n) => entry(EPOCH + n, 'a'))) });
  peer.completeDiskWrites();
  const lines = peer.traceOf(() => peer.receiveFromLearner(11, packets.ack(EPOCH + 3)));
  const commitsOf = (connection: number) =>
    lines.filter((line) => line.includes(`#${connection}: COMMIT`)).map((line) => line.split(' ').at(-1));
  assert.deepEqual([commitsOf(11), commitsOf(12)], [['1.3'], ['1.1', '1.2', '1.3']]);
});

/** Server 2 of three, elected by server 1. The better vote of server 3 arrives too late. */
function outvotedLeader(): PeerHarness {
  const peer = new PeerHarness({ membership: threeVotersAndAnObserver, serverId: 2 });
  peer.receiveVote(1, PeerState.looking, 2, 0, 0, 1);
  peer.advance(200);
  peer.receiveVote(3, PeerState.looking, 3, 0, 0, 1);
  return peer;
}

test('a leader steps down after a tick if its voter has moved to a better server in the same round', () => {
  const peer = outvotedLeader();
  peer.receiveVote(1, PeerState.looking, 3, 0, 0, 1);
  const stepsDownWithin = (ms: number) =>
    hasLine(
      peer.traceOf(() => peer.advance(ms)),
      'too few of the voters that elected this server',
    );
  assert.deepEqual([stepsDownWithin(1999), stepsDownWithin(1)], [false, true]);
});

test('a better vote that comes too late does not end a leader whose voter connects', () => {
  const peer = outvotedLeader();
  peer.connectLearner(11, 1, 0);
  peer.completeDiskWrites();
  const lines = peer.traceOf(() => peer.advance(4000));
  assert.ok(!hasLine(lines, 'starting a leader election'));
});

test('a leader disconnects a silent follower, and steps down without a quorum', () => {
  const peer = servingLeader();
  advanceHalfTicks(peer, 9, []);
  assert.ok(!hasLine(peer.trace, 'closes learner'));
  advanceHalfTicks(peer, 2, []);
  assert.ok(hasLine(peer.trace, 'closes learner #12: it timed out (stage serving)'));
  assert.ok(hasLine(peer.trace, 'too few followers are connected for a quorum'));
});

test('a leader steps down for a voter that has accepted a newer epoch, but not for one with the data of that epoch', () => {
  for (const [currentEpoch, stepsDown] of [
    [1, true],
    [9, false],
  ] as const) {
    const peer = servingLeader();
    peer.receiveVote(1, PeerState.looking, 1, makeZxid(currentEpoch, 0), currentEpoch, 1);
    peer.connectLearner(11, 1, 9);
    assert.equal(hasLine(peer.trace, 'server 1 has accepted epoch 9'), stepsDown);
    assert.equal(hasLine(peer.trace, 'excluding a voter'), !stepsDown);
  }
});

test('a leader keeps leading while its followers answer pings', () => {
  const peer = servingLeader();
  advanceHalfTicks(peer, 60, [12]);
  assert.ok(!hasLine(peer.trace, 'closes learner'));
  assert.deepEqual(peer.learners, [
    {
      connection: 12,
      serverId: 2,
      isObserver: false,
      isVoter: true,
      serving: true,
      replicatedZxid: 0,
      enforcesTenants: false,
    },
  ]);
});

test('a leader disconnects a follower that answers pings but acknowledges no proposals', () => {
  const peer = servingLeader();
  synchronize(peer, 11, 1);
  peer.step('proposes', { type: 'propose', batch: ProposalBatch.of([entry(makeZxid(1, 1), 'a')]) });
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ack(makeZxid(1, 1)));
  advanceHalfTicks(peer, 12, [11, 12]);
  assert.ok(hasLine(peer.trace, 'closes learner #11: it did not acknowledge a proposal'));
  assert.ok(!hasLine(peer.trace, 'closes learner #12'));
});

test('the ACK of NEWLEADER acknowledges the whole history', () => {
  const last = makeZxid(1, 5);
  const epoch = makeZxid(2, 0);
  const peer = new PeerHarness({
    membership: threeVotersAndAnObserver,
    serverId: 3,
    acceptedEpoch: 1,
    currentEpoch: 1,
    lastZxid: last,
  });
  peer.receiveVote(2, PeerState.looking, 3, last, 1, 1);
  peer.advance(200);
  peer.connectLearner(12, 2, 1);
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ackEpoch(last, 1));
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ack(epoch));
  advanceHalfTicks(peer, 60, [12]);
  assert.ok(peer.learners[0]?.serving);
  assert.ok(!hasLine(peer.trace, 'closes learner'));
});

test('a leader steps down if its own disk completes no writes', () => {
  const peer = servingLeader();
  peer.step('proposes', { type: 'propose', batch: ProposalBatch.of([entry(makeZxid(1, 1), 'a')]) });
  peer.receiveFromLearner(12, packets.ack(makeZxid(1, 1)));
  advanceHalfTicks(peer, 11, [12]);
  assert.ok(hasLine(peer.trace, 'the disk of this server has not completed a write'));
});

test('a leader without a quorum steps down when a voter starts another election', () => {
  const peer = electedLeader();
  peer.receiveVote(1, PeerState.looking, 1, 0, 0, 1);
  assert.ok(!hasLine(peer.trace, 'too few of the voters'), 'they may still be connecting');
  peer.advance(2_000);
  peer.receiveVote(1, PeerState.looking, 1, 0, 0, 1);
  assert.ok(hasLine(peer.trace, 'too few of the voters that elected this server have connected'));
});

test('a leader starts a new epoch instead of using the last zxid', () => {
  const peer = servingLeader();
  peer.step('proposes', {
    type: 'propose',
    batch: ProposalBatch.of([entry(makeZxid(1, COUNTER_MAX), 'one too many')]),
  });
  assert.ok(hasLine(peer.trace, 'the zxid counter of epoch 1 is exhausted'));
  assert.ok(!hasLine(peer.trace, 'one too many'));
});

test('invalid inputs of the layer above are assertion failures', () => {
  const peer = electedLeader();
  const first = entry(makeZxid(1, 1), 'a');
  const second = entry(makeZxid(1, 2), 'b');
  assert.throws(() => peer.step('too early', { type: 'propose', batch: ProposalBatch.of([first]) }), isAssertion);
  assert.throws(() => peer.step('too early', { type: 'confirmLeadership', token: 1 }), isAssertion);
  assert.throws(
    () => servingLeader().step('a gap', { type: 'propose', batch: ProposalBatch.of([second]) }),
    isAssertion,
  );
  const looking = new PeerHarness({ membership: threeVotersAndAnObserver, serverId: 3 });
  assert.throws(() => looking.step('not a leader', { type: 'propose', batch: ProposalBatch.of([first]) }), isAssertion);
  assert.throws(() => looking.step('a second start', { type: 'start' }), isAssertion);
});

test('a new connection of a learner replaces its old one', () => {
  const peer = servingLeader();
  synchronize(peer, 22, 2);
  assert.ok(hasLine(peer.trace, 'closes learner #12: this server connected again'));
  assert.ok(!hasLine(peer.trace.slice(3), 'is LOOKING'));
  assert.deepEqual(
    peer.learners.map(({ connection, serving }) => [connection, serving]),
    [[22, true]],
  );
});

test('acknowledgements of a disconnected follower do not count', () => {
  const peer = servingLeader();
  synchronize(peer, 11, 1);
  peer.step('proposes', { type: 'propose', batch: ProposalBatch.of([entry(makeZxid(1, 1), 'a')]) });
  peer.receiveFromLearner(12, packets.ack(makeZxid(1, 1)));
  peer.step('#12 closes', { type: 'learnerClosed', connection: 12 });
  peer.completeDiskWrites();
  assert.ok(!hasLine(peer.trace, 'delivers'));
  peer.receiveFromLearner(11, packets.ack(makeZxid(1, 1)));
  assert.ok(hasLine(peer.trace, 'delivers 1.1=a'));
});

test('an observer does not count in quorums', () => {
  const peer = electedLeader();
  synchronize(peer, 14, 4, true);
  assert.ok(!hasLine(peer.trace, 'persists accepted epoch'));
  synchronize(peer, 12, 2);
  const lines = peer.traceOf(() => peer.step('leadership check', { type: 'confirmLeadership', token: 5 }));
  assert.deepEqual(lines.slice(1), ['to learner #12: PING 1.0']);
  peer.receiveFromLearner(14, packet(PacketType.ping, EPOCH, new Uint8Array(0)));
  assert.ok(!hasLine(peer.trace, 'confirms'));
  peer.receiveFromLearner(12, packet(PacketType.ping, EPOCH, new Uint8Array(0)));
  assert.ok(hasLine(peer.trace, 'confirms its leadership (5)'));
});

test('the answer to an earlier ping does not confirm the leadership', () => {
  const peer = servingLeader();
  peer.advance(1_000);
  peer.step('leadership check', { type: 'confirmLeadership', token: 5 });
  peer.receiveFromLearner(12, packet(PacketType.ping, EPOCH, new Uint8Array(0)));
  assert.ok(!hasLine(peer.trace, 'confirms'));
  peer.receiveFromLearner(12, packet(PacketType.ping, EPOCH, new Uint8Array(0)));
  assert.ok(hasLine(peer.trace, 'confirms its leadership (5)'));
});

test('a follower that synchronizes during a leadership check takes part with the next ping', () => {
  const peer = servingLeader();
  peer.step('leadership check', { type: 'confirmLeadership', token: 5 });
  synchronize(peer, 11, 1);
  peer.step('#12 closes', { type: 'learnerClosed', connection: 12 });
  peer.advance(1_000);
  peer.receiveFromLearner(11, packet(PacketType.ping, EPOCH, new Uint8Array(0)));
  assert.ok(hasLine(peer.trace, 'confirms its leadership (5)'));
});

test('a voter that may not vote does not count when the leader chooses an epoch', () => {
  const peer = electedLeader();
  peer.receiveVote(1, PeerState.looking, 1, -1, 0, 1);
  peer.connectLearner(11, 1, 0);
  assert.ok(!hasLine(peer.trace, 'persists accepted epoch'));
  peer.connectLearner(12, 2, 0);
  assert.ok(hasLine(peer.trace, 'persists accepted epoch 1'));
});

test('pings keep a synchronized follower connected while another one receives a large snapshot', () => {
  const peer = new PeerHarness({
    membership: fiveVoters,
    serverId: 5,
    lastZxid: makeZxid(1, 9),
    currentEpoch: 1,
    acceptedEpoch: 1,
  });
  for (const id of [1, 2]) peer.receiveVote(id, PeerState.looking, 5, makeZxid(1, 9), 1, 1);
  peer.advance(200);
  for (const id of [1, 2]) peer.connectLearner(id, id, 1);
  peer.completeDiskWrites();
  peer.receiveFromLearner(1, packets.ackEpoch(makeZxid(1, 9), 1));
  peer.receiveFromLearner(2, packets.ackEpoch(makeZxid(1, 1), 1));
  peer.completeDiskWrites();
  peer.receiveFromLearner(1, packets.ack(makeZxid(2, 0)));
  for (let i = 0; i < 60; i++) {
    peer.advance(1_000);
    peer.step('sent part of the snapshot to learner #2', { type: 'learnerProgress', connection: 2 });
  }
  assert.equal(peer.trace.filter((line) => line.includes('to learner #1: PING')).length, 60);
  assert.ok(!hasLine(peer.trace, 'closes learner'));
  peer.receiveFromLearner(2, packets.ack(makeZxid(2, 0)));
  assert.ok(hasLine(peer.trace, 'is LEADING, epoch 2, serving'));
});

test('a learner without the committed configuration gets no snapshot that contains only the next one', () => {
  const [committed, uncommitted] = [makeZxid(1, 1), makeZxid(1, 9)];
  const peer = new PeerHarness({
    membership: readMembership(configurationText([2, 3, 4], committed)),
    configuration: configurationText([3, 4, 5], uncommitted),
    serverId: 3,
    acceptedEpoch: 1,
    currentEpoch: 1,
    lastZxid: uncommitted,
  });
  peer.receiveVote(4, PeerState.looking, 3, uncommitted, 1, 1);
  peer.advance(200);
  peer.connectLearner(14, 4, 1, false, committed);
  peer.connectLearner(12, 2, 1);
  peer.completeDiskWrites();
  const behind = makeZxid(1, 0);
  peer.receiveFromLearner(12, packets.ackEpoch(behind, 0));
  const lines = peer.traceOf(() => peer.receiveFromLearner(14, packets.ackEpoch(behind, 1)));
  assert.ok(hasLine(lines, 'to learner #14: SNAP 1.9'), lines.join('\n'));
  assert.ok(hasLine(lines, 'closes learner #12: it must first learn configuration 0x100000001'), lines.join('\n'));
  assert.ok(!hasLine(lines, 'to learner #12: SNAP'));
  // Server 2 has learned the committed configuration from an election message.
  peer.connectLearner(22, 2, 2, false, committed);
  peer.receiveFromLearner(22, packets.ackEpoch(behind, -1));
  assert.ok(hasLine(peer.trace, 'to learner #22: SNAP 1.9'));
});

test('a leader disconnects a follower that acknowledges a zxid that was not proposed', () => {
  const peer = servingLeader();
  peer.receiveFromLearner(12, packets.ack(makeZxid(1, 1)));
  assert.ok(hasLine(peer.trace, 'closes learner #12'));
});

test('a leader passes on the requests of serving learners', () => {
  const peer = servingLeader();
  const request = packet(PacketType.request, -1, new Uint8Array(0));
  const lines = peer.traceOf(() => peer.receiveFromLearner(12, request));
  assert.ok(hasLine(lines, 'passes on from server 2: REQUEST'));
});

test('a follower that reconnects with uncommitted proposals gets a DIFF after their commit', () => {
  const peer = servingLeader();
  synchronize(peer, 11, 1);
  const entries = [entry(makeZxid(1, 1), 'a'), entry(makeZxid(1, 2), 'b')];
  peer.step('proposes', { type: 'propose', batch: ProposalBatch.of(entries) });
  peer.step('#11 closes', { type: 'learnerClosed', connection: 11 });
  peer.connectLearner(21, 1, 1);
  const early = peer.traceOf(() => peer.receiveFromLearner(21, packets.ackEpoch(makeZxid(1, 2), -1)));
  assert.equal(early.length, 1);
  peer.completeDiskWrites();
  const lines = peer.traceOf(() => peer.receiveFromLearner(12, packets.ack(makeZxid(1, 2))));
  assert.ok(hasLine(lines, 'to learner #21: DIFF 1.2') && !hasLine(lines, 'TRUNC'), lines.join('\n'));
});

test('a follower that is needed for the commit is synchronized before it', () => {
  const peer = servingLeader();
  peer.step('proposes', {
    type: 'propose',
    batch: ProposalBatch.of([entry(makeZxid(1, 1), 'a'), entry(makeZxid(1, 2), 'b')]),
  });
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ack(makeZxid(1, 1)));
  peer.step('#12 closes', { type: 'learnerClosed', connection: 12 });
  peer.connectLearner(22, 2, 1);
  peer.receiveFromLearner(22, packets.ackEpoch(makeZxid(1, 2), -1));
  const lines = peer.traceOf(() => peer.advance(1_000));
  assert.ok(
    hasLine(lines, 'to learner #22: TRUNC 1.1') && hasLine(lines, 'to learner #22: PROPOSAL 1.2=b'),
    lines.join('\n'),
  );
});
