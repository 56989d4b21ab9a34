import { CodedError } from '../../common/errors.ts';
import type { Zxid } from '../../common/zxid.ts';
import { resultOf, type DiskWork, type Eventually } from './disk-work.ts';
import type { SnapshotFileName } from './formats/file-names.ts';
import { SnappyDecompressor } from './formats/snappy.ts';
import { SnapshotDecoder, SnapshotEncoder, digestAt } from './formats/snapshot-format.ts';
import type { AnyDisk, AnyFile, Disk, SnapshotSource } from './types.ts';

/** A sync of the log can wait for one of the snapshot. This much takes 8 ms on a disk with 125 MiB/s. */
const SYNC_BESIDE_LOG_BYTES = 1024 * 1024;
/** While nothing else is written, fewer syncs finish sooner. */
const SYNC_ALONE_BYTES = 8 * 1024 * 1024;
const READ_BYTES = 1024 * 1024;

/** Producing a chunk of this size takes less than a millisecond of the event loop. A source may return longer ones. */
const CHUNK_BYTES = 64 * 1024;

/** Compresses one file in pieces. Only Node has implementations, see `node/compression.ts`. */
export interface Compressor {
  /** Returns the next bytes of the compressed file. */
  push(bytes: Uint8Array): Eventually<Uint8Array>;
  /** Returns the last bytes. */
  end(): Uint8Array;
}

/**
 * Decompresses a gzip file in pieces. Only Node has an implementation, see `node/gunzip.ts`.
 * @throws CodedError ZK_SNAPSHOT_CORRUPT
 */
export type Gunzip = (compressed: Iterable<Uint8Array>) => Iterable<Uint8Array>;

/** For callers that read no file with gzip. */
export const NO_GUNZIP: Gunzip = () => {
  throw new Error('a snapshot with gzip is not expected here');
};

/** Writes and syncs a snapshot file under a temporary name. The caller then renames it, and syncs the directory. */
export class SnapshotWriter {
  readonly #encoder = new SnapshotEncoder();
  /** With room for the record that reaches the size of a chunk. */
  readonly #buffer = new Uint8Array(2 * CHUNK_BYTES);
  readonly #disk: AnyDisk;
  readonly #name: string;
  readonly #source: SnapshotSource;
  readonly #compressor: Compressor | undefined;
  #file: AnyFile | undefined;
  #size = 0;
  #synced = 0;

  constructor(disk: AnyDisk, name: string, source: SnapshotSource, compressor?: Compressor) {
    this.#disk = disk;
    this.#name = name;
    this.#source = source;
    this.#compressor = compressor;
  }

  get zxid(): Zxid {
    return this.#source.zxid;
  }

  get writtenBytes(): number {
    return this.#size;
  }

  *writeAll(): DiskWork {
    while (yield* this.writeChunk(SYNC_ALONE_BYTES));
  }

  /** Returns false when the file is complete. */
  *writeChunk(syncEveryBytes = SYNC_BESIDE_LOG_BYTES): DiskWork<boolean> {
    const file = this.#file ?? (yield* this.#create());
    const chunk = this.#source.next(CHUNK_BYTES, this.#buffer);
    if (chunk !== undefined) {
      yield* this.#write(file, this.#encoder.body(chunk));
      if (this.#size - this.#synced >= syncEveryBytes) {
        yield file.sync();
        this.#synced = this.#size;
      }
      return true;
    }
    yield* this.#write(file, this.#encoder.trailer(this.zxid, this.#source.digest()));
    if (this.#compressor !== undefined) yield* this.#append(file, this.#compressor.end());
    yield file.sync();
    yield* this.#close();
    return false;
  }

  /** Removes the file, complete or not. */
  *abort(): DiskWork {
    yield* this.#close();
    if (yield* resultOf(this.#disk.exists(this.#name))) yield this.#disk.remove(this.#name);
  }

  *#create(): DiskWork<AnyFile> {
    // An earlier attempt may have left a longer file.
    yield* this.abort();
    this.#file = yield* resultOf(this.#disk.open(this.#name));
    yield* this.#write(this.#file, this.#encoder.header());
    return this.#file;
  }

  *#close(): DiskWork {
    const file = this.#file;
    this.#file = undefined;
    yield file?.close();
  }

  *#write(file: AnyFile, bytes: Uint8Array): DiskWork {
    yield* this.#append(file, yield* resultOf(this.#compressor?.push(bytes) ?? bytes));
  }

  *#append(file: AnyFile, bytes: Uint8Array): DiskWork {
    yield file.write(this.#size, [bytes]);
    this.#size += bytes.length;
  }
}

/**
 * Reads a snapshot, with little memory whatever its size and compression.
 * @param onBody Receives the body in pieces. May throw if the body is invalid.
 * @throws CodedError ZK_SNAPSHOT_CORRUPT
 */
export function readSnapshot(
  disk: Disk,
  snapshot: Pick<SnapshotFileName, 'name' | 'zxid' | 'compression'>,
  gunzip: Gunzip,
  onBody: (bytes: Uint8Array) => void,
): { readonly digest: bigint | undefined } {
  const decoder = new SnapshotDecoder(snapshot.name, onBody);
  const pieces = readInPieces(disk, snapshot.name);
  const decode = (bytes: Uint8Array): void => decoder.push(bytes);
  if (snapshot.compression === 'snappy') {
    const snappy = new SnappyDecompressor(decode);
    for (const piece of pieces) snappy.push(piece);
    snappy.end();
  } else {
    for (const piece of snapshot.compression === 'gzip' ? gunzip(pieces) : pieces) decode(piece);
  }
  return { digest: digestAt(decoder.end(), snapshot.zxid) };
}

/** Checks the header and all checksums of an uncompressed snapshot file. */
export function* isValidSnapshot(disk: AnyDisk, { name }: { readonly name: string }): DiskWork<boolean> {
  const decoder = new SnapshotDecoder(name, () => undefined);
  const size = yield* resultOf(disk.size(name));
  try {
    for (let at = 0; at < size; at += READ_BYTES) decoder.push(yield* resultOf(disk.read(name, at, READ_BYTES)));
    decoder.end();
    return true;
  } catch (error) {
    if (error instanceof CodedError && error.code === 'ZK_SNAPSHOT_CORRUPT') return false;
    throw error;
  }
}

function* readInPieces(disk: Disk, name: string): Generator<Uint8Array> {
  const size = disk.size(name);
  for (let at = 0; at < size; at += READ_BYTES) yield disk.read(name, at, READ_BYTES);
}
