import { constants, createZstdCompress, zstdDecompressSync } from 'node:zlib';
import type { ArchiveObjects, ListedObject } from '../archive/objects.ts';
import { byteLengthOf } from '../archive/segment.ts';
import type { StoredObject } from '../archive/stored-objects.ts';
import type { ObjectStore } from '../stores/object-store.ts';

/** The archiver may share its processor with a member. The frame's checksum covers the whole content. */
const COMPRESSION = { [constants.ZSTD_c_compressionLevel]: 1, [constants.ZSTD_c_checksumFlag]: 1 };

/** Node hands each chunk from its thread pool to the event loop, and allocates a whole one even for a small object. */
const CHUNK_BYTES_MAX = 1024 * 1024;

const CONCURRENT_REMOVALS = 8;

/** The objects of an archive. */
export class ArchiveStore implements ArchiveObjects {
  readonly location: string;
  readonly objects: ObjectStore;

  constructor(objects: ObjectStore) {
    this.location = objects.location;
    this.objects = objects;
  }

  list(directory: string): Promise<readonly ListedObject[]> {
    return this.objects.list(directory);
  }

  read(key: string): Promise<Uint8Array | undefined> {
    return this.objects.read(key);
  }

  /** The objects in a directory whose names can be parsed. */
  async listParsed<T>(directory: string, parse: (name: string) => T | undefined): Promise<(T & StoredObject)[]> {
    return (await this.list(directory)).flatMap(({ name, bytes }) => {
      const parsed = parse(name);
      return parsed === undefined ? [] : [{ ...parsed, key: `${directory}${name}`, bytes }];
    });
  }

  /** See {@link ObjectStore.create}. */
  createJson(key: string, value: unknown): Promise<boolean> {
    return this.objects.create(key, Buffer.from(`${JSON.stringify(value)}\n`));
  }

  /** For an object whose name says everything. It is not empty, because some S3 servers treat such an object as a directory. */
  async createNamed(key: string): Promise<void> {
    await this.objects.create(key, Buffer.from('\n'));
  }

  async removeAll(keys: readonly string[], signal: AbortSignal): Promise<void> {
    for (let at = 0; at < keys.length; at += CONCURRENT_REMOVALS) {
      signal.throwIfAborted();
      await Promise.all(keys.slice(at, at + CONCURRENT_REMOVALS).map((key) => this.objects.remove(key)));
    }
  }

  /** As a stream, which saves a copy of the content. */
  async compress(parts: readonly Uint8Array[]): Promise<Uint8Array> {
    const pledgedSrcSize = byteLengthOf(parts);
    const stream = createZstdCompress({
      params: COMPRESSION,
      pledgedSrcSize,
      chunkSize: chunkBytesFor(pledgedSrcSize / 8),
    });
    for (const part of parts) stream.write(part);
    return Buffer.concat(await stream.end().toArray());
  }

  decompress(bytes: Uint8Array): Uint8Array | undefined {
    try {
      const content = zstdDecompressSync(bytes, { chunkSize: chunkBytesFor(bytes.length * 8) });
      // Not a Buffer, whose `slice` and `subarray` behave and perform differently.
      return new Uint8Array(content.buffer, content.byteOffset, content.length);
    } catch {
      return undefined;
    }
  }
}

function chunkBytesFor(bytes: number): number {
  return Math.min(Math.max(Math.ceil(bytes), constants.Z_DEFAULT_CHUNK), CHUNK_BYTES_MAX);
}
