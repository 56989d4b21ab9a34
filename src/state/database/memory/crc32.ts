const POLYNOMIAL = 0xedb88320;

/** Four tables of 256 entries in a row. Table k maps a byte to the CRC of that byte followed by k zero bytes. */
const TABLES: Int32Array = createTables();

/**
 * The initial state of a CRC-32 computation. Pass it through {@link crcUpdate} for each part of the input, then get the
 * checksum from {@link crcValue}.
 */
export const CRC_START = -1;

/**
 * Adds `bytes[start, end)` to a CRC-32 computation and returns its new state. The result is that of zlib and
 * java.util.zip.CRC32, computed four bytes at a time ("slicing-by-4").
 */
export function crcUpdate(state: number, bytes: Uint8Array, start: number, end: number): number {
  let crc = state;
  let at = start;
  for (const last = end - 3; at < last; at += 4) {
    crc ^=
      (bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24);
    crc =
      (TABLES[0x300 | (crc & 0xff)] as number) ^
      (TABLES[0x200 | ((crc >>> 8) & 0xff)] as number) ^
      (TABLES[0x100 | ((crc >>> 16) & 0xff)] as number) ^
      (TABLES[crc >>> 24] as number);
  }
  for (; at < end; at++) crc = (crc >>> 8) ^ (TABLES[(crc ^ (bytes[at] as number)) & 0xff] as number);
  return crc;
}

/** The checksum of everything added so far, as an unsigned 32-bit number. */
export function crcValue(state: number): number {
  return ~state >>> 0;
}

function createTables(): Int32Array {
  const tables = new Int32Array(4 * 256);
  // The checksum is linear, so only the entries of single bits have to be computed.
  for (let bit = 128, crc = 1; bit > 0; bit >>= 1) {
    crc = (crc & 1) === 0 ? crc >>> 1 : (crc >>> 1) ^ POLYNOMIAL;
    for (let rest = 0; rest < 256; rest += 2 * bit) tables[bit + rest] = crc ^ (tables[rest] as number);
  }
  for (let at = 256; at < tables.length; at++) {
    const previous = tables[at - 256] as number;
    tables[at] = (previous >>> 8) ^ (tables[previous & 0xff] as number);
  }
  return tables;
}
