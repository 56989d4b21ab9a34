import { formatZxid } from '../../common/zxid.ts';
import type { BackupResult } from '../../backup/backup.ts';
import type { RestoreResult } from '../../backup/restore.ts';
import type { InspectedFile } from '../../backup/snapshot-file.ts';
import { formerInspectFields } from './former-names.ts';

/** `text` has one line for each field, `json` is one object on one line. */
export type OutputFormat = 'text' | 'json';

/** The result of a command, by field name. */
export type Fields = Readonly<Record<string, unknown>>;

/** The result of `zabctl backup`. */
export function backupFields(location: string, { stored, source }: BackupResult): Fields {
  return {
    ...fileFields(location, stored),
    ...(source === undefined ? {} : { member: source.address, version: source.version }),
  };
}

/** What identifies a stored snapshot. The operator reads these fields from the termination message of a Job. */
export function fileFields(location: string, { summary, bytes, sha256 }: InspectedFile): Fields {
  return {
    location,
    zxid: formatZxid(summary.zxid),
    znodes: summary.znodes,
    digest: formatDigest(summary.digest),
    bytes,
    sha256,
  };
}

/** The result of `zabctl inspect`. */
export function inspectFields(location: string, inspected: InspectedFile): Fields {
  const { summary, compression } = inspected;
  return {
    ...fileFields(location, inspected),
    digestChecked: summary.digestChecked,
    compression,
    bytesUncompressed: summary.fileBytes,
    ...formerInspectFields(inspected),
    bytesPathsAndData: summary.dataBytes,
    sessions: summary.sessions,
    ephemerals: summary.ephemerals,
    containers: summary.containers,
    ttlZnodes: summary.ttlZnodes,
    largestSubtrees: summary.subtrees,
  };
}

/** The result of `zabctl restore`. */
export function restoreFields(dataDir: string, { backup, digest }: RestoreResult): Fields {
  const { zxid, znodes, ephemerals, sessions } = backup.summary;
  return {
    dataDir,
    zxid: formatZxid(zxid),
    znodes: znodes - ephemerals,
    digest: formatDigest(digest),
    droppedEphemerals: ephemerals,
    droppedSessions: sessions,
  };
}

/** The result as text. Undefined fields are left out in both formats. */
export function render(fields: Fields, format: OutputFormat): string {
  if (format === 'json') return `${JSON.stringify(fields)}\n`;
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(
      ([name, value]) =>
        `${name} = ${Array.isArray(value) ? formatSubtrees(value as readonly Fields[]) : String(value)}\n`,
    )
    .join('');
}

function formatSubtrees(subtrees: readonly Fields[]): string {
  return subtrees
    .map(({ path, znodes, bytes }) => `\n  ${String(path)}  ${String(znodes)} znodes, ${String(bytes)} bytes`)
    .join('');
}

function formatDigest(digest: bigint): string {
  return `0x${BigInt.asUintN(64, digest).toString(16)}`;
}
