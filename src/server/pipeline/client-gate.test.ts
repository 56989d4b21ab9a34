import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ensemble } from './testing/ensemble.ts';
import { send } from './testing/requests.ts';

test('no session expires while the leader hears from no quorum', () => {
  const ensemble = Ensemble.startServing(3);
  const { leader, followers } = ensemble;
  const client = ensemble.connectClient(leader, { timeoutMs: 4_000 });
  const remote = ensemble.connectClient(followers[0] ?? 0, { timeoutMs: 4_000 });
  // Each pause makes the leader wait for a longer one.
  for (const pauseMs of [700, 2_500, 8_000]) {
    for (const id of followers) ensemble.pause(id);
    for (let pausedMs = 0; pausedMs < pauseMs; pausedMs += 100) {
      client.ping();
      remote.ping();
      ensemble.advance(100);
    }
    for (const id of followers) ensemble.resume(id);
    ensemble.advance(400);
  }
  assert.equal(ensemble.leader, leader);
  const { sessions } = ensemble.member(leader).inspect();
  assert.ok(sessions.has(client.sessionId) && sessions.has(remote.sessionId));
  assert.equal(client.closeReason, undefined);
});

test('a follower that stalls sheds its clients, says why, and returns by itself', () => {
  const ensemble = Ensemble.startServing(3);
  const [follower = 0] = ensemble.followers;
  const client = ensemble.connectClient(follower);
  const status = () => ensemble.member(follower).status();
  for (let stalls = 0; stalls < 4; stalls++) {
    ensemble.pause(follower);
    ensemble.advance(900);
    ensemble.resume(follower);
    ensemble.advance(100);
  }
  assert.equal(status().sickness?.cause, 'slowReplies');
  assert.deepEqual(status().counts.sicknesses, { slowDisk: 0, slowReplies: 1, noContact: 0 });
  assert.match(client.closeReason ?? '', /is sick/);
  const rejected = ensemble.openConnection(follower);
  ensemble.run();
  assert.match(rejected.closeReason ?? '', /is sick/);
  const learners = ensemble.member(ensemble.leader).ensemble().learners ?? [];
  assert.deepEqual(
    learners.filter(({ sick }) => sick).map(({ id }) => id),
    [follower],
  );

  ensemble.until('the follower stays sick', () => status().sickness === undefined, 10_000);
  assert.equal(ensemble.connectClient(follower).closeReason, undefined);
});

test('the requests that wait for a new leader stay within the memory of waiting requests', () => {
  const ensemble = Ensemble.startServing(3, { waitingBytesMax: 100_000 });
  const [follower = 0, other = 0] = ensemble.followers;
  const [modest, greedy] = [ensemble.connectClient(follower), ensemble.connectClient(follower)];
  ensemble.advance(400);
  ensemble.crash(other);
  ensemble.crash(ensemble.leader);
  ensemble.advance(100);
  send.setData(modest, '/', 'x');
  for (let count = 0; count < 5; count++) send.setData(greedy, '/', 'x'.repeat(30_000));
  ensemble.run();
  assert.match(greedy.closeReason ?? '', /too many requests wait until a leader is elected/);
  assert.equal(modest.closeReason, undefined);
});
