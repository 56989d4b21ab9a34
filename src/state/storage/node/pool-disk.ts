import { close, constants, fdatasync, ftruncate, open as openWithCallback, write } from 'node:fs';
import { open, readdir, rename, stat, unlink, type FileHandle } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { AnyDisk, AnyFile } from '../types.ts';
import { diskError, FILE_MODE, STAT_BLOCK_BYTES } from './node-disk.ts';
import { PageCacheWindow } from './page-cache.ts';

/** On Linux, a write with O_DSYNC includes an fdatasync (open(2)). On macOS, only Node's fdatasync empties the cache of the drive. */
const HAS_SYNCING_WRITES = process.platform === 'linux';

/** Not a FileHandle: a file stays open after a disk error, and Node throws when it collects an open handle. */
const openDescriptor = promisify(openWithCallback);

/** A real directory whose calls run in Node's thread pool, so that a disk never blocks the event loop. */
export class PoolDisk implements AnyDisk {
  readonly #directory: string;

  /** @param directory An existing directory. */
  constructor(directory: string) {
    this.#directory = resolve(directory);
  }

  list(): Promise<readonly string[]> {
    return this.#guard('list', '', (path) => readdir(path));
  }

  async exists(name: string): Promise<boolean> {
    return (await this.#guard('stat', name, (path) => stat(path).catch(ignoreMissing))) !== undefined;
  }

  read(name: string, offset: number, length: number): Promise<Uint8Array> {
    return this.#withFile('read', name, async (file) => {
      const bytes = new Uint8Array(length);
      for (let at = 0; at < length;) {
        const { bytesRead } = await file.read(bytes, at, length - at, offset + at);
        if (bytesRead === 0) return bytes.subarray(0, at);
        at += bytesRead;
      }
      return bytes;
    });
  }

  async size(name: string): Promise<number> {
    return (await this.#guard('stat', name, (path) => stat(path))).size;
  }

  async allocatedBytes(name: string): Promise<number> {
    const stats = await this.#guard('stat', name, (path) => stat(path).catch(ignoreMissing));
    return (stats?.blocks ?? 0) * STAT_BLOCK_BYTES;
  }

  open(name: string): Promise<AnyFile> {
    const flags = constants.O_RDWR | constants.O_CREAT;
    return this.#guard('open', name, async (path) => new PoolFile(path, await openDescriptor(path, flags, FILE_MODE)));
  }

  rename(from: string, to: string): Promise<void> {
    return this.#guard('rename', from, (path) => rename(path, join(this.#directory, to)));
  }

  remove(name: string): Promise<void> {
    return this.#guard('remove', name, (path) => unlink(path).catch(ignoreMissing));
  }

  syncDirectory(): Promise<void> {
    return this.#withFile('sync directory', '', (directory) => directory.sync());
  }

  #withFile<T>(operation: string, name: string, use: (file: FileHandle) => Promise<T>): Promise<T> {
    return this.#guard(operation, name, async (path) => {
      const file = await open(path);
      try {
        return await use(file);
      } finally {
        await file.close();
      }
    });
  }

  #guard<T>(operation: string, name: string, call: (path: string) => Promise<T>): Promise<T> {
    const path = join(this.#directory, name);
    return guard(operation, path, call(path));
  }
}

class PoolFile implements AnyFile {
  readonly #path: string;
  readonly #file: number;
  readonly #cache: PageCacheWindow;
  /** The same file with O_DSYNC. Between a write and a separate sync, the disk would wait for a turn of the event loop. */
  #syncingFile: number | undefined;
  /** O_DSYNC covers only the bytes of its own write. */
  #isSynced = false;

  constructor(path: string, file: number) {
    this.#path = path;
    this.#file = file;
    this.#cache = new PageCacheWindow(file);
  }

  /** Each part is a system call of its own, so that the caller decides the size of the folios in the page cache. */
  async write(offset: number, parts: readonly Uint8Array[]): Promise<void> {
    this.#isSynced = false;
    let end = offset;
    const writes = parts.map((part) => {
      end += part.length;
      return this.#writeAll(this.#file, end - part.length, part);
    });
    await Promise.all(writes);
  }

  async sync(): Promise<void> {
    await guard('sync', this.#path, promisify(fdatasync)(this.#file));
    this.#isSynced = true;
  }

  async writeAndSync(offset: number, parts: readonly Uint8Array[]): Promise<void> {
    const only = parts.length === 1 ? parts[0] : undefined;
    if (HAS_SYNCING_WRITES && this.#isSynced && only !== undefined) {
      this.#syncingFile ??= await guard(
        'open',
        this.#path,
        openDescriptor(this.#path, constants.O_WRONLY | constants.O_DSYNC),
      );
      await this.#writeAll(this.#syncingFile, offset, only);
    } else {
      await this.write(offset, parts);
      await this.sync();
    }
    this.#cache.advanceTo(offset);
  }

  truncate(size: number): Promise<void> {
    this.#isSynced = false;
    return guard('truncate', this.#path, promisify(ftruncate)(this.#file, size));
  }

  async close(): Promise<void> {
    for (const file of [this.#file, this.#syncingFile]) {
      if (file !== undefined) await guard('close', this.#path, promisify(close)(file));
    }
  }

  #writeAll(file: number, offset: number, bytes: Uint8Array): Promise<void> {
    return new Promise((done, fail) => {
      write(file, bytes, 0, bytes.length, offset, (error, count) => {
        if (error !== null) fail(diskError('write', this.#path, error));
        // If the cause of a partial write persists, such as a full disk, the next write fails with the reason.
        else done(count < bytes.length ? this.#writeAll(file, offset + count, bytes.subarray(count)) : undefined);
      });
    });
  }
}

function guard<T>(operation: string, path: string, call: Promise<T>): Promise<T> {
  return call.catch((cause: unknown) => Promise.reject(diskError(operation, path, cause)));
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
