import { codeUnitAt } from '../../../common/utf8.ts';
import { hashByte } from '../../../state/database/tree/path-key.ts';

const BUCKETS_MIN = 1024;

interface Link<Item> {
  readonly hash: number;
  readonly item: Item;
  next: Link<Item> | undefined;
}

/**
 * Items by their paths, for items that live for milliseconds. A `Map` is slow for these: V8 moves each new key into its table of strings,
 * and the tables that a `Map` leaves behind as items come and go keep dead items alive until a full collection.
 */
export class PathTable<Item extends { readonly path: string }> {
  readonly #hashSeed: number;
  #buckets = emptyBuckets<Item>(BUCKETS_MIN);
  #size = 0;

  /** @param hashSeed Random, so that clients cannot choose paths that collide. */
  constructor(hashSeed: number) {
    this.#hashSeed = hashSeed | 0;
  }

  get size(): number {
    return this.#size;
  }

  get(path: string): Item | undefined {
    const hash = this.#hashOf(path);
    for (let link = this.#buckets[this.#indexOf(hash)]; link !== undefined; link = link.next) {
      if (link.hash === hash && link.item.path === path) return link.item;
    }
    return undefined;
  }

  has(path: string): boolean {
    return this.get(path) !== undefined;
  }

  /** No item with this path may be in the table. */
  add(item: Item): void {
    if (++this.#size > this.#buckets.length) this.#resize(this.#buckets.length * 4);
    this.#link({ hash: this.#hashOf(item.path), item, next: undefined });
  }

  delete(path: string): void {
    const hash = this.#hashOf(path);
    const index = this.#indexOf(hash);
    let previous: Link<Item> | undefined;
    for (let link = this.#buckets[index]; link !== undefined; previous = link, link = link.next) {
      if (link.hash !== hash || link.item.path !== path) continue;
      if (previous === undefined) this.#buckets[index] = link.next;
      else previous.next = link.next;
      if (--this.#size === 0 && this.#buckets.length > BUCKETS_MIN) this.#buckets = emptyBuckets(BUCKETS_MIN);
      return;
    }
  }

  /** In no particular order. */
  *paths(): Generator<string> {
    for (const first of this.#buckets) {
      for (let link = first; link !== undefined; link = link.next) yield link.item.path;
    }
  }

  #resize(length: number): void {
    const buckets = this.#buckets;
    this.#buckets = emptyBuckets(length);
    for (const first of buckets) {
      for (let link = first; link !== undefined;) {
        const { next } = link;
        this.#link(link);
        link = next;
      }
    }
  }

  #link(link: Link<Item>): void {
    const index = this.#indexOf(link.hash);
    link.next = this.#buckets[index];
    this.#buckets[index] = link;
  }

  #indexOf(hash: number): number {
    return hash & (this.#buckets.length - 1);
  }

  #hashOf(path: string): number {
    let hash = this.#hashSeed;
    const { length } = path;
    for (let i = 0; i < length; i++) hash = hashByte(hash, codeUnitAt(path, i));
    return hash;
  }
}

function emptyBuckets<Item>(length: number): (Link<Item> | undefined)[] {
  return Array.from({ length }, () => undefined);
}
