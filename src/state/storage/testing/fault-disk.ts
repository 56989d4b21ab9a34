import { CodedError } from '../../../common/errors.ts';
import type { Random } from '../../../common/types.ts';
import type { Disk, DiskFile } from '../types.ts';

const SECTOR_BYTES = 512;

/** Thrown by a {@link FaultDisk} at the operation at which the machine crashes. It is not a CodedError, so that no code handles it. */
export class SimulatedCrash extends Error {}

/** Decides whether an operation succeeds. Called before every operation that changes the disk. `number` counts them from 1. */
export type FaultPlan = (number: number, what: string) => 'go' | 'crash' | 'fail';

interface FileState {
  /** The contents that survive every crash. */
  durable: Uint8Array;
  /** The contents that readers see. */
  current: Uint8Array;
  /** The changes since the last sync, in order. */
  pending: Change[];
}

type Change = { readonly offset: number; readonly bytes: Uint8Array } | { readonly size: number };

type DirectoryChange =
  | { readonly type: 'create'; readonly name: string; readonly file: FileState }
  | { readonly type: 'rename'; readonly from: string; readonly to: string }
  | { readonly type: 'remove'; readonly name: string };

/**
 * A directory in memory that behaves like the worst disk that POSIX allows. After {@link crash}, any part of the changes without a sync can
 * be there: any sectors of any write, and any changes to the directory. A killed process loses no change. Deterministic for a given Random.
 */
export class FaultDisk implements Disk {
  /** The faults to inject. */
  plan: FaultPlan = () => 'go';
  /** The number of changes so far, including failed ones. */
  operations = 0;
  #durable = new Map<string, FileState>();
  #current = new Map<string, FileState>();
  #pending: DirectoryChange[] = [];

  list(): readonly string[] {
    return [...this.#current.keys()];
  }

  exists(name: string): boolean {
    return this.#current.has(name);
  }

  read(name: string, offset: number, length: number): Uint8Array {
    return this.#file(name).current.slice(offset, offset + length);
  }

  size(name: string): number {
    return this.#file(name).current.length;
  }

  open(name: string): DiskFile {
    let file = this.#current.get(name);
    if (file === undefined) {
      file = { durable: new Uint8Array(0), current: new Uint8Array(0), pending: [] };
      const change: DirectoryChange = { type: 'create', name, file };
      this.#change(`create ${name}`, () => this.#changeDirectory(change));
    }
    return this.#fileHandle(name, file);
  }

  rename(from: string, to: string): void {
    this.#file(from);
    this.#change(`rename ${from} ${to}`, () => this.#changeDirectory({ type: 'rename', from, to }));
  }

  remove(name: string): void {
    this.#file(name);
    this.#change(`remove ${name}`, () => this.#changeDirectory({ type: 'remove', name }));
  }

  syncDirectory(): void {
    this.#change('sync directory', () => {
      this.#durable = new Map(this.#current);
      this.#pending = [];
    });
  }

  /** Simulates a power failure and a restart of the machine. */
  crash(random: Random): void {
    const survivors = new Map(this.#durable);
    // Most file systems keep the order of changes to a directory, but POSIX does not require it.
    const kept = Math.floor(random.next() * (this.#pending.length + 1));
    const ordered = random.next() < 0.5;
    for (const [index, change] of this.#pending.entries()) {
      if (ordered ? index < kept : random.next() < 0.5) applyToDirectory(survivors, change);
    }
    for (const file of new Set(survivors.values())) applyPartialCrash(file, random);
    this.#durable = survivors;
    this.#current = new Map(survivors);
    this.#pending = [];
  }

  #fileHandle(name: string, file: FileState): DiskFile {
    const apply = (change: Change): void => {
      file.current = applyChange(file.current, change);
      file.pending.push(change);
    };
    return {
      write: (offset, parts) => {
        const bytes = concatenate(parts);
        this.#change(
          `write ${name}`,
          () => apply({ offset, bytes }),
          () => {
            // A process that is killed during a write leaves the first part of it.
            apply({ offset, bytes: bytes.subarray(0, Math.floor(bytes.length / 2)) });
          },
        );
      },
      sync: () =>
        this.#change(`sync ${name}`, () => {
          for (const each of file.pending) file.durable = applyChange(file.durable, each);
          file.pending = [];
        }),
      truncate: (size) => this.#change(`truncate ${name}`, () => apply({ size })),
      close: () => undefined,
    };
  }

  #file(name: string): FileState {
    const file = this.#current.get(name);
    if (file === undefined) throw new CodedError('ZK_STORAGE_FAILED', `${name} does not exist`);
    return file;
  }

  #changeDirectory(change: DirectoryChange): void {
    applyToDirectory(this.#current, change);
    this.#pending.push(change);
  }

  #change(what: string, action: () => void, applyHalf: () => void = () => undefined): void {
    this.operations++;
    const fault = this.plan(this.operations, what);
    if (fault === 'go') {
      action();
      return;
    }
    applyHalf();
    if (fault === 'crash') throw new SimulatedCrash(`crash at operation ${this.operations}: ${what}`);
    throw new CodedError('ZK_STORAGE_FAILED', `${what}: simulated failure`);
  }
}

function applyToDirectory(directory: Map<string, FileState>, change: DirectoryChange): void {
  if (change.type === 'create') {
    directory.set(change.name, change.file);
  } else if (change.type === 'remove') {
    directory.delete(change.name);
  } else {
    const file = directory.get(change.from);
    // The creation of the file may be lost while its renaming survives.
    if (file === undefined) return;
    directory.delete(change.from);
    directory.set(change.to, file);
  }
}

function applyPartialCrash(file: FileState, random: Random): void {
  let bytes = file.durable;
  const mode = random.next();
  const keptChanges = Math.floor(random.next() * (file.pending.length + 1));
  for (const [index, change] of file.pending.entries()) {
    if (mode < 0.25 ? index >= keptChanges : random.next() < 0.3) continue;
    if ('size' in change) bytes = applyChange(bytes, change);
    else for (const sector of sectorsOf(change)) if (random.next() < 0.6) bytes = applyChange(bytes, sector);
  }
  file.durable = bytes;
  file.current = bytes.slice();
  file.pending = [];
}

function sectorsOf(change: { offset: number; bytes: Uint8Array }): { offset: number; bytes: Uint8Array }[] {
  const sectors: { offset: number; bytes: Uint8Array }[] = [];
  const end = change.offset + change.bytes.length;
  for (let at = change.offset; at < end;) {
    const next = Math.min(end, (Math.floor(at / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    sectors.push({ offset: at, bytes: change.bytes.subarray(at - change.offset, next - change.offset) });
    at = next;
  }
  return sectors;
}

/** Returns the bytes after a change. Reuses the memory if possible, because a log is written in many small pieces. */
function applyChange(bytes: Uint8Array, change: Change): Uint8Array {
  const size = 'size' in change ? change.size : Math.max(bytes.length, change.offset + change.bytes.length);
  const result = resized(bytes, size);
  if ('offset' in change) result.set(change.bytes, change.offset);
  return result;
}

function resized(bytes: Uint8Array, size: number): Uint8Array {
  if (size === bytes.length) return bytes;
  if (size > bytes.buffer.byteLength) {
    const larger = new Uint8Array(Math.max(size, bytes.length * 2));
    larger.set(bytes);
    return larger.subarray(0, size);
  }
  // Truncated bytes must read as zeros when the file grows again.
  if (size < bytes.length) bytes.fill(0, size);
  return new Uint8Array(bytes.buffer, 0, size);
}

function concatenate(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
