import { decodeUtf8, encodeUtf8, utf8LengthMax } from './utf8.ts';

// Text that a client or user chose: it can be as long as a frame, and contain any character.

const ELLIPSIS = '...';

/** Cuts a text to at most `bytesMax` bytes of UTF-8, between two characters. A text that was cut ends with `...`. */
export function shorten(text: string, bytesMax: number): string {
  if (utf8LengthMax(text) <= bytesMax) return text;
  const bytes = encodeUtf8(text.slice(0, bytesMax + 1));
  if (bytes.length <= bytesMax) return text;
  let end = bytesMax - ELLIPSIS.length;
  while (isContinuationByte(bytes[end] ?? 0)) end--;
  return decodeUtf8(bytes, 0, end) + ELLIPSIS;
}

function isContinuationByte(byte: number): boolean {
  return (byte & 0xc0) === 0x80;
}

/** A copy for keeping. In V8, a part of a string refers to the whole string, which then cannot be freed. */
export function detached(text: string): string {
  return decodeUtf8(encodeUtf8(text));
}

/** Writes control characters, also those that reverse the direction of text, as escapes, so that a terminal shows them and does not obey them. Valid JSON stays valid. */
export function printable(text: string): string {
  return text.replaceAll(/[^\P{Cc}\n\t]|\p{Bidi_Control}/gu, escapeOf);
}

/** Like {@link printable}, for text that must not add a line or a column either. */
export function printableLine(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, escapeOf);
}

/** A line of a log in JSON, with its line feed. JSON itself escapes only the first 32 control characters. */
export function printableLogLine(line: string): string {
  return `${printableLine(line.trimEnd())}\n`;
}

function escapeOf(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** An address or URL for a message, without the `user:password@` that it may have. */
export function withoutLogin(address: string): string {
  return address.replace(/^(\w+:\/\/)?.*:.*@/s, '$1***@');
}

/** As `45 seconds`, `20 minutes` or `8 days`: in the largest unit of which it has at least two. */
export function formatRoughDuration(durationMs: number): string {
  const units = [
    ['days', 86_400_000],
    ['hours', 3_600_000],
    ['minutes', 60_000],
  ] as const;
  const [unit, unitMs] = units.find(([, ms]) => durationMs >= 2 * ms) ?? ['seconds', 1000];
  return `${Math.round(durationMs / unitMs)} ${unit}`;
}
