import { statSync } from 'node:fs';
import type { HistorySource } from '../timeline/source.ts';
import { ArchiveHistory } from './archive-source.ts';
import { BackupHistory } from './backup-history.ts';
import { DirectoryHistory, isDataDirectory } from './directory-history.ts';
import { openObjects, openStore } from '../stores/open-store.ts';
import type { S3Options } from '../stores/snapshot-store.ts';

export interface OpenHistoryOptions {
  /** For a data directory: `dataLogDir` of its zoo.cfg, if that is set. */
  readonly logDirectory?: string | undefined;
  /** Receives what a user should know, for example that a corrupt snapshot was skipped. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

/**
 * Opens the past at a location: a backup (a file or `s3://bucket/key`), a data directory of this server or of Apache ZooKeeper, or an
 * archive (a directory or `s3://bucket/prefix/`).
 *
 * @param signal Aborts all reads of the source.
 * @throws CodedError ZK_CLI_ARGUMENTS, and the errors of the store
 */
export async function openHistory(
  location: string,
  s3Options: S3Options,
  signal?: AbortSignal,
  options: OpenHistoryOptions = {},
): Promise<HistorySource> {
  if (options.logDirectory !== undefined || isDataDirectory(location)) {
    return new DirectoryHistory(location, { ...options, signal });
  }
  if (location.endsWith('/') || isDirectory(location)) {
    return await ArchiveHistory.open(await openObjects(location, s3Options, signal), { ...options, signal });
  }
  return new BackupHistory(await openStore(location, s3Options, signal), signal);
}

/** False after any error: the store reports it. */
function isDirectory(location: string): boolean {
  try {
    return statSync(location).isDirectory();
  } catch {
    return false;
  }
}
