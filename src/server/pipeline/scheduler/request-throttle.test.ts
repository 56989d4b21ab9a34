import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReplyCode } from '../../../protocol/opcodes.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { send } from '../testing/requests.ts';
import { startSingleMember } from '../testing/single-member.ts';
import type { RequestThrottleConfig } from '../throttle-config.ts';

const TWO_AT_ONCE: RequestThrottleConfig = {
  outstandingMax: 2,
  stallTimeMs: 100,
  dropsDisconnected: true,
  dropsOverdue: false,
  waitMaxMs: Infinity,
};

/** An ensemble in which clients of a follower wait for a leader that does not respond. */
function startWithSuspendedLeader(config: Partial<RequestThrottleConfig> = {}) {
  const ensemble = Ensemble.startServing(3, { requestThrottle: { ...TWO_AT_ONCE, ...config } });
  const [server = 0] = ensemble.followers;
  const { leader } = ensemble;
  const client = ensemble.connectClient(server, { timeoutMs: 4000 });
  const other = ensemble.connectClient(server);
  ensemble.pause(leader);
  return { ensemble, server, client, other, resume: () => (ensemble.resume(leader), ensemble.run()) };
}

test('at most as many writes are outstanding as the limit allows, and all are answered in order', () => {
  const { ensemble, server, client, other, resume } = startWithSuspendedLeader();
  const writes = [client, other, client, other, client].map((from, i) => ({ from, xid: send.create(from, `/n${i}`) }));
  const read = send.exists(client, '/n4');
  ensemble.run();
  assert.equal(ensemble.member(server).status().outstandingRequests, 2);
  resume();
  for (const { from, xid } of writes) assert.equal(from.reply(xid)?.error, ReplyCode.ok);
  assert.equal(client.reply(read)?.error, ReplyCode.ok);
  assert.deepEqual(
    client.replies.map(({ xid }) => xid),
    [1, 2, 3, 4],
  );
  assert.equal(ensemble.member(server).status().counts.requestsDelayed, 3);
  assert.equal(ensemble.logs.filter(({ fields }) => fields['key'] === 'requestThrottleLimit').length, 1);
});

test('reads and heartbeats of clients without a write are answered while the limit is reached', () => {
  const { ensemble, client, other } = startWithSuspendedLeader();
  for (let i = 0; i < 4; i++) send.create(client, `/n${i}`);
  const read = send.exists(other, '/');
  other.ping();
  ensemble.run();
  assert.equal(other.reply(read)?.error, ReplyCode.ok);
  assert.equal(other.replies.length, 2);
});

test('a client that waits for its turn lives on with the pings behind its request', () => {
  const { ensemble, client, other } = startWithSuspendedLeader();
  send.create(other, '/n0');
  send.create(other, '/n1');
  send.create(client, '/n2');
  ensemble.run();
  ensemble.advanceWithPings(7000, client);
  assert.equal(client.closeReason, undefined);
});

test('a request that waited longer than throttledOpWaitTime fails with ThrottledOp and is not executed', () => {
  const { ensemble, client, resume } = startWithSuspendedLeader({ waitMaxMs: 500 });
  const early = [send.create(client, '/n0'), send.create(client, '/n1')];
  const late = send.create(client, '/late');
  ensemble.advance(501);
  resume();
  const after = send.exists(client, '/late');
  ensemble.run();
  assert.deepEqual(
    client.replies.map(({ xid, error }) => [xid, error]),
    [...early.map((xid) => [xid, ReplyCode.ok]), [late, ReplyCode.throttledOp], [after, ReplyCode.noNode]],
  );
});

test('the waiting requests of a disconnected client are dropped, unless requestStaleConnectionCheck is off', () => {
  for (const dropsDisconnected of [true, false]) {
    const { ensemble, server, client, other, resume } = startWithSuspendedLeader({ dropsDisconnected });
    for (let i = 0; i < 5; i++) send.create(client, `/n${i}`);
    ensemble.run();
    client.disconnect();
    resume();
    const last = send.exists(other, '/n4');
    ensemble.run();
    assert.equal(other.reply(last)?.error, dropsDisconnected ? ReplyCode.noNode : ReplyCode.ok);
    assert.equal(ensemble.member(server).status().clients, 1);
    assert.equal(ensemble.member(server).status().outstandingRequests, 0);
  }
});

test('with requestStaleLatencyCheck a client is disconnected when a request waits longer than its session timeout', () => {
  const { ensemble, server, client, other } = startWithSuspendedLeader({ dropsOverdue: true });
  send.create(other, '/n0');
  send.create(other, '/n1');
  send.create(client, '/n2');
  ensemble.run();
  ensemble.advance(4000);
  assert.equal(client.closeReason, undefined);
  ensemble.advance(200);
  assert.match(client.closeReason ?? '', /session timeout/);
  assert.equal(other.closeReason, undefined);
  assert.equal(ensemble.member(server).status().counts.requestsDropped, 1);
});

test('a request that exceeds largeRequestMaxBytes closes its connection; small ones and later ones are accepted', () => {
  const { ensemble, client } = startSingleMember({ largeRequests: { thresholdBytes: 1000, totalBytesMax: 2500 } });
  const other = ensemble.connectClient(1);
  const data = new Uint8Array(1000);
  const accepted = [send.create(client, '/a', { data }), send.create(client, '/b', { data })];
  const small = send.create(client, '/c');
  send.create(other, '/d', { data });
  ensemble.run();
  for (const xid of [...accepted, small]) assert.equal(client.reply(xid)?.error, ReplyCode.ok);
  assert.match(other.closeReason ?? '', /largeRequestMaxBytes/);
  const later = send.create(client, '/d', { data });
  ensemble.run();
  assert.equal(client.reply(later)?.error, ReplyCode.ok);
});
