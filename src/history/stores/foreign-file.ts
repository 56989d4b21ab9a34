import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { hasSnappyMagic } from '../../state/storage/formats/snappy.ts';

const FIRST_BYTES = 512;

/**
 * What a file is, if it is evidently no backup. Damage can leave any bytes at the start of a backup, so this recognizes other files
 * instead of backups. A file that is missing or cannot be read may be a backup.
 */
export async function describeForeignFile(file: string): Promise<string | undefined> {
  // The operator's backups have such names, and its Jobs must remove them whatever has become of their content.
  if (file.endsWith('.gz')) return undefined;
  let bytes;
  try {
    const stats = await stat(file);
    if (!stats.isFile()) return stats.isDirectory() ? 'a directory' : 'a special file';
    bytes = await buffer(createReadStream(file, { end: FIRST_BYTES - 1 }));
  } catch {
    return undefined;
  }
  const start = bytes.toString('latin1');
  if (start.startsWith('ZKLG')) return 'a transaction log';
  const isTruncatedHeader = 'ZKSN'.startsWith(start) || hasSnappyMagic(bytes);
  return !isTruncatedHeader && bytes.every(isTextByte) ? 'a text file' : undefined;
}

/** In UTF-8 or Latin-1. Erased flash memory reads as 0xff. */
function isTextByte(byte: number): boolean {
  return byte < 0x20 ? '\t\n\r\u001B'.includes(String.fromCodePoint(byte)) : byte !== 0xff;
}
