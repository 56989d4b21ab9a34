import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { send } from '../testing/requests.ts';

const SHORT = { timeoutMs: 4_000 };

for (const [role, id] of Object.entries({ follower: 1, leader: 3, "follower's observer": 4 })) {
  const start = () => {
    const ensemble = Ensemble.startServing(4, { observers: 1, hasObserverMasters: true });
    const others = ensemble.running.filter((other) => other !== id);
    const whileCut = (act: () => void): void => {
      for (const other of others) ensemble.pause(other);
      act();
      for (const other of others) ensemble.resume(other);
      ensemble.advance(400);
    };
    // A first, short delay makes the member wait for the others longer than a short lease lasts.
    ensemble.advance(400);
    whileCut(() => ensemble.advance(700));
    return { ensemble, whileCut };
  };

  test(`a ${role} that is cut off answers for a third of the timeout, and again when a quorum has replied`, () => {
    const { ensemble, whileCut } = start();
    const [short, long] = [ensemble.connectClient(id, SHORT), ensemble.connectClient(id, { timeoutMs: 30_000 })];
    whileCut(() => {
      ensemble.advanceWithPings(2_001, short, long);
      assert.deepEqual([short.replies.length, long.replies.length], [2, 3]);
    });
    assert.deepEqual([short.replies.length, short.closeReason], [3, undefined]);
  });

  test(`on a ${role}, a client that pings after each third of its timeout never waits for a lease`, () => {
    const { ensemble } = start();
    const client = ensemble.connectClient(id, SHORT);
    for (let pings = 1; pings <= 10; pings++) {
      ensemble.advance(SHORT.timeoutMs / 3 + 50);
      client.ping();
      ensemble.turn();
      assert.equal(client.replies.length, pings);
    }
  });

  test(`on a ${role}, leases are renewed while all disks hang`, () => {
    const { ensemble } = start();
    const client = ensemble.connectClient(id, SHORT);
    const writer = ensemble.connectClient(id, SHORT);
    ensemble.stallDisks();
    send.create(writer, '/uncommitted');
    ensemble.advanceWithPings(9_000, client);
    assert.equal(client.replies.length, 9);
  });

  test(`on a ${role}, a client that pings seldom gets its events at once, and its reads after a renewal`, () => {
    const { ensemble } = start();
    const client = ensemble.connectClient(id, SHORT);
    send.exists(client, '/a', true);
    ensemble.advance(3_000);
    send.create(ensemble.connectClient(2), '/a');
    ensemble.run();
    assert.equal(client.events.length, 1);
    const xid = send.exists(client, '/a');
    ensemble.turn();
    assert.equal(client.reply(xid), undefined);
    ensemble.run();
    assert.equal(client.reply(xid)?.error, ReplyCode.ok);
  });
}

test('a session whose end is proposed gets no lease', () => {
  const ensemble = Ensemble.startServing(3, { maxSessionTimeoutMs: 4_000 });
  const client = ensemble.connectClient(1);
  ensemble.stallDisks();
  ensemble.connectClient(2, { session: client.connection ?? assert.fail('no session') }).request(OpCode.closeSession);
  ensemble.advance(2_000);
  ensemble.advanceWithPings(1_000, client);
  assert.deepEqual([client.replies, client.closeReason], [[], undefined]);
});

test('a lease that arrives late has already ended', () => {
  const ensemble = Ensemble.startServing(3);
  const client = ensemble.connectClient(1, SHORT);
  ensemble.advance(1_000);
  client.ping();
  ensemble.turn();
  ensemble.pause(1);
  ensemble.advance(1_600);
  client.ping();
  ensemble.pause(ensemble.leader);
  ensemble.resume(1);
  ensemble.run();
  assert.deepEqual([client.replies.length, client.closeReason], [1, undefined]);
});

test('without leases, the replies to PING keep sessions alive, also through an observer master', () => {
  const ensemble = Ensemble.startServing(4, { observers: 1, hasObserverMasters: true, detectsSickMembers: false });
  const clients = [1, 4].map((id) => ensemble.connectClient(id, SHORT));
  ensemble.advanceWithPings(10_000, ...clients);
  assert.deepEqual(
    clients.map(({ closeReason }) => closeReason),
    [undefined, undefined],
  );
});
