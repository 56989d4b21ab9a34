import { styleText } from 'node:util';
import { stringify } from 'yaml';
import type { LogRecord } from '../../common/log-record.ts';
import { printable } from '../../common/text.ts';
import type { OutputFormat } from './format.ts';

interface NamedFields extends Partial<LogRecord> {
  readonly member: string;
  /** When the container runtime received it, in RFC 3339 with nanoseconds. Unlike the server's own time, stack traces have it too. */
  readonly time: string;
}

/** One line of a member's log, with the fields that the server gave it. */
export type LogLine = NamedFields & Readonly<Record<string, unknown>>;

const LEVEL_STYLES: Readonly<Record<string, 'yellow' | 'red'>> = { warn: 'yellow', error: 'red' };

/** Parses a line of `kubectl logs --timestamps`. Undefined for remarks of the kubelet, which have no time. */
export function parseLogLine(member: string, line: string): LogLine | undefined {
  const [, time, text = ''] = /^(\d{4}-\d\d-\d\dT\S+) (.*)$/s.exec(line) ?? [];
  return time === undefined ? undefined : { member, ...fieldsOf(text), time };
}

function fieldsOf(text: string): Partial<LogRecord> {
  try {
    return text.startsWith('{') ? (JSON.parse(text) as LogRecord) : { msg: text };
  } catch {
    return { msg: text };
  }
}

/** Orders RFC 3339 times of any time zone, also within a millisecond. */
export function compareTimes(a: string, b: string): number {
  const fractionOf = (time: string): number => Number(/\.\d+/.exec(time)?.[0] ?? 0);
  return Date.parse(a) - Date.parse(b) || fractionOf(a) - fractionOf(b);
}

/** A line of text or JSON, or a YAML document. */
export function formatLogLine(line: LogLine, format: OutputFormat): string {
  if (format === 'json') return `${printable(JSON.stringify(line))}\n`;
  if (format === 'yaml') return `---\n${printable(stringify(line))}`;
  // The name of the member says what its id does.
  const { member, time, level = '', msg = '', serverId: _, ...fields }: NamedFields = line;
  const parts = [
    styleText('dim', new Date(time).toISOString()),
    styleText('cyan', member),
    styleText(LEVEL_STYLES[level] ?? 'dim', printable(level).padEnd(5)),
    printable(msg),
    ...Object.entries(fields).map(([name, value]) => printable(`${name}=${JSON.stringify(value)}`)),
  ];
  return `${parts.join(' ')}\n`;
}
