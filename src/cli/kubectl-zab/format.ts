import { stripVTControlCharacters, styleText } from 'node:util';
import { stringify } from 'yaml';
import { printable, printableLine } from '../../common/text.ts';

// Colours come from styleText(), which leaves them out unless stdout is a terminal, and respects NO_COLOR.

/** The values of `--output`. */
export const OUTPUT_FORMATS = ['text', 'json', 'yaml'] as const;

/** One of {@link OUTPUT_FORMATS}. */
export type OutputFormat = (typeof OUTPUT_FORMATS)[number];

/** The result of a command, for people and for programs. */
export interface Result {
  readonly text: string;
  /** The text has colours, and is therefore printed unchanged. Build it from {@link withPrintableTexts}. */
  readonly isStyled?: boolean;
  readonly data: object;
}

/** A result as it is printed. */
export function render({ text, isStyled = false, data }: Result, format: OutputFormat): string {
  if (format === 'yaml') return printable(stringify(data));
  if (format === 'json') return `${printable(JSON.stringify(data, undefined, 2))}\n`;
  return `${isStyled ? text : printable(text)}\n`;
}

/** A copy of JSON data without control characters in its strings. Events and logs quote what any user or client wrote. */
export function withPrintableTexts<Data extends object>(data: Data): Data {
  return JSON.parse(JSON.stringify(data), (_, value: unknown) =>
    typeof value === 'string' ? printableLine(value) : value,
  ) as Data;
}

/** Aligns cells, which may be coloured, in columns as kubectl does. Empty without rows. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  const all = [header.map((title) => styleText('bold', title)), ...rows];
  const widthOf = (cell = ''): number => stripVTControlCharacters(cell).length;
  const widths = header.map((_, column) => Math.max(...all.map((row) => widthOf(row[column]))));
  const pad = (cell: string, column: number): string => cell + ' '.repeat((widths[column] ?? 0) - widthOf(cell));
  return all.map((row) => row.map(pad).join('  ').trimEnd()).join('\n');
}

/** The time since an RFC 3339 timestamp, such as `90s` or `3h`. */
export function formatAge(time: string, nowMs: number): string {
  const seconds = Math.max(0, (nowMs - Date.parse(time)) / 1000);
  const [unit, size] = Object.entries({ d: 86_400, h: 3600, m: 60 }).find(([, one]) => seconds >= 2 * one) ?? ['s', 1];
  return `${Math.floor(seconds / size)}${unit}`;
}

/** A size in the units of Kubernetes, such as `9.8Gi`. */
export function formatBytes(bytes: number): string {
  const units = { Ti: 2 ** 40, Gi: 2 ** 30, Mi: 2 ** 20, Ki: 2 ** 10 };
  const [unit, size] = Object.entries(units).find(([, one]) => bytes >= one) ?? ['B', 1];
  return `${Number((bytes / size).toFixed(1))}${unit}`;
}
