import { createGunzip, type Gunzip } from 'node:zlib';
import { CodedError } from '../../common/errors.ts';
import type { SnapshotCompression } from '../../state/storage/formats/file-names.ts';
import { hasSnappyMagic, SnappyDecompressor } from '../../state/storage/formats/snappy.ts';

/** How many bytes {@link detectCompression} needs. */
export const COMPRESSION_MAGIC_BYTES = 2;

const GUNZIP_CHUNK_BYTES = 256 * 1024;
const GZIP_MAGIC = 0x1f8b;

/** Receives a compressed file in chunks of any size, and passes the decompressed bytes to a callback. */
export interface Decompressor {
  /**
   * Resolves when the callback has received all bytes of the chunk. Rejects with an error of the callback.
   *
   * @throws CodedError ZK_SNAPSHOT_CORRUPT
   */
  push(chunk: Uint8Array): Promise<void>;
  /** Call at the end of the file. @throws CodedError ZK_SNAPSHOT_CORRUPT if the compressed data is incomplete */
  end(): Promise<void>;
}

/** The compression of a file, by its first bytes. Its name may be wrong: backups are copied and renamed. */
export function detectCompression(firstBytes: Buffer): SnapshotCompression {
  if (firstBytes.length < COMPRESSION_MAGIC_BYTES) return 'plain';
  if (firstBytes.readUInt16BE() === GZIP_MAGIC) return 'gzip';
  return hasSnappyMagic(firstBytes) ? 'snappy' : 'plain';
}

/** @param onBytes Receives the decompressed bytes in order. */
export function createDecompressor(
  compression: SnapshotCompression,
  onBytes: (bytes: Uint8Array) => void,
): Decompressor {
  switch (compression) {
    case 'gzip':
      return new GzipDecompressor(onBytes);
    case 'snappy': {
      const stream = new SnappyDecompressor(onBytes);
      return synchronousDecompressor(
        (chunk) => stream.push(chunk),
        () => stream.end(),
      );
    }
    case 'plain':
      return synchronousDecompressor(onBytes, () => undefined);
  }
}

function synchronousDecompressor(push: (chunk: Uint8Array) => void, end: () => void): Decompressor {
  return {
    push: async (chunk) => await Promise.resolve(push(chunk)),
    end: async () => await Promise.resolve(end()),
  };
}

/** Accepts several gzip streams in a row, as gunzip does, but no other bytes after them. */
class GzipDecompressor implements Decompressor {
  readonly #gunzip: Gunzip = createGunzip({ chunkSize: GUNZIP_CHUNK_BYTES });
  /** Resolves when the stream has ended or failed. */
  readonly #closed: Promise<void>;
  #failure: Error | undefined;

  constructor(onBytes: (bytes: Uint8Array) => void) {
    this.#closed = new Promise((resolve) => this.#gunzip.once('close', resolve));
    this.#gunzip.on('error', (error) => (this.#failure ??= corruptError(error)));
    this.#gunzip.on('data', (bytes: Buffer) => {
      if (this.#failure !== undefined) return;
      try {
        onBytes(bytes);
      } catch (error) {
        this.#failure = error instanceof Error ? error : new Error(String(error));
      }
    });
  }

  async push(chunk: Uint8Array): Promise<void> {
    const gunzip = this.#gunzip;
    await new Promise<void>((resolve) => {
      // zlib never calls back for a chunk that it cannot decompress, or that follows the end of the stream.
      gunzip.once('close', resolve).once('end', resolve);
      gunzip.write(chunk, () => {
        gunzip.off('close', resolve).off('end', resolve);
        resolve();
      });
    });
    // The stream ended before end() was called.
    if (gunzip.readableEnded) this.#failure ??= corruptError('other data follows the end of the gzip stream');
    if (this.#failure !== undefined) throw this.#failure;
  }

  async end(): Promise<void> {
    this.#gunzip.end();
    await this.#closed;
    if (this.#failure !== undefined) throw this.#failure;
  }
}

function corruptError(cause: unknown): CodedError {
  return new CodedError('ZK_SNAPSHOT_CORRUPT', `the file cannot be decompressed: ${String(cause)}`, { cause });
}
