import { useMemo, type ReactNode } from 'react';
import type { PastValue } from '../api.ts';
import { formatBytes, visible } from './format.ts';
import { useLocation } from './location.ts';
import { Card, Choice, Empty, Pager } from './parts.tsx';

// The data of a znode as text, JSON or hex. It is never decompressed or interpreted in another way.

/** A page of data. Browsers need seconds to lay out a megabyte. */
const TEXT_PAGE = 65_536;
const HEX_PAGE = 4096;
const HEX_ROW = 16;
/** Indentation grows with the square of the depth. */
const INDENT_MAX = 20;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{[]\s*[}\]]|[{}[\],:]|[^\s"{}[\],:]+/g;

export function bytesOf({ data, dataBase64 }: PastValue): Uint8Array | null {
  if (dataBase64 !== undefined) return Uint8Array.from(atob(dataBase64), (character) => character.charCodeAt(0));
  return typeof data === 'string' ? new TextEncoder().encode(data) : null;
}

/** Indents the tokens as they are. Parsing and printing would round large numbers and drop repeated keys. */
export function indentJson(text: string): string | undefined {
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  let depth = 0;
  const line = (): string => `\n${'  '.repeat(Math.min(depth, INDENT_MAX))}`;
  const tokens = Array.from(text.matchAll(JSON_TOKEN), ([token]) => {
    const change = { '{': 1, '[': 1, '}': -1, ']': -1 }[token] ?? 0;
    depth += change;
    if (change < 0) return line() + token;
    if (change > 0 || token === ',') return token + line();
    return token === ':' ? ': ' : token;
  });
  return tokens.join('');
}

export function hexDump(bytes: Uint8Array, offset = 0): string {
  const rows = [];
  for (let at = 0; at < bytes.length; at += HEX_ROW) {
    const row = [...bytes.subarray(at, at + HEX_ROW)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const ascii = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    rows.push(`${(offset + at).toString(16).padStart(6, '0')}  ${hex.padEnd(3 * HEX_ROW)} ${ascii}`);
  }
  return rows.join('\n');
}

function highlighted(json: string): ReactNode {
  return json.split(/("[^"\\\n]*(?:\\.[^"\\\n]*)*":?)/).map((part, index) => {
    const kind = part.endsWith(':') ? 'key' : 'string';
    return index % 2 === 0 ? (
      part
    ) : (
      <span key={index} className={kind}>
        {part}
      </span>
    );
  });
}

export function DataCard({ value }: { value: PastValue }): ReactNode {
  const { query } = useLocation();
  const { data, dataBase64 } = value;
  const decoded = useMemo(() => {
    const bytes = bytesOf(dataBase64 === undefined ? { data: data ?? null } : { dataBase64 });
    const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes ?? undefined);
    return { bytes, text, json: indentJson(text) };
  }, [data, dataBase64]);
  const { bytes, text, json } = decoded;
  if (bytes === null || bytes.length === 0)
    return (
      <Card title="Data">
        <Empty>{bytes === null ? 'The data is null.' : 'The data is empty.'}</Empty>
      </Card>
    );
  const isBinary = text.includes('\ufffd');
  const choices = { text: 'Text', ...(json === undefined ? {} : { json: 'JSON' }), hex: 'Hex' };
  const natural = /^\s*[{[]/.test(json ?? '') ? 'json' : 'text';
  const format = Object.keys(choices).find((each) => each === query['as']) ?? (isBinary ? 'hex' : natural);
  const whole = format === 'json' ? (json ?? '') : text;
  const [total, pageSize] = format === 'hex' ? [bytes.length, HEX_PAGE] : [whole.length, TEXT_PAGE];
  const wanted = Math.trunc(Number(query['offset']));
  const offset = wanted > 0 && wanted < total ? wanted : 0;
  const shown =
    format === 'hex'
      ? hexDump(bytes.subarray(offset, offset + pageSize), offset)
      : visible(whole.slice(offset, offset + pageSize));
  return (
    <Card
      title={
        <>
          Data <span className="muted">{formatBytes(bytes.length)}</span>
        </>
      }
      aside={<Choice name="as" label="Format" choices={choices} chosen={format} />}
    >
      {isBinary && format !== 'hex' && <p className="note">Bytes that are not UTF-8 appear as �. Hex shows them.</p>}
      <pre className={format} tabIndex={0} role="group" aria-label="Data">
        {format === 'json' ? highlighted(shown) : shown}
      </pre>
      <Pager page={{ total, offset, pageSize, notes: [] }} />
    </Card>
  );
}
