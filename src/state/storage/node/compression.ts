import { promisify } from 'node:util';
import type { SnapshotCompression } from '../formats/file-names.ts';
import { SnappyCompressor } from '../formats/snappy.ts';
import type { Compressor } from '../snapshot-files.ts';

/** Creates the compressor of one file; undefined if the file is not to be compressed. */
export function createCompressor(compression: SnapshotCompression): Compressor | undefined {
  switch (compression) {
    case 'plain':
      return undefined;
    case 'gzip':
      return new GzipCompressor();
    case 'snappy':
      return new SnappyCompressor();
  }
}

/** Magic number, method deflate, no flags, no time, no hints, unknown operating system. */
const GZIP_HEADER = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 255);
/** A final deflate block without data. */
const EMPTY_BLOCK = Uint8Array.of(3, 0);

/**
 * Writes a gzip file with a single member (RFC 1952). Each piece is compressed for itself, in Node's thread pool,
 * up to a byte boundary where the next one can follow.
 */
class GzipCompressor implements Compressor {
  #checksum = 0;
  #length = 0;

  async push(bytes: Uint8Array): Promise<Uint8Array> {
    // Not imported, so that only servers that compress load it.
    const { constants, crc32, deflateRaw } = process.getBuiltinModule('node:zlib');
    const isFirst = this.#length === 0;
    this.#checksum = crc32(bytes, this.#checksum);
    this.#length += bytes.length;
    const blocks = await promisify(deflateRaw)(bytes, { finishFlush: constants.Z_SYNC_FLUSH });
    return isFirst ? Buffer.concat([GZIP_HEADER, blocks]) : blocks;
  }

  end(): Uint8Array {
    const trailer = new Uint8Array(EMPTY_BLOCK.length + 8);
    trailer.set(EMPTY_BLOCK);
    const view = new DataView(trailer.buffer, EMPTY_BLOCK.length);
    view.setUint32(0, this.#checksum, true);
    view.setUint32(4, this.#length % 2 ** 32, true);
    return trailer;
  }
}
