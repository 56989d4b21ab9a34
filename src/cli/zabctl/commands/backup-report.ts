import type { BackupOutput, FileIdentity, PointIdentity } from '../../../common/job-results.ts';
import { formatZxid } from '../../../common/zxid.ts';
import type { BackupResult } from '../../../history/backup/backup.ts';
import type { MemberData } from '../../../history/restore/recover.ts';
import type { RestoreResult } from '../../../history/restore/restore.ts';
import type { InspectedFile } from '../../../history/streams/snapshot-file.ts';
import type { HistoryPoint } from '../../../history/timeline/source.ts';
import { formatTime } from '../../../history/timeline/target.ts';
import type { SnapshotSummary } from '../../../state/snapshots/snapshot-verifier.ts';
import { formerInspectFields } from './former-names.ts';

/** `text` has one line for each field, `json` is one object on one line. */
export type OutputFormat = 'text' | 'json';

/** The result of a command, by field name. */
export type Fields = Readonly<Record<string, unknown>>;

/** The result of `zabctl backup`. */
export function backupFields(location: string, { stored, source }: BackupResult): BackupOutput {
  return { ...fileFields(location, stored), member: source?.address, version: source?.version };
}

/** What identifies a stored snapshot. */
export function fileFields(location: string, { summary, bytes, sha256 }: InspectedFile): FileIdentity {
  return {
    location,
    zxid: formatZxid(summary.zxid),
    znodes: summary.znodes,
    digest: formatDigest(summary.digest),
    bytes,
    sha256,
    timeline: summary.timeline?.id,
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

/** What identifies a point in an archive or a data directory. */
export function pointFields(
  location: string,
  { timeline, timeMs }: HistoryPoint,
  summary: SnapshotSummary,
): PointIdentity {
  return {
    location,
    zxid: formatZxid(summary.zxid),
    time: formatOptionalTime(timeMs),
    timeline,
    znodes: summary.znodes,
    digest: formatDigest(summary.digest),
    bytes: summary.fileBytes,
  };
}

/** The result of `zabctl restore`, and of `zabctl recover` on the survivor. `zxid` is the last one of the old timeline. */
export function restoreFields(dataDir: string, { branch, digest, point, timeline, setAside }: RestoreResult): Fields {
  const { zxid, znodes, ephemerals, sessions } = branch;
  return {
    dataDir,
    zxid: formatZxid(zxid),
    time: formatOptionalTime(point.timeMs),
    znodes: znodes - ephemerals,
    digest: formatDigest(digest),
    droppedEphemerals: ephemerals,
    droppedSessions: sessions,
    timeline: timeline.id,
    epoch: timeline.firstEpoch,
    setAside,
  };
}

/** The result of `zabctl recover` without options. */
export function memberDataFields(dataDir: string, data: MemberData): Fields {
  const { last, setAside } = data;
  return {
    dataDir,
    empty: last === undefined,
    epoch: data.currentEpoch,
    acceptedEpoch: data.acceptedEpoch,
    zxid: formatZxid(last?.zxid ?? 0),
    time: formatOptionalTime(last?.timeMs),
    timeline: last?.timeline,
    nextEpoch: data.nextEpoch,
    setAside: setAside[0],
  };
}

function formatOptionalTime(timeMs: number | undefined): string | undefined {
  return timeMs === undefined ? undefined : formatTime(timeMs);
}

/** The result as text. Undefined fields are left out in both formats. */
export function render(fields: object, format: OutputFormat): string {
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
