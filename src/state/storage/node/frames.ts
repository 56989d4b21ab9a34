import { unreachable } from '../../../common/errors.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import type { SnapshotSource, StorageOperation } from '../types.ts';

/*
 * The messages from the main thread to the log worker, which travel through the ring buffer. A frame consists of a header and a payload.
 * The header has 16 bytes: the length of the payload (4), the type (4), and a number with a meaning that depends on the type (8, a double).
 */

/** Size of a frame header. */
export const FRAME_HEADER_BYTES = 16;

/** The types of frames. Each is a call of `StorageEngine`, except for `open` and `end`. */
export const FrameType = {
  /** Recovery is done. Number: the last zxid. */
  open: 1,
  /** Number: the zxid. Payload: the entry. */
  append: 2,
  /** Number: the epoch. */
  acceptedEpoch: 3,
  /** Number: the epoch. */
  currentEpoch: 4,
  /** Number: the last zxid to keep. */
  truncate: 5,
  /** Number: the zxid of the snapshot. */
  beginInstall: 6,
  /** Payload: a chunk of the snapshot body. */
  installChunk: 7,
  /** Payload: the digest as a signed 64-bit integer, or empty. */
  endInstall: 8,
  roll: 9,
  /** Number: the zxid of a snapshot that the `SnapshotSaver` has written. */
  publish: 10,
  /** The end of a request. The worker reports the request complete when everything before is durable. */
  end: 11,
  close: 12,
  /** Number: how many entries. Payload: the packets of a `ProposalBatch`. */
  appendBatch: 13,
} as const;

export type FrameType = (typeof FrameType)[keyof typeof FrameType];

/** A message to the log worker. */
export interface Frame {
  readonly type: FrameType;
  readonly number: number;
  readonly payload: Uint8Array;
}

const EMPTY = new Uint8Array(0);
/** Much smaller than the ring, so that other requests fit beside the chunks of a snapshot. */
const INSTALL_CHUNK_BYTES = 64 * 1024;

/** A longer batch travels entry by entry, because the worker keeps a buffer for the longest frame. */
const BATCH_FRAME_BYTES_MAX = 128 * 1024;

/** Creates a frame. */
export function frame(type: FrameType, number = 0, payload: Uint8Array = EMPTY): Frame {
  return { type, number, payload };
}

export function encodeHeader(view: DataView, { type, number, payload }: Frame): void {
  view.setUint32(0, payload.length);
  view.setUint32(4, type);
  view.setFloat64(8, number);
}

/** Reads the length of the payload from a header. */
export function payloadBytesAt(view: DataView, at: number): number {
  return view.getUint32(at);
}

/** The payload of the result is a view of `bytes`. */
export function decodeFrame(bytes: Uint8Array, view: DataView, at: number): Frame {
  const start = at + FRAME_HEADER_BYTES;
  const payload = bytes.subarray(start, start + payloadBytesAt(view, at));
  return { type: view.getUint32(at + 4) as FrameType, number: view.getFloat64(at + 8), payload };
}

/** Returns the frames of one request. It is a generator, because the chunks of a snapshot may need more space than the ring has. */
export function* framesOf(operations: readonly StorageOperation[]): Generator<Frame> {
  for (const operation of operations) {
    switch (operation.type) {
      case 'append':
        if (operation.entries instanceof ProposalBatch && operation.entries.packets.length <= BATCH_FRAME_BYTES_MAX) {
          yield frame(FrameType.appendBatch, operation.entries.length, operation.entries.packets);
        } else {
          for (const { zxid, bytes } of operation.entries) yield frame(FrameType.append, zxid, bytes);
        }
        break;
      case 'acceptedEpoch':
      case 'currentEpoch':
        yield frame(FrameType[operation.type], operation.epoch);
        break;
      case 'truncate':
        yield frame(FrameType.truncate, operation.zxid);
        break;
      case 'installSnapshot':
        yield* installFrames(operation.source);
        break;
      default:
        unreachable(operation, 'storage operation');
    }
  }
  yield frame(FrameType.end);
}

function* installFrames(source: SnapshotSource): Generator<Frame> {
  const zxid: Zxid = source.zxid;
  yield frame(FrameType.beginInstall, zxid);
  for (let chunk = source.next(INSTALL_CHUNK_BYTES); chunk !== undefined; chunk = source.next(INSTALL_CHUNK_BYTES)) {
    yield frame(FrameType.installChunk, 0, chunk);
  }
  yield frame(FrameType.endInstall, zxid, encodeDigest(source.digest()));
}

function encodeDigest(digest: bigint | undefined): Uint8Array {
  if (digest === undefined) return EMPTY;
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigInt64(0, BigInt.asIntN(64, digest));
  return bytes;
}

/** Decodes the payload of an `endInstall` frame. */
export function decodeDigest(payload: Uint8Array): bigint | undefined {
  if (payload.length === 0) return undefined;
  return new DataView(payload.buffer, payload.byteOffset).getBigInt64(0);
}
