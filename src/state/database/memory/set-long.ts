const TWO_POW_32 = 0x1_0000_0000;

/** Writes a 64-bit integer that is exact in a JavaScript number, big-endian, without allocating a BigInt. */
export function setLong(view: DataView, at: number, value: number): void {
  view.setInt32(at, Math.floor(value / TWO_POW_32));
  view.setInt32(at + 4, value | 0);
}
