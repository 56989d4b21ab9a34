export const UNKNOWN = '–';

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
const TIME_UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
] as const;

export function formatCount(count: number | undefined): string {
  return count?.toLocaleString('en-US') ?? UNKNOWN;
}

export function plural(count: number, one: string, many = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}

export function formatBytes(bytes: number | undefined): string {
  if (bytes === undefined) return UNKNOWN;
  const power = Math.min(BYTE_UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const amount = bytes / 1024 ** power;
  return `${amount.toFixed(power > 0 && amount < 10 ? 1 : 0)} ${BYTE_UNITS[power]}`;
}

export function formatDuration(ms: number | undefined): string {
  if (ms === undefined) return UNKNOWN;
  const [unit, unitMs] = TIME_UNITS.find(([, each]) => ms >= 2 * each) ?? ['s', 1000];
  return `${Math.floor(Math.max(0, ms) / unitMs)} ${unit}`;
}

export function formatAge(sinceMs: number | undefined): string {
  return sinceMs === undefined ? UNKNOWN : formatDuration(Date.now() - sinceMs);
}

/** In UTC, like the logs of members and the output of `zabctl`. */
export function formatTime(time: string | number | undefined): string {
  return time === undefined ? UNKNOWN : `${new Date(time).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1) || '/';
}

/** Writes out what is invisible or would reorder the text around it: control and format characters. */
export function visible(text: string): string {
  return text.replaceAll(/[^\P{Cc}\n\t]|[\p{Cf}\p{Zl}\p{Zp}]/gu, (character) => {
    const code = character.codePointAt(0) ?? 0;
    return code < 0x20 ? String.fromCodePoint(0x2400 + code) : `\\u{${code.toString(16)}}`;
  });
}
