import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { entry, hasLine, packets } from '../testing/peer-harness.ts';
import { ELECTION, EPOCH, reply, servingFollower, servingLeader } from '../testing/serving-peers.ts';

const LIMITS = { backlogBytesMax: 1000 };
const SICK = 'is sick: slowDisk';
const large = (counter: number) => entry(EPOCH + counter, 'x'.repeat(400));

test('a follower leaves when the committed entries that its disk lacks exceed their memory, and returns with the disk', () => {
  const peer = servingFollower(LIMITS);
  const commit = (...counters: number[]): void => {
    for (const counter of counters)
      peer.receiveFromLeader(packets.proposal(large(counter)), packets.commit(EPOCH + counter));
  };
  commit(1, 2);
  peer.completeDiskWrites(1);
  commit(3);
  assert.ok(!hasLine(peer.trace, SICK));
  commit(4);
  assert.ok(hasLine(peer.trace, SICK) && hasLine(peer.trace, 'has not written 1200 bytes'));
  peer.completeDiskWrites();
  assert.ok(hasLine(peer.trace, 'is healthy'));
});

test('the entries that wait for the disk of a leader count only once other disks have written them', () => {
  const peer = servingLeader(false, LIMITS);
  peer.step('proposes', { type: 'propose', batch: ProposalBatch.of([1, 2, 3].map(large)) });
  reply(peer, [1, 2], 1_000);
  assert.ok(!hasLine(peer.trace, ELECTION));
  for (const id of [1, 2])
    peer.receiveFromLearner(id, packets.ack(EPOCH + 1), packets.ack(EPOCH + 2), packets.ack(EPOCH + 3));
  assert.ok(hasLine(peer.trace, SICK) && hasLine(peer.trace, ELECTION));
});
