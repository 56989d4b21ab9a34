import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeZxid } from '../../common/zxid.ts';
import { PeerState } from '../../protocol/quorum/messages.ts';
import { hierarchicalMembership } from './membership.ts';
import { fiveVoters, membershipOf, threeVoters, voters } from './testing/memberships.ts';
import { hasLine, PeerHarness } from './testing/peer-harness.ts';

const { looking, following, leading } = PeerState;

test('votes are ordered by epoch, then zxid, then server id', () => {
  const peer = new PeerHarness({ membership: fiveVoters, serverId: 3, lastZxid: makeZxid(2, 5), currentEpoch: 2 });
  const after = (server: number, epoch: number, zxid: number): readonly string[] =>
    peer.traceOf(() => peer.receiveVote(server, looking, server, zxid, epoch, 1));
  assert.ok(!hasLine(after(1, 2, makeZxid(2, 5)), 'vote to'));
  assert.ok(!hasLine(after(5, 1, makeZxid(2, 9)), 'vote to'));
  assert.ok(hasLine(after(4, 2, makeZxid(2, 5)), 'for server 4'));
  assert.ok(hasLine(after(2, 2, makeZxid(2, 6)), 'for server 2'));
  assert.ok(hasLine(after(1, 3, makeZxid(1, 1)), 'for server 1'));
});

test('a quorum waits 200 ms for a better vote; a unanimous vote ends the election at once', () => {
  const peer = new PeerHarness({ membership: fiveVoters, serverId: 5 });
  for (const id of [1, 2]) peer.receiveVote(id, looking, 5, 0, 0, 1);
  assert.ok(!hasLine(peer.trace, 'is LEADING'));
  peer.advance(199);
  assert.ok(!hasLine(peer.trace, 'is LEADING'));
  peer.advance(1);
  assert.ok(hasLine(peer.trace, 'is LEADING'));

  const unanimous = new PeerHarness({ membership: fiveVoters, serverId: 5 });
  for (const id of [1, 2, 3, 4]) unanimous.receiveVote(id, looking, 5, 0, 0, 1);
  assert.ok(hasLine(unanimous.trace, 'is LEADING'));
});

test('a better vote restarts the wait', () => {
  const peer = new PeerHarness({ membership: fiveVoters, serverId: 3 });
  for (const id of [1, 2]) peer.receiveVote(id, looking, 3, 0, 0, 1);
  peer.advance(150);
  peer.receiveVote(4, looking, 4, 0, 0, 1);
  peer.advance(100);
  assert.ok(!hasLine(peer.trace, 'is LEADING') && !hasLine(peer.trace, 'is FOLLOWING'));
  for (const id of [1, 2]) peer.receiveVote(id, looking, 4, 0, 0, 1);
  peer.advance(200);
  assert.ok(hasLine(peer.trace, 'is FOLLOWING server 4'));
});

test('a server joins a newer election round, and answers votes of older rounds', () => {
  const peer = new PeerHarness({ membership: fiveVoters, serverId: 3, lastZxid: makeZxid(1, 1), currentEpoch: 1 });
  const later = peer.traceOf(() => peer.receiveVote(1, looking, 1, 0, 0, 7));
  assert.ok(hasLine(later, 'LOOKING for server 3, epoch 1, 1.1, round 7'));
  const better = peer.traceOf(() => peer.receiveVote(5, looking, 5, makeZxid(1, 2), 1, 8));
  assert.ok(hasLine(better, 'LOOKING for server 5, epoch 1, 1.2, round 8'));
  const earlier = peer.traceOf(() => peer.receiveVote(2, looking, 2, 0, 0, 3));
  assert.deepEqual(earlier.slice(1), ['vote to 2: LOOKING for server 5, epoch 1, 1.2, round 8']);
});

test('a server joins an established leader when a quorum follows it and the leader confirms it', () => {
  const peer = new PeerHarness({ membership: fiveVoters, serverId: 3 });
  peer.receiveVote(1, following, 4, 0, 6, 2);
  peer.receiveVote(2, following, 4, 0, 6, 9);
  peer.receiveVote(5, following, 4, 0, 6, 2);
  assert.ok(!hasLine(peer.trace, 'is FOLLOWING'), 'the leader has not confirmed that it leads');
  peer.receiveVote(4, leading, 4, 0, 6, 2);
  assert.ok(hasLine(peer.trace, 'is FOLLOWING server 4'));
});

test('followers of different epochs do not form a quorum', () => {
  const peer = new PeerHarness({ membership: fiveVoters, serverId: 3 });
  peer.receiveVote(1, following, 4, 0, 6, 2);
  peer.receiveVote(2, following, 4, 0, 5, 2);
  peer.receiveVote(4, leading, 4, 0, 6, 2);
  assert.ok(!hasLine(peer.trace, 'is FOLLOWING'));
});

test('a restarted leader does not lead because of followers from before its restart', () => {
  const peer = new PeerHarness({ membership: fiveVoters, serverId: 3 });
  for (const id of [1, 2, 4]) peer.receiveVote(id, following, 3, 0, 6, 9);
  assert.ok(!hasLine(peer.trace, 'is LEADING'));
});

test('votes from or for observers and unknown servers are ignored', () => {
  const peer = new PeerHarness({
    membership: membershipOf(...voters(1, 2, 3), { id: 9, role: 'observer' }),
    serverId: 3,
  });
  peer.receiveVote(9, looking, 9, makeZxid(9, 9), 9, 1);
  peer.receiveVote(77, looking, 3, 0, 0, 1);
  peer.receiveVote(1, looking, 77, makeZxid(9, 9), 9, 1);
  peer.advance(1_000);
  assert.ok(!hasLine(peer.trace, 'is LEADING') && !hasLine(peer.trace, 'is FOLLOWING'));
});

test('an observer polls until a leader is established, and never elects one', () => {
  const peer = new PeerHarness({
    membership: membershipOf(...voters(1, 2, 3), { id: 9, role: 'observer' }),
    serverId: 9,
  });
  for (const id of [1, 2, 3]) peer.receiveVote(id, looking, 3, 0, 0, 1);
  const polls = peer.traceOf(() => peer.advance(10_000)).filter((line) => line.startsWith('vote to 1'));
  assert.ok(polls.length >= 10, `polled ${polls.length} times in 10 s`);
  peer.receiveVote(2, following, 3, 0, 1, 1);
  peer.receiveVote(3, leading, 3, 0, 1, 1);
  assert.ok(hasLine(peer.trace, 'is OBSERVING server 3'));
});

test('a server of weight 0 follows but is never elected', () => {
  const membership = hierarchicalMembership({
    members: voters(1, 2, 3),
    version: 0,
    text: '',
    groups: [[1, 2, 3]],
    weights: new Map([[3, 0]]),
  });
  const heavy = new PeerHarness({ membership, serverId: 2 });
  const answer = heavy.traceOf(() => heavy.receiveVote(3, looking, 3, makeZxid(5, 5), 5, 1));
  assert.ok(!hasLine(answer.slice(1), 'for server 3'));
  const light = new PeerHarness({ membership, serverId: 3, lastZxid: makeZxid(1, 1), currentEpoch: 1 });
  light.receiveVote(2, looking, 2, 0, 0, 1);
  light.receiveVote(1, looking, 2, 0, 0, 1);
  light.advance(200);
  assert.ok(hasLine(light.trace, 'is FOLLOWING server 2'), 'despite its longer log');
});

test('a server that may not vote elects no leader, and other servers ignore its vote', () => {
  const nonVoting = new PeerHarness({ membership: fiveVoters, serverId: 3, mayVote: false });
  assert.ok(hasLine(nonVoting.trace, 'LOOKING for server 3, epoch 0, -1'));
  for (const id of [1, 2, 4, 5]) nonVoting.receiveVote(id, looking, 3, 0, 0, 1);
  nonVoting.advance(1_000);
  assert.ok(!hasLine(nonVoting.trace, 'is LEADING'));
  const other = new PeerHarness({ membership: threeVoters, serverId: 1 });
  other.receiveVote(2, looking, 2, -1, 0, 1);
  other.receiveVote(3, looking, 2, -1, 0, 1);
  other.advance(1_000);
  assert.ok(!hasLine(other.trace, 'is FOLLOWING'));
});

test('a follower answers votes with its leader, and does not answer other followers', () => {
  const peer = new PeerHarness({ membership: fiveVoters, serverId: 3 });
  peer.receiveVote(4, leading, 4, makeZxid(1, 1), 6, 2);
  for (const id of [1, 2]) peer.receiveVote(id, following, 4, makeZxid(1, 1), 6, 2);
  const answer = peer.traceOf(() => peer.receiveVote(5, looking, 5, 0, 0, 1));
  assert.deepEqual(answer.slice(1), ['vote to 5: FOLLOWING for server 4, epoch 6, 1.1, round 2']);
  const silence = peer.traceOf(() => peer.receiveVote(1, following, 4, makeZxid(1, 1), 6, 2));
  assert.equal(silence.length, 1);
});

test('a follower leaves a leader that has started a newer election round', () => {
  const peer = new PeerHarness({ membership: fiveVoters, serverId: 3 });
  peer.receiveVote(4, leading, 4, 0, 6, 2);
  for (const id of [1, 2]) peer.receiveVote(id, following, 4, 0, 6, 2);
  peer.receiveVote(4, looking, 4, 0, 6, 2);
  assert.ok(!hasLine(peer.trace, 'has stopped leading'), 'in the same round, it may just be slow');
  peer.receiveVote(4, looking, 4, 0, 6, 3);
  assert.ok(hasLine(peer.trace, 'has stopped leading'));
});

/** Server 1 of three, after its leader 3 has sent nothing for syncLimit. */
function afterSilentLeader(): PeerHarness {
  const peer = new PeerHarness({ membership: threeVoters, serverId: 1 });
  peer.receiveVote(2, following, 3, 0, 1, 1);
  peer.receiveVote(3, leading, 3, 0, 1, 1);
  peer.step('connected to the leader', { type: 'leaderConnected' });
  peer.advance(20_000);
  assert.ok(hasLine(peer.trace, 'timed out'));
  return peer;
}

test('a leader that did not answer is not elected again, although its votes arrive', () => {
  const peer = afterSilentLeader();
  const round = 2;
  peer.receiveVote(3, looking, 3, 0, 0, round);
  peer.receiveVote(2, looking, 2, 0, 0, round);
  const trace = peer.traceOf(() => peer.advance(200));
  assert.ok(hasLine(trace, 'is FOLLOWING server 2'), trace.join('\n'));
});

test('a leader that did not answer is elected after a while if there is no quorum without it', () => {
  const peer = afterSilentLeader();
  peer.receiveVote(3, looking, 3, 0, 0, 2);
  assert.ok(
    !hasLine(
      peer.traceOf(() => peer.advance(2_900)),
      'is FOLLOWING',
    ),
  );
  assert.ok(
    hasLine(
      peer.traceOf(() => peer.advance(400)),
      'is FOLLOWING server 3',
    ),
  );
});
