import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import type { Zxid } from '../../common/zxid.ts';
import {
  type SnapshotSummary,
  SnapshotVerifier,
  type SnapshotVisitor,
} from '../../state/snapshots/snapshot-verifier.ts';
import { snapshotFiles, type SnapshotCompression } from '../../state/storage/formats/file-names.ts';
import { SnapshotDecoder, type SnapshotTrailer } from '../../state/storage/formats/snapshot-format.ts';
import { COMPRESSION_MAGIC_BYTES, createDecompressor, detectCompression, type Decompressor } from './decompression.ts';

/** What a snapshot file contains. It exists only for files that are complete and undamaged. */
export interface InspectedFile {
  readonly summary: SnapshotSummary;
  /** Size of the file as it is stored, compressed or not. */
  readonly bytes: number;
  /** Checksum of the file as it is stored, in hexadecimal. */
  readonly sha256: string;
  readonly compression: SnapshotCompression;
}

/**
 * Reads a snapshot file to its end, and verifies its checksums and its content.
 *
 * @param name Name of the file. Snapshots of ZooKeeper before 3.9 contain no zxid, so it is taken from the name.
 * @param visitor Receives the content while it is read, before it is known whether the file is undamaged.
 * @throws CodedError ZK_SNAPSHOT_CORRUPT
 */
export async function inspectSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  name: string,
  visitor?: SnapshotVisitor,
): Promise<InspectedFile> {
  const inspector = new SnapshotInspector(name, visitor);
  for await (const chunk of chunks) await inspector.push(chunk);
  return await inspector.end();
}

/**
 * Passes a snapshot through unchanged and verifies it on the way. If it is damaged, the stream fails instead of ending, so that a store
 * does not keep it.
 *
 * @param accept Called with the result before the stream ends. May throw to reject the snapshot.
 * @throws CodedError ZK_SNAPSHOT_CORRUPT
 */
export async function* verifyInTransit(
  chunks: AsyncIterable<Uint8Array>,
  name: string,
  accept: (inspected: InspectedFile) => void,
  visitor?: SnapshotVisitor,
): AsyncGenerator<Uint8Array> {
  const inspector = new SnapshotInspector(name, visitor);
  for await (const chunk of chunks) {
    await inspector.push(chunk);
    yield chunk;
  }
  accept(await inspector.end());
}

/**
 * Decompresses a snapshot file and checks its checksums, but not its content, which may be fuzzy.
 *
 * @param onBody Receives the file without header and trailer, before it is known to be undamaged.
 * @throws CodedError ZK_SNAPSHOT_CORRUPT
 */
export async function decodeSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  name: string,
  onBody: (bytes: Uint8Array) => void,
): Promise<SnapshotTrailer> {
  const reader = new CompressedReader(name, new SnapshotDecoder(basename(name), onBody));
  for await (const chunk of chunks) await reader.push(chunk);
  return await reader.end();
}

class SnapshotInspector {
  readonly #reader: CompressedReader<SnapshotSummary>;
  readonly #hash = createHash('sha256');
  #bytes = 0;

  constructor(name: string, visitor?: SnapshotVisitor) {
    this.#reader = new CompressedReader(name, new SnapshotVerifier(name, zxidInName(name), visitor));
  }

  async push(chunk: Uint8Array): Promise<void> {
    this.#hash.update(chunk);
    this.#bytes += chunk.length;
    await this.#reader.push(chunk);
  }

  async end(): Promise<InspectedFile> {
    const summary = await this.#reader.end();
    return { summary, bytes: this.#bytes, sha256: this.#hash.digest('hex'), compression: this.#reader.compression };
  }
}

interface Parser<Result> {
  push(bytes: Uint8Array): void;
  end(): Result;
}

/** Passes a file to a parser, and decompresses it on the way if needed. */
class CompressedReader<Result> {
  compression: SnapshotCompression = 'plain';
  readonly #name: string;
  readonly #parser: Parser<Result>;
  /** Collected until there are enough bytes to detect the compression. */
  #firstBytes = Buffer.alloc(0);
  #decompressor: Decompressor | undefined;

  constructor(name: string, parser: Parser<Result>) {
    this.#name = name;
    this.#parser = parser;
  }

  async push(chunk: Uint8Array): Promise<void> {
    if (this.#decompressor !== undefined) return await this.#nameFileInErrors(this.#decompressor.push(chunk));
    this.#firstBytes = Buffer.concat([this.#firstBytes, chunk]);
    if (this.#firstBytes.length >= COMPRESSION_MAGIC_BYTES) await this.#startDecompressor();
  }

  async end(): Promise<Result> {
    const decompressor = this.#decompressor ?? (await this.#startDecompressor());
    await this.#nameFileInErrors(decompressor.end());
    return await this.#nameFileInErrors(Promise.try(() => this.#parser.end()));
  }

  async #startDecompressor(): Promise<Decompressor> {
    this.compression = detectCompression(this.#firstBytes);
    this.#decompressor = createDecompressor(this.compression, (bytes) => this.#parser.push(bytes));
    await this.#nameFileInErrors(this.#decompressor.push(this.#firstBytes));
    return this.#decompressor;
  }

  async #nameFileInErrors<T>(step: Promise<T>): Promise<T> {
    try {
      return await step;
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      throw new CodedError(error.code, `${this.#name}: ${error.message}`, { cause: error });
    }
  }
}

function zxidInName(file: string): Zxid | undefined {
  return snapshotFiles([basename(file)])[0]?.zxid;
}
