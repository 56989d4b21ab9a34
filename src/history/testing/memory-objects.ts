import assert from 'node:assert/strict';
import type { ListedObject } from '../archive/objects.ts';
import { byName, type ObjectStore } from '../stores/object-store.ts';

/** A bucket in memory that counts its requests. It cannot stream snapshots. */
export class MemoryObjects implements ObjectStore {
  readonly location = 'memory/';
  requests = 0;
  readonly #objects = new Map<string, Uint8Array>();

  async list(directory: string): Promise<readonly ListedObject[]> {
    this.requests++;
    const below = this.keysBelow(directory).map((key) => key.slice(directory.length).replace(/\/.*/, '/'));
    return [...new Set(below)]
      .map((name) => ({ name, bytes: this.#objects.get(`${directory}${name}`)?.length ?? 0 }))
      .sort(byName);
  }

  async read(key: string): Promise<Uint8Array | undefined> {
    this.requests++;
    return this.#objects.get(key);
  }

  async create(key: string, bytes: Uint8Array): Promise<boolean> {
    if (this.#objects.has(key)) return false;
    this.#objects.set(key, Uint8Array.from(bytes));
    return true;
  }

  async remove(key: string): Promise<void> {
    this.#objects.delete(key);
  }

  snapshot(): never {
    assert.fail('use DirectoryObjects for snapshots');
  }

  async removeAbandoned(): Promise<void> {}

  keysBelow(directory: string): string[] {
    return [...this.#objects.keys()].filter((key) => key.startsWith(directory));
  }

  bytesBelow(directory: string): number {
    return this.keysBelow(directory).reduce((sum, key) => sum + (this.#objects.get(key)?.length ?? 0), 0);
  }
}
