import { codeUnitAt, utf8LengthMax, writeUtf8 } from '../../../common/utf8.ts';
import { copyBytes } from '../memory/copy-bytes.ts';

export const SLASH = 0x2f;

const INITIAL_BYTES = 256;

/**
 * A path, prepared for lookups in the hash tables of the tree and of the watches: its UTF-8 bytes, its hash and the
 * hash of its parent. One object is reused for many paths, which avoids allocations.
 *
 * The root is the empty path here, so that the parent of `/a` is everything before its last slash, like for any path.
 *
 * A path's hash continues its parent's, byte by byte (see {@link hashByte}). So one pass over the bytes also gives the
 * hashes of all ancestors.
 */
export class PathKey {
  /** The hash of the root. */
  readonly hashSeed: number;
  /** The path is `bytes[0, length)`. */
  bytes: Uint8Array = new Uint8Array(INITIAL_BYTES);
  length = 0;
  hash = 0;
  /** Length of the parent's path, or -1 for the root and for anything that is not an absolute path. */
  parentLength = -1;
  parentHash = 0;

  /**
   * @param hashSeed A 32-bit integer, the same for all keys of a table. Production uses a random one, so that clients
   * cannot choose paths with colliding hashes.
   */
  constructor(hashSeed: number) {
    this.hashSeed = hashSeed | 0;
  }

  /** Sets the key to a path. Any string is allowed; one that is not a valid path matches no znode. */
  set(path: string): void {
    const room = utf8LengthMax(path);
    if (room > this.bytes.length) this.bytes = new Uint8Array(room * 2);
    if (this.#setAscii(path === '/' ? '' : path)) return;
    this.length = writeUtf8(path, this.bytes, 0);
    this.#hashPath();
  }

  /**
   * Sets the key to the path of a watch. ZooKeeper reads the root for the empty path, but keeps a watch on it apart, and never triggers
   * it. So that path gets the key `/`, which no znode has.
   */
  setWatched(path: string): void {
    if (path === '') this.#setAscii('/');
    else this.set(path);
  }

  /** Sets the key to the path in `source[start, end)`, in UTF-8; empty or `/` for the root. */
  setBytes(source: Uint8Array, start: number, end: number): void {
    const length = end - start;
    if (length > this.bytes.length) this.bytes = new Uint8Array(length * 2);
    copyBytes(source, start, length, this.bytes, 0);
    this.length = length === 1 && this.bytes[0] === SLASH ? 0 : length;
    this.#hashPath();
  }

  /** Copies and hashes an ASCII path in one pass. @returns false if the path has other characters. */
  #setAscii(path: string): boolean {
    const { bytes } = this;
    const { length } = path;
    let hash = this.hashSeed;
    this.parentLength = -1;
    for (let i = 0; i < length; i++) {
      const unit = codeUnitAt(path, i);
      if (unit > 0x7f) return false;
      if (unit === SLASH) {
        this.parentLength = i;
        this.parentHash = hash;
      }
      bytes[i] = unit;
      hash = hashByte(hash, unit);
    }
    this.length = length;
    this.hash = hash;
    return true;
  }

  #hashPath(): void {
    const { bytes, length } = this;
    let hash = this.hashSeed;
    this.parentLength = -1;
    for (let i = 0; i < length; i++) {
      const byte = bytes[i] as number;
      if (byte === SLASH) {
        this.parentLength = i;
        this.parentHash = hash;
      }
      hash = hashByte(hash, byte);
    }
    this.hash = hash;
  }
}

/** The inverse of {@link PathKey.setWatched}. */
export function watchedPathOf(key: string): string {
  if (key === '/') return '';
  return key === '' ? '/' : key;
}

/** Continues a hash with one more byte, like FNV-1a with another multiplier and better mixed low bits. */
export function hashByte(hash: number, byte: number): number {
  const mixed = Math.imul(hash ^ byte, 0x9e3779b1);
  return mixed ^ (mixed >>> 15);
}
