import { CodedError } from '../common/errors.ts';
import { decodeUtf8 } from '../common/utf8.ts';

const WORD = 0x1_0000_0000;
/** A 64-bit integer is exact in a JavaScript number if its high 32 bits are in [-2^21, 2^21). */
const EXACT_HIGH = 2 ** 21;
const MIN_LONG_HIGH = -(2 ** 31);
/** Joins two halves. Arithmetic would allocate a bigint for each step. */
const LONG = new DataView(new ArrayBuffer(8));

/**
 * Reads jute, the binary encoding of ZooKeeper's records: big-endian fields in sequence, without names or padding.
 *
 * The buffers that it returns are views of the input. Copy them to keep them longer than the input.
 *
 * Every method throws CodedError `ZK_FRAME_MALFORMED` if the input ends too early or contains an invalid length or
 * number. Lengths are checked against the input before anything is allocated.
 */
export class JuteReader {
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #offset: number;

  /** Reads `bytes[offset, end)`. */
  constructor(bytes: Uint8Array, offset = 0, end: number = bytes.length) {
    this.#bytes = bytes;
    this.#offset = offset;
    this.#end = end;
  }

  /** Where the next field starts, in the array given to the constructor. */
  get offset(): number {
    return this.#offset;
  }

  /** How many bytes are left. */
  get remaining(): number {
    return this.#end - this.#offset;
  }

  readInt(): number {
    return int32At(this.#bytes, this.#advance(4));
  }

  /** Every byte except 0 is true, as in Java. */
  readBoolean(): boolean {
    return this.#bytes[this.#advance(1)] !== 0;
  }

  /** Reads any 64-bit integer as a bigint: session ids and digests. */
  readLong(): bigint {
    LONG.setInt32(0, this.readInt());
    LONG.setInt32(4, this.readInt());
    return LONG.getBigInt64(0);
  }

  /**
   * Reads a 64-bit integer that must be exact in a JavaScript number: zxids, epochs and times. This includes -2^63,
   * which election messages contain if they propose no leader.
   */
  readExactLong(): number {
    const high = this.readInt();
    const low = this.readInt() >>> 0;
    const exact = (high >= -EXACT_HIGH && high < EXACT_HIGH) || (high === MIN_LONG_HIGH && low === 0);
    if (!exact) {
      throwMalformed(`the integer 0x${(high >>> 0).toString(16)}${low.toString(16).padStart(8, '0')} is too large`);
    }
    return high * WORD + low;
  }

  /**
   * Reads a 64-bit integer and rounds it beyond 2^53. For values that a client may choose freely and that are only
   * compared with exact numbers, such as the last zxid that it has seen.
   */
  readRoundedLong(): number {
    const high = this.readInt();
    return high * WORD + (this.readInt() >>> 0);
  }

  /** Reads a buffer as a view; null if its length is -1. */
  readBuffer(): Uint8Array | null {
    const length = this.#readLength('buffer');
    if (length === -1) return null;
    const at = this.#advance(length);
    return this.#bytes.subarray(at, at + length);
  }

  /** Reads a string; null if its length is -1. */
  readNullableString(): string | null {
    const length = this.#readLength('string');
    if (length === -1) return null;
    const at = this.#advance(length);
    return decodeUtf8(this.#bytes, at, at + length);
  }

  /** Reads a string. Null becomes '', because the two mean the same in every ZooKeeper field that is read this way. */
  readString(): string {
    return this.readNullableString() ?? '';
  }

  /**
   * Reads the number of elements of a vector; -1 for a null vector.
   * @param elementBytesMin The minimum size of an element, to reject counts that exceed the rest of the input.
   */
  readVectorLength(elementBytesMin: number): number {
    const count = this.readInt();
    if (count < -1 || count * elementBytesMin > this.remaining) {
      throwMalformed(`a vector has ${count} elements, but only ${this.remaining} bytes follow`);
    }
    return count;
  }

  /** Reads a vector of strings. A null vector becomes an empty one. */
  readStrings(): string[] {
    const count = this.readVectorLength(4);
    const strings: string[] = [];
    for (let i = 0; i < count; i++) strings.push(this.readString());
    return strings;
  }

  /** Returns the next bytes as a view, without reading a length. */
  readRaw(length: number): Uint8Array {
    const at = this.#advance(length);
    return this.#bytes.subarray(at, at + length);
  }

  /** Skips the next bytes if they equal `expected[0, length)`. */
  skipIfNext(expected: Uint8Array, length: number): boolean {
    if (length > this.remaining) return false;
    for (let i = 0; i < length; i++) if (this.#bytes[this.#offset + i] !== expected[i]) return false;
    this.#offset += length;
    return true;
  }

  /** Copies what was read since an earlier {@link offset} to the start of `target`. */
  copySince(offset: number, target: Uint8Array): void {
    for (let at = offset; at < this.#offset; at++) target[at - offset] = this.#bytes[at] as number;
  }

  #readLength(what: string): number {
    const length = this.readInt();
    if (length < -1) throwMalformed(`a ${what} has the length ${length}`);
    return length;
  }

  #advance(length: number): number {
    const at = this.#offset;
    const next = at + length;
    if (next > this.#end) throwMalformed(`a field of ${length} bytes exceeds the remaining ${this.#end - at} bytes`);
    this.#offset = next;
    return at;
  }
}

/** The big-endian 32-bit integer at this offset, which the caller has checked to be within the bytes. */
export function int32At(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) << 24) |
    ((bytes[at + 1] as number) << 16) |
    ((bytes[at + 2] as number) << 8) |
    (bytes[at + 3] as number)
  );
}

/** @throws CodedError ZK_FRAME_MALFORMED always. */
export function throwMalformed(reason: string): never {
  throw new CodedError('ZK_FRAME_MALFORMED', `malformed message: ${reason}`);
}

/** True if the error means that received bytes violate the protocol. Any other error is a bug in this server. */
export function isMalformed(error: unknown): boolean {
  return error instanceof CodedError && error.code === 'ZK_FRAME_MALFORMED';
}
