import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readPathResponse } from '../../protocol/client/responses.ts';
import { OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import { Ensemble } from './testing/ensemble.ts';
import { send, statOf } from './testing/requests.ts';

test('a write through a follower is visible on every member, with the same zxid', () => {
  const ensemble = Ensemble.startServing(3);
  const clients = [1, 2, 3].map((id) => ensemble.connectClient(id));
  const [a, b, c] = clients;
  assert.ok(a && b && c);
  const xid = send.create(b, '/a');
  ensemble.run();
  const created = b.reply(xid);
  assert.equal(created?.error, ReplyCode.ok);
  const stats = clients.map((client) => {
    const read = send.exists(client, '/a');
    ensemble.run();
    const reply = client.reply(read);
    assert.ok(reply);
    return statOf(reply);
  });
  assert.ok(stats.every(({ czxid }) => czxid === created.zxid));
});

test('a forwarded request carries the identities of its client', () => {
  const ensemble = Ensemble.startServing(3);
  const [follower] = ensemble.followers;
  assert.ok(follower !== undefined);
  const client = ensemble.connectClient(follower);
  send.auth(client, 'digest', 'ann:secret');
  const xid = send.create(client, '/own', { acl: [{ perms: 31, scheme: 'auth', id: '' }] });
  const other = ensemble.connectClient(ensemble.leader);
  const refused = send.setData(other, '/own', 'x');
  ensemble.run();
  assert.equal(client.reply(xid)?.error, ReplyCode.ok);
  assert.equal(other.reply(refused)?.error, ReplyCode.noAuth);
});

test('a read after a sync through a follower returns every write that was acknowledged before', () => {
  const ensemble = Ensemble.startServing(3);
  const [follower] = ensemble.followers;
  assert.ok(follower !== undefined);
  const writer = ensemble.connectClient(ensemble.leader);
  const reader = ensemble.connectClient(follower);
  const written = send.create(writer, '/new');
  ensemble.run();
  assert.equal(writer.reply(written)?.error, ReplyCode.ok);
  const sync = send.path(reader, OpCode.sync, '/new');
  const read = send.exists(reader, '/new');
  ensemble.run();
  const synced = reader.reply(sync);
  assert.ok(synced);
  assert.equal(readPathResponse(synced.body), '/new');
  assert.equal(reader.reply(read)?.error, ReplyCode.ok);
});

test('a leader that has lost its followers does not complete a sync', () => {
  const ensemble = Ensemble.startServing(3);
  const { leader, followers } = ensemble;
  const client = ensemble.connectClient(leader);
  for (const id of followers) ensemble.crash(id);
  const sync = send.path(client, OpCode.sync, '/');
  ensemble.until('the client is still connected', () => client.closeReason !== undefined);
  assert.equal(client.reply(sync), undefined);
});

test('a restarted follower is synchronized from the log or by a snapshot', () => {
  for (const writes of [3, 700]) {
    const ensemble = Ensemble.startServing(3);
    const [follower] = ensemble.followers;
    assert.ok(follower !== undefined);
    ensemble.crash(follower);
    const client = ensemble.connectClient(ensemble.leader);
    for (let i = 0; i < writes; i++) send.create(client, `/n${i}`);
    ensemble.run();
    ensemble.start(follower);
    ensemble.untilServing();
    const expected = ensemble.member(ensemble.leader).status();
    ensemble.until(
      'the follower lacks transactions',
      () => ensemble.member(follower).status().lastZxid === expected.lastZxid,
    );
    assert.equal(ensemble.member(follower).status().znodes, expected.znodes);
    // The same state is recovered from its own disk.
    ensemble.crash(follower);
    ensemble.start(follower);
    ensemble.untilServing();
    assert.equal(ensemble.member(follower).status().znodes, expected.znodes);
  }
});

test('after a leader crash, acknowledged writes are preserved and new writes succeed', () => {
  const ensemble = Ensemble.startServing(3);
  const killed = ensemble.leader;
  const client = ensemble.connectClient(killed);
  const xid = send.create(client, '/kept');
  ensemble.run();
  assert.equal(client.reply(xid)?.error, ReplyCode.ok);
  ensemble.crash(killed);
  ensemble.untilServing();
  assert.notEqual(ensemble.leader, killed);
  assert.ok(client.connection);
  const again = ensemble.connectClient(ensemble.leader, { session: client.connection });
  const read = send.exists(again, '/kept');
  const write = send.create(again, '/more');
  ensemble.run();
  assert.equal(again.reply(read)?.error, ReplyCode.ok);
  assert.equal(again.reply(write)?.error, ReplyCode.ok);
  ensemble.start(killed);
  ensemble.untilServing();
});

test('the leader lists its learners and which of them are synchronized', () => {
  const ensemble = Ensemble.startServing(3);
  const { leader, followers } = ensemble;
  const counts = (): readonly number[] => {
    const learners = ensemble.member(leader).learners();
    return [learners.length, learners.filter(({ serving }) => serving).length];
  };
  ensemble.until('the followers are not synchronized', () => counts()[1] === 2);
  assert.deepEqual(counts(), [2, 2]);
  ensemble.crash(followers[0] ?? 0);
  ensemble.run();
  assert.deepEqual(counts(), [1, 1]);
});

test('the requests of one step are logged in one batch', () => {
  const ensemble = Ensemble.startServing(1);
  const clients = [1, 2, 3].map(() => ensemble.connectClient(1));
  const appends = ensemble.appended(1).length;
  for (const client of clients) for (let i = 0; i < 10; i++) send.create(client, `/c${client.id}-${i}`);
  const persists = ensemble.countPersists(1, () => ensemble.run());
  assert.equal(ensemble.appended(1).length - appends, 30);
  assert.equal(persists, 1);
});
