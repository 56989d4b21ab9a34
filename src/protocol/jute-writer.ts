import { assert } from '../common/errors.ts';
import { utf8LengthMax, writeUtf8 } from '../common/utf8.ts';

const WORD = 0x1_0000_0000;

/** A step with a client's full share of large values fits. New buffers in each such step would cause several full collections a second. */
const RECYCLED_BYTES_MAX = 4 * 1024 * 1024;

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
    if (this.#bytes.length > RECYCLED_BYTES_MAX) this.take();
    else this.reset();
  }

  /** The written bytes, or a part of them, as a view. Valid until something is written after {@link reset}. */
  view(start = 0, end: number = this.#length): Uint8Array {
    return this.#bytes.subarray(start, end);
  }

  /** A copy of the written bytes. */
  copy(): Uint8Array {
    return this.#bytes.slice(0, this.#length);
  }

  /** Returns the written bytes without copying them, and continues with a new buffer. */
  take(): Uint8Array {
    const taken = this.view();
    this.#use(new Uint8Array(Math.min(this.#bytes.length, TAKE_KEEPS_BYTES_MAX)));
    this.#length = 0;
    return taken;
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
    const high = Math.floor(value / WORD);
    const at = this.#reserve(8);
    this.#view.setInt32(at, high);
    this.#view.setInt32(at + 4, value - high * WORD);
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

/** The maximum size of the new buffer after `take`. Without it, one huge record would make all later buffers huge. */
const TAKE_KEEPS_BYTES_MAX = 64 * 1024;
