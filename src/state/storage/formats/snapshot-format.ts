import { CodedError } from '../../../common/errors.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { ADLER32_START, adler32 } from './adler32.ts';
import { viewOf } from './log-format.ts';

/*
 * The format of a snapshot file, as in ZooKeeper's FileSnap and SnapStream:
 *
 *   header   "ZKSN", int version 2, long -1
 *   body     sessions, ACLs, znodes, "/" (see state/database)
 *   seal     long Adler-32 of everything before, string "/"
 *   digest   long zxid, int digest version, long digest; seal        (since 3.6)
 *   zxid     long; seal                                              (since 3.9)
 *
 * The file does not contain the length of the body. The decoder finds the end of the body from the end of the file: the four possible
 * trailers differ in length, and each seal is the checksum of everything before it, including earlier seals.
 */

const SNAPSHOT_MAGIC = 0x5a4b534e;
const SNAPSHOT_VERSION = 2;
const DIGEST_VERSION = 2;
const UINT32 = 0x1_0000_0000;

const HEADER_BYTES = 16;
const SEAL_BYTES = 13;
const DIGEST_BYTES = 20;
const ZXID_BYTES = 8;

/** Longest first, because the last seal of a long trailer is also valid as the seal of a shorter one. */
const TRAILERS = [
  { digest: true, zxid: true, bytes: 3 * SEAL_BYTES + DIGEST_BYTES + ZXID_BYTES },
  { digest: true, zxid: false, bytes: 2 * SEAL_BYTES + DIGEST_BYTES },
  { digest: false, zxid: true, bytes: 2 * SEAL_BYTES + ZXID_BYTES },
  { digest: false, zxid: false, bytes: SEAL_BYTES },
];
const TRAILER_BYTES_MAX = Math.max(...TRAILERS.map((trailer) => trailer.bytes));

/** How much longer a snapshot file is than its body. */
export const SNAPSHOT_FRAME_BYTES: number = HEADER_BYTES + TRAILER_BYTES_MAX;

/** Adds header and trailer to a snapshot body that comes in chunks. */
export class SnapshotEncoder {
  #running = ADLER32_START;

  /** The bytes before the body. */
  header(): Uint8Array {
    const bytes = new Uint8Array(HEADER_BYTES);
    const view = viewOf(bytes);
    view.setUint32(0, SNAPSHOT_MAGIC);
    view.setUint32(4, SNAPSHOT_VERSION);
    view.setBigInt64(8, -1n);
    return this.body(bytes);
  }

  /** Adds a chunk of the body to the checksum, and returns it unchanged. */
  body(chunk: Uint8Array): Uint8Array {
    this.#running = adler32(chunk, this.#running);
    return chunk;
  }

  /**
   * The bytes after the body. Without a digest, the trailer contains an empty one with zxid 0, because ZooKeeper reads the parts by
   * position.
   */
  trailer(zxid: Zxid, digest: bigint | undefined): Uint8Array {
    const bytes = new Uint8Array(TRAILER_BYTES_MAX);
    const view = viewOf(bytes);
    let at = this.#seal(bytes, view, 0, 0);
    const digestAt = at;
    setZxid(view, at, digest === undefined ? 0 : zxid);
    view.setUint32(at + 8, DIGEST_VERSION);
    view.setBigInt64(at + 12, BigInt.asIntN(64, digest ?? 0n));
    at = this.#seal(bytes, view, digestAt, at + DIGEST_BYTES);
    const zxidAt = at;
    setZxid(view, at, zxid);
    this.#seal(bytes, view, zxidAt, at + ZXID_BYTES);
    return bytes;
  }

  /** Adds the bytes since `from` to the checksum, and writes a seal at `at`. Returns the offset after it. */
  #seal(bytes: Uint8Array, view: DataView, from: number, at: number): number {
    this.#running = adler32(bytes.subarray(from, at), this.#running);
    view.setUint32(at + 4, this.#running);
    view.setUint32(at + 8, 1);
    bytes[at + 12] = 0x2f;
    this.#running = adler32(bytes.subarray(at, at + SEAL_BYTES), this.#running);
    return at + SEAL_BYTES;
  }
}

/** The contents of a snapshot's trailer. */
export interface SnapshotTrailer {
  /** The digest (version 2, signed) of the tree at this zxid, if the file contains one. */
  readonly digest: { readonly zxid: Zxid; readonly value: bigint } | undefined;
  /** The zxid of the last transaction, if the file contains it (since 3.9). */
  readonly zxid: Zxid | undefined;
}

/** Reads a snapshot file in pieces of any size: passes the body on, and checks the seals at the end. */
export class SnapshotDecoder {
  readonly #name: string;
  readonly #onBody: (bytes: Uint8Array) => void;
  #held = new Uint8Array(0);
  #running = ADLER32_START;
  #inBody = false;

  /**
   * @param name The file name, for error messages.
   * @param onBody Receives the bytes of the body in order, as views of those that are pushed.
   */
  constructor(name: string, onBody: (bytes: Uint8Array) => void) {
    this.#name = name;
    this.#onBody = onBody;
  }

  /**
   * Takes the next bytes of the file.
   * @throws CodedError ZK_SNAPSHOT_CORRUPT if the header is invalid.
   */
  push(bytes: Uint8Array): void {
    // What is held cannot belong to the trailer if enough follows it. This saves copying the bytes.
    const isHeldBody = this.#inBody && bytes.length >= TRAILER_BYTES_MAX;
    if (isHeldBody) this.#take(this.#held);
    const all = isHeldBody ? bytes : concatenate(this.#held, bytes);
    const ready = all.length - TRAILER_BYTES_MAX;
    if (ready < HEADER_BYTES) {
      this.#held = new Uint8Array(all);
      return;
    }
    this.#take(all.subarray(0, ready));
    this.#held = new Uint8Array(all.subarray(ready));
  }

  /**
   * Checks the end of the file and returns its trailer.
   * @throws CodedError ZK_SNAPSHOT_CORRUPT if the file is truncated or a checksum is wrong.
   */
  end(): SnapshotTrailer {
    const held = this.#held;
    for (const trailer of TRAILERS) {
      const bodyBytes = held.length - trailer.bytes;
      if (bodyBytes < (this.#inBody ? 0 : HEADER_BYTES)) continue;
      if (!this.#sealsFit(held, bodyBytes, trailer)) continue;
      this.#take(held.subarray(0, bodyBytes));
      const view = viewOf(held);
      const zxid = trailer.zxid ? zxidAt(view, held.length - SEAL_BYTES - ZXID_BYTES) : undefined;
      const digest = trailer.digest ? digestOf(view, bodyBytes + SEAL_BYTES) : undefined;
      return { digest, zxid };
    }
    throw this.#corrupt('a checksum is wrong, or the file is truncated');
  }

  #take(bytes: Uint8Array): void {
    this.#running = adler32(bytes, this.#running);
    let body = bytes;
    if (!this.#inBody) {
      const view = viewOf(bytes);
      if (view.getUint32(0) !== SNAPSHOT_MAGIC || view.getUint32(4) !== SNAPSHOT_VERSION) {
        throw this.#corrupt('the header is not that of a snapshot of version 2');
      }
      this.#inBody = true;
      body = bytes.subarray(HEADER_BYTES);
    }
    if (body.length > 0) this.#onBody(body);
  }

  #sealsFit(held: Uint8Array, bodyBytes: number, trailer: { digest: boolean; zxid: boolean }): boolean {
    const view = viewOf(held);
    let running = this.#running;
    let summed = 0;
    const sealFits = (at: number): boolean => {
      running = adler32(held.subarray(summed, at), running);
      summed = at;
      return (
        view.getUint32(at) === 0 &&
        view.getUint32(at + 4) === running &&
        view.getUint32(at + 8) === 1 &&
        held[at + 12] === 0x2f
      );
    };
    let at = bodyBytes;
    if (!sealFits(at)) return false;
    at += SEAL_BYTES;
    if (trailer.digest) {
      if (!sealFits(at + DIGEST_BYTES)) return false;
      at += DIGEST_BYTES + SEAL_BYTES;
    }
    return !trailer.zxid || sealFits(at + ZXID_BYTES);
  }

  #corrupt(reason: string): CodedError {
    return new CodedError('ZK_SNAPSHOT_CORRUPT', `snapshot ${this.#name} is corrupt: ${reason}`);
  }
}

/**
 * The digest of the tree in the snapshot. Undefined if the trailer has the digest of another zxid: ZooKeeper's snapshots are fuzzy (it
 * writes them while it applies transactions), so that digest does not match the tree.
 */
export function digestAt({ digest }: SnapshotTrailer, zxid: Zxid): bigint | undefined {
  return digest?.zxid === zxid ? digest.value : undefined;
}

/** Returns undefined for an empty digest and for other digest versions. */
function digestOf(view: DataView, at: number): SnapshotTrailer['digest'] {
  const zxid = zxidAt(view, at);
  const version = view.getUint32(at + 8);
  return zxid > 0 && version === DIGEST_VERSION ? { zxid, value: view.getBigInt64(at + 12) } : undefined;
}

function zxidAt(view: DataView, at: number): Zxid {
  return view.getUint32(at) * UINT32 + view.getUint32(at + 4);
}

function setZxid(view: DataView, at: number, zxid: Zxid): void {
  view.setUint32(at, Math.floor(zxid / UINT32));
  view.setUint32(at + 4, zxid % UINT32);
}

function concatenate(a: Uint8Array, b: Uint8Array): Uint8Array<ArrayBuffer> {
  const all = new Uint8Array(a.length + b.length);
  all.set(a);
  all.set(b, a.length);
  return all;
}
