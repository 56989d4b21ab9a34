import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { CodedError } from '../../common/errors.ts';
import { JuteWriter } from '../jute-writer.ts';
import { writeAcl, writeStatPersisted } from '../record-codecs.ts';
import { PacketType, SNAPSHOT_SIGNATURE } from './messages.ts';
import type { QuorumPacket } from './messages.ts';
import { writeQuorumPacket } from './packet-codec.ts';
import { QuorumPacketStream } from './packet-stream.ts';
import { ProposalBatch } from './proposal-batch.ts';

interface SnapshotShape {
  readonly sessions: number;
  readonly acls: readonly (readonly { perms: number; scheme: string; id: string }[])[];
  readonly znodes: readonly { path: string; data: Uint8Array | null }[];
}

const STAT = {
  czxid: 1,
  mzxid: 2,
  ctimeMs: 3,
  mtimeMs: 4,
  version: 5,
  cversion: 6,
  aversion: 7,
  ephemeralOwner: 0n,
  pzxid: 8,
};

function writeSnapshot(writer: JuteWriter, { sessions, acls, znodes }: SnapshotShape): void {
  writer.writeInt(sessions);
  for (let i = 0; i < sessions; i++) {
    writer.writeLong(BigInt(i));
    writer.writeInt(4000);
  }
  writer.writeInt(acls.length);
  for (const [index, acl] of acls.entries()) {
    writer.writeLong(BigInt(index));
    writeAcl(writer, acl);
  }
  for (const { path, data } of [{ path: '', data: null }, ...znodes]) {
    writer.writeString(path);
    writer.writeBuffer(data);
    writer.writeLong(1n);
    writeStatPersisted(writer, STAT);
  }
  writer.writeString('/');
}

const text = fc.string({ maxLength: 12 });
const snapshot: fc.Arbitrary<SnapshotShape> = fc.record({
  sessions: fc.nat(4),
  acls: fc.array(fc.array(fc.record({ perms: fc.nat(31), scheme: text, id: text }), { maxLength: 3 }), {
    maxLength: 3,
  }),
  znodes: fc.array(
    fc.record({
      path: fc.string({ minLength: 1, maxLength: 12 }).map((name) => `/${name}`),
      data: fc.option(fc.uint8Array({ maxLength: 30 }), { nil: null }),
    }),
    { maxLength: 5 },
  ),
});
const packet: fc.Arbitrary<QuorumPacket> = fc.record({
  type: fc.constantFrom(PacketType.proposal, PacketType.commit, PacketType.ping, PacketType.diff, PacketType.request),
  zxid: fc.integer({ min: -1, max: 2 ** 53 - 1 }),
  data: fc.option(fc.uint8Array({ maxLength: 60 }), { nil: null }),
  authinfo: fc.option(fc.array(fc.record({ scheme: text, id: text }), { maxLength: 3 }), { nil: null }),
});
/** A packet, or a SNAP packet and its snapshot. */
const item = fc.oneof({ weight: 4, arbitrary: packet }, { weight: 1, arbitrary: snapshot });
const SNAP: QuorumPacket = { type: PacketType.snap, zxid: 9, data: null, authinfo: null };

type Seen = { readonly packet: string } | { readonly snapshot: string };

const showPacket = (p: QuorumPacket): string =>
  JSON.stringify({ ...p, data: p.data === null ? null : [...p.data], authinfo: p.authinfo });

/** Records the output of a stream. Joins snapshot parts only at the end, to detect memory that was overwritten. */
function recorder() {
  const seen: Seen[] = [];
  let pieces: Uint8Array[] = [];
  return {
    seen,
    sink: {
      packet: (p: QuorumPacket) => void seen.push({ packet: showPacket(p) }),
      snapshotBytes: (bytes: Uint8Array) => void pieces.push(bytes),
      snapshotEnd: () => {
        seen.push({ snapshot: Buffer.concat(pieces).toString('hex') });
        pieces = [];
      },
    },
  };
}

function chunks(bytes: Uint8Array, cuts: readonly number[]): Uint8Array[] {
  const points = [...cuts.map((cut) => cut % (bytes.length + 1)), 0, bytes.length].sort((a, b) => a - b);
  return points.slice(1).map((end, index) => bytes.slice(points[index], end));
}

function encode(items: readonly (QuorumPacket | SnapshotShape)[]): { bytes: Uint8Array; expected: Seen[] } {
  const writer = new JuteWriter();
  const expected: Seen[] = [];
  for (const item of items) {
    if ('type' in item) {
      writeQuorumPacket(writer, item);
      expected.push({ packet: showPacket(item) });
      continue;
    }
    writeQuorumPacket(writer, SNAP);
    const body = new JuteWriter();
    writeSnapshot(body, item);
    writer.writeRaw(body.view());
    writer.writeString(SNAPSHOT_SIGNATURE);
    expected.push({ packet: showPacket(SNAP) }, { snapshot: Buffer.from(body.view()).toString('hex') });
  }
  return { bytes: writer.copy(), expected };
}

test('the packet stream finds packets and snapshots regardless of how the bytes are split', async () => {
  await fc.assert(
    fc.property(fc.array(item, { maxLength: 6 }), fc.array(fc.nat(), { maxLength: 30 }), (items, cuts) => {
      const { bytes, expected } = encode(items);
      const { seen, sink } = recorder();
      const stream = new QuorumPacketStream(sink, true);
      for (const chunk of chunks(bytes, cuts)) stream.push(chunk);
      assert.deepEqual(seen, expected);
    }),
    { numRuns: 500 },
  );
});

const proposal = (zxid: number, data: Uint8Array | null = Uint8Array.of(7)): QuorumPacket => ({
  type: PacketType.proposal,
  zxid,
  data,
  authinfo: null,
});

/** Returns what the stream finds, with batches as their packets, and the lengths of the batches. */
function findBatches(parts: readonly Uint8Array[]) {
  const { seen, sink } = recorder();
  const batches: number[] = [];
  const proposals = (batch: ProposalBatch) => {
    batches.push(batch.length);
    for (const { zxid, bytes } of batch) sink.packet(proposal(zxid, bytes));
  };
  const stream = new QuorumPacketStream({ ...sink, proposals }, true);
  for (const part of parts) stream.push(part);
  return { seen, batches };
}

test('batches contain the same proposals as the bytes, regardless of how these are split', async () => {
  const next = fc.oneof(packet, fc.uint8Array({ maxLength: 60 }), fc.uint8Array({ maxLength: 2 }));
  await fc.assert(
    fc.property(fc.array(next, { maxLength: 12 }), fc.array(fc.nat(), { maxLength: 4 }), (items, cuts) => {
      const packets = items.map((each, at) =>
        each instanceof Uint8Array ? proposal(at, each) : { ...each, zxid: at },
      );
      const { bytes, expected } = encode(packets);
      assert.deepEqual(findBatches(chunks(bytes, cuts)).seen, expected);
    }),
    { numRuns: 500 },
  );
});

test('a batch ends at a gap, at the end of an epoch, and at a proposal without an entry', () => {
  const lengths = (...packets: QuorumPacket[]) => findBatches([encode(packets).bytes]).batches;
  const run = (...zxids: number[]) => zxids.map((zxid) => proposal(zxid));
  assert.deepEqual(lengths(...run(1, 2, 3, 5, 6, 8)), [3, 2]);
  assert.deepEqual(lengths(...run(2 ** 33 - 2, 2 ** 33 - 1, 2 ** 33)), [2]);
  assert.deepEqual(lengths(...run(1, 2), proposal(3, null), ...run(4, 5)), [2, 2]);
});

test('a batch has the bytes of its PROPOSAL packets', () => {
  const entries = [1, 2].map((n) => ({ zxid: 2 ** 40 + n, bytes: new Uint8Array(n).fill(n) }));
  assert.deepEqual(
    ProposalBatch.of(entries).packets,
    encode(entries.map(({ zxid, bytes }) => proposal(zxid, bytes))).bytes,
  );
});

test('the packet stream accepts single bytes', () => {
  const { bytes, expected } = encode([
    { sessions: 1, acls: [[{ perms: 31, scheme: 'world', id: 'anyone' }]], znodes: [{ path: '/a', data: null }] },
    { type: PacketType.newLeader, zxid: 5, data: null, authinfo: null },
  ]);
  const { seen, sink } = recorder();
  const stream = new QuorumPacketStream(sink, true);
  for (const byte of bytes) stream.push(new Uint8Array([byte]));
  assert.deepEqual(seen, expected);
});

test('corrupt bytes yield packets or ZK_FRAME_MALFORMED', async () => {
  const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(fc.array(item, { minLength: 1, maxLength: 4 }), changes, (items, changes) => {
      const { bytes } = encode(items);
      for (const [at, byte] of changes) bytes[at % bytes.length] = byte;
      const stream = new QuorumPacketStream(recorder().sink, true);
      try {
        for (const chunk of chunks(bytes, [17, 40])) stream.push(chunk);
      } catch (error) {
        assert.ok(error instanceof CodedError, String(error));
        assert.equal(error.code, 'ZK_FRAME_MALFORMED');
      }
    }),
    { numRuns: 500 },
  );
});

test('a leader rejects a snapshot from a learner', () => {
  const { bytes } = encode([{ sessions: 0, acls: [], znodes: [] }]);
  const stream = new QuorumPacketStream(recorder().sink, false);
  assert.throws(() => stream.push(bytes), { code: 'ZK_FRAME_MALFORMED' });
});

test('a snapshot must end with its signature', () => {
  const { bytes } = encode([{ sessions: 0, acls: [], znodes: [] }]);
  bytes[bytes.length - 1] = 0;
  const stream = new QuorumPacketStream(recorder().sink, true);
  assert.throws(() => stream.push(bytes), { code: 'ZK_FRAME_MALFORMED' });
});
