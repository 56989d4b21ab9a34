import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReplyCode } from '../../protocol/opcodes.ts';
import { Ensemble } from './testing/ensemble.ts';
import { send } from './testing/requests.ts';

test('a leader without a lease holds the requests of clients, and answers them when a quorum has confirmed it', () => {
  const ensemble = Ensemble.startServing(3);
  const { leader, followers } = ensemble;
  const client = ensemble.connectClient(leader);
  // A first, shorter delay makes the leader wait longer than its lease lasts.
  for (const id of followers) ensemble.pause(id);
  ensemble.advance(700);
  for (const id of followers) ensemble.resume(id);
  ensemble.advance(400);

  for (const id of followers) ensemble.pause(id);
  ensemble.advance(1_200);
  const xid = send.exists(client, '/');
  ensemble.run();
  assert.equal(client.reply(xid), undefined);
  for (const id of followers) ensemble.resume(id);
  ensemble.advance(200);
  assert.equal(client.reply(xid)?.error, ReplyCode.ok);
  assert.equal(client.closeReason, undefined);
});

test('no session expires while the leader has no lease', () => {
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
  assert.deepEqual(status().counts.sicknesses, { slowDisk: 0, slowReplies: 1 });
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
