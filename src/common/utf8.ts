/*
 * UTF-8 for short strings. Paths and identities are nearly always short and ASCII. For these, the loops below are several times faster
 * than a call of TextEncoder or TextDecoder.
 */

interface TextDecoderLike {
  decode(bytes: Uint8Array): string;
}

// Every JavaScript host has TextDecoder, but the pure folders are compiled without the types of any host.
const host = globalThis as unknown as {
  TextDecoder: new (label: string, options: { ignoreBOM: boolean }) => TextDecoderLike;
};
// As Java decodes: malformed bytes become U+FFFD, and a byte order mark is kept.
const decoder = new host.TextDecoder('utf-8', { ignoreBOM: true });

/** For longer strings the host's decoder is faster than the loop, and `apply` would need a large stack. */
const LOOP_LENGTH_MAX = 256;

/** For each length, the arguments of `fromCharCode`. `apply` takes a plain array three times as fast as a typed one. */
const CODES: number[][] = Array.from({ length: LOOP_LENGTH_MAX + 1 }, () => []);

const REPLACEMENT = 0xfffd;

/**
 * `text.charCodeAt(index)` for loops. V8 has many kinds of strings, such as slices and concatenations. Once a loop has seen five of them, it would look
 * up the method for each character.
 */
export function codeUnitAt(text: string, index: number): number {
  return String.prototype.charCodeAt.call(text, index);
}

/** Decodes `bytes[start, end)`. Malformed UTF-8 becomes U+FFFD. */
export function decodeUtf8(bytes: Uint8Array, start = 0, end = bytes.length): string {
  const codes = CODES[end - start];
  if (codes === undefined) return decoder.decode(bytes.subarray(start, end));
  for (let i = start; i < end; i++) {
    const byte = bytes[i] as number;
    if (byte > 0x7f) return decoder.decode(bytes.subarray(start, end));
    codes[i - start] = byte;
  }
  return String.fromCharCode.apply(null, codes);
}

/** An upper bound of the bytes that {@link writeUtf8} writes. */
export function utf8LengthMax(text: string): number {
  return text.length * 3;
}

/**
 * Writes the string at `offset`. An unpaired surrogate becomes U+FFFD. The target must have room for {@link utf8LengthMax} bytes.
 * @returns the offset after the string.
 */
export function writeUtf8(text: string, target: Uint8Array, offset: number): number {
  const { length } = text;
  let at = offset;
  for (let i = 0; i < length; i++) {
    const unit = codeUnitAt(text, i);
    if (unit < 0x80) {
      target[at++] = unit;
    } else if (unit < 0x800) {
      target[at++] = 0xc0 | (unit >> 6);
      target[at++] = 0x80 | (unit & 0x3f);
    } else {
      let point = unit;
      if (unit >= 0xd800 && unit <= 0xdfff) {
        point = text.codePointAt(i) ?? REPLACEMENT;
        if (point > 0xffff) i++;
        else point = REPLACEMENT;
      }
      if (point > 0xffff) {
        target[at++] = 0xf0 | (point >> 18);
        target[at++] = 0x80 | ((point >> 12) & 0x3f);
      } else {
        target[at++] = 0xe0 | (point >> 12);
      }
      target[at++] = 0x80 | ((point >> 6) & 0x3f);
      target[at++] = 0x80 | (point & 0x3f);
    }
  }
  return at;
}

/** Encodes the string into a new array. */
export function encodeUtf8(text: string): Uint8Array {
  const room = new Uint8Array(utf8LengthMax(text));
  return room.slice(0, writeUtf8(text, room, 0));
}

/** A file that a person has written: UTF-8, or UTF-16 with a byte order mark, as from Windows PowerShell. Keeps the mark. */
export function decodeTextFile(bytes: Uint8Array): string {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.subarray(0, 2).toHex()] ?? 'utf-8';
  return new host.TextDecoder(encoding, { ignoreBOM: true }).decode(bytes);
}

/** The exact number of bytes of a text. */
export function utf8Length(text: string): number {
  return /^\p{ASCII}*$/u.test(text) ? text.length : encodeUtf8(text).length;
}
