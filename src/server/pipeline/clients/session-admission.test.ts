import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseZooCfg } from '../../config/zoo-cfg.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { send } from '../testing/requests.ts';
import type { TestClient } from '../testing/test-client.ts';
import { ConnectionThrottle } from './connection-throttle.ts';
import type { ConnectionThrottleConfig } from '../throttle-config.ts';

/** Ten clients at once, and a hundred per second. */
const CONFIG: ConnectionThrottleConfig = {
  tokensMax: 10,
  fillCount: 1,
  fillTimeMs: 10,
  freezeTimeMs: undefined,
  dropIncrease: 0.02,
  dropDecrease: 0.002,
  decreaseRatio: 0,
  weights: undefined,
};

function connectClients(ensemble: Ensemble, count: number): TestClient[] {
  const clients = Array.from({ length: count }, () => ensemble.openConnection(1));
  for (const client of clients) client.connect();
  ensemble.run();
  return clients;
}

test('clients above the limit wait for their turn, in order; those that would wait longer than a second are rejected', () => {
  const ensemble = Ensemble.startServing(1, { connectionThrottle: CONFIG });
  const clients = connectClients(ensemble, 150);
  const connected = (): number => clients.filter(({ connection }) => connection !== undefined).length;
  assert.equal(connected(), 10);
  ensemble.advance(500);
  assert.ok(connected() >= 55 && connected() <= 61, `${connected()} clients`);
  assert.ok(clients.slice(0, connected()).every(({ connection }) => connection !== undefined));
  ensemble.advance(600);
  assert.ok(connected() >= 105 && connected() <= 111, `${connected()} clients`);
  const rejected = clients.filter(({ closeReason }) => closeReason !== undefined);
  assert.equal(connected() + rejected.length, 150);
  assert.equal(ensemble.member(1).status().counts.connectionsThrottled, rejected.length);
  assert.equal(ensemble.logs.filter(({ fields }) => fields['key'] === 'connectionMaxTokens').length, 1);
});

test('established clients are served while others wait, and so are requests sent together with the ConnectRequest', () => {
  const ensemble = Ensemble.startServing(1, { connectionThrottle: CONFIG });
  const established = ensemble.connectClient(1);
  const clients = connectClients(ensemble, 20);
  const last = clients.at(-1);
  assert.ok(last);
  assert.equal(last.connection, undefined);
  const early = send.exists(last, '/');
  const read = send.exists(established, '/');
  ensemble.run();
  assert.ok(established.reply(read));
  ensemble.advance(500);
  assert.ok(last.reply(early));
});

test('a member that loses its quorum while clients wait for their turn needs no further steps for them', () => {
  const ensemble = Ensemble.startServing(3, { connectionThrottle: CONFIG });
  const [follower = 0, other = 0] = ensemble.followers;
  const clients = Array.from({ length: 20 }, () => ensemble.openConnection(follower));
  for (const client of clients) client.connect();
  ensemble.run();
  ensemble.crash(ensemble.leader);
  ensemble.crash(other);
  ensemble.run();
  assert.ok(clients.every(({ closeReason }) => closeReason !== undefined));
  assert.ok(ensemble.member(follower).nextDeadlineMs() > ensemble.nowMs);
  ensemble.advance(50);
  assert.ok(ensemble.member(follower).nextDeadlineMs() > ensemble.nowMs);
});

test('with the default limits, 10,000 clients that reconnect at once to one server keep their sessions', () => {
  const { throttles } = parseZooCfg('dataDir=/data\nclientPort=2181', 'zoo.cfg', () => '').config;
  const ensemble = Ensemble.startServing(1, throttles);
  const opened: TestClient[] = [];
  for (let i = 0; i < 10; i++) {
    opened.push(...connectClients(ensemble, 1000));
    ensemble.advance(200);
  }
  for (const client of opened) client.disconnect();
  const startedMs = ensemble.nowMs;
  const reconnect = ({ connection }: TestClient): TestClient => {
    const client = ensemble.openConnection(1);
    client.connect(connection && { session: connection, timeoutMs: connection.timeoutMs });
    return client;
  };
  let waiting = opened.map((previous) => ({ previous, client: reconnect(previous) }));
  while (waiting.length > 0) {
    // Like the Java client, a rejected client pauses before it tries again.
    ensemble.advance(500);
    assert.ok(ensemble.nowMs - startedMs < 4000, `${waiting.length} clients would lose a session of 4 seconds`);
    waiting = waiting.flatMap(({ previous, client }) => {
      if (client.closeReason !== undefined) return [{ previous, client: reconnect(previous) }];
      return client.connection === undefined ? [{ previous, client }] : [];
    });
  }
  assert.equal(ensemble.member(1).status().counts.sessionsRenewed, 10_000);
});

test('with connectionFreezeTime, a flood of clients is rejected at random instead of waiting', () => {
  const throttle = { ...CONFIG, freezeTimeMs: 1, dropIncrease: 1 };
  const ensemble = Ensemble.startServing(1, { connectionThrottle: throttle });
  connectClients(ensemble, 20);
  ensemble.advance(5);
  const late = connectClients(ensemble, 5);
  assert.ok(late.some(({ closeReason }) => closeReason !== undefined));
});

test('the drop probability grows while the bucket is empty and shrinks when it is full again', () => {
  const throttle = new ConnectionThrottle(
    { ...CONFIG, freezeTimeMs: 10, dropIncrease: 0.3, dropDecrease: 0.1 },
    { next: () => 0.5, fill: () => undefined },
  );
  let nowMs = 1000;
  const request = (afterMs: number): string => throttle.request(false, (nowMs += afterMs));
  for (let i = 0; i < 10; i++) assert.equal(request(0), 'admit');
  assert.equal(request(0), 'wait');
  nowMs += 2;
  const decisions = Array.from({ length: 60 }, () => request(1));
  assert.ok(decisions.includes('drop'), decisions.join());
  assert.ok(throttle.dropProbability > 0.5);
  for (let i = 0; i < 20; i++) request(1000);
  assert.equal(throttle.dropProbability, 0);
  assert.equal(request(1000), 'admit');
});

test('with weights, a new session needs more tokens than a renewed one', () => {
  const throttle = new ConnectionThrottle(
    { ...CONFIG, tokensMax: 4, weights: { global: 3, opened: 3, renewed: 2 } },
    { next: () => 0.5, fill: () => undefined },
  );
  const admitted = (isRenewal: boolean, atMs: number): number => {
    let count = 0;
    while (throttle.take(isRenewal, atMs)) count++;
    return count;
  };
  assert.equal(admitted(false, 1000), 4);
  assert.equal(admitted(true, 2000), 6);
});
