/** Up to this length a loop is faster than `Uint8Array.set`, whose call has a fixed cost. */
const LOOP_BYTES_MAX = 32;

/** Copies `length` bytes from `source` at `start` to `target` at `offset`. */
export function copyBytes(source: Uint8Array, start: number, length: number, target: Uint8Array, offset: number): void {
  if (length > LOOP_BYTES_MAX) {
    target.set(length === source.length ? source : source.subarray(start, start + length), offset);
    return;
  }
  for (let i = 0; i < length; i++) target[offset + i] = source[start + i] as number;
}
