import { assert } from '../common/errors.ts';
import { utf8LengthMax, writeUtf8 } from '../common/utf8.ts';

const WORD = 0x1_0000_0000;

/** A step with a client's full share of large values fits. New buffers in each such step would cause several full collections a second. */
export const RECYCLED_BYTES_MAX = 4 * 1024 * 1024;

/** The size of the buffer that replaces a released one. */
const RESTART_BYTES = 64 * 1024;

/** Up to this length, a loop is faster than a view and a call of `set`. */
const LOOP_BYTES_MAX = 64;

/** Whether a view is so long that `recycle` releases its buffer. Such a view stays valid, and needs no copy. */
export function outlivesRecycling(view: Uint8Array): boolean {
  return view.length > RECYCLED_BYTES_MAX;
}

/** Sets a 64-bit integer that is exact in a JavaScript number. */
export function setExactLong(view: DataView, at: number, value: number): void {
  const high = Math.floor(value / WORD);
  view.setInt32(at, high);
  view.setInt32(at + 4, value - high * WORD);
}

/**
 * Writes jute, see `JuteReader`. The buffer grows as needed, and `reset` reuses it, so one writer can encode many
 * records without allocating.
 */
export class JuteWriter {
  #bytes: Uint8Array;
  #view: DataView;
  #length = 0;

  constructor(initialBytes = 256) {
    this.#bytes = new Uint8Array(initialBytes);
    this.#view = new DataView(this.#bytes.buffer);
  }

  /** How many bytes have been written. */
  get length(): number {
    return this.#length;
  }

  /** Discards the written bytes and keeps the buffer. */
  reset(): void {
    this.#length = 0;
  }

  /** Like {@link reset}, but releases a large buffer, which a burst has left behind. */
  recycle(): void {
    if (this.#bytes.length > RECYCLED_BYTES_MAX) this.#use(new Uint8Array(RESTART_BYTES));
    this.reset();
  }

  /** Makes room for so many further bytes. A buffer that grows by doubling leaves as much garbage as it finally holds. */
  expect(count: number): void {
    if (this.#length + count > this.#bytes.length) this.#grow(this.#length + count);
  }

  /** The written bytes, or a part of them, as a view. Valid until something is written after {@link reset}. */
  view(start = 0, end: number = this.#length): Uint8Array {
    return this.#bytes.subarray(start, end);
  }

  /** A copy of the written bytes. */
  copy(): Uint8Array {
    return this.#bytes.slice(0, this.#length);
  }

  writeInt(value: number): void {
    const at = this.#reserve(4);
    this.#view.setInt32(at, value);
  }

  writeBoolean(value: boolean): void {
    const at = this.#reserve(1);
    this.#bytes[at] = value ? 1 : 0;
  }

  writeLong(value: bigint): void {
    const at = this.#reserve(8);
    this.#view.setBigInt64(at, value);
  }

  /** Writes a 64-bit integer that is exact in a JavaScript number. */
  writeExactLong(value: number): void {
    const at = this.#reserve(8);
    setExactLong(this.#view, at, value);
  }

  /** Adds `count` bytes at {@link length}, which the caller sets in the result. This is faster than a call for each field of a record. */
  append(count: number): DataView {
    this.#reserve(count);
    return this.#view;
  }

  writeBuffer(value: Uint8Array | null): void {
    if (value === null) {
      this.writeInt(-1);
      return;
    }
    const at = this.#reserve(4 + value.length);
    this.#view.setInt32(at, value.length);
    this.#bytes.set(value, at + 4);
  }

  /** Writes a part of `source` as {@link writeBuffer} would. */
  writeRange(source: Uint8Array, start: number, length: number): void {
    if (length > LOOP_BYTES_MAX) return this.writeBuffer(source.subarray(start, start + length));
    const at = this.#reserve(4 + length) + 4;
    const bytes = this.#bytes;
    this.#view.setInt32(at - 4, length);
    for (let i = 0; i < length; i++) bytes[at + i] = source[start + i] as number;
  }

  writeString(value: string | null): void {
    if (value === null) {
      this.writeInt(-1);
      return;
    }
    const at = this.#reserve(4 + utf8LengthMax(value));
    const end = writeUtf8(value, this.#bytes, at + 4);
    this.#view.setInt32(at, end - at - 4);
    this.#length = end;
  }

  writeStrings(values: readonly string[]): void {
    this.writeInt(values.length);
    for (const value of values) this.writeString(value);
  }

  /** Writes bytes without a length. */
  writeRaw(bytes: Uint8Array): void {
    const at = this.#reserve(bytes.length);
    this.#bytes.set(bytes, at);
  }

  /** Reserves a length field, which {@link endLength} sets to the number of bytes written in between. May be nested. */
  beginLength(): number {
    return this.#reserve(4);
  }

  /** @param mark The return value of {@link beginLength}. */
  endLength(mark: number): void {
    assert(mark >= 0 && mark + 4 <= this.#length, 'there is no length field at this offset');
    this.#view.setInt32(mark, this.#length - mark - 4);
  }

  #reserve(count: number): number {
    const at = this.#length;
    const end = at + count;
    if (end > this.#bytes.length) this.#grow(end);
    this.#length = end;
    return at;
  }

  #grow(bytesMin: number): void {
    const grown = new Uint8Array(Math.max(bytesMin, this.#bytes.length * 2));
    grown.set(this.view());
    this.#use(grown);
  }

  #use(bytes: Uint8Array): void {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}
