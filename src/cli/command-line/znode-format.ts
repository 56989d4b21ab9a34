import { isUtf8 } from 'node:buffer';
import type { Stat } from '../../client/zookeeper.ts';
import { formatZxid } from '../../common/zxid.ts';
import { formatTime } from '../../history/timeline/target.ts';
import type { DataFields, StatFields } from './znode-json.ts';

/** How much of a znode's data a line of text shows. */
const PREVIEW_BYTES = 60;

export function statFields(stat: Stat): StatFields {
  return {
    czxid: formatZxid(stat.czxid),
    ctime: formatTime(stat.ctimeMs),
    mzxid: formatZxid(stat.mzxid),
    mtime: formatTime(stat.mtimeMs),
    pzxid: formatZxid(stat.pzxid),
    version: stat.version,
    cversion: stat.cversion,
    aclVersion: stat.aversion,
    ephemeralOwner: `0x${BigInt.asUintN(64, stat.ephemeralOwner).toString(16)}`,
    dataLength: stat.dataLength,
    numChildren: stat.numChildren,
  };
}

export function formatStat(stat: Stat): string {
  return Object.entries(statFields(stat))
    .map(([name, value]) => `${name} = ${value}\n`)
    .join('');
}

export function dataFields(data: Uint8Array | null): DataFields {
  if (data === null) return { data };
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
  return isUtf8(bytes) ? { data: bytes.toString() } : { dataBase64: bytes.toString('base64') };
}

/** Whether {@link previewData} shows the data itself. */
export function isPreviewed(data: Uint8Array | null | undefined): boolean {
  return data instanceof Uint8Array && data.length <= PREVIEW_BYTES && isUtf8(data);
}

/** Short text in quotes; of other data, the size. */
export function previewData(data: Uint8Array | null): string {
  if (data === null) return 'null';
  return isPreviewed(data) ? JSON.stringify(Buffer.from(data).toString()) : `${data.length} B`;
}

/** Lines of 16 bytes, with their offset and as ASCII. */
export function hexDump(data: Uint8Array): string {
  return Array.from({ length: Math.ceil(data.length / 16) }, (_, line) => {
    const bytes = data.subarray(16 * line, 16 * line + 16);
    const hex = bytes.toHex().replaceAll(/../g, '$& ').padEnd(48);
    const text = String.fromCharCode(...bytes).replaceAll(/[^ -~]/g, '.');
    return `${(16 * line).toString(16).padStart(8, '0')}  ${hex} |${text}|\n`;
  }).join('');
}

export function jsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}
