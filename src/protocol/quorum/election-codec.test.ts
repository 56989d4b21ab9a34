import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { CodedError } from '../../common/errors.ts';
import { exactLong, int, text } from '../testing/arbitraries.ts';
import { bytesCodec, testCodecs } from '../testing/codec-properties.ts';
import { fromHex, hex } from '../testing/hex.ts';
import {
  ElectionStream,
  decodeElectionHandshake,
  decodeNotification,
  encodeAddressHints,
  encodeElectionHandshake,
  encodeNotification,
} from './election-codec.ts';
import type { Notification } from './messages.ts';

const NOTIFICATION: Notification = {
  state: 0,
  leader: 3,
  zxid: 0x2_0000_0001,
  electionEpoch: 4,
  peerEpoch: 2,
  config: 'server.1=a:1:2:participant',
  nextConfig: '',
};

testCodecs([
  bytesCodec(
    'election message',
    fc.record({
      state: int,
      leader: exactLong,
      zxid: exactLong,
      electionEpoch: exactLong,
      peerEpoch: exactLong,
      config: text,
      nextConfig: text,
    }),
    (value) => encodeNotification(value).subarray(4),
    decodeNotification,
  ),
]);

test('an election handshake has one or several addresses', () => {
  const one = encodeElectionHandshake({ serverId: 2, addresses: [{ host: 'zk-1', port: 3888 }] });
  assert.equal(hex(one), hex(fromHex('ffffffffffff0000 0000000000000002 00000009 7a6b2d313a33383838')));
  const two = {
    serverId: 2,
    addresses: [
      { host: '10.0.0.1', port: 1 },
      { host: 'fe80::1', port: 65535 },
    ],
  };
  const bytes = encodeElectionHandshake(two);
  assert.equal(hex(bytes.subarray(0, 8)), 'ffffffffffff0001');
  for (let end = 0; end < bytes.length; end++) assert.equal(decodeElectionHandshake(bytes.subarray(0, end)), undefined);
  assert.deepEqual(decodeElectionHandshake(bytes), { value: two, length: bytes.length });
});

test('the election handshake of a server before ZooKeeper 3.5 has only its id', () => {
  const bytes = fromHex('0000000000000005 00000028');
  assert.deepEqual(decodeElectionHandshake(bytes), { value: { serverId: 5, addresses: [] }, length: 8 });
});

test('an election message can arrive byte by byte', () => {
  const notifications: Notification[] = [];
  const stream = new ElectionStream((notification) => void notifications.push(notification));
  for (const byte of encodeNotification(NOTIFICATION)) stream.push(Uint8Array.of(byte));
  assert.deepEqual(notifications, [NOTIFICATION]);
});

test('invalid election handshakes are rejected', () => {
  for (const text of [
    'ffffffffffff0002 0000000000000002 00000001 61',
    'ffffffffffff0000 0000000000000002 00000000',
    'ffffffffffff0000 0000000000000002 00000801',
    'ffffffffffff0000 0000000000000002 00000003 612d62',
  ]) {
    assert.throws(() => decodeElectionHandshake(fromHex(text)), { code: 'ZK_FRAME_MALFORMED' });
  }
});

test('old servers omit epoch, version and configuration in election messages', () => {
  const old = fromHex('00000002 0000000000000003 0000000200000001 0000000000000004');
  assert.deepEqual(decodeNotification(old), { ...NOTIFICATION, state: 2, config: '' });
  const newer = fromHex('00000002 0000000000000003 0000000200000001 0000000000000004 0000000000000007');
  assert.deepEqual(decodeNotification(newer.slice(0, 36)), { ...NOTIFICATION, state: 2, peerEpoch: 7, config: '' });
});

test('the next configuration follows the fields that ZooKeeper reads', () => {
  const notification = { ...NOTIFICATION, nextConfig: 'server.2=b:1:2:participant' };
  const bytes = encodeNotification(notification).subarray(4);
  assert.deepEqual(decodeNotification(bytes), notification);
  const whatZooKeeperReads = encodeNotification(NOTIFICATION).subarray(4);
  assert.equal(hex(bytes.subarray(0, whatZooKeeperReads.length)), hex(whatZooKeeperReads));
});

test("the sender's epoch follows all that earlier servers read", () => {
  const notification = { ...NOTIFICATION, senderEpoch: 7 };
  const bytes = encodeNotification(notification).subarray(4);
  assert.deepEqual(decodeNotification(bytes), notification);
  assert.deepEqual(decodeNotification(bytes.subarray(0, -4)), NOTIFICATION);
  const restored = { ...notification, timeline: 'a from 0x5 at epoch 7' };
  const longer = encodeNotification(restored).subarray(4);
  assert.deepEqual(decodeNotification(longer), restored);
  assert.deepEqual(decodeNotification(longer.subarray(0, bytes.length)), notification);
});

test('an election message without a proposed leader has -2^63 as leader, zxid and epoch', () => {
  const withoutProposal = { ...NOTIFICATION, leader: -(2 ** 63), zxid: -(2 ** 63), peerEpoch: -(2 ** 63) };
  assert.deepEqual(decodeNotification(encodeNotification(withoutProposal).subarray(4)), withoutProposal);
});

test('corrupt election messages yield messages or ZK_FRAME_MALFORMED', async () => {
  const good = new Uint8Array([
    ...encodeElectionHandshake({ serverId: 2, addresses: [{ host: 'zk-1', port: 3888 }] }),
    ...encodeNotification(NOTIFICATION),
    ...encodeNotification(NOTIFICATION),
  ]);
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.nat(good.length - 1), fc.nat(255)), { maxLength: 4 }),
      fc.nat(50),
      (changes, cut) => {
        const bytes = good.slice();
        for (const [at, byte] of changes) bytes[at] = byte;
        const stream = new ElectionStream(() => undefined);
        try {
          const messages = bytes.slice(decodeElectionHandshake(bytes)?.length);
          stream.push(messages.slice(0, cut));
          stream.push(messages.slice(cut));
        } catch (error) {
          assert.ok(error instanceof CodedError, String(error));
          assert.equal(error.code, 'ZK_FRAME_MALFORMED');
        }
      },
    ),
    { numRuns: 1000 },
  );
});

test('a stranded sender adds one byte, which is too short for every field that earlier servers read', () => {
  for (const fields of [{}, { nextConfig: 'version=1' }, { senderEpoch: 7 }, { senderEpoch: 7, timeline: 'a' }]) {
    const plain = { ...NOTIFICATION, ...fields };
    const bytes = encodeNotification({ ...plain, isStranded: true }).subarray(4);
    assert.deepEqual(decodeNotification(bytes), { ...plain, isStranded: true });
    assert.equal(hex(bytes.subarray(0, -1)), hex(encodeNotification(plain).subarray(4)));
  }
});

test('address hints travel between notifications', () => {
  const hints = [
    { server: 1, address: '10.0.0.7' },
    { server: 255, address: 'fd00::7' },
  ];
  const received: unknown[] = [];
  const receive = (message: unknown): void => void received.push(message);
  const stream = new ElectionStream(receive, receive);
  for (const byte of [...encodeAddressHints(hints), ...encodeNotification(NOTIFICATION)]) {
    stream.push(Uint8Array.of(byte));
  }
  assert.deepEqual(received, [...hints, NOTIFICATION]);
});
