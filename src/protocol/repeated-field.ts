import type { JuteReader } from './jute-reader.ts';

/** A longer field is not remembered, so that no client can keep much memory in use. */
const BYTES_MAX = 256;

/**
 * Reads a field that usually has the same bytes as the last time, such as the ACL of new znodes. It then returns the same value, which saves
 * decoding its strings, and lets later stages recognize it by identity. The value must not be modified.
 */
export class RepeatedField<Value> {
  readonly #decode: (reader: JuteReader) => Value;
  readonly #bytes = new Uint8Array(BYTES_MAX);
  #length = 0;
  #value: Value | undefined;

  /** @param decode Its result must depend only on the bytes that it reads. */
  constructor(decode: (reader: JuteReader) => Value) {
    this.#decode = decode;
  }

  read(reader: JuteReader): Value {
    if (this.#value !== undefined && reader.skipIfNext(this.#bytes, this.#length)) return this.#value;
    const start = reader.offset;
    const value = this.#decode(reader);
    if (reader.offset - start <= BYTES_MAX) {
      this.#length = reader.offset - start;
      reader.copySince(start, this.#bytes);
      this.#value = value;
    }
    return value;
  }
}
