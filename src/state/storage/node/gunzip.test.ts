import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { SnappyCompressor } from '../formats/snappy.ts';
import { SnapshotEncoder } from '../formats/snapshot-format.ts';
import { readSnapshot } from '../snapshot-files.ts';
import { FaultDisk } from '../testing/fault-disk.ts';
import { writeFile } from '../testing/test-disk.ts';
import { gunzip } from './gunzip.ts';

const MIB = 1024 * 1024;

function* split(bytes: Uint8Array, pieceBytes: number): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += pieceBytes) yield bytes.subarray(at, at + pieceBytes);
}

test('gzip members in a row are decompressed from pieces of any size', async () => {
  const member = fc.oneof(
    fc.uint8Array(),
    fc.constantFrom(256 * 1024, 600_000).map((bytes) => new Uint8Array(bytes)),
  );
  await fc.assert(
    fc.property(fc.array(member, { minLength: 1, maxLength: 3 }), fc.integer({ min: 5, max: 900 }), (members, size) => {
      const file = Buffer.concat(members.map((bytes) => gzipSync(bytes)));
      assert.ok(Buffer.concat([...gunzip(split(file, size))]).equals(Buffer.concat(members)));
    }),
    { numRuns: 30 },
  );
});

test('a gzip file that is empty, truncated or changed is corrupt', () => {
  const file = gzipSync(randomBytes(1000));
  const changed = Buffer.from(file).fill(0, 500, 510);
  for (const bytes of [file.subarray(0, 0), file.subarray(0, 500), file.subarray(0, -1), changed]) {
    assert.throws(() => [...gunzip(split(bytes, 100))], { code: 'ZK_SNAPSHOT_CORRUPT' });
  }
});

for (const compression of ['gzip', 'snappy'] as const) {
  test(`a snapshot with ${compression} is read and passed on in pieces`, (t) => {
    const encoder = new SnapshotEncoder();
    const body = Buffer.concat([randomBytes(2 * MIB), Buffer.alloc(4 * MIB)]);
    const plain = Buffer.concat([encoder.header(), encoder.body(body), encoder.trailer(1, undefined)]);
    const snappy = new SnappyCompressor();
    const file =
      compression === 'gzip'
        ? gzipSync(plain)
        : Buffer.concat([...split(plain, 32 * 1024)].map((each) => snappy.push(each)));
    const disk = new FaultDisk();
    writeFile(disk, 'snapshot', file);
    const read = t.mock.method(disk, 'read');
    const pieces: Uint8Array[] = [];
    readSnapshot(disk, { name: 'snapshot', zxid: 1, compression }, gunzip, (bytes) => pieces.push(bytes));
    assert.ok(Buffer.concat(pieces).equals(body));
    assert.ok(pieces.every(({ length }) => length <= MIB));
    assert.ok(read.mock.calls.every(({ arguments: [, , length] }) => length <= MIB));

    writeFile(disk, 'snapshot', file.subarray(0, -1));
    assert.throws(() => readSnapshot(disk, { name: 'snapshot', zxid: 1, compression }, gunzip, () => undefined), {
      code: 'ZK_SNAPSHOT_CORRUPT',
    });
  });
}
