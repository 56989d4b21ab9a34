import { CodedError } from '../../common/errors.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import type { SnapshotFileName, ZxidFileName } from './formats/file-names.ts';

// Errors that stop a server because its files are corrupt or missing. Each message says which file, and how to repair the member.

/** What always helps. It deletes nothing, because these files can be the only copy of the data. */
export const RESYNC_ADVICE =
  'if other members have the data, move the files of this member to another place, and it synchronizes from the leader; if not, keep the ' +
  'files and restore a backup';

/** Entries that were durable are corrupt. `offset` is the end of the last valid record. */
export function corruptLogError(name: string, offset: number): CodedError {
  return new CodedError(
    'ZK_LOG_CORRUPT',
    `${name} is corrupt at byte ${offset}, and durable entries follow; check the disk, and ${RESYNC_ADVICE}`,
  );
}

/** A log file does not begin with a header. */
export function noLogHeaderError(name: string): CodedError {
  return new CodedError(
    'ZK_LOG_CORRUPT',
    `${name} does not begin like a transaction log, but contains data; check the disk, and ${RESYNC_ADVICE}`,
  );
}

/** Entries are missing between two entries or two log files. */
export function missingEntriesError(name: string, last: Zxid, next: Zxid): CodedError {
  return new CodedError(
    'ZK_LOG_CORRUPT',
    `${name}: entries are missing between ${formatZxid(last)} and ${formatZxid(next)}; restore the missing log files, or, ${RESYNC_ADVICE}`,
  );
}

/** A log of Apache ZooKeeper goes back to a zxid, with another transaction than before. */
export function conflictingEntryError(name: string, last: Zxid, repeated: Zxid): CodedError {
  return new CodedError(
    'ZK_LOG_CORRUPT',
    `${name}: ${formatZxid(repeated)} follows ${formatZxid(last)}, and is no repeat of an earlier transaction; ${RESYNC_ADVICE}`,
  );
}

/** The first entry of a log file is not the one in its name. */
export function wrongFirstEntryError(file: ZxidFileName, first: Zxid): CodedError {
  return new CodedError(
    'ZK_LOG_CORRUPT',
    `the first zxid ${formatZxid(first)} of ${file.name} does not match the file name; rename the file to log.${first.toString(16)}, ` +
      `or, ${RESYNC_ADVICE}`,
  );
}

/** There are snapshots, but each of them is corrupt. */
export function allSnapshotsCorruptError(corrupt: readonly SnapshotFileName[]): CodedError {
  return new CodedError(
    'ZK_SNAPSHOT_CORRUPT',
    `every snapshot is corrupt (${namesOf(corrupt)}); restore one from a backup, or, ${RESYNC_ADVICE}`,
  );
}

/** The newest snapshots are corrupt, and the log after the older snapshot `base` does not contain all of their entries. */
export function snapshotNotReachedError(corrupt: readonly ZxidFileName[], base: Zxid): CodedError {
  return new CodedError(
    'ZK_SNAPSHOT_CORRUPT',
    `${namesOf(corrupt)} cannot be read, and the log after the previous snapshot ${formatZxid(base)} does not replace it; restore the ` +
      `file from a backup, or, ${RESYNC_ADVICE}`,
  );
}

/** There are log entries, but no snapshot. */
export function snapshotMissingError(): CodedError {
  return new CodedError(
    'ZK_STORAGE_MISSING',
    'the log has entries, but there is no snapshot: the snapshots were lost, or dataDir belongs to another log; restore the snapshots, or ' +
      `set snapshot.trust.empty=true for data of ZooKeeper before 3.5, or, ${RESYNC_ADVICE}`,
  );
}

/** A log or snapshot is in the wrong one of the two data directories. */
export function misplacedFileError(name: string, found: string, expected: string): CodedError {
  return new CodedError(
    'ZK_STORAGE_MISSING',
    `${name} is in version-2 of ${found}, but belongs in version-2 of ${expected}; move such files there, or correct dataDir and ` +
      'dataLogDir in zoo.cfg',
  );
}

/** The leader asked to truncate the log to an entry that this member does not have. */
export function truncateTargetMissingError(zxid: Zxid): CodedError {
  return new CodedError(
    'ZK_STORAGE_MISSING',
    `the leader asked to truncate the log to ${formatZxid(zxid)}, but snapshots and log do not contain that entry; move the ` +
      'files of this member to another place, and it synchronizes from the leader',
  );
}

function namesOf(files: readonly ZxidFileName[]): string {
  return files.map(({ name }) => name).join(', ');
}
