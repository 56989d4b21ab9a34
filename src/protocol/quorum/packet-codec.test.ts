import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { bytes, data, exactLong, int, long, text, zxid } from '../testing/arbitraries.ts';
import { codec, testCodecs, bytesCodec } from '../testing/codec-properties.ts';
import { JuteReader } from '../jute-reader.ts';
import { fromHex } from '../testing/hex.ts';
import * as quorum from './packet-codec.ts';

testCodecs([
  codec(
    'QuorumPacket',
    fc.record({
      type: int,
      zxid: exactLong,
      data,
      authinfo: fc.option(fc.array(fc.record({ scheme: text, id: text }), { maxLength: 3 }), { nil: null }),
    }),
    quorum.writeQuorumPacket,
    quorum.readQuorumPacket,
  ),
  bytesCodec(
    'LearnerInfo',
    fc.record(
      { serverId: zxid, protocolVersion: int, configVersion: zxid, timeline: text },
      { requiredKeys: ['serverId', 'protocolVersion', 'configVersion'] },
    ),
    quorum.encodeLearnerInfo,
    quorum.decodeLearnerInfo,
  ),
  bytesCodec(
    'REQUEST data',
    fc.record({ sessionId: long, cxid: int, type: int, body: bytes }),
    quorum.encodeForwardedRequest,
    quorum.decodeForwardedRequest,
  ),
  bytesCodec(
    'PING data',
    fc.array(fc.record({ sessionId: long, timeoutMs: int }), { maxLength: 4 }),
    quorum.encodeTouchedSessions,
    quorum.decodeTouchedSessions,
  ),
  bytesCodec(
    'REVALIDATE request',
    fc.record({ sessionId: long, timeoutMs: int }),
    quorum.encodeRevalidateRequest,
    quorum.decodeRevalidateRequest,
  ),
  bytesCodec(
    'REVALIDATE response',
    fc.record({ sessionId: long, valid: fc.boolean() }),
    quorum.encodeRevalidateResponse,
    quorum.decodeRevalidateResponse,
  ),
  bytesCodec(
    'INFORMANDACTIVATE data',
    fc.record({ leader: zxid, proposal: bytes }),
    (v) => quorum.encodeDesignatedLeader(v.leader, v.proposal),
    quorum.decodeDesignatedLeader,
  ),
  bytesCodec(
    'LEADERINFO data',
    fc.record({ protocolVersion: int, timeline: text }, { requiredKeys: ['protocolVersion'] }),
    quorum.encodeLeaderInfo,
    quorum.decodeLeaderInfo,
  ),
  bytesCodec(
    'ACKEPOCH data',
    fc.record(
      {
        currentEpoch: int,
        snapshotZxid: zxid,
        acceptsCumulativeCommits: fc.boolean(),
        acceptsHeartbeats: fc.constant(true as const),
      },
      { requiredKeys: ['currentEpoch', 'snapshotZxid', 'acceptsCumulativeCommits'] },
    ),
    quorum.encodeEpochAck,
    quorum.decodeEpochAck,
  ),
]);

test('old learners omit the later fields of LearnerInfo', () => {
  assert.deepEqual(quorum.decodeLearnerInfo(fromHex('0000000000000003')), {
    serverId: 3,
    protocolVersion: 1,
    configVersion: 0,
  });
  assert.deepEqual(quorum.decodeLearnerInfo(fromHex('0000000000000003 00010000')), {
    serverId: 3,
    protocolVersion: 0x10000,
    configVersion: 0,
  });
});

test('the identities of each connection are written again, after the writer has reused its buffer', () => {
  const packets = ['alice', 'bob'].map((id) => ({
    type: 1,
    zxid: 0,
    data: null,
    authinfo: [
      { scheme: 'ip', id: '10.0.0.7' },
      { scheme: 'sasl', id },
    ],
  }));
  for (const packet of [...packets, ...packets])
    assert.deepEqual(quorum.readQuorumPacket(new JuteReader(quorum.encodeQuorumPacket(packet))), packet);
});
