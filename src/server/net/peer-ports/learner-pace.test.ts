import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PacketType } from '../../../protocol/quorum/messages.ts';
import { LearnerPace } from './learner-pace.ts';

function follower() {
  const pace = new LearnerPace();
  let [nowMs, zxid] = [0, 0];
  const packet = (type: number) => ({ type, zxid, data: null, authinfo: null });
  return {
    /** Commits writes one after the other, and returns the decision about the last. */
    commit(count: number, { gapMs = 1, isInQuorum = false } = {}) {
      let decision;
      for (let index = 0; index < count; index++) {
        zxid++;
        if (isInQuorum) pace.received(packet(PacketType.ack));
        pace.sent(packet(PacketType.commit));
        decision = pace.endTurn((nowMs += gapMs));
      }
      return decision;
    },
    forwardRequest: () => pace.received(packet(PacketType.request)),
    send(type: number) {
      pace.sent(packet(type));
      return pace.endTurn(nowMs);
    },
  };
}

test('in a stream of writes, proposals and commits wait for a follower that the quorum did not need', () => {
  const spare = follower();
  assert.equal(spare.commit(10), 'send');
  assert.equal(spare.commit(30), 'hold');
  assert.equal(spare.send(PacketType.proposal), 'hold');
});

test('nothing waits for a follower whose ACK completed the last quorum', () => {
  assert.equal(follower().commit(100, { isInQuorum: true }), 'send');
  const spare = follower();
  assert.equal(spare.commit(100), 'hold');
  assert.equal(spare.commit(1, { isInQuorum: true }), 'send');
  assert.equal(spare.send(PacketType.proposal), 'send');
});

test('nothing waits if the writes are rare, or after a pause', () => {
  assert.equal(follower().commit(1_000, { gapMs: 4 }), 'send');
  const spare = follower();
  assert.equal(spare.commit(1_000), 'hold');
  assert.equal(spare.commit(1, { gapMs: 200 }), 'send');
});

test('nothing waits for a follower that has just forwarded a request', () => {
  const spare = follower();
  assert.equal(spare.commit(100), 'hold');
  spare.forwardRequest();
  assert.equal(spare.send(PacketType.proposal), 'send');
  assert.equal(spare.commit(10), 'send');
});

test('a ping, the answer to a sync and a new configuration leave at once', () => {
  const spare = follower();
  for (const type of [PacketType.ping, PacketType.sync, PacketType.commitAndActivate]) {
    assert.equal(spare.commit(100), 'hold');
    assert.equal(spare.send(type), 'send');
  }
});
