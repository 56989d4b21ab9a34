import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EPOCH_MAX, makeZxid } from '../../common/zxid.ts';
import { readMembership } from '../config/reconfiguration.ts';
import { PeerState } from '../../protocol/quorum/messages.ts';
import { EPOCH_JUMP_MAX } from './epoch-bounds.ts';
import { threeVotersAndAnObserver as membership } from './testing/memberships.ts';
import { entry, hasLine, packets, PeerHarness } from './testing/peer-harness.ts';

const INIT_LIMIT_MS = 20_000;
const FAR = 50 * EPOCH_JUMP_MAX;
const LAST = EPOCH_MAX - 1;

/** Server 3 in an election. */
function looking(epoch = 5): PeerHarness {
  return new PeerHarness({ membership, serverId: 3, acceptedEpoch: epoch, currentEpoch: epoch });
}

/** Server 2 votes for a leader. Returns whether that ends the election. */
function elects(peer: PeerHarness, leader: number, epoch: number, round = 1): boolean {
  const trace = peer.traceOf(() => {
    peer.receiveVote(2, PeerState.looking, leader, 0, epoch, round);
    peer.advance(200);
  });
  return hasLine(trace, leader === 3 ? 'is LEADING' : 'is FOLLOWING');
}

/** Server 2 connects, and checks that the leader establishes exactly the next epoch. */
function establishAfter(peer: PeerHarness, epoch: number): void {
  peer.connectLearner(12, 2, epoch);
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ackEpoch(0, epoch));
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ack(makeZxid(epoch + 1, 0)));
  assert.ok(peer.learners.some(({ serving }) => serving));
}

function acceptsLeaderEpoch(peer: PeerHarness, epoch: number): boolean {
  peer.step('connected', { type: 'leaderConnected' });
  peer.receiveFromLeader(packets.leaderInfo(makeZxid(epoch, 0)));
  peer.completeDiskWrites();
  return hasLine(peer.trace, 'ACKEPOCH');
}

test('a non-voter cannot raise the epoch', () => {
  const peer = looking();
  assert.ok(elects(peer, 3, 5));
  peer.connectLearner(20, 77, LAST);
  peer.connectLearner(21, 78, 100);
  peer.connectLearner(22, 4, 100, true);
  establishAfter(peer, 5);
});

test('a voter cannot make the epoch jump', () => {
  const peer = looking();
  assert.ok(elects(peer, 3, 5));
  for (const epoch of [LAST, FAR]) peer.connectLearner(epoch, 1, epoch);
  establishAfter(peer, 5);
});

test('a later accepted epoch deposes a leader only after a vote, and not twice in a row', () => {
  const peer = looking();
  const deposes = (): boolean =>
    hasLine(
      peer.traceOf(() => peer.connectLearner(11, 1, 50)),
      'starting a leader election',
    );
  assert.ok(elects(peer, 3, 5));
  establishAfter(peer, 5);
  assert.ok(!deposes());
  peer.receiveVote(1, PeerState.looking, 1, 0, 5, 1);
  assert.ok(deposes());
  assert.ok(elects(peer, 3, 6, 2));
  establishAfter(peer, 6);
  peer.receiveVote(1, PeerState.looking, 1, 0, 5, 1);
  assert.ok(!deposes());
});

test('a vote far ahead counts only if no quorum forms without it, and never near the maximum', () => {
  const peer = looking();
  assert.ok(!elects(peer, 2, FAR));
  peer.advance(INIT_LIMIT_MS);
  assert.ok(!elects(peer, 2, LAST));
  assert.ok(elects(peer, 2, FAR));
  assert.ok(acceptsLeaderEpoch(peer, FAR + 1));
});

test('a server with an empty disk votes at once for one that is far ahead', () => {
  assert.ok(elects(looking(0), 2, FAR));
});

test('a server that was away for long joins an established leader at once, in any epoch', () => {
  const peer = looking();
  peer.receiveVote(1, PeerState.following, 2, 0, LAST, 9);
  peer.receiveVote(2, PeerState.leading, 2, 0, LAST, 9);
  assert.ok(acceptsLeaderEpoch(peer, LAST));
});

test('a leader cannot make the epoch jump', () => {
  for (const [epoch, isAccepted] of [
    [6 + EPOCH_JUMP_MAX + 1, true],
    [FAR, false],
    [LAST, false],
  ] as const) {
    const peer = looking();
    assert.ok(elects(peer, 2, 6));
    assert.equal(acceptsLeaderEpoch(peer, epoch), isAccepted);
  }
});

test('a leader cannot send data of a later epoch than its own', () => {
  const proposal = packets.proposal(entry(makeZxid(LAST, 1), 'a'));
  const newLeader = packets.newLeader(makeZxid(7, 0));
  for (const sent of [
    [packets.snap(proposal.zxid)],
    [packets.diff(0), proposal, newLeader],
    [packets.diff(0), newLeader, proposal],
  ]) {
    const peer = looking();
    assert.ok(elects(peer, 2, 6) && acceptsLeaderEpoch(peer, 7));
    peer.receiveFromLeader(...sent);
    assert.ok(hasLine(peer.trace, 'is after epoch 7'));
  }
});

test('a configuration with a version far ahead is ignored', () => {
  const text = (epoch: number): string =>
    [...[1, 2, 3].map((id) => `server.${id}=zk${id}:1:2`), `version=${makeZxid(epoch, 0).toString(16)}`].join('\n');
  const vote = {
    state: PeerState.looking,
    leader: 2,
    zxid: 0,
    peerEpoch: 5,
    electionEpoch: 1,
    config: '',
    nextConfig: '',
  };
  for (const field of ['config', 'nextConfig']) {
    const peer = new PeerHarness({
      membership: readMembership(text(5)),
      serverId: 3,
      acceptedEpoch: 5,
      currentEpoch: 5,
    });
    for (const epoch of [LAST, 6]) {
      peer.step('vote', { type: 'vote', from: 2, notification: { ...vote, [field]: text(epoch) } });
      assert.equal(hasLine(peer.trace, 'a newer configuration'), epoch === 6);
    }
  }
});
