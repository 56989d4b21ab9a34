import { constants } from 'node:fs';
import { mkdir, open, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { Fifo } from '../../../common/fifo.ts';
import { adler32 } from '../../../state/storage/formats/adler32.ts';
import { DATA_FILE_MODE } from '../../../state/storage/node/durable-files.ts';

/** Below dataDir. ZooKeeper, backups and restores look only at `version-2` and at files that they know by name. */
export const RECORDER_DIRECTORY = '.recorder';

/** A link could lead out of the volume, and a pipe would block. */
const SAFE_OPEN = constants.O_NOFOLLOW | constants.O_NONBLOCK;

/** A file is renamed once it has the size of its track, and a character of its last write can take three bytes. */
const FILE_BYTES_PER_TRACK_LENGTH_MAX = 5;

/** The newest records of one kind, as JSON, up to a total length. */
class Track {
  readonly lengthMax: number;
  readonly #lines = new Fifo<string>();
  #length = 0;
  /** How many of the newest lines are not in the file. */
  unwritten = 0;

  constructor(lengthMax: number) {
    this.lengthMax = lengthMax;
  }

  get lines(): string[] {
    return this.#lines.toArray();
  }

  add(line: string): void {
    this.#lines.push(line);
    this.#length += line.length;
    while (this.#length > this.lengthMax) this.#length -= this.#lines.shift()?.length ?? 0;
    this.unwritten = Math.min(this.unwritten + 1, this.#lines.length);
  }

  /** Puts the lines of the files before those that were added since the start. */
  prepend(stored: readonly string[]): void {
    const { lines, unwritten } = this;
    this.#lines.clear();
    this.#length = 0;
    for (const line of [...stored, ...lines]) this.add(line);
    this.unwritten = unwritten;
  }
}

/**
 * Records in memory, with a copy in files. A track has two files, `NAME` and `NAME.old`, with a checksum and a record in each line.
 * At most one file operation is in progress, so a hanging disk blocks one thread of Node's pool, and no memory piles up behind it.
 */
export class Journal<Name extends string> {
  readonly #directory: string;
  readonly #tracks: ReadonlyMap<Name, Track>;
  #isLoaded = false;
  #flushing: Promise<void> | undefined;
  /** Why the last write has failed. */
  error: string | undefined;

  /** @param lengthsMax For each track, the characters of JSON that it keeps. */
  constructor(dataDir: string, lengthsMax: Readonly<Record<Name, number>>) {
    this.#directory = join(dataDir, RECORDER_DIRECTORY);
    const names = Object.keys(lengthsMax) as Name[];
    this.#tracks = new Map(names.map((name) => [name, new Track(lengthsMax[name])]));
  }

  add(name: Name, record: object): void {
    this.#tracks.get(name)?.add(JSON.stringify(record));
  }

  /** The JSON of a track's records, in the order in which they were added. */
  lines(name: Name): string[] {
    return this.#tracks.get(name)?.lines ?? [];
  }

  /** Writes what is new. The first call reads the files. Never rejects: the next call repeats what has failed. */
  flush(): Promise<void> {
    this.#flushing ??= this.#flush().finally(() => (this.#flushing = undefined));
    return this.#flushing;
  }

  async #flush(): Promise<void> {
    if (!this.#isLoaded) for (const [name, track] of this.#tracks) track.prepend(await this.#read(name, track));
    this.#isLoaded = true;
    let error: string | undefined;
    for (const [name, track] of this.#tracks) {
      if (track.unwritten === 0) continue;
      await this.#append(name, track).catch((cause: unknown) => {
        error = `cannot write ${join(this.#directory, name)}: ${cause instanceof Error ? cause.message : String(cause)}`;
      });
    }
    this.error = error;
  }

  /** Skips damaged lines and unreadable files. */
  async #read(name: Name, { lengthMax }: Track): Promise<string[]> {
    const lines: string[] = [];
    for (const file of [`${name}.old`, name]) {
      const text = await readStart(join(this.#directory, file), lengthMax * FILE_BYTES_PER_TRACK_LENGTH_MAX).catch(
        () => '',
      );
      for (const line of text.split('\n')) {
        // A copy, because a part of a string would keep the whole file in memory.
        const json = Buffer.from(line.slice(line.indexOf(' ') + 1)).toString();
        if (json.startsWith('{') && line === withChecksum(json)) lines.push(json);
      }
    }
    // A write that failed midway was repeated.
    return [...new Set(lines)];
  }

  async #append(name: Name, track: Track): Promise<void> {
    const path = join(this.#directory, name);
    const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_APPEND | SAFE_OPEN;
    const file = await open(path, flags, DATA_FILE_MODE).catch(async (error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      await mkdir(this.#directory, { mode: 0o750 });
      return open(path, flags, DATA_FILE_MODE);
    });
    const lines = track.lines.slice(-track.unwritten);
    track.unwritten = 0;
    try {
      // The line feed comes first, to end a line that a crash or a full disk has cut off.
      await file.appendFile(lines.map((line) => `\n${withChecksum(line)}`).join('')).catch((error: unknown) => {
        track.unwritten += lines.length;
        throw error;
      });
      if ((await file.stat()).size >= track.lengthMax) await rename(path, `${path}.old`);
    } finally {
      await file.close();
    }
  }
}

function withChecksum(json: string): string {
  return `${adler32(Buffer.from(json)).toString(16)} ${json}`;
}

async function readStart(path: string, bytesMax: number): Promise<string> {
  const file = await open(path, constants.O_RDONLY | SAFE_OPEN);
  try {
    const buffer = Buffer.allocUnsafe(Math.min((await file.stat()).size, bytesMax));
    return buffer.toString('utf8', 0, (await file.read(buffer)).bytesRead);
  } finally {
    await file.close();
  }
}
