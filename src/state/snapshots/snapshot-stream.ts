import { assert } from '../../common/errors.ts';
import { SnapshotParser } from '../database/snapshot/snapshot-parser.ts';
import type { DatabaseSnapshot } from '../database/types.ts';
import { SNAPSHOT_FRAME_BYTES, SnapshotEncoder } from '../storage/formats/snapshot-format.ts';
import { SnapshotDigest } from './snapshot-digest.ts';

/** The usual size of a chunk. Creating one, with checksum and digest, blocks the server for less than a millisecond. */
const CHUNK_BYTES = 64 * 1024;

/** The length of the file that {@link streamSnapshotFile} generates. */
export function snapshotFileBytes(source: DatabaseSnapshot): number {
  return source.bodyBytes + SNAPSHOT_FRAME_BYTES;
}

/**
 * Generates a snapshot file in ZooKeeper's format, with checksum, digest and last zxid. Each chunk is created when it
 * is requested. The snapshot is closed at the end, and also if the consumer stops early.
 */
export function* streamSnapshotFile(source: DatabaseSnapshot): Generator<Uint8Array, void, undefined> {
  const encoder = new SnapshotEncoder();
  const digest = new SnapshotDigest();
  const parser = new SnapshotParser([digest]);
  let bodyBytes = 0;
  try {
    yield encoder.header();
    for (let chunk = source.next(CHUNK_BYTES); chunk !== undefined; chunk = source.next(CHUNK_BYTES)) {
      parser.push(chunk);
      bodyBytes += chunk.length;
      yield encoder.body(chunk);
    }
    parser.end();
    assert(bodyBytes === source.bodyBytes, `the snapshot has ${bodyBytes} bytes instead of ${source.bodyBytes}`);
    yield encoder.trailer(source.zxid, digest.value);
  } finally {
    source.close();
  }
}
