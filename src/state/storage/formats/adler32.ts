const MODULO = 65521;
/** How many bytes can be added before a modulo while the sums stay 32-bit signed integers, which V8 adds fastest. */
const BYTES_BEFORE_MODULO = 3776;
/** How many bytes are added in lanes of 16 bits. A lane of the second sum reaches 255 * (1 + 2 + ... + 16), which fits. */
const BLOCK_BYTES = 64;
const LANES = 0x00ff00ff;

/** The checksum of no bytes: the start value of a running checksum. */
export const ADLER32_START = 1;

/** An implementation of {@link adler32At}. */
export type Checksum = (view: DataView, start: number, end: number) => number;

/**
 * Adler-32 (RFC 1950), the checksum of ZooKeeper's logs and snapshots (`java.util.zip.Adler32`). Node's zlib only offers CRC-32.
 *
 * @param running The checksum of the bytes before, to continue it.
 */
export function adler32(bytes: Uint8Array, running = ADLER32_START): number {
  return adler32At(new DataView(bytes.buffer, bytes.byteOffset, bytes.length), 0, bytes.length, running);
}

/** The same for `view[start, end)`. It adds four bytes at a time, which is twice as fast: every member checksums every write. */
export function adler32At(view: DataView, start: number, end: number, running = ADLER32_START): number {
  let low = running & 0xffff;
  let high = running >>> 16;
  for (let at = start; at < end;) {
    const stop = Math.min(at + BYTES_BEFORE_MODULO, end);
    while (at + BLOCK_BYTES <= stop) {
      // Bytes 0 and 2 of each word are summed in the halves of `even`, and bytes 1 and 3 in those of `odd`.
      let even = 0;
      let odd = 0;
      let evenSums = 0;
      let oddSums = 0;
      for (const blockEnd = at + BLOCK_BYTES; at < blockEnd; at += 4) {
        const word = view.getInt32(at, true);
        even = (even + (word & LANES)) | 0;
        odd = (odd + ((word >>> 8) & LANES)) | 0;
        evenSums = (evenSums + even) | 0;
        oddSums = (oddSums + odd) | 0;
      }
      // The sums of sums count a byte as if it were the first of its word. Byte n of a word enters `high` n times less.
      const excess = (odd & 0xffff) + 2 * (even >>> 16) + 3 * (odd >>> 16);
      high = (high + BLOCK_BYTES * low + 4 * (addLanes(evenSums) + addLanes(oddSums)) - excess) | 0;
      low = (low + addLanes(even) + addLanes(odd)) | 0;
    }
    for (; at < stop; at++) {
      low += view.getUint8(at);
      high += low;
    }
    low %= MODULO;
    high %= MODULO;
  }
  return ((high << 16) | low) >>> 0;
}

function addLanes(lanes: number): number {
  return (lanes & 0xffff) + (lanes >>> 16);
}
