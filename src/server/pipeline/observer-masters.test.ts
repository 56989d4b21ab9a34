import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServerId } from '../../common/types.ts';
import { OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import { PacketType } from '../../protocol/quorum/messages.ts';
import { SESSION_MOVED } from './clients/request-order.ts';
import { Ensemble } from './testing/ensemble.ts';
import { send } from './testing/requests.ts';
import { errorOf } from './testing/single-member.ts';

/** Voters 1 to 3, observers 4 to 6. */
function start(): Ensemble {
  return Ensemble.startServing(6, { observers: 3, hasObserverMasters: true });
}

function masterOf(ensemble: Ensemble, observer: ServerId): ServerId {
  const { role } = ensemble.member(observer).status();
  assert.ok(role.state === 'observing' && role.serving);
  return role.observerMaster ?? role.leader;
}

test('observers spread over the followers, and the leader replicates only to those', () => {
  const ensemble = start();
  assert.deepEqual(new Set([4, 5, 6].map((id) => masterOf(ensemble, id))), new Set(ensemble.followers));
  assert.equal(ensemble.member(ensemble.leader).learners().length, 2);
  const client = ensemble.connectClient(4);
  assert.equal(errorOf(ensemble, client, send.create(client, '/a')), ReplyCode.ok);
  const reader = ensemble.connectClient(5);
  assert.equal(errorOf(ensemble, reader, send.exists(reader, '/a')), ReplyCode.ok);
});

test('a master returns each answer to a sync to the server that asked', () => {
  const ensemble = start();
  const clients = ensemble.running.map((id) => ensemble.connectClient(id));
  const syncs = clients.map((client) => ({ client, xid: send.path(client, OpCode.sync, '/') }));
  for (const { client, xid } of syncs) assert.equal(errorOf(ensemble, client, xid), ReplyCode.ok);
});

test('heartbeats reach the leader through the master, and a silent session expires', () => {
  const ensemble = start();
  const active = ensemble.connectClient(4, { timeoutMs: 4000 });
  ensemble.connectClient(4, { timeoutMs: 4000 });
  for (let ping = 0; ping < 20; ping++) {
    ensemble.advance(1333);
    active.ping();
  }
  assert.deepEqual([...ensemble.member(ensemble.leader).inspect().sessions.keys()], [active.sessionId]);
});

test('a local session expires if a master that its observer has left may still forward one of its writes', () => {
  const config = { observers: 1, hasObserverMasters: true, localSessions: { canUpgrade: true } };
  const ensemble = Ensemble.startServing(4, config);
  const [writer, reader] = [1, 2].map(() => ensemble.connectClient(4, { timeoutMs: 30_000 }));
  assert.ok(writer?.connection && reader?.connection);
  const master = masterOf(ensemble, 4);
  ensemble.pause(master);
  send.create(writer, '/late');
  ensemble.until('the observer has another master', () => {
    const { role } = ensemble.member(4).status();
    return role.state === 'observing' && role.serving && role.observerMaster !== master;
  });
  const session = writer.connection;
  assert.throws(() => ensemble.connectClient(4, { session }), /has expired/);
  assert.equal(ensemble.connectClient(4, { session: reader.connection }).sessionId, reader.sessionId);
});

test('a local session on a follower outlasts a new connection to the leader', () => {
  const ensemble = Ensemble.startServing(3, { hasObserverMasters: true, localSessions: { canUpgrade: true } });
  const [follower = 0] = ensemble.followers;
  const client = ensemble.connectClient(follower, { timeoutMs: 30_000 });
  assert.ok(client.connection);
  ensemble.pause(ensemble.leader);
  send.create(client, '/unanswered');
  ensemble.run();
  ensemble.input(follower, { type: 'leaderClosed', reason: 'reset' });
  for (const id of ensemble.running) ensemble.resume(id);
  ensemble.advance(2000);
  assert.equal(ensemble.connectClient(follower, { session: client.connection }).sessionId, client.sessionId);
});

test('a late write is rejected after its session has moved from an observer to its master', () => {
  const ensemble = start();
  const former = ensemble.connectClient(4);
  assert.ok(former.connection);
  const moved = ensemble.connectClient(masterOf(ensemble, 4), { session: former.connection });
  send.create(former, '/late');
  ensemble.run();
  assert.equal(former.closeReason, SESSION_MOVED.text);
  assert.equal(errorOf(ensemble, moved, send.create(moved, '/late')), ReplyCode.ok);
});

test('an observer whose master fails continues with another one, and keeps its sessions', () => {
  for (const fail of ['crash', 'pause'] as const) {
    const ensemble = start();
    const { connection } = ensemble.connectClient(4, { timeoutMs: 40_000 });
    assert.ok(connection);
    const failed = masterOf(ensemble, 4);
    ensemble[fail](failed);
    ensemble.advance(11_000);
    assert.equal(
      masterOf(ensemble, 4),
      ensemble.followers.find((id) => id !== failed),
    );
    assert.equal(ensemble.connectClient(4, { session: connection }).sessionId, connection.sessionId);
  }
});

test('without a follower, an observer connects to the leader', () => {
  assert.equal(masterOf(Ensemble.startServing(2, { observers: 1, hasObserverMasters: true }), 2), 1);
});

test('a malformed packet disconnects the observer, and not its master', () => {
  for (const type of [PacketType.request, PacketType.revalidate, PacketType.ping]) {
    const ensemble = start();
    const [onObserver, onMaster] = [ensemble.connectClient(4), ensemble.connectClient(masterOf(ensemble, 4))];
    ensemble.inputFromLearner(4, { type, zxid: -1, data: new Uint8Array(3), authinfo: null });
    ensemble.untilServing();
    assert.notEqual(onObserver.closeReason, undefined);
    assert.equal(onMaster.closeReason, undefined);
  }
});
