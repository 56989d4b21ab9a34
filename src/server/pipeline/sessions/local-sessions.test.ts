import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CreateMode, OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { OPEN_ACL, send } from '../testing/requests.ts';
import { errorOf } from '../testing/single-member.ts';

const EPHEMERAL = { flags: CreateMode.ephemeral };
const TIMEOUT_MS = 10_000;

function start(canUpgrade = true): Ensemble {
  return Ensemble.startServing(3, { localSessions: { canUpgrade } });
}

/** The ids of a leader and a follower. */
function members(ensemble: Ensemble): readonly number[] {
  return [ensemble.leader, ensemble.followers[0] ?? 0];
}

test('opening and closing a local session needs no transaction, and its client can write', () => {
  const ensemble = start();
  const first = ensemble.connectClient(ensemble.leader);
  assert.equal(errorOf(ensemble, first, send.create(first, '/first')), ReplyCode.ok);
  for (const id of members(ensemble)) {
    const { lastZxid } = ensemble.member(id).status();
    const client = ensemble.connectClient(id);
    assert.equal(ensemble.member(id).status().lastZxid, lastZxid);
    assert.equal(errorOf(ensemble, client, send.create(client, `/n${id}`)), ReplyCode.ok);
    assert.equal(errorOf(ensemble, client, send.path(client, OpCode.sync, '/')), ReplyCode.ok);
    const count = ensemble.member(id).inspect().localSessionCount();
    const close = client.request(OpCode.closeSession);
    assert.equal(errorOf(ensemble, client, close), ReplyCode.ok);
    assert.equal(ensemble.member(id).inspect().localSessionCount(), count - 1);
    assert.equal(ensemble.member(id).status().lastZxid, lastZxid + 1);
    assert.equal(ensemble.member(id).status().sessions, 0);
    const again = ensemble.openConnection(id);
    assert.ok(client.connection);
    again.connect({ session: client.connection });
    ensemble.run();
    assert.equal(again.sessionId, 0n, 'the session is closed');
  }
});

test('a session becomes one of the ensemble when it creates an ephemeral znode, also in a multi', () => {
  const ensemble = start();
  const [leader = 0, follower = 0] = members(ensemble);
  for (const id of [leader, follower]) {
    const single = ensemble.connectClient(id);
    const multi = ensemble.connectClient(id);
    const created = [
      errorOf(ensemble, single, send.create(single, `/single${id}`, EPHEMERAL)),
      errorOf(
        ensemble,
        multi,
        send.multi(multi, [
          { type: OpCode.create, path: `/a${id}`, data: null, acl: OPEN_ACL, flags: 0 },
          { type: OpCode.create, path: `/multi${id}`, data: null, acl: OPEN_ACL, flags: CreateMode.ephemeral },
        ]),
      ),
    ];
    assert.deepEqual(created, [ReplyCode.ok, ReplyCode.ok]);
    const { sessions } = ensemble.member(follower).inspect();
    assert.deepEqual([sessions.get(single.sessionId), sessions.get(multi.sessionId)], [TIMEOUT_MS, TIMEOUT_MS]);
    // Its heartbeats now keep it alive on the leader.
    for (let seconds = 0; seconds < 30; seconds += 3) {
      single.ping();
      ensemble.advance(3000);
    }
    assert.equal(errorOf(ensemble, single, send.exists(single, `/single${id}`)), ReplyCode.ok);
    assert.equal(errorOf(ensemble, single, send.exists(single, `/multi${id}`)), ReplyCode.noNode);
    assert.ok(single.connection);
    const moved = ensemble.connectClient(id === leader ? follower : leader, { session: single.connection });
    assert.equal(moved.sessionId, single.sessionId, 'it can move to another member');
    assert.equal(errorOf(ensemble, moved, moved.request(OpCode.closeSession)), ReplyCode.ok);
    const reader = ensemble.connectClient(id);
    assert.equal(errorOf(ensemble, reader, send.exists(reader, `/single${id}`)), ReplyCode.noNode);
  }
});

test('without upgrades, a local session cannot create ephemeral znodes', () => {
  const ensemble = start(false);
  for (const id of members(ensemble)) {
    const client = ensemble.connectClient(id);
    const create = send.create(client, '/e', EPHEMERAL);
    const read = send.exists(client, '/e');
    assert.equal(errorOf(ensemble, client, create), ReplyCode.ephemeralOnLocalSession);
    assert.equal(errorOf(ensemble, client, read), ReplyCode.noNode);
  }
});

test('a local session continues on its member until its timeout, also after an election, and expires on others', () => {
  const ensemble = start();
  const [leader = 0, follower = 0] = members(ensemble);
  const session = ensemble.connectClient(follower).connection;
  assert.ok(session);
  const elsewhere = ensemble.openConnection(leader);
  elsewhere.connect({ session });
  ensemble.run();
  assert.deepEqual([elsewhere.connection?.sessionId, elsewhere.connection?.timeoutMs], [0n, 0]);

  ensemble.crash(leader);
  ensemble.untilServing();
  const again = ensemble.connectClient(follower, { session });
  assert.equal(again.sessionId, session.sessionId);
  again.disconnect();
  ensemble.advance(2 * TIMEOUT_MS);
  const late = ensemble.openConnection(follower);
  late.connect({ session });
  ensemble.run();
  assert.equal(late.connection?.sessionId, 0n);
});
