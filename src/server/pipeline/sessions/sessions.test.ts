import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CreateMode, EventType, OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { send } from '../testing/requests.ts';
import { errorOf, startSingleMember } from '../testing/single-member.ts';

test('a new session gets a unique id and a timeout within the limits', () => {
  const ensemble = Ensemble.startServing(1);
  const short = ensemble.connectClient(1, { timeoutMs: 1 });
  const long = ensemble.connectClient(1, { timeoutMs: 1_000_000 });
  assert.equal(short.connection?.timeoutMs, 4000);
  assert.equal(long.connection?.timeoutMs, 40_000);
  assert.notEqual(short.sessionId, long.sessionId);
  assert.equal(short.sessionId >> 56n, 1n);
});

test('the connect response contains the readOnly field if the request did', () => {
  const ensemble = Ensemble.startServing(1);
  assert.equal(ensemble.connectClient(1, { readOnly: true }).connection?.readOnly, false);
});

test('a client that has seen a newer zxid than this server is disconnected', () => {
  const ensemble = Ensemble.startServing(1);
  const client = ensemble.openConnection(1);
  client.connect({ lastZxidSeen: 2 ** 40 });
  ensemble.run();
  assert.match(client.closeReason ?? '', /seen zxid/);
  assert.equal(client.connection, undefined);
});

test('a wrong password or an unknown session gets session id 0, and the connection is closed', () => {
  const ensemble = Ensemble.startServing(1);
  const session = ensemble.connectClient(1).connection;
  assert.ok(session);
  const wrong = { ...session, password: new Uint8Array(16) };
  for (const refused of [wrong, { ...session, sessionId: 77n }]) {
    const client = ensemble.openConnection(1);
    client.connect({ session: refused });
    ensemble.run();
    assert.deepEqual([client.connection?.sessionId, client.connection?.timeoutMs], [0n, 0]);
    assert.deepEqual(client.connection?.password, new Uint8Array(16));
    assert.ok(client.closeReason);
  }
});

test('a reconnected session keeps its ephemerals, and its former connection is closed', () => {
  const ensemble = Ensemble.startServing(3);
  for (const id of [ensemble.leader, ...ensemble.followers]) {
    const client = ensemble.connectClient(id);
    send.create(client, `/e${id}`, { flags: CreateMode.ephemeral });
    ensemble.run();
    assert.ok(client.connection);
    const again = ensemble.connectClient(id, { session: client.connection });
    assert.equal(again.sessionId, client.sessionId);
    assert.match(client.closeReason ?? '', /reconnected/);
    const xid = send.exists(again, `/e${id}`);
    ensemble.run();
    assert.equal(again.reply(xid)?.error, ReplyCode.ok);
  }
});

test('after a session has moved to another server, its old connection cannot write and is closed', () => {
  const ensemble = Ensemble.startServing(3);
  const [first, second] = ensemble.followers;
  assert.ok(first !== undefined && second !== undefined);
  for (const [from, to] of [
    [first, second],
    [ensemble.leader, first],
    [first, ensemble.leader],
  ] as const) {
    const stale = ensemble.connectClient(from);
    assert.ok(stale.connection);
    const moved = ensemble.connectClient(to, { session: stale.connection });
    const write = send.create(stale, '/stale');
    ensemble.run();
    assert.equal(stale.reply(write), undefined);
    assert.match(stale.closeReason ?? '', /moved|ending/);
    const check = send.exists(moved, '/stale');
    ensemble.run();
    assert.equal(moved.reply(check)?.error, ReplyCode.noNode);
  }
});

test('heartbeats to the leader or a follower keep a session alive; without them it expires on every member', () => {
  const ensemble = Ensemble.startServing(3);
  const [follower] = ensemble.followers;
  assert.ok(follower !== undefined);
  const watcher = ensemble.connectClient(ensemble.leader, { timeoutMs: 40_000 });
  const clients = [ensemble.connectClient(ensemble.leader), ensemble.connectClient(follower)];
  clients.forEach((client, i) => send.create(client, `/e${i}`, { flags: CreateMode.ephemeral }));
  ensemble.run();
  for (let i = 0; i < 20; i++) {
    ensemble.advance(3000);
    for (const client of [...clients, watcher]) client.ping();
  }
  ensemble.run();
  assert.deepEqual(
    clients.map(({ closeReason }) => closeReason),
    [undefined, undefined],
  );
  for (const path of ['/e0', '/e1']) send.exists(watcher, path, true);
  ensemble.advance(20_000);
  watcher.ping();
  ensemble.run();
  assert.deepEqual(watcher.events.map(({ type, path }) => `${type} ${path}`).toSorted(), [
    `${EventType.nodeDeleted} /e0`,
    `${EventType.nodeDeleted} /e1`,
  ]);
  assert.ok(clients.every(({ closeReason }) => closeReason !== undefined));
  for (const id of [1, 2, 3]) assert.equal(ensemble.member(id).status().sessions, 1);
});

test('a leader that was suspended waits for heartbeats, including those at followers, before it expires sessions', () => {
  // As beside Apache ZooKeeper, where followers wait for their leader until syncLimit.
  const ensemble = Ensemble.startServing(3, { detectsSickMembers: false });
  const [follower] = ensemble.followers;
  assert.ok(follower !== undefined);
  const alive = ensemble.connectClient(follower, { timeoutMs: 4000 });
  const gone = ensemble.connectClient(follower, { timeoutMs: 4000 });
  ensemble.advance(1000);
  const { leader } = ensemble;
  // The leader is suspended for longer than the session timeout.
  ensemble.pause(leader);
  for (let i = 0; i < 4; i++) {
    ensemble.advance(1500);
    alive.ping();
  }
  // The leader resumes, and runs a few steps before the replies to its PING arrive.
  ensemble.pause(follower);
  ensemble.resume(leader);
  for (let turns = 0; turns < 3; turns++) {
    ensemble.input(leader, { type: 'tick' });
    ensemble.run();
  }
  ensemble.resume(follower);
  ensemble.advance(500);
  alive.ping();
  ensemble.advance(500);
  assert.equal(ensemble.leader, leader);
  assert.equal(alive.closeReason, undefined);
  assert.ok(ensemble.member(leader).inspect().sessions.has(alive.sessionId), 'the session with heartbeats is alive');
  ensemble.advance(8000);
  assert.equal(
    ensemble.member(leader).inspect().sessions.has(gone.sessionId),
    false,
    'the session without heartbeats expires',
  );
});

test('a session with heartbeats survives a suspended leader, which is replaced unless all members are suspended', () => {
  for (const suspended of ['leader', 'all']) {
    const ensemble = Ensemble.startServing(3);
    const { leader, followers } = ensemble;
    const [follower = 0] = followers;
    const alive = ensemble.connectClient(follower, { timeoutMs: 4000 });
    const gone = ensemble.connectClient(follower, { timeoutMs: 4000 });
    const pingFor = (seconds: number): void => {
      for (let second = 0; second < seconds; second++) {
        alive.ping();
        ensemble.advance(1000);
      }
    };
    pingFor(1);
    const paused = suspended === 'all' ? [leader, ...followers] : [leader];
    for (const id of paused) ensemble.pause(id);
    pingFor(6);
    for (const id of paused) {
      ensemble.resume(id);
      ensemble.input(id, { type: 'tick' });
    }
    pingFor(9);
    assert.equal(ensemble.leader === leader, suspended === 'all');
    assert.equal(alive.closeReason, undefined, suspended);
    const { sessions } = ensemble.member(ensemble.leader).inspect();
    assert.deepEqual([sessions.has(alive.sessionId), sessions.has(gone.sessionId)], [true, false], suspended);
  }
});

test('a session does not expire while its client waits because it has its share of the outstanding requests', () => {
  for (const at of ['leader', 'follower'] as const) {
    const ensemble = Ensemble.startServing(5, { outstandingRequestsMax: 4 });
    const [follower = 0] = ensemble.followers;
    const server = at === 'leader' ? ensemble.leader : follower;
    const idle = ensemble.connectClient(server, { timeoutMs: 4000 });
    const busy = ensemble.connectClient(server, { timeoutMs: 4000 });
    const resumeDisks = ensemble.stallDisks();
    const xids = Array.from({ length: 50 }, (_, i) => send.create(busy, `/n${i}`));
    ensemble.run();
    assert.deepEqual([ensemble.isReadPaused(server, busy), ensemble.isReadPaused(server, idle)], [true, false]);
    ensemble.advanceWithPings(9000, busy);
    assert.match(idle.closeReason ?? '', /expired|sent nothing/, 'a silent client that is read from is closed');
    resumeDisks();
    assert.equal(errorOf(ensemble, busy, xids.at(-1) ?? 0), ReplyCode.ok, at);
    assert.equal(ensemble.isReadPaused(server, busy), false);
    ensemble.advance(8000);
    assert.match(busy.closeReason ?? '', /expired|sent nothing/, 'without heartbeats it expires again');
  }
});

test('a session does not expire while its client is paused because its reads wait behind a write', () => {
  for (const at of ['leader', 'follower'] as const) {
    const ensemble = Ensemble.startServing(5);
    const [follower = 0] = ensemble.followers;
    const client = ensemble.connectClient(at === 'leader' ? ensemble.leader : follower, { timeoutMs: 4000 });
    const resumeDisks = ensemble.stallDisks();
    send.create(client, '/written');
    const xids = Array.from({ length: 200 }, () => send.exists(client, '/written'));
    ensemble.advanceWithPings(9000, client);
    resumeDisks();
    assert.equal(errorOf(ensemble, client, xids.at(-1) ?? 0), ReplyCode.ok, at);
  }
});

test('a session outlives its connection until it expires', () => {
  const ensemble = Ensemble.startServing(1);
  const client = ensemble.connectClient(1, { timeoutMs: 6000 });
  client.disconnect();
  ensemble.advance(5900);
  assert.equal(ensemble.member(1).status().sessions, 1);
  ensemble.advance(4100);
  assert.equal(ensemble.member(1).status().sessions, 0);
});

test('after an election every session starts again with its full timeout', () => {
  const ensemble = Ensemble.startServing(3);
  const old = ensemble.leader;
  const [follower] = ensemble.followers;
  assert.ok(follower !== undefined);
  const client = ensemble.connectClient(follower, { timeoutMs: 10_000 });
  ensemble.advance(8000);
  ensemble.crash(old);
  ensemble.untilServing();
  const electedMs = ensemble.nowMs;
  client.disconnect();
  const leader = ensemble.leader;
  ensemble.advance(9900 - (ensemble.nowMs - electedMs));
  assert.equal(ensemble.member(leader).status().sessions, 1);
  ensemble.advance(4200);
  assert.equal(ensemble.member(leader).status().sessions, 0);
});

test('many sessions that expire together are closed in batches', () => {
  const ensemble = Ensemble.startServing(1);
  for (let i = 0; i < 1200; i++) ensemble.openConnection(1).connect({ timeoutMs: 4000 });
  ensemble.run();
  assert.equal(ensemble.member(1).status().sessions, 1200);
  ensemble.advance(8000);
  assert.equal(ensemble.member(1).status().sessions, 0);
  assert.equal(ensemble.member(1).status().clients, 0);
});

test('a connection without a ConnectRequest is closed after a timeout', () => {
  const ensemble = Ensemble.startServing(1);
  const silent = ensemble.openConnection(1);
  ensemble.advance(13_000);
  assert.match(silent.closeReason ?? '', /sent nothing/);
});

test('a leader without a quorum closes its clients without a reply, and rejects new ones', () => {
  const ensemble = Ensemble.startServing(3);
  const { leader, followers } = ensemble;
  const client = ensemble.connectClient(leader);
  for (const id of followers) ensemble.crash(id);
  const write = send.create(client, '/lost');
  ensemble.until('the leader still leads', () => ensemble.member(leader).status().role.state === 'looking');
  const late = ensemble.openConnection(leader);
  late.connect();
  ensemble.run();
  assert.equal(late.closeReason, undefined, 'new clients wait briefly, in case the quorum returns');
  ensemble.advance(1_000);
  assert.match(late.closeReason ?? '', /not serving/);
  const later = ensemble.openConnection(leader);
  later.connect();
  ensemble.run();
  assert.match(later.closeReason ?? '', /not serving/);
  ensemble.until('the leader still has its client', () => client.closeReason !== undefined);
  assert.equal(client.reply(write), undefined);
});

test('a client that connects during an election is served after it', () => {
  const ensemble = Ensemble.startServing(3);
  const { leader } = ensemble;
  const [follower] = ensemble.followers;
  assert.ok(follower !== undefined);
  ensemble.crash(leader);
  ensemble.advance(0);
  const late = ensemble.openConnection(follower);
  late.connect();
  const xid = send.create(late, '/late');
  ensemble.untilServing();
  ensemble.run();
  assert.equal(late.reply(xid)?.error, ReplyCode.ok);
});

test('requests sent before the session is open are answered after the connect response, up to a size limit', () => {
  const ensemble = Ensemble.startServing(3);
  const [follower] = ensemble.followers;
  assert.ok(follower !== undefined);
  const hasty = ensemble.openConnection(follower);
  hasty.connect();
  const xid = send.create(hasty, '/hasty');
  ensemble.run();
  assert.equal(hasty.reply(xid)?.error, ReplyCode.ok);
  const flooding = ensemble.openConnection(follower);
  flooding.connect();
  for (let i = 0; i < 3; i++) flooding.request(OpCode.ping, (writer) => writer.writeRaw(new Uint8Array(40_000)));
  ensemble.run();
  assert.match(flooding.closeReason ?? '', /before its session/);
  const saysNothing = ensemble.openConnection(follower);
  saysNothing.connect();
  for (let i = 0; i < 1000; i++) saysNothing.sendFrame(new Uint8Array(0));
  ensemble.turn();
  assert.match(saysNothing.closeReason ?? '', /before its session/);
});

test('closeSession deletes all ephemerals of the session, including proposed ones, and closes the connection after the reply', () => {
  const { ensemble, client } = startSingleMember();
  const other = ensemble.connectClient(1);
  send.create(client, '/e1', { flags: CreateMode.ephemeral });
  ensemble.run();
  send.create(client, '/e2', { flags: CreateMode.ephemeral });
  send.delete(client, '/e1');
  const close = client.request(OpCode.closeSession);
  // Requests after closeSession are ignored.
  send.create(client, '/late');
  assert.equal(errorOf(ensemble, client, close), ReplyCode.ok);
  assert.match(client.closeReason ?? '', /closed/);
  for (const path of ['/e1', '/e2', '/late']) {
    assert.equal(errorOf(ensemble, other, send.exists(other, path)), ReplyCode.noNode);
  }
  assert.equal(ensemble.member(1).status().sessions, 1);
});

test('a session can be closed even if the paths of its ephemerals exceed the packet size', () => {
  const { ensemble, client } = startSingleMember();
  const other = ensemble.connectClient(1);
  for (let i = 0; i < 300; i++) send.create(client, `/${i}${'x'.repeat(1000)}`, { flags: CreateMode.ephemeral });
  ensemble.run();
  assert.equal(ensemble.member(1).status().ephemerals, 300);
  assert.equal(errorOf(ensemble, client, client.request(OpCode.closeSession)), ReplyCode.ok);
  assert.equal(ensemble.member(1).status().ephemerals, 0);
  const closed = ensemble.appended(1).at(-1);
  assert.ok(closed !== undefined && closed.bytes.length < 1000, `its transaction has ${closed?.bytes.length} bytes`);
  // Recovery leads to the same state.
  ensemble.crash(1);
  ensemble.start(1);
  ensemble.untilServing();
  assert.equal(ensemble.member(1).status().ephemerals, 0);
  assert.ok(other.closeReason);
});
