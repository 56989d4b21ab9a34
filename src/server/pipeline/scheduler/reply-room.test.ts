import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { send } from '../testing/requests.ts';
import { errorOf } from '../testing/single-member.ts';
import type { TestClient } from '../testing/test-client.ts';

const LARGE_BYTES = 500_000;
const EPHEMERAL = 1;

/** As many as reach 3 MiB. */
const REPLIES_PER_STEP = 7;

/** Thirty clients of a follower, each with an address of its own. */
function start(config: Parameters<typeof Ensemble.startServing>[1] = {}) {
  const ensemble = Ensemble.startServing(3, config);
  const [server = 0] = ensemble.followers;
  const connect = (address: string) => ensemble.connectClient(server, { timeoutMs: 40_000 }, address);
  const other = connect('10.0.1.1');
  const herd = Array.from({ length: 30 }, (_, at) => connect(`10.0.0.${at}`));
  send.create(other, '/large', { data: new Uint8Array(LARGE_BYTES) });
  send.create(other, '/small', { data: new Uint8Array(4000) });
  ensemble.run();
  const replies = (): number => herd.reduce((sum, client) => sum + client.replies.length, 0);
  const setFull = (isFull: boolean): void => ensemble.input(server, { type: 'socketsFull', isFull });
  return { ensemble, server, other, herd, replies, setFull };
}

const LARGE_READS = {
  getData: (client: TestClient) => send.getData(client, '/large'),
  multiRead: (client: TestClient) =>
    send.multi(client, [{ type: OpCode.getData, path: '/large', watch: false }], OpCode.multiRead),
};

for (const [name, read] of Object.entries(LARGE_READS)) {
  test(`a herd gets the large replies to ${name} in several steps, and a small read does not wait for them`, () => {
    const { ensemble, other, herd, replies } = start();
    herd.forEach(read);
    const small = send.getData(other, '/small');
    ensemble.turn();
    assert.equal(replies(), REPLIES_PER_STEP);
    assert.equal(other.reply(small)?.error, ReplyCode.ok);
    ensemble.advance(10);
    assert.equal(replies(), herd.length);
  });
}

test('while the sockets are full, large reads wait, and small reads and writes do not', () => {
  const { ensemble, server, other, herd, replies, setFull } = start();
  setFull(true);
  herd.forEach(LARGE_READS.getData);
  assert.equal(errorOf(ensemble, other, send.getData(other, '/small')), ReplyCode.ok);
  assert.equal(errorOf(ensemble, other, send.setData(other, '/small', 'x'.repeat(100_000))), ReplyCode.ok);
  ensemble.advance(1000);
  assert.equal(replies(), 0);
  assert.equal(ensemble.member(server).clients().at(-1)?.waitsFor, 'largeReplies');
  setFull(false);
  ensemble.advance(10);
  assert.equal(replies(), herd.length);
});

test('a small read waits behind a large one of its connection', () => {
  const { ensemble, other, setFull } = start();
  setFull(true);
  const xids = [send.getData(other, '/large'), send.getData(other, '/small')];
  const errors = () => xids.map((xid) => other.reply(xid)?.error);
  ensemble.advance(10);
  assert.deepEqual(errors(), [undefined, undefined]);
  setFull(false);
  ensemble.advance(10);
  assert.deepEqual(errors(), [ReplyCode.ok, ReplyCode.ok]);
});

test('while the sockets are full, each connection gets 16 KiB of small replies in a step', () => {
  const { ensemble, herd, replies, setFull } = start();
  setFull(true);
  for (const client of herd) for (let count = 0; count < 20; count++) send.getData(client, '/small');
  ensemble.turn();
  assert.equal(replies(), 5 * herd.length);
  ensemble.run();
  assert.equal(replies(), 20 * herd.length);
});

test('a large read behind a write reserves the memory of its reply, until it is answered or its client is gone', () => {
  const { ensemble, server, herd, replies } = start({ unsentBytesMax: 4 * LARGE_BYTES });
  const outstanding = (): number => ensemble.member(server).status().outstandingRequests;
  const { leader } = ensemble;
  ensemble.pause(leader);
  for (const client of herd) {
    send.setData(client, '/small', '');
    send.getData(client, '/large');
  }
  ensemble.run();
  assert.equal(outstanding(), herd.length + 4);
  for (const client of herd.slice(0, 4)) client.disconnect();
  ensemble.run();
  assert.equal(outstanding(), herd.length - 4 + 4);
  ensemble.resume(leader);
  ensemble.advance(10);
  assert.equal(replies(), 2 * (herd.length - 4));
});

const UNBOUNDED_READS = {
  multiRead: LARGE_READS.multiRead,
  getEphemerals: (client: TestClient) => client.request(OpCode.getEphemerals, (writer) => writer.writeString('/')),
  'list of more than 1 MiB': (client: TestClient) => send.getChildren(client, '/small'),
};

for (const [name, read] of Object.entries(UNBOUNDED_READS)) {
  test(`a ${name} behind a write waits for room after that write`, () => {
    const { ensemble, other, setFull } = start();
    for (const letter of 'ab') send.create(other, `/small/${letter.repeat(600_000)}`);
    ensemble.advance(10);
    const write = send.setData(other, '/small', '');
    const xid = read(other);
    ensemble.turn();
    setFull(true);
    ensemble.advance(100);
    assert.deepEqual([other.reply(write)?.error, other.reply(xid)], [ReplyCode.ok, undefined]);
    setFull(false);
    ensemble.advance(10);
    assert.equal(other.reply(xid)?.error, ReplyCode.ok);
  });
}

test('a read behind a write gets its promised reply, also if the step has no memory left', () => {
  const { ensemble, herd, replies } = start({ waitingBytesMax: LARGE_BYTES });
  for (const client of herd) {
    send.setData(client, '/small', '');
    send.getData(client, '/large');
  }
  ensemble.advance(10);
  assert.equal(replies(), 2 * herd.length);
});

test('replies that wait for a lease count too', () => {
  const { ensemble, server, herd, replies } = start({ unsentBytesMax: 4 * LARGE_BYTES });
  ensemble.advance(20_000);
  const { leader } = ensemble;
  ensemble.pause(leader);
  herd.forEach(LARGE_READS.getData);
  ensemble.advance(10);
  const waiting = ensemble
    .member(server)
    .clients()
    .filter(({ waitsFor }) => waitsFor === 'largeReplies');
  assert.deepEqual([replies(), waiting.length], [0, herd.length - REPLIES_PER_STEP]);
  ensemble.resume(leader);
  ensemble.advance(100);
  assert.equal(replies(), herd.length);
});

test('a member with little memory allows shorter replies to multiRead', () => {
  const { ensemble, other } = start({ affordableReplyBytes: 4 * LARGE_BYTES });
  const read = { type: OpCode.getData, path: '/large', watch: false } as const;
  const errorOfReads = (length: number) =>
    errorOf(
      ensemble,
      other,
      send.multi(
        other,
        Array.from({ length }, () => read),
        OpCode.multiRead,
      ),
    );
  assert.deepEqual([errorOfReads(5), errorOfReads(6)], [ReplyCode.ok, ReplyCode.marshallingError]);
});

test('a flood of small replies does not keep a large read waiting', () => {
  const { ensemble, other, herd } = start();
  for (const client of herd.slice(0, 5)) for (let count = 0; count < 2000; count++) send.getData(client, '/small');
  const large = send.getData(other, '/large');
  ensemble.turn();
  assert.equal(other.reply(large)?.error, ReplyCode.ok);
});

test('a client that leaves while its large read waits still ends its session at once', () => {
  const { ensemble, other, herd, setFull } = start();
  const [owner] = herd;
  assert.ok(owner);
  assert.equal(errorOf(ensemble, owner, send.create(owner, '/lock', { flags: EPHEMERAL })), ReplyCode.ok);
  setFull(true);
  send.getData(owner, '/large');
  owner.request(OpCode.closeSession);
  owner.disconnect();
  ensemble.run();
  assert.equal(errorOf(ensemble, other, send.exists(other, '/lock')), ReplyCode.noNode);
});

test('if a znode grows while a herd waits behind its writes, the clients for whose replies there is no memory are closed', () => {
  const { ensemble, other, herd } = start({ waitingBytesMax: 10 * LARGE_BYTES });
  send.setData(other, '/small', 'x'.repeat(LARGE_BYTES));
  for (const client of herd) {
    send.setData(client, '/large', '');
    send.getData(client, '/small');
  }
  ensemble.run();
  assert.equal(herd.filter(({ closeReason }) => closeReason?.includes('znodes grew')).length, herd.length - 10);
});

test('full sockets hold back the large reads of the whole step in which the member learns of them', () => {
  const { ensemble, herd, replies, setFull } = start();
  herd.forEach(LARGE_READS.multiRead);
  setFull(true);
  ensemble.run();
  assert.equal(replies(), 0);
});
