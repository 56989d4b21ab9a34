import { compress, uncompress } from 'snappyjs';
import { CodedError } from '../../../common/errors.ts';
import { ByteQueue } from '../../../protocol/byte-queue.ts';

/** The first 8 bytes of a stream of snappy-java's SnappyOutputStream: 0x82 "SNAPPY" 0. Two version numbers of 4 bytes follow. */
const STREAM_MAGIC = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00];
const STREAM_HEADER_BYTES = 16;
/** Larger than any block that snappy-java writes. Without a limit, a corrupt length could allocate gigabytes. */
const BLOCK_BYTES_MAX = 64 * 1024 * 1024;
/** The largest compressed size of such a block (`MaxCompressedLength` of google/snappy). */
const COMPRESSED_BLOCK_BYTES_MAX = 32 + BLOCK_BYTES_MAX + Math.ceil(BLOCK_BYTES_MAX / 6);
const SHORT_LITERAL_BYTES_MAX = 60;

/** True if a file that begins with these bytes can be a stream for {@link SnappyDecompressor}. Two bytes are enough to tell. */
export function hasSnappyMagic(bytes: Uint8Array): boolean {
  return bytes.length > 0 && STREAM_MAGIC.every((byte, at) => at >= bytes.length || bytes[at] === byte);
}

/** Compresses a file that is written in pieces, in the same format as {@link SnappyDecompressor}: each piece becomes a block. */
export class SnappyCompressor {
  #hasHeader = false;

  /** @param bytes At most 64 MiB. */
  push(bytes: Uint8Array): Uint8Array {
    const block = compress(bytes);
    const headerBytes = this.#hasHeader ? 0 : STREAM_HEADER_BYTES;
    const compressed = new Uint8Array(headerBytes + 4 + block.length);
    const view = new DataView(compressed.buffer);
    if (!this.#hasHeader) {
      compressed.set(STREAM_MAGIC);
      // The version of the format, and the oldest version that can read it.
      view.setUint32(STREAM_MAGIC.length, 1);
      view.setUint32(STREAM_MAGIC.length + 4, 1);
      this.#hasHeader = true;
    }
    view.setUint32(headerBytes, block.length);
    compressed.set(block, headerBytes + 4);
    return compressed;
  }

  end(): Uint8Array {
    return new Uint8Array(0);
  }
}

/**
 * Decompresses a snapshot that Apache ZooKeeper wrote with `zookeeper.snapshot.compression.method=snappy`. The stream consists of blocks,
 * each a 4-byte length and raw Snappy. Corruption that Snappy does not notice is found by the checksums of the snapshot itself.
 */
export class SnappyDecompressor {
  readonly #onBlock: (block: Uint8Array) => void;
  readonly #queue = new ByteQueue();
  #inBlocks = false;

  /** @param onBlock Receives the decompressed bytes in order. */
  constructor(onBlock: (block: Uint8Array) => void) {
    this.#onBlock = onBlock;
  }

  /**
   * Takes the next bytes of the stream, in pieces of any size.
   * @throws CodedError ZK_SNAPSHOT_CORRUPT
   */
  push(compressed: Uint8Array): void {
    this.#queue.append(compressed);
    const bytes = this.#queue.view();
    let at = 0;
    if (!this.#inBlocks) {
      if (!hasSnappyMagic(bytes)) throw corrupt('the stream does not begin with the header of snappy-java');
      if (bytes.length < STREAM_HEADER_BYTES) return;
      this.#inBlocks = true;
      at = STREAM_HEADER_BYTES;
    }
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    while (at + 4 <= bytes.length) {
      const length = view.getUint32(at);
      if (length > COMPRESSED_BLOCK_BYTES_MAX) throw corrupt(`a block claims ${length} bytes`);
      const end = at + 4 + length;
      if (end > bytes.length) break;
      this.#onBlock(decompressBlock(bytes.subarray(at + 4, end)));
      at = end;
    }
    this.#queue.drop(at);
  }

  /**
   * Checks that the stream is complete.
   * @throws CodedError ZK_SNAPSHOT_CORRUPT
   */
  end(): void {
    if (!this.#inBlocks || this.#queue.length > 0) throw corrupt('the stream is truncated');
  }
}

function decompressBlock(block: Uint8Array): Uint8Array {
  if (!hasElementsWithin(block)) throw corrupt('an element extends beyond its block');
  try {
    return uncompress(block, BLOCK_BYTES_MAX);
  } catch (cause) {
    throw corrupt(String(cause), cause);
  }
}

/**
 * snappyjs 0.7.0 reads a length of 2 GiB or more as negative, jumps backwards, and may never return. The elements are described in
 * `format_description.txt` of google/snappy.
 */
function hasElementsWithin(block: Uint8Array): boolean {
  // They follow the decompressed size, which is a varint.
  let at = block.findIndex((byte) => byte < 0x80) + 1;
  while (at < block.length) {
    const tag = block[at++] ?? 0;
    const copyType = tag & 3;
    at += copyType === 0 ? literalBytes(block, at, (tag >> 2) + 1) : 1 << (copyType - 1);
  }
  return at === block.length;
}

/** The bytes of a literal after its tag. A long one begins with its length minus 1, in 1 to 4 bytes. */
function literalBytes(block: Uint8Array, at: number, lengthInTag: number): number {
  const lengthBytes = lengthInTag - SHORT_LITERAL_BYTES_MAX;
  if (lengthBytes <= 0) return lengthInTag;
  return lengthBytes + block.subarray(at, at + lengthBytes).reduceRight((sum, byte) => sum * 256 + byte, 0) + 1;
}

function corrupt(reason: string, cause?: unknown): CodedError {
  return new CodedError('ZK_SNAPSHOT_CORRUPT', `the Snappy compression of the snapshot is corrupt: ${reason}`, {
    cause,
  });
}
