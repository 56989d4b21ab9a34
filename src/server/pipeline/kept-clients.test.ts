import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServerId } from '../../common/types.ts';
import { CreateMode, EventType, OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import { PacketType } from '../../protocol/quorum/messages.ts';
import type { EnsembleConfig } from './testing/ensemble-config.ts';
import { Ensemble } from './testing/ensemble.ts';
import { send } from './testing/requests.ts';
import type { TestClient } from './testing/test-client.ts';

/** The greatest id leads. With equal logs, the next one succeeds it. */
const [FOLLOWER, SUCCESSOR, LEADER] = [1, 2, 3];
const SEQUENTIAL = { flags: CreateMode.persistentSequential };
const RECURSIVE = 1;
const LOST_QUORUM = /has lost its quorum/;

function start(size = 3, config: EnsembleConfig = {}): Ensemble {
  const ensemble = Ensemble.startServing(size, config);
  ensemble.advance(400);
  assert.equal(ensemble.leader, size - (config.observers ?? 0));
  return ensemble;
}

function replaceLeader(ensemble: Ensemble): void {
  ensemble.crash(ensemble.leader);
  ensemble.untilServing();
}

function created(ensemble: Ensemble, id: ServerId = FOLLOWER): string[] {
  const reader = ensemble.connectClient(id);
  const xid = send.getChildren(reader, '/');
  ensemble.run();
  const body = reader.reply(xid)?.body ?? assert.fail('no reply');
  const names = Array.from({ length: body.readInt() }, () => body.readString());
  return names.filter((name) => name !== 'zookeeper').sort();
}

const outcomes = ({ replies }: TestClient): number[][] => replies.map(({ xid, error }) => [xid, error]);
const allOk = (xids: readonly number[]): number[][] => xids.map((xid) => [xid, ReplyCode.ok]);

/** Continues a session on another member, while the first one does not notice that its connection has ended. */
function move(ensemble: Ensemble, { connection }: TestClient, id: ServerId): TestClient {
  return ensemble.connectClient(id, { session: connection ?? assert.fail('no session') });
}

/** Lets the followers that run log what was sent, and keeps the leader from committing it. */
function proposeOnly(ensemble: Ensemble): void {
  const { leader } = ensemble;
  ensemble.turn();
  ensemble.turn();
  ensemble.pause(leader);
  ensemble.run();
}

test('requests that the lost leader never received are answered in order, on any member that remains', () => {
  for (const id of [FOLLOWER, SUCCESSOR, 4]) {
    const ensemble = start(4, { observers: 1 });
    const client = ensemble.connectClient(id);
    ensemble.pause(LEADER);
    const xids = [
      send.create(client, '/a', SEQUENTIAL),
      send.exists(client, '/a0000000000'),
      send.path(client, OpCode.sync, '/'),
      send.create(client, '/b', SEQUENTIAL),
    ];
    ensemble.run();
    replaceLeader(ensemble);
    assert.deepEqual(outcomes(client), allOk(xids), `on server ${id}`);
    assert.deepEqual(created(ensemble), ['a0000000000', 'b0000000001']);
  }
});

test('a write that was only logged takes effect once, and clients learn of it when it is committed', () => {
  const ensemble = start();
  const [writer, watcher] = [ensemble.connectClient(SUCCESSOR), ensemble.connectClient(SUCCESSOR)];
  send.getChildren(watcher, '/', true);
  ensemble.run();
  const xid = send.create(writer, '/a', SEQUENTIAL);
  proposeOnly(ensemble);
  const resumeDisks = ensemble.stallDisks();
  ensemble.crash(LEADER);
  ensemble.advance(100);
  assert.ok(ensemble.member(SUCCESSOR).inspect().znode('/a0000000000'));
  watcher.ping();
  ensemble.run();
  assert.deepEqual([writer.received.length, watcher.received.length], [0, 1]);

  resumeDisks();
  ensemble.untilServing();
  assert.deepEqual(outcomes(writer), allOk([xid]));
  assert.deepEqual(
    watcher.received.slice(1).map((item) => (item.kind === 'event' ? item.event.type : 'pong')),
    [EventType.nodeChildrenChanged, 'pong'],
  );
  assert.deepEqual(created(ensemble), ['a0000000000']);
});

test('if the withheld events exceed their memory, the clients with the most are closed, and the others get all', () => {
  const ensemble = start(3, { withheldBytesMax: 50_000 });
  const writer = ensemble.connectClient(SUCCESSOR);
  const herd = Array.from({ length: 10 }, () => ensemble.connectClient(SUCCESSOR));
  const modest = ensemble.connectClient(SUCCESSOR);
  for (const client of herd) send.watch(client, OpCode.addWatch, '/', RECURSIVE);
  send.getChildren(modest, '/', true);
  const createTwenty = () => Array.from({ length: 20 }, () => send.create(writer, `/${'x'.repeat(1000)}`, SEQUENTIAL));
  createTwenty();
  ensemble.run();
  assert.deepEqual(new Set(herd.map(({ events }) => events.length)), new Set([20]), 'with leases, there is no limit');

  send.getChildren(modest, '/', true);
  const xids = createTwenty();
  proposeOnly(ensemble);
  replaceLeader(ensemble);
  assert.deepEqual(outcomes(writer).slice(20), allOk(xids));
  assert.deepEqual([modest.events.length, modest.closeReason], [2, undefined]);
  // Each watcher waits for about 21 kB.
  const closed = herd.filter(({ closeReason }) => closeReason?.includes('exceed 50000 bytes'));
  assert.equal(closed.length, 8);
  for (const client of herd) assert.equal(client.events.length, closed.includes(client) ? 20 : 40);
});

test('a single watcher is closed too if its withheld events exceed their memory, but replies do not count', () => {
  const ensemble = start(3, { withheldBytesMax: 10_000 });
  const [writer, watcher] = [ensemble.connectClient(SUCCESSOR), ensemble.connectClient(SUCCESSOR)];
  send.watch(watcher, OpCode.addWatch, '/', RECURSIVE);
  ensemble.run();
  const xids = Array.from({ length: 20 }, () => send.create(writer, `/${'x'.repeat(1000)}`, SEQUENTIAL));
  proposeOnly(ensemble);
  replaceLeader(ensemble);
  assert.deepEqual(outcomes(writer), allOk(xids));
  assert.match(watcher.closeReason ?? '', /exceed 10000 bytes/);
  assert.deepEqual(watcher.events, []);
});

test('clients learn nothing of an entry that the next leader discards', () => {
  // Without an entry of the lost leader's epoch, the next one sends a snapshot instead of TRUNC.
  for (const by of ['trunc', 'snap']) {
    const ensemble = start(5);
    const client = ensemble.connectClient(FOLLOWER, { timeoutMs: 40_000 });
    if (by === 'snap') {
      ensemble.input(5, { type: 'transferLeadership' });
      ensemble.advance(1_000);
    }
    const others = ensemble.followers.filter((id) => id !== FOLLOWER);
    const { leader } = ensemble;
    send.exists(client, '/a', true);
    ensemble.run();
    for (const id of others) ensemble.crash(id);
    send.create(client, '/a');
    ensemble.turn();
    ensemble.turn();
    ensemble.crash(leader);
    // Only a member that is elected applies entries that are not committed.
    const resumeDisks = ensemble.stallDisks();
    for (const id of others) ensemble.start(id);
    ensemble.advance(500);
    assert.ok(ensemble.member(FOLLOWER).inspect().znode('/a'));
    ensemble.pause(FOLLOWER);
    for (const id of others) ensemble.crash(id);
    resumeDisks();
    for (const id of others) ensemble.start(id);
    ensemble.advance(2_500);
    ensemble.resume(FOLLOWER);
    ensemble.untilServing();
    assert.ok(
      ensemble.logs.some(({ fields }) => fields['learner'] === FOLLOWER && fields['by'] === by),
      by,
    );
    assert.equal(client.received.length, 1, by);
    assert.match(client.closeReason ?? '', LOST_QUORUM);
    assert.deepEqual(created(ensemble), []);
  }
});

test('a leader that was replaced during a pause keeps its clients, and their discarded writes take effect once', () => {
  const ensemble = start();
  const [client, other] = [ensemble.connectClient(LEADER), ensemble.connectClient(FOLLOWER)];
  send.exists(client, '/other', true);
  ensemble.run();
  ensemble.pause(LEADER);
  const xids = [send.create(client, '/a', SEQUENTIAL), send.path(client, OpCode.sync, '/'), send.create(client, '/b')];
  send.create(other, '/other');
  for (let i = 0; i < 1_500; i++) send.setData(other, '/other', '');
  ensemble.advance(2_500);
  assert.equal(other.replies.length, 1_501);
  ensemble.resume(LEADER);
  ensemble.advance(300);
  assert.deepEqual(outcomes(client).slice(1), allOk(xids));
  assert.equal(client.events.length, 1);
  assert.deepEqual(created(ensemble), ['a0000000001', 'b', 'other']);
});

test('a member that hears no quorum keeps its role, takes no new client, and lets each go after a third of its timeout', () => {
  for (const id of [FOLLOWER, LEADER]) {
    const ensemble = start();
    const clients = [9_000, 18_000].map((timeoutMs) => ensemble.connectClient(id, { timeoutMs }));
    const areOpen = () => clients.map(({ closeReason }) => closeReason === undefined);
    const { epoch } = ensemble.member(id).status();
    const silent = id === LEADER ? FOLLOWER : LEADER;
    ensemble.crash(SUCCESSOR);
    ensemble.pause(silent);
    ensemble.advance(2_900);
    clients.push(ensemble.openConnection(id));
    ensemble.run();
    assert.deepEqual(areOpen(), [true, true, false]);
    assert.equal(ensemble.member(id).status().sickness?.cause, 'noContact');
    ensemble.advance(400);
    ensemble.resume(silent);
    ensemble.advance(1_000);
    assert.deepEqual(areOpen(), [false, true, false]);
    const status = ensemble.member(id).status();
    assert.deepEqual([status.epoch, status.sickness], [epoch, undefined]);
  }
});

test('the connections are closed if no leader is elected soon, or if the new one does not serve soon', () => {
  for (const [isElected, timeoutMs, waitMs] of [
    [false, 4_200, 1_400],
    [true, 4_200, 1_500],
    [true, 9_000, 3_000],
  ] as const) {
    const ensemble = start();
    const client = ensemble.connectClient(FOLLOWER, { timeoutMs });
    ensemble.crash(LEADER);
    if (isElected) {
      do ensemble.turn();
      while (!ensemble.followers.includes(FOLLOWER));
    }
    ensemble.pause(SUCCESSOR);
    ensemble.advance(waitMs - 1);
    assert.equal(client.closeReason, undefined);
    ensemble.advance(1);
    assert.match(client.closeReason ?? '', LOST_QUORUM);
  }
});

test('the connections are closed before the member becomes read-only', () => {
  const ensemble = start(3, { readOnlyAfterMs: 100 });
  const client = ensemble.connectClient(FOLLOWER);
  ensemble.crash(SUCCESSOR);
  ensemble.crash(LEADER);
  ensemble.advance(100);
  assert.match(client.closeReason ?? '', LOST_QUORUM);
});

test('the connections are closed if the member returns to the same leader, which may still have their writes', () => {
  const ensemble = start();
  const client = ensemble.connectClient(FOLLOWER);
  // The leader closes the connection of a learner that sends a malformed request.
  ensemble.inputFromLearner(FOLLOWER, { type: PacketType.request, zxid: 0, data: null, authinfo: null });
  ensemble.untilServing();
  assert.equal(ensemble.leader, LEADER);
  assert.match(client.closeReason ?? '', LOST_QUORUM);
});

test('the connections are closed at once under a leader without heartbeats', () => {
  const ensemble = start(3, { detectsSickMembers: false });
  const client = ensemble.connectClient(FOLLOWER);
  replaceLeader(ensemble);
  assert.match(client.closeReason ?? '', LOST_QUORUM);
});

test('a write on an abandoned connection does not follow a write or a sync of the moved session', () => {
  for (const id of [SUCCESSOR, LEADER]) {
    for (const request of ['write', 'sync']) {
      const ensemble = start();
      const abandoned = ensemble.connectClient(FOLLOWER);
      const moved = move(ensemble, abandoned, id);
      const xid = request === 'write' ? send.setData(moved, '/', '') : send.path(moved, OpCode.sync, '/');
      ensemble.run();
      assert.deepEqual(outcomes(moved), allOk([xid]));
      moved.disconnect();
      ensemble.pause(LEADER);
      send.create(abandoned, '/late');
      ensemble.run();
      replaceLeader(ensemble);
      assert.deepEqual(created(ensemble), [], `after a ${request} on server ${id}`);
    }
  }
});

test('a write of the moved session is not taken for one with the same xid on the abandoned connection', () => {
  const ensemble = start();
  const abandoned = ensemble.connectClient(FOLLOWER);
  const moved = move(ensemble, abandoned, SUCCESSOR);
  ensemble.pause(FOLLOWER);
  const xid = send.create(abandoned, '/old-1');
  send.create(abandoned, '/old-2');
  assert.equal(send.create(moved, '/new'), xid);
  ensemble.run();
  moved.disconnect();
  ensemble.pause(LEADER);
  ensemble.resume(FOLLOWER);
  ensemble.run();
  replaceLeader(ensemble);
  assert.deepEqual([abandoned.replies, created(ensemble)], [[], ['new']]);
});

test('a leader that drops writes for its transfer answers no sync', () => {
  const ensemble = start();
  const abandoned = ensemble.connectClient(FOLLOWER);
  // The transfer waits for this successor.
  ensemble.pause(SUCCESSOR);
  send.setData(abandoned, '/', '');
  ensemble.run();
  ensemble.input(LEADER, { type: 'transferLeadership', to: SUCCESSOR });
  send.create(abandoned, '/late');
  const moved = move(ensemble, abandoned, LEADER);
  send.path(moved, OpCode.sync, '/');
  ensemble.run();
  ensemble.resume(SUCCESSOR);
  ensemble.untilServing();
  assert.deepEqual([moved.replies, created(ensemble)], [[], ['late']]);
});

test('the requests that a leader drops for its transfer are answered under its successor', () => {
  const ensemble = start();
  const client = ensemble.connectClient(LEADER);
  ensemble.pause(SUCCESSOR);
  const xids = [send.setData(client, '/', '')];
  ensemble.run();
  ensemble.input(LEADER, { type: 'transferLeadership', to: SUCCESSOR });
  xids.push(send.create(client, '/dropped'), send.path(client, OpCode.sync, '/'));
  ensemble.run();
  assert.equal(client.replies.length, 1);
  ensemble.resume(SUCCESSOR);
  ensemble.untilServing();
  assert.deepEqual([ensemble.leader, outcomes(client), created(ensemble)], [SUCCESSOR, allOk(xids), ['dropped']]);
});

test('a sync fails if the new leader has given the session to an abandoned connection', () => {
  const ensemble = start(5);
  const abandoned = ensemble.connectClient(1);
  const moved = move(ensemble, abandoned, 2);
  replaceLeader(ensemble);
  send.create(abandoned, '/late');
  ensemble.run();
  send.path(moved, OpCode.sync, '/');
  ensemble.run();
  assert.deepEqual(moved.replies, []);
  assert.match(moved.closeReason ?? '', /has moved/);
});

test('only the first sync after a reconnect needs a transaction', () => {
  const ensemble = start();
  const transactionsOfSync = (client: TestClient): number => {
    const before = ensemble.appended(LEADER).length;
    send.path(client, OpCode.sync, '/');
    ensemble.run();
    return ensemble.appended(LEADER).length - before;
  };
  const first = ensemble.connectClient(FOLLOWER);
  assert.equal(transactionsOfSync(first), 0);
  const second = move(ensemble, first, SUCCESSOR);
  assert.deepEqual([transactionsOfSync(second), transactionsOfSync(second)], [1, 0]);
});

test('the session of a kept client lives on with its pings', () => {
  for (const id of [FOLLOWER, SUCCESSOR]) {
    const ensemble = start();
    const client = ensemble.connectClient(id, { timeoutMs: 4_000 });
    client.ping();
    ensemble.run();
    replaceLeader(ensemble);
    for (let pings = 0; pings < 10; pings++) {
      client.ping();
      ensemble.advance(1_000);
    }
    assert.deepEqual([client.closeReason, client.replies.length], [undefined, 11]);
  }
});

test('a client that waits for its share continues after the election', () => {
  const ensemble = start(3, { outstandingRequestsMax: 4, heavyBytesMax: 4_096 });
  const [client, other] = [ensemble.connectClient(FOLLOWER), ensemble.connectClient(FOLLOWER)];
  send.setData(other, '/', '');
  const data = new Uint8Array(1_000);
  const xids = Array.from({ length: 20 }, () => send.create(client, '/a', { ...SEQUENTIAL, data }));
  proposeOnly(ensemble);
  assert.ok(ensemble.isReadPaused(FOLLOWER, client));
  replaceLeader(ensemble);
  ensemble.advance(100);
  assert.deepEqual(outcomes(client), allOk(xids));
  assert.equal(created(ensemble).length, 20);
});

test('a local session is kept, unless its upgrade is in doubt', () => {
  const ensemble = start(3, { localSessions: { canUpgrade: true } });
  const [local, upgrading] = [ensemble.connectClient(FOLLOWER), ensemble.connectClient(FOLLOWER)];
  ensemble.pause(LEADER);
  const xid = send.create(local, '/a');
  send.create(upgrading, '/b', { flags: CreateMode.ephemeral });
  ensemble.run();
  replaceLeader(ensemble);
  assert.deepEqual(outcomes(local), allOk([xid]));
  assert.match(upgrading.closeReason ?? '', LOST_QUORUM);
});
