import { closeSync, fsyncSync, mkdirSync, openSync, writeSync } from 'node:fs';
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
