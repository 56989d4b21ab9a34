import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HASHES } from '../../../common/digest-hashes.ts';
import { decodeUtf8 } from '../../../common/utf8.ts';
import { changeMembership, readMembership } from '../../config/reconfiguration.ts';
import { writeReconfigRequest, type ReconfigRequest } from '../../../protocol/client/requests.ts';
import { readGetDataResponse } from '../../../protocol/client/responses.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { send } from '../testing/requests.ts';
import type { TestClient } from '../testing/test-client.ts';
import type { ChangeMembership } from '../member-config.ts';

const NO_CHANGE: ReconfigRequest = { joiningServers: null, leavingServers: null, newMembers: null, configVersion: -1 };

function reconfigure(client: TestClient, request: Partial<ReconfigRequest>): number {
  return client.request(OpCode.reconfig, (writer) => writeReconfigRequest(writer, { ...NO_CHANGE, ...request }));
}

const changeWithoutLimits: ChangeMembership = (current, request, version) =>
  changeMembership(current, request, version, { votersMin: 1, allowsMultipleAddresses: false });

const startReconfigurable = (size: number): Ensemble =>
  Ensemble.startServing(size, { changeMembership: changeWithoutLimits, skipAcl: true });

function configurationAt(ensemble: Ensemble, client: TestClient): string {
  const xid = send.getData(client, '/zookeeper/config');
  ensemble.run();
  const reply = client.reply(xid);
  assert.ok(reply);
  return decodeUtf8(readGetDataResponse(reply.body).data ?? new Uint8Array(0));
}

const votersIn = (text: string): number[] => readMembership(text).members.map(({ id }) => id);

test('reconfig fails if reconfiguration is disabled', () => {
  const ensemble = Ensemble.startServing(3);
  const client = ensemble.connectClient(ensemble.leader);
  const xid = reconfigure(client, { leavingServers: '1' });
  ensemble.run();
  assert.equal(client.reply(xid)?.error, ReplyCode.reconfigDisabled);
});

test('the first leader sets the version of the initial configuration', () => {
  const ensemble = startReconfigurable(3);
  for (const id of [1, 2, 3]) {
    const text = configurationAt(ensemble, ensemble.connectClient(id));
    assert.match(text, /^version=100000000$/m);
  }
});

test('removing a follower returns the new configuration, which every member then has', () => {
  const ensemble = startReconfigurable(5);
  const [follower, other] = ensemble.followers;
  assert.ok(follower !== undefined && other !== undefined);
  const client = ensemble.connectClient(other);
  const xid = reconfigure(client, { leavingServers: String(follower), configVersion: 0x100000000 });
  ensemble.run();
  const reply = client.reply(xid);
  assert.equal(reply?.error, ReplyCode.ok);
  const answered = decodeUtf8(readGetDataResponse(reply.body).data ?? new Uint8Array(0));
  assert.equal(votersIn(answered).includes(follower), false);
  assert.equal(readMembership(answered).version, reply.zxid);
  for (const id of ensemble.running) assert.equal(configurationAt(ensemble, ensemble.connectClient(id)), answered);
});

test('after the leader removes itself, another member leads, and the former leader can follow without a vote', () => {
  const ensemble = startReconfigurable(3);
  const { leader, followers } = ensemble;
  const client = ensemble.connectClient(leader);
  const xid = reconfigure(client, { leavingServers: String(leader) });
  ensemble.run();
  assert.equal(client.reply(xid)?.error, ReplyCode.ok);
  ensemble.untilServing();
  assert.ok(followers.includes(ensemble.leader));
  assert.ok(ensemble.followers.includes(leader));
  const next = ensemble.connectClient(ensemble.leader);
  assert.deepEqual(votersIn(configurationAt(ensemble, next)), followers);
  ensemble.crash(leader);
  const write = send.create(next, '/without');
  ensemble.run();
  assert.equal(next.reply(write)?.error, ReplyCode.ok);
});

test('a member that missed a reconfiguration adopts it when it reconnects', () => {
  const ensemble = startReconfigurable(3);
  const [gone, leaving] = ensemble.followers;
  assert.ok(gone !== undefined && leaving !== undefined);
  const client = ensemble.connectClient(ensemble.leader);
  const demotion = `server.${leaving}=server-${leaving}:2888:3888:observer;2181`;
  ensemble.crash(gone);
  const refused = reconfigure(client, { joiningServers: demotion });
  ensemble.run();
  assert.equal(client.reply(refused)?.error, ReplyCode.newConfigNoQuorum);
  const done = reconfigure(client, { leavingServers: String(gone) });
  ensemble.run();
  assert.equal(client.reply(done)?.error, ReplyCode.ok);
  ensemble.start(gone);
  ensemble.untilServing();
  assert.deepEqual(votersIn(configurationAt(ensemble, ensemble.connectClient(gone))).includes(gone), false);
});

test('the leader reports its synchronized learners and their roles; every member reports whether it votes', () => {
  const ensemble = startReconfigurable(4);
  const { leader, followers } = ensemble;
  const [gone, demoted, follower] = followers;
  assert.ok(gone !== undefined && demoted !== undefined && follower !== undefined);
  const client = ensemble.connectClient(leader);
  reconfigure(client, {
    leavingServers: String(gone),
    joiningServers: `server.${demoted}=server-${demoted}:2888:3888:observer;2181`,
  });
  ensemble.untilServing();
  send.create(client, '/behind');
  // The reply to the next PING reports the last transaction of the observer.
  ensemble.advance(4_000);
  const roles = new Map([
    [gone, 'joining'],
    [demoted, 'observer'],
    [follower, 'follower'],
  ] as const);
  assert.deepEqual(ensemble.member(leader).ensemble(), {
    voting: true,
    learners: followers.map((id) => ({ id, role: roles.get(id), lag: 0 })),
  });
  for (const id of followers) {
    assert.deepEqual(ensemble.member(id).ensemble(), { voting: id === follower, learners: undefined });
  }
});

test('a leadership transfer is abandoned if the last follower is removed in the meantime', () => {
  const ensemble = startReconfigurable(2);
  const { leader, followers } = ensemble;
  const client = ensemble.connectClient(leader);
  const xid = reconfigure(client, { leavingServers: String(followers[0]) });
  // The reconfiguration is proposed but not committed, so the follower still counts.
  ensemble.turn();
  ensemble.input(leader, { type: 'transferLeadership' });
  ensemble.run();
  assert.equal(client.reply(xid)?.error, ReplyCode.ok);
  ensemble.untilServing();
  assert.equal(ensemble.leader, leader);
  const next = ensemble.connectClient(leader);
  const write = send.create(next, '/after');
  ensemble.run();
  assert.equal(next.reply(write)?.error, ReplyCode.ok);
});

test('invalid, outdated and concurrent reconfigurations fail', () => {
  const ensemble = startReconfigurable(3);
  const client = ensemble.connectClient(ensemble.leader);
  const requests: readonly (readonly [Partial<ReconfigRequest>, number])[] = [
    [{ leavingServers: '1', configVersion: 7 }, ReplyCode.badVersion],
    [{ joiningServers: 'nonsense' }, ReplyCode.badArguments],
    [{ newMembers: 'server.1=a:1:2:observer;3' }, ReplyCode.badArguments],
    [{ newMembers: 'server.8=a:1:2:participant;3,server.9=b:1:2:participant;3' }, ReplyCode.newConfigNoQuorum],
  ];
  for (const [request, code] of requests) {
    const xid = reconfigure(client, request);
    ensemble.run();
    assert.equal(client.reply(xid)?.error, code, JSON.stringify(request));
  }
  const [first, second] = ensemble.followers;
  const xids = [first, second].map((id) => reconfigure(client, { leavingServers: String(id) }));
  ensemble.run();
  const codes = xids.map((xid) => client.reply(xid)?.error);
  assert.deepEqual(codes, [ReplyCode.ok, ReplyCode.reconfigInProgress]);
});

test("the super user's setData on the configuration triggers watches, but keeps the configuration", () => {
  const ensemble = startReconfigurable(3);
  const client = ensemble.connectClient(ensemble.leader);
  const before = configurationAt(ensemble, client);
  const alien = 'server.7=elsewhere:2888:3888:participant;0.0.0.0:2181\nversion=ffffffffffff';
  send.getData(client, '/zookeeper/config', true);
  const xid = send.setData(client, '/zookeeper/config', alien);
  ensemble.run();
  assert.equal(client.reply(xid)?.error, ReplyCode.ok);
  assert.deepEqual(
    client.events.map(({ path }) => path),
    ['/zookeeper/config'],
  );
  assert.equal(configurationAt(ensemble, client), before);
  const removed = ensemble.followers[0];
  const reconfiguration = reconfigure(client, { leavingServers: String(removed) });
  const afterReconfiguration = send.setData(client, '/zookeeper/config', alien);
  ensemble.run();
  assert.deepEqual(
    [reconfiguration, afterReconfiguration].map((request) => client.reply(request)?.error),
    [ReplyCode.ok, ReplyCode.ok],
  );
  const after = configurationAt(ensemble, client);
  assert.equal(votersIn(after).includes(removed ?? 0), false);
  for (const id of ensemble.running) ensemble.crash(id);
  ensemble.startAll();
  ensemble.untilServing();
  assert.deepEqual(votersIn(configurationAt(ensemble, ensemble.connectClient(ensemble.leader))), votersIn(after));
});

test('on a standalone server, the super user can write the configuration znode, as tests of Curator do', () => {
  const ensemble = Ensemble.startServing(1, { skipAcl: true });
  const client = ensemble.connectClient(1);
  for (const text of ['first', 'second']) {
    send.setData(client, '/zookeeper/config', text);
    assert.equal(configurationAt(ensemble, client), text);
  }
});

test('reconfig needs write permission on the configuration znode', () => {
  const ensemble = Ensemble.startServing(3, {
    changeMembership: changeWithoutLimits,
    digestAuth: { hash: HASHES['SHA-1'], superDigest: 'super:lK75jTNcA+U9vtVEw5vB51mj/w4=' },
  });
  const client = ensemble.connectClient(ensemble.leader);
  const refused = reconfigure(client, { leavingServers: String(ensemble.followers[0]) });
  ensemble.run();
  assert.equal(client.reply(refused)?.error, ReplyCode.noAuth);
  const refusedToo = reconfigure(client, { joiningServers: 'server.300=elsewhere:2888:3888;2181' });
  ensemble.run();
  assert.equal(
    client.reply(refusedToo)?.error,
    ReplyCode.noAuth,
    'permissions are checked before the limits of this server',
  );
  const malformed = reconfigure(client, { joiningServers: 'some thing' });
  ensemble.run();
  assert.equal(client.reply(malformed)?.error, ReplyCode.badArguments, 'the syntax is checked before permissions');
  send.auth(client, 'digest', 'super:secret');
  const done = reconfigure(client, { leavingServers: String(ensemble.followers[0]) });
  ensemble.run();
  assert.equal(client.reply(done)?.error, ReplyCode.ok);
});
