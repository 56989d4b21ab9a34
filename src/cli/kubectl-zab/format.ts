import { stringify } from 'yaml';
import { printable, printableLine } from '../../common/text.ts';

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

/** The time since an RFC 3339 timestamp, such as `90s` or `3h`. */
export function formatAge(time: string, nowMs: number): string {
  const seconds = Math.max(0, (nowMs - Date.parse(time)) / 1000);
  const [unit, size] = Object.entries({ d: 86_400, h: 3600, m: 60 }).find(([, one]) => seconds >= 2 * one) ?? ['s', 1];
  return `${Math.floor(seconds / size)}${unit}`;
}
