import { loadThroughFfi } from './ffi.ts';
import { adler32At, type Checksum } from '../formats/adler32.ts';

/** Below this length, a call into C takes longer than the sum in JavaScript. */
const NATIVE_BYTES_MIN = 2048;

let checksumOfLong: Checksum | undefined;

/** `adler32At`, with the vector instructions of Node's own zlib for long ranges. A server with only short values never loads them. */
export function fastAdler32At(view: DataView, start: number, end: number): number {
  if (end - start < NATIVE_BYTES_MIN) return adler32At(view, start, end);
  checksumOfLong ??= loadNativeAdler32() ?? adler32At;
  return checksumOfLong(view, start, end);
}

/** Node exports the symbols of zlib for addons, but `node:zlib` lacks this one. Undefined without `node:ffi`. */
export function loadNativeAdler32(): Checksum | undefined {
  return loadThroughFfi(({ dlopen }): Checksum => {
    const { functions } = dlopen(null, { adler32: { arguments: ['u64', 'pointer', 'u32'], return: 'u64' } });
    // Chromium's zlib detects the features of the processor in the call that returns the start value.
    const startValue = functions.adler32(0n, null, 0);
    return (view, start, end) =>
      Number(functions.adler32(startValue, new Uint8Array(view.buffer, view.byteOffset + start), end - start));
  });
}
