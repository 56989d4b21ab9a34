import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReplyCode } from '../../protocol/opcodes.ts';
import { Ensemble } from './testing/ensemble.ts';
import { send } from './testing/requests.ts';

test('on stop, a leader completes outstanding requests and stays until a new leader is established', () => {
  const ensemble = Ensemble.startServing(3);
  const { leader, followers } = ensemble;
  const [follower] = followers;
  assert.ok(follower !== undefined);
  const client = ensemble.connectClient(leader);
  const other = ensemble.connectClient(follower);
  const first = send.create(client, '/first');
  ensemble.input(leader, { type: 'stop' });
  const refused = send.create(client, '/refused');
  const forwarded = send.create(other, '/forwarded');
  ensemble.advance(500);
  assert.equal(client.reply(first)?.error, ReplyCode.ok);
  assert.equal(client.reply(refused), undefined);
  assert.ok(client.closeReason !== undefined);
  assert.ok(!ensemble.running.includes(leader), 'the leader is still running');
  assert.equal(
    ensemble.leader,
    Math.max(...followers),
    'the follower with the highest id among those with all transactions',
  );
  const reader = ensemble.connectClient(ensemble.leader);
  const read = send.exists(reader, '/first');
  const unanswered = send.exists(reader, '/forwarded');
  ensemble.run();
  assert.equal(reader.reply(read)?.error, ReplyCode.ok);
  // The forwarded request was either committed and answered, or the connection was closed without a reply.
  const isDone = reader.reply(unanswered)?.error === ReplyCode.ok;
  assert.equal(other.reply(forwarded)?.error, isDone ? ReplyCode.ok : undefined);
});

test('on stop, a leader without followers stops immediately', () => {
  const ensemble = Ensemble.startServing(1);
  ensemble.input(1, { type: 'stop' });
  ensemble.run();
  assert.deepEqual(ensemble.running, []);
});

test('on stop, a leader does not transfer its leadership to followers that have no quorum without it', () => {
  const ensemble = Ensemble.startServing(3);
  const { leader, followers } = ensemble;
  const [crashed = 0, remaining = 0] = followers;
  ensemble.crash(crashed);
  ensemble.run();
  ensemble.input(leader, { type: 'stop' });
  ensemble.until('the leader is still running', () => !ensemble.running.includes(leader));
  assert.equal(ensemble.member(remaining).status().role.state, 'looking');
});

test('on stop, a follower completes outstanding requests and then closes its clients', () => {
  const ensemble = Ensemble.startServing(3);
  const [follower] = ensemble.followers;
  assert.ok(follower !== undefined);
  const client = ensemble.connectClient(follower);
  const xid = send.create(client, '/last');
  ensemble.input(follower, { type: 'stop' });
  ensemble.run();
  assert.equal(client.reply(xid)?.error, ReplyCode.ok);
  assert.match(client.closeReason ?? '', /stopping/);
});

test('after a leadership transfer, the former leader follows; without followers, it keeps leading', () => {
  const ensemble = Ensemble.startServing(3);
  const { leader, followers } = ensemble;
  const client = ensemble.connectClient(followers[0] ?? 0);
  const write = send.create(client, '/before');
  ensemble.run();
  assert.equal(client.reply(write)?.error, ReplyCode.ok);
  ensemble.input(leader, { type: 'transferLeadership' });
  ensemble.run();
  ensemble.untilServing();
  assert.notEqual(ensemble.leader, leader);
  assert.ok(ensemble.followers.includes(leader));

  const alone = Ensemble.startServing(1);
  alone.input(1, { type: 'transferLeadership' });
  const other = alone.connectClient(1);
  const done = send.create(other, '/still');
  alone.run();
  assert.equal(other.reply(done)?.error, ReplyCode.ok);
});
