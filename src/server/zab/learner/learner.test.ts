import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeZxid } from '../../../common/zxid.ts';
import { readMembership } from '../../config/reconfiguration.ts';
import { PeerState, type QuorumPacket } from '../../../protocol/quorum/messages.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { upToDatePacket } from '../packets.ts';
import { configurationText, reconfigEntry } from '../testing/configurations.ts';
import { threeVotersAndAnObserver } from '../testing/memberships.ts';
import { entry, hasLine, packets, PeerHarness, type PeerHarnessOptions } from '../testing/peer-harness.ts';

const EPOCH = makeZxid(2, 0);

/** Server 1, connecting to leader 3. */
function connectingLearner(options: Partial<PeerHarnessOptions> = {}): PeerHarness {
  const peer = new PeerHarness({ membership: threeVotersAndAnObserver, serverId: 1, ...options });
  peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
  return peer;
}

/** Server 1 after it has accepted the leader's epoch 2. It waits for DIFF, TRUNC or SNAP. */
function registeredLearner(options: Partial<PeerHarnessOptions> = {}): PeerHarness {
  const peer = connectingLearner(options);
  peer.step('connected', { type: 'leaderConnected' });
  peer.receiveFromLeader(packets.leaderInfo(EPOCH));
  peer.completeDiskWrites();
  return peer;
}

/** Server 1, synchronized with leader 3 and serving. */
function servingLearner(options: Partial<PeerHarnessOptions> = {}): PeerHarness {
  const peer = registeredLearner(options);
  peer.receiveFromLeader(packets.diff(0), packets.newLeader(EPOCH));
  peer.completeDiskWrites();
  peer.receiveFromLeader(packets.upToDate());
  return peer;
}

test('a follower acknowledges a batch with one ACK only if its leader has announced that it accepts this', () => {
  for (const [acceptsCumulativeAcks, expected] of [
    [true, ['2.3']],
    [false, ['2.1', '2.2', '2.3']],
  ] as const) {
    const peer = registeredLearner({ offersCumulativePackets: true });
    peer.receiveFromLeader(packets.diff(0), packets.newLeader(EPOCH));
    peer.completeDiskWrites();
    peer.receiveFromLeader(upToDatePacket({ acceptsKeeperWrites: true, acceptsCumulativeAcks }));
    peer.receiveFromLeader(...[1, 2, 3].map((n) => packets.proposal(entry(EPOCH + n, 'a'))));
    assert.deepEqual(
      peer.traceOf(() => peer.completeDiskWrites()).slice(1),
      expected.map((zxid) => `to leader: ACK ${zxid}`),
    );
  }
});

test('a cumulative ACK ends at the last durable proposal', () => {
  const peer = registeredLearner({ offersCumulativePackets: true });
  peer.receiveFromLeader(packets.diff(0), packets.newLeader(EPOCH));
  peer.completeDiskWrites();
  peer.receiveFromLeader(upToDatePacket({ acceptsKeeperWrites: true, acceptsCumulativeAcks: true }));
  peer.receiveFromLeader(...[1, 2, 3].map((n) => packets.proposal(entry(EPOCH + n, 'a'))));
  assert.deepEqual(peer.traceOf(() => peer.completeDiskWrites(1)).slice(1), ['to leader: ACK 2.2']);
});

test('a batch is logged at once, acknowledged for each proposal, and delivered as far as it is committed', () => {
  const peer = servingLearner();
  const batch = ProposalBatch.of(['a', 'b', 'c'].map((text, at) => entry(EPOCH + at + 1, text)));
  const lines = peer.traceOf(() => {
    peer.step('batch', { type: 'leaderProposals', batch });
    peer.completeDiskWrites();
    peer.receiveFromLeader(packets.commit(EPOCH + 2));
  });
  assert.deepEqual(
    lines.filter((line) => !line.startsWith('0 ')),
    [
      'persists log 2.1=a 2.2=b 2.3=c',
      ...[1, 2, 3].map((n) => `to leader: ACK 2.${n}`),
      'delivers 2.1=a',
      'delivers 2.2=b',
    ],
  );
});

test('a batch after a gap, or of a later epoch, is not logged', () => {
  for (const first of [EPOCH + 2, makeZxid(3, 1)]) {
    const peer = servingLearner();
    const batch = ProposalBatch.of([entry(first, 'a'), entry(first + 1, 'b')]);
    const lines = peer.traceOf(() => peer.step('batch', { type: 'leaderProposals', batch }));
    assert.ok(hasLine(lines, 'is LOOKING') && !hasLine(lines, 'persists'), lines.join('\n'));
  }
});

test('nothing of a batch with a malformed reconfiguration is logged or delivered', () => {
  const peer = servingLearner();
  const { zxid, bytes } = reconfigEntry([1, 3], EPOCH + 2);
  const batch = ProposalBatch.of([entry(EPOCH + 1, 'a'), { zxid, bytes: bytes.subarray(0, 40) }]);
  const lines = peer.traceOf(() => peer.step('batch', { type: 'leaderProposals', batch }));
  assert.ok(
    hasLine(lines, 'is LOOKING') && !hasLine(lines, 'persists') && !hasLine(lines, 'delivers'),
    lines.join('\n'),
  );
});

test('a reconfiguration within a batch is activated by its commit', () => {
  const peer = servingLearner({ membership: readMembership(configurationText([1, 2, 3], 0)) });
  const batch = ProposalBatch.of([entry(EPOCH + 1, 'a'), reconfigEntry([1, 3], EPOCH + 2), entry(EPOCH + 3, 'b')]);
  peer.step('batch', { type: 'leaderProposals', batch });
  peer.receiveFromLeader(packets.commit(EPOCH + 1));
  assert.ok(!hasLine(peer.trace, 'activates'));
  peer.receiveFromLeader(packets.commit(EPOCH + 2));
  assert.ok(hasLine(peer.trace, 'activates the configuration {1 3}'));
});

test('a learner does not time out while it waits for its own disk', () => {
  const peer = registeredLearner();
  peer.receiveFromLeader(packets.diff(0), packets.proposal(entry(makeZxid(2, 1), 'a')), packets.newLeader(EPOCH));
  assert.equal(peer.nextDeadlineMs, Number.POSITIVE_INFINITY);
  peer.advance(100_000);
  peer.completeDiskWrites();
  assert.ok(hasLine(peer.trace, 'to leader: ACK 2.0'));
  peer.advance(20_000);
  assert.ok(hasLine(peer.trace, 'leader 3 timed out (awaitingUpToDate)'));
});

test('a learner does not time out while parts of a snapshot arrive', () => {
  const peer = registeredLearner();
  peer.receiveFromLeader(packets.snap(makeZxid(1, 9)));
  for (let i = 0; i < 10; i++) {
    peer.advance(15_000);
    peer.step('received part of the snapshot', { type: 'snapshotProgress' });
  }
  assert.ok(!hasLine(peer.trace, 'timed out'));
  peer.advance(20_000);
  peer.step('reloaded', { type: 'reloaded', lastZxid: 0, recentEntries: [], snapshotZxid: 0 });
  assert.ok(hasLine(peer.trace, 'leader 3 timed out (receivingSnapshot)'));
});

const violations: readonly [string, readonly QuorumPacket[], string][] = [
  ['COMMIT of an unknown proposal', [packets.diff(0), packets.commit(makeZxid(2, 1))], 'which it had not proposed'],
  [
    'NEWLEADER of another epoch',
    [packets.diff(0), packets.newLeader(makeZxid(3, 0))],
    'does not belong to the accepted epoch 2',
  ],
  ['UPTODATE before NEWLEADER', [packets.diff(0), packets.upToDate()], 'before NEWLEADER'],
  [
    'UPTODATE before the ACK of NEWLEADER',
    [packets.diff(0), packets.newLeader(EPOCH), packets.upToDate()],
    'before NEWLEADER was',
  ],
  [
    'PROPOSAL before DIFF, TRUNC or SNAP',
    [packets.proposal(entry(makeZxid(2, 1), 'a'))],
    'instead of DIFF, TRUNC or SNAP',
  ],
  ['TRUNC to beyond the end of the log', [packets.trunc(makeZxid(1, 1))], 'but the log ends at'],
];
for (const [what, packets, reason] of violations) {
  test(`a learner leaves a leader that violates the protocol: ${what}`, () => {
    const peer = registeredLearner();
    const lines = peer.traceOf(() => peer.receiveFromLeader(...packets));
    assert.ok(hasLine(lines, reason), lines.join('\n'));
    assert.ok(hasLine(lines, 'disconnects from the leader') && hasLine(lines, 'is LOOKING'));
    assert.ok(!hasLine(lines, 'persists log'));
  });
}

test('a follower leaves a leader that commits an unknown proposal or sends INFORM', () => {
  for (const packet of [packets.commit(makeZxid(2, 1)), packets.inform(entry(makeZxid(2, 1), 'a'))]) {
    const peer = servingLearner();
    const lines = peer.traceOf(() => peer.receiveFromLeader(packet));
    assert.ok(hasLine(lines, 'disconnects from the leader'), lines.join('\n'));
  }
});

test('an observer logs only committed entries', () => {
  const peer = registeredLearner({ serverId: 4 });
  peer.receiveFromLeader(
    packets.diff(makeZxid(1, 1)),
    packets.proposal(entry(makeZxid(1, 1), 'a')),
    packets.commit(makeZxid(1, 1)),
    packets.proposal(entry(makeZxid(2, 1), 'under way')),
    packets.newLeader(EPOCH),
    packets.inform(entry(makeZxid(2, 1), 'committed')),
  );
  peer.completeDiskWrites();
  const lines = peer.traceOf(() =>
    peer.receiveFromLeader(packets.upToDate(), packets.inform(entry(makeZxid(2, 2), 'more'))),
  );
  assert.ok(!hasLine(peer.trace, 'persists log 1.1=a 2.1=under way'));
  assert.deepEqual(
    lines.filter((line) => line.startsWith('delivers')),
    ['delivers 1.1=a', 'delivers 2.1=committed', 'delivers 2.2=more'],
  );
  peer.completeDiskWrites();
  assert.ok(!hasLine(peer.trace, 'ACK 2.1'), 'an observer acknowledges no proposals');
});

test('a server that may not vote discards the remains of an interrupted first synchronization', () => {
  const recentEntries = [entry(makeZxid(1, 1), 'left')];
  const peer = registeredLearner({ mayVote: false, lastZxid: makeZxid(1, 1), recentEntries });
  assert.ok(hasLine(peer.trace, 'to leader: ACKEPOCH last -1'));
  const lines = peer.traceOf(() => peer.receiveFromLeader(packets.diff(makeZxid(2, 1))));
  assert.ok(hasLine(lines, 'truncates its log to 0.0'));
  peer.step('truncated', { type: 'reloaded', lastZxid: 0, recentEntries: [], snapshotZxid: 0 });
  const rest = peer.traceOf(() => {
    peer.receiveFromLeader(
      packets.proposal(entry(makeZxid(2, 1), 'a')),
      packets.commit(makeZxid(2, 1)),
      packets.newLeader(EPOCH),
    );
  });
  assert.ok(hasLine(rest, 'persists log 2.1=a; current epoch 2'));
});

test('inputs during a truncation are processed after it, including the end of the connection', () => {
  const peer = registeredLearner({ lastZxid: makeZxid(1, 2), recentEntries: [], currentEpoch: 1 });
  peer.receiveFromLeader(packets.trunc(makeZxid(1, 1)));
  const silent = peer.traceOf(() => {
    peer.step('the leader disconnects', { type: 'leaderClosed', reason: 'reset' });
    peer.receiveVote(2, PeerState.looking, 2, 0, 0, 9);
    peer.advance(60_000);
  });
  assert.deepEqual(silent.length, 2);
  const lines = peer.traceOf(() => {
    peer.step('truncated', { type: 'reloaded', lastZxid: makeZxid(1, 1), recentEntries: [], snapshotZxid: 0 });
  });
  assert.ok(hasLine(lines, 'is LOOKING'));
  assert.ok(hasLine(lines, 'round 9'), 'the vote that arrived meanwhile counts');
});

test('only voters reject epochs older than their accepted one; no learner returns to an older history', () => {
  const leaves = (options: Partial<PeerHarnessOptions>): boolean => {
    const peer = connectingLearner(options);
    peer.step('connected', { type: 'leaderConnected' });
    return hasLine(
      peer.traceOf(() => peer.receiveFromLeader(packets.leaderInfo(EPOCH))),
      'disconnects from the leader',
    );
  };
  assert.ok(leaves({ serverId: 1, acceptedEpoch: 3, currentEpoch: 1 }));
  assert.ok(!leaves({ serverId: 4, acceptedEpoch: 3, currentEpoch: 1 }));
  assert.ok(!leaves({ serverId: 1, acceptedEpoch: 3, currentEpoch: 1, mayVote: false }));
  assert.ok(leaves({ serverId: 4, acceptedEpoch: 3, currentEpoch: 3 }));
  const peer = registeredLearner({ serverId: 4, acceptedEpoch: 3, currentEpoch: 1 });
  peer.receiveFromLeader(packets.diff(0), packets.newLeader(EPOCH));
  assert.ok(hasLine(peer.trace, 'persists current epoch 2'));
});

test('a learner waits after a failed synchronization before it joins the leader again', () => {
  const peer = connectingLearner({ acceptedEpoch: 5 });
  peer.step('connected', { type: 'leaderConnected' });
  peer.receiveFromLeader(packets.leaderInfo(EPOCH));
  const joinAgain = (): readonly string[] =>
    peer.traceOf(() => {
      peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
      peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
    });
  assert.ok(!hasLine(joinAgain(), 'is FOLLOWING'));
  peer.advance(200);
  assert.ok(hasLine(joinAgain(), 'is FOLLOWING'));
});

test('packets of a closed connection are ignored', () => {
  const peer = servingLearner();
  peer.step('steps down', { type: 'stepDown', reason: 'a test' });
  peer.receiveVote(2, PeerState.following, 3, 0, 2, 4);
  peer.receiveVote(3, PeerState.leading, 3, 0, 2, 4);
  const lines = peer.traceOf(() => peer.receiveFromLeader(packets.proposal(entry(makeZxid(2, 1), 'a'))));
  assert.equal(lines.length, 1);
});

test('the input stepDown disconnects a follower from its leader, and does nothing during an election', () => {
  const peer = servingLearner();
  assert.ok(
    hasLine(
      peer.traceOf(() => peer.step('steps down', { type: 'stepDown', reason: 'a test' })),
      'disconnects from the leader',
    ),
  );
  assert.equal(peer.traceOf(() => peer.step('again', { type: 'stepDown', reason: 'a test' })).length, 1);
});

test('a learner that loses its leader votes with its whole log, and delivers uncommitted entries only on request', () => {
  const peer = servingLearner();
  peer.receiveFromLeader(packets.proposal(entry(makeZxid(2, 1), 'a')), packets.proposal(entry(makeZxid(2, 2), 'b')));
  peer.receiveFromLeader(packets.commit(makeZxid(2, 1)));
  const lines = peer.traceOf(() => peer.step('the leader disconnects', { type: 'leaderClosed', reason: 'reset' }));
  assert.ok(!hasLine(lines, 'delivers'));
  peer.step('no client is kept', { type: 'deliverLog' });
  assert.ok(hasLine(peer.trace, 'delivers 2.2=b (not known to be committed)'));
  assert.ok(hasLine(lines, 'vote to 2: LOOKING for server 1, epoch 2, 2.2'), 'its vote contains the last logged zxid');
});

test('a proposal that is uncommitted when a learner joins is delivered only after its commit', () => {
  const peer = registeredLearner();
  peer.receiveFromLeader(packets.diff(0), packets.proposal(entry(makeZxid(2, 1), 'a')), packets.newLeader(EPOCH));
  peer.completeDiskWrites();
  const upToDate = peer.traceOf(() => peer.receiveFromLeader(packets.upToDate()));
  assert.ok(!hasLine(upToDate, 'delivers'), upToDate.join('\n'));
  const committed = peer.traceOf(() => peer.receiveFromLeader(packets.commit(makeZxid(2, 1))));
  assert.ok(hasLine(committed, 'delivers 2.1=a'), committed.join('\n'));
});

test('a follower disconnects learners that connect to it', () => {
  const peer = servingLearner();
  const lines = peer.traceOf(() => peer.step('a learner', { type: 'learnerConnected', connection: 5 }));
  assert.ok(hasLine(lines, 'closes learner #5'));
});

test('a server may vote as soon as it has a complete history on disk, even if its leader is lost by then', () => {
  const peer = registeredLearner({ mayVote: false });
  peer.receiveFromLeader(packets.snap(makeZxid(1, 5)));
  peer.step('the snapshot is complete', { type: 'snapshotReceived' });
  peer.receiveFromLeader(packets.newLeader(EPOCH));
  const lost = peer.traceOf(() => peer.step('the leader disconnects', { type: 'leaderClosed', reason: 'reset' }));
  assert.ok(hasLine(lost, 'vote to 2: LOOKING for server 1, epoch 2, -1'), lost.join('\n'));
  const durable = peer.traceOf(() => peer.completeDiskWrites());
  assert.ok(hasLine(durable, 'vote to 2: LOOKING for server 1, epoch 2, 1.5'), durable.join('\n'));
});

test('a learner asks for no further snapshot while it writes one', () => {
  const peer = registeredLearner();
  peer.receiveFromLeader(packets.snap(makeZxid(1, 5)));
  peer.step('the snapshot is complete', { type: 'snapshotReceived' });
  peer.step('the leader disconnects', { type: 'leaderClosed', reason: 'reset' });
  peer.advance(1_000);
  peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
  peer.step('connected', { type: 'leaderConnected' });
  const writing = peer.traceOf(() => peer.receiveFromLeader(packets.leaderInfo(EPOCH)));
  assert.ok(!hasLine(writing, 'ACKEPOCH'), writing.join('\n'));
  const written = peer.traceOf(() => peer.completeDiskWrites());
  assert.ok(hasLine(written, 'ACKEPOCH'), written.join('\n'));
});

test('after a broken snapshot, a learner votes only once it has its state again, and the reload is no stall of its disk', () => {
  const peer = registeredLearner({ detectsSickMembers: true });
  peer.receiveFromLeader(packets.snap(makeZxid(1, 5)));
  const broken = peer.traceOf(() => peer.step('the leader disconnects', { type: 'leaderClosed', reason: 'reset' }));
  assert.ok(hasLine(broken, 'truncates') && !hasLine(broken, 'LOOKING'), broken.join('\n'));
  peer.advance(10_000);
  const reloaded = peer.traceOf(() =>
    peer.step('reloaded', { type: 'reloaded', lastZxid: 0, recentEntries: [], snapshotZxid: 0 }),
  );
  assert.ok(hasLine(reloaded, 'vote to 2: LOOKING') && !hasLine(reloaded, 'sick'), reloaded.join('\n'));
});

test('an observer that is ahead of its master waits for it, and keeps its entries', () => {
  const master = servingLearner({ hasObserverMasters: true });
  const commit = (counter: number): void => {
    const zxid = makeZxid(2, counter);
    master.receiveFromLeader(packets.proposal(entry(zxid, 'a')), packets.commit(zxid));
  };
  commit(1);
  master.connectLearner(1, 4, 2, true);
  const waiting = master.traceOf(() => {
    master.receiveFromLearner(1, packets.ackEpoch(makeZxid(2, 3), 2));
    commit(2);
  });
  assert.ok(!hasLine(waiting, 'NEWLEADER'));
  commit(3);
  assert.ok(hasLine(master.trace, 'DIFF 2.3'));
});

test('an observer master rejects followers', () => {
  const master = servingLearner({ hasObserverMasters: true });
  master.connectLearner(1, 2, 2);
  assert.ok(hasLine(master.trace, 'server 2 is a follower, and this server is not the leader'));
  assert.deepEqual(master.learners, []);
});
