const TWO_POW_32 = 0x1_0000_0000;

/**
 * The digest of a set of znodes: the sum of their CRC-32 checksums modulo 2^64. Being a sum (AdHash; M. Bellare and
 * D. Micciancio, 1997), it can be updated for a changed znode without reading the others.
 *
 * It is kept in two 32-bit halves, because a BigInt would be allocated for every change.
 */
export class DigestSum {
  #high = 0;
  #low = 0;

  /** As signed 64 bits, like ZooKeeper stores it. */
  get value(): bigint {
    return BigInt.asIntN(64, (BigInt(this.#high) << 32n) | BigInt(this.#low));
  }

  /** @param crc An unsigned 32-bit number. */
  add(crc: number): void {
    this.#low += crc;
    if (this.#low < TWO_POW_32) return;
    this.#low -= TWO_POW_32;
    this.#high = (this.#high + 1) % TWO_POW_32;
  }

  /** Removes a checksum that was added before. */
  subtract(crc: number): void {
    this.#low -= crc;
    if (this.#low >= 0) return;
    this.#low += TWO_POW_32;
    this.#high = (this.#high + TWO_POW_32 - 1) % TWO_POW_32;
  }
}
