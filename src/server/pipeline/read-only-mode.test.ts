import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CreateMode, OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import { Ensemble } from './testing/ensemble.ts';
import { send } from './testing/requests.ts';
import { errorOf, replyTo } from './testing/single-member.ts';

const AFTER_MS = 3000;
const READ_ONLY = { readOnly: true };

/** Returns an ensemble whose member 1 has the znode `/a` and is read-only, because the others have crashed. */
function startReadOnly(): Ensemble {
  const ensemble = Ensemble.startServing(3, { readOnlyAfterMs: AFTER_MS });
  const client = ensemble.connectClient(1);
  assert.equal(errorOf(ensemble, client, send.create(client, '/a')), ReplyCode.ok);
  for (const id of [2, 3]) ensemble.crash(id);
  ensemble.until('member 1 is not read-only', () => ensemble.member(1).status().isReadOnly);
  assert.ok(client.closeReason);
  return ensemble;
}

test('a member without a quorum answers the reads of clients that accept a read-only server, and rejects their writes', () => {
  const ensemble = startReadOnly();
  const before = ensemble.member(1).status();
  const client = ensemble.connectClient(1, READ_ONLY);
  assert.equal(client.connection?.readOnly, true);
  const results = {
    read: send.exists(client, '/a'),
    create: send.create(client, '/b'),
    createInMulti: send.multi(client, [{ type: OpCode.delete, path: '/a', version: -1 }]),
    delete: send.delete(client, '/a'),
    sync: send.path(client, OpCode.sync, '/a'),
    readAfterwards: send.exists(client, '/a'),
  };
  assert.deepEqual(
    Object.fromEntries(Object.entries(results).map(([name, xid]) => [name, errorOf(ensemble, client, xid)])),
    {
      read: ReplyCode.ok,
      create: ReplyCode.notReadOnly,
      createInMulti: ReplyCode.notReadOnly,
      delete: ReplyCode.notReadOnly,
      sync: ReplyCode.notReadOnly,
      readAfterwards: ReplyCode.ok,
    },
  );
  assert.equal(replyTo(ensemble, client, client.request(OpCode.closeSession)).error, ReplyCode.ok);
  assert.match(client.closeReason ?? '', /closed its session/);
  const after = ensemble.member(1).status();
  assert.deepEqual([after.lastZxid, after.sessions], [before.lastZxid, before.sessions]);
});

test('a read-only member rejects clients that do not accept it, and those with a session of the ensemble', () => {
  const ensemble = Ensemble.startServing(3, { readOnlyAfterMs: AFTER_MS });
  const session = ensemble.connectClient(1, READ_ONLY).connection;
  assert.ok(session);
  assert.equal(session.readOnly, false);
  for (const id of [2, 3]) ensemble.crash(id);
  ensemble.until('member 1 is not read-only', () => ensemble.member(1).status().isReadOnly);
  for (const options of [{}, { session, readOnly: true }]) {
    const client = ensemble.openConnection(1);
    client.connect(options);
    ensemble.run();
    assert.equal(client.connection, undefined, 'the session must not appear to be expired');
    assert.match(client.closeReason ?? '', /has no quorum/);
  }
});

test('a read-only member reports local sessions as expired, unless they were upgraded', () => {
  const ensemble = Ensemble.startServing(3, { readOnlyAfterMs: AFTER_MS, localSessions: { canUpgrade: true } });
  const local = [1, 2].map((id) => ensemble.connectClient(id, READ_ONLY));
  const upgraded = ensemble.connectClient(1, READ_ONLY);
  assert.equal(errorOf(ensemble, upgraded, send.create(upgraded, '/e', { flags: CreateMode.ephemeral })), ReplyCode.ok);
  for (const id of [2, 3]) ensemble.crash(id);
  ensemble.until('member 1 is not read-only', () => ensemble.member(1).status().isReadOnly);
  const repliedSessionIds = [...local, upgraded].map(({ connection: session }) => {
    assert.ok(session);
    const client = ensemble.openConnection(1);
    client.connect({ session, readOnly: true });
    ensemble.run();
    return client.connection?.sessionId;
  });
  assert.deepEqual(repliedSessionIds, [0n, 0n, undefined]);
});

test('a quorum ends read-only mode: the clients are disconnected, and their sessions are replaced by normal ones', () => {
  const ensemble = startReadOnly();
  const client = ensemble.connectClient(1, READ_ONLY);
  const session = client.connection;
  assert.ok(session);
  const reconnected = ensemble.connectClient(1, { session, readOnly: true });
  assert.equal(reconnected.sessionId, session.sessionId, 'the session continues while the server is read-only');
  ensemble.start(2);
  ensemble.untilServing();
  assert.match(reconnected.closeReason ?? '', /no longer read-only/);
  assert.equal(ensemble.member(1).status().isReadOnly, false);
  const expired = ensemble.openConnection(1);
  expired.connect({ session, readOnly: true });
  ensemble.run();
  assert.deepEqual([expired.connection?.sessionId, expired.connection?.timeoutMs], [0n, 0]);
  const normal = ensemble.connectClient(1, READ_ONLY);
  assert.equal(normal.connection?.readOnly, false);
  assert.notEqual(normal.sessionId, session.sessionId);
  assert.equal(errorOf(ensemble, normal, send.create(normal, '/b')), ReplyCode.ok);
});

test('a client that has read a write which the ensemble then discards is served again', () => {
  const ensemble = Ensemble.startServing(3, { readOnlyAfterMs: AFTER_MS });
  const { leader, followers } = ensemble;
  const writer = ensemble.connectClient(leader);
  for (const id of followers) ensemble.crash(id);
  send.create(writer, '/discarded');
  ensemble.until('the leader is not read-only', () => ensemble.member(leader).status().isReadOnly);
  const reader = ensemble.connectClient(leader, READ_ONLY);
  const { error, zxid } = replyTo(ensemble, reader, send.exists(reader, '/discarded'));
  assert.equal(error, ReplyCode.ok);
  ensemble.crash(leader);
  for (const id of followers) ensemble.start(id);
  ensemble.untilServing();
  assert.ok(ensemble.member(ensemble.leader).status().lastZxid < zxid);
  const again = ensemble.connectClient(ensemble.leader, { readOnly: true, lastZxidSeen: zxid });
  assert.equal(errorOf(ensemble, again, send.exists(again, '/discarded')), ReplyCode.noNode);
});

test('a member becomes read-only only if it is enabled, after the configured time, and with data', () => {
  const ensemble = Ensemble.startServing(3, { readOnlyAfterMs: AFTER_MS });
  ensemble.connectClient(1);
  for (const id of [2, 3]) ensemble.crash(id);
  ensemble.until('member 1 still has a role', () => ensemble.member(1).status().role.state === 'looking');
  ensemble.advance(AFTER_MS - 200);
  assert.equal(ensemble.member(1).status().isReadOnly, false);
  ensemble.advance(200);
  assert.equal(ensemble.member(1).status().isReadOnly, true);

  const disabled = Ensemble.startServing(3);
  disabled.connectClient(1);
  for (const id of [2, 3]) disabled.crash(id);
  const empty = new Ensemble(3, { readOnlyAfterMs: AFTER_MS });
  empty.start(1);
  for (const other of [disabled, empty]) {
    other.advance(60_000);
    assert.equal(other.member(1).status().isReadOnly, false);
  }
});

test('a member of an ensemble without any transaction becomes read-only, also after a restart', () => {
  const ensemble = Ensemble.startServing(3, { readOnlyAfterMs: AFTER_MS });
  for (const id of [2, 3]) ensemble.crash(id);
  ensemble.until('member 1 is not read-only', () => ensemble.member(1).status().isReadOnly);
  assert.equal(ensemble.member(1).status().lastZxid, 0);
  ensemble.crash(1);
  ensemble.start(1);
  ensemble.until('member 1 is not read-only again', () => ensemble.member(1).status().isReadOnly);
});
