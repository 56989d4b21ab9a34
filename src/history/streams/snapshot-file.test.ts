import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { inspectSnapshot } from './snapshot-file.ts';
import { EMPTY_SNAPSHOT as plain, sampleSnapshot } from '../testing/snapshots.ts';

const PIECE_BYTES = [1, 7, 100, 1_000_000];

function inspectBytes(bytes: Buffer, pieceBytes: number) {
  const pieces = Array.from({ length: Math.ceil(bytes.length / pieceBytes) }, (_, i) =>
    bytes.subarray(i * pieceBytes, (i + 1) * pieceBytes),
  );
  return inspectSnapshot(ReadableStream.from(pieces), 'f');
}

/** Snappy in the stream format of snappy-java, with literals only. */
function snappy(...parts: readonly Buffer[]): Buffer {
  const header = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0, 0, 0, 0, 1, 0, 0, 0, 1];
  return Buffer.concat([
    Buffer.from(header),
    ...parts.flatMap((part) => {
      const literal = [
        (part.length & 0x7f) | 0x80,
        part.length >> 7,
        61 << 2,
        (part.length - 1) & 255,
        (part.length - 1) >> 8,
      ];
      return [Buffer.from([0, 0, (part.length + 5) >> 8, (part.length + 5) & 255, ...literal]), part];
    }),
  ]);
}

const halves = [plain.subarray(0, 130), plain.subarray(130)];

test('a snapshot is read with any compression, in one compressed stream or in several', async () => {
  const { summary } = await inspectBytes(plain, 1000);
  const files = {
    gzip: [gzipSync(plain), Buffer.concat(halves.map((half) => gzipSync(half)))],
    snappy: [snappy(plain), snappy(...halves)],
  };
  for (const [packing, packed] of Object.entries(files)) {
    for (const file of packed) {
      for (const pieceBytes of PIECE_BYTES) {
        const inspected = await inspectBytes(file, pieceBytes);
        assert.deepEqual([inspected.summary, inspected.compression], [summary, packing]);
      }
    }
  }
});

test('a compressed snapshot is rejected if any byte is changed, the end is missing, or other data follows', async () => {
  for (const packed of [gzipSync(plain), snappy(...halves)]) {
    const isGzip = packed[0] === 0x1f;
    const flipped = [...packed.keys()]
      // Not verified: time, flags and operating system in the header of gzip, and the versions in the header of snappy-java.
      .filter((at) => (isGzip ? at < 4 || at > 9 : at < 8 || at > 15))
      .map((at) => packed.with(at, (packed[at] ?? 0) ^ 0x55));
    const cut = [...packed.keys()].map((length) => packed.subarray(0, length));
    const longer = [Buffer.alloc(1000), Buffer.from('something else'), packed].map((more) =>
      Buffer.concat([packed, more]),
    );
    for (const damaged of [...flipped, ...cut, ...longer]) {
      for (const pieceBytes of [100, 1_000_000]) {
        await assert.rejects(inspectBytes(Buffer.from(damaged), pieceBytes), {
          code: 'ZK_SNAPSHOT_CORRUPT',
          message: /^f: /,
        });
      }
    }
  }
});

test('the summary of a snapshot does not depend on its compression', async () => {
  const bytes = sampleSnapshot();
  const [plain, packed] = await Promise.all([inspectBytes(bytes, 1000), inspectBytes(gzipSync(bytes), 1000)]);
  assert.deepEqual(plain.summary, packed.summary);
  assert.deepEqual([plain.compression, plain.bytes, packed.compression], ['plain', bytes.length, 'gzip']);
  const largest = plain.summary.subtrees.find(({ path }) => !path.startsWith('/zookeeper'));
  assert.deepEqual(largest, { path: '/kept', znodes: 2, bytes: 24 });
});

test('a truncated or changed snapshot is rejected, compressed or not', async () => {
  const bytes = sampleSnapshot();
  const changed = Buffer.from(bytes);
  changed[60] = (changed[60] ?? 0) ^ 1;
  const packed = gzipSync(bytes);
  for (const damaged of [changed, bytes.subarray(0, -1), packed.subarray(0, -9), gzipSync(changed), Buffer.alloc(0)]) {
    await assert.rejects(inspectBytes(damaged, 1000), { code: 'ZK_SNAPSHOT_CORRUPT' });
  }
});
