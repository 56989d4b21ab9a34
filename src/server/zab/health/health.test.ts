import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeerState } from '../../../protocol/quorum/messages.ts';
import { fiveVoters, threeVotersAndAnObserver } from '../testing/memberships.ts';
import { hasLine, packets, PeerHarness } from '../testing/peer-harness.ts';
import { ELECTION, reply, servingLeader } from '../testing/serving-peers.ts';
import type { Membership } from '../types.ts';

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

test('a leader that allows large requests sends its heartbeats as often as any other', () => {
  const [usual, large] = [servingLeader(), servingLeader(false, { requestBytesMax: 100 * 1024 * 1024 })];
  for (const peer of [usual, large]) reply(peer, [1, 2], 2_000);
  assert.ok(hasLine(usual.trace, 'PING'));
  assert.deepEqual(large.trace, usual.trace);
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
