import { chownSync, closeSync, fsyncSync, mkdirSync, openSync, statSync, writeSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** Makes the content of a file durable. For a directory, its content are the names of the files in it. */
export function fsyncPath(path: string): void {
  const file = openSync(path, 'r');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Creates a directory and its missing parents, durably. */
export function makeDirectoryDurably(path: string): void {
  const directory = resolve(path);
  const firstCreated = mkdirSync(directory, { recursive: true });
  if (firstCreated === undefined) return;
  for (let parent = dirname(directory); parent.length >= dirname(firstCreated).length; parent = dirname(parent)) {
    fsyncPath(parent);
    if (parent === dirname(parent)) return;
  }
}

const BUFFER_BYTES = 256 * 1024;

/** A new file, with a buffer that combines small writes. */
export class BufferedFile {
  readonly #file: number;
  readonly #buffer = Buffer.alloc(BUFFER_BYTES);
  #buffered = 0;

  /** Fails if the file exists. */
  constructor(path: string, mode: number) {
    this.#file = openSync(path, 'wx', mode);
  }

  write(bytes: Uint8Array): void {
    if (this.#buffered + bytes.length > BUFFER_BYTES) this.#flush();
    if (bytes.length > BUFFER_BYTES) {
      writeAll(this.#file, bytes);
    } else {
      this.#buffer.set(bytes, this.#buffered);
      this.#buffered += bytes.length;
    }
  }

  /** Makes the content durable. The name of the file becomes durable when its directory is synced. */
  finish(): void {
    this.#flush();
    fsyncSync(this.#file);
  }

  /** Closes the file. Call {@link finish} first: otherwise, buffered bytes are lost. */
  close(): void {
    closeSync(this.#file);
  }

  #flush(): void {
    writeAll(this.#file, this.#buffer.subarray(0, this.#buffered));
    this.#buffered = 0;
  }
}

function writeAll(file: number, bytes: Uint8Array): void {
  for (let offset = 0; offset < bytes.length;) offset += writeSync(file, bytes, offset);
}

/** Gives a new file the owner of its directory. An administrator often restores as root, and the server runs as another user. */
export function inheritOwner(path: string): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(dirname(path));
  chownSync(path, uid, gid);
}

/** Of the files that a restore writes into a data directory. */
export const DATA_FILE_MODE = 0o640;

/** Creates a small file in a data directory, and makes its content durable. Fails if it exists. */
export function createDataFile(path: string, content: Uint8Array): void {
  const file = new BufferedFile(path, DATA_FILE_MODE);
  try {
    inheritOwner(path);
    file.write(content);
    file.finish();
  } finally {
    file.close();
  }
}

/** Creates a directory in a data directory, unless it exists. */
export function createDataSubdirectory(path: string): void {
  mkdirSync(path, { mode: 0o750, recursive: true });
  inheritOwner(path);
}
