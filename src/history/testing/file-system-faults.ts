import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename } from 'node:path';

/** The functions with which a restore changes the disk. A change through another function would show in a test as a file that is not synced. */
const CHANGES = [
  'mkdirSync',
  'rmSync',
  'rmdirSync',
  'renameSync',
  'chownSync',
  'openSync',
  'writeSync',
  'fsyncSync',
  'closeSync',
] as const;

type Call = (...args: unknown[]) => unknown;
/** What happens at the chosen change: it fails, or the process crashes and makes no further changes. */
type Fault = 'none' | 'error' | 'crash';

class Crashed extends Error {}

/** Injects a fault into one change of the disk, and records all changes. */
export class FileSystemFaults {
  changes = 0;
  readonly log: string[] = [];
  readonly #root: string;
  readonly #at: number;
  readonly #fault: Fault;
  readonly #code: string;
  readonly #files = new Map<unknown, string>();
  #hasCrashed = false;

  /** @param root Only changes below this directory count. */
  constructor(root: string, at: number, fault: Fault, code = 'ENOSPC') {
    this.#root = root;
    this.#at = at;
    this.#fault = fault;
    this.#code = code;
  }

  /** Replaces functions of node:fs while `run` runs. */
  async during<T>(run: () => Promise<T>): Promise<T> {
    const functions = fs as unknown as Record<string, Call>;
    const real = CHANGES.map((name) => [name, functions[name]] as const);
    for (const [name, original] of real) {
      if (original !== undefined) functions[name] = (...args) => this.#change(name, original, args);
    }
    syncBuiltinESMExports();
    try {
      return await run();
    } finally {
      for (const [name, original] of real) if (original !== undefined) functions[name] = original;
      syncBuiltinESMExports();
    }
  }

  #change(name: string, original: Call, args: unknown[]): unknown {
    const file = typeof args[0] === 'number' ? this.#files.get(args[0]) : String(args[0]);
    // The next file, of any directory, gets the same descriptor.
    if (name === 'closeSync') this.#files.delete(args[0]);
    // Other files that this process uses.
    if (file === undefined || !file.startsWith(this.#root)) return original(...args);
    if (this.#hasCrashed) throw new Crashed();
    if (++this.changes === this.#at && this.#fault !== 'none') {
      // A write can fail after some of its bytes were written.
      if (name === 'writeSync') original(args[0], (args[1] as Uint8Array).subarray(0, 1000));
      if (name === 'closeSync') original(args[0]);
      if (this.#fault === 'error') {
        throw Object.assign(new Error(`${this.#code}: no, ${name}`), { code: this.#code, syscall: name });
      }
      this.#hasCrashed = true;
      throw new Crashed();
    }
    const result = original(...args);
    if (name === 'openSync') this.#files.set(result, file);
    this.log.push([name, basename(file), ...(name === 'renameSync' ? [basename(String(args[1]))] : [])].join(' '));
    return result;
  }
}
