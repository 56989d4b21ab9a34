import { CodedError } from '../../common/errors.ts';
import { withoutLogin } from '../../common/text.ts';
import { DirectoryObjects } from './directory-objects.ts';
import { FileStore } from './file-store.ts';
import type { ObjectStore } from './object-store.ts';
import type { S3Options, SnapshotStore } from './snapshot-store.ts';

const S3_LOCATION = /^s3:\/\/([^/]+)\/(.*[^/])$/;

const S3_PREFIX = /^s3:\/\/([^/]+)(?:\/(.*))?$/;

/** URLs such as `gs://bucket/key` are rejected. As file names they would create a backup that is hard to find. */
const OTHER_URL = /^[a-z][a-z0-9+.-]*:\/\//i;

/**
 * The store at a location: `s3://bucket/key`, or else a file name.
 *
 * @param signal Aborts all reads and writes of the store.
 * @throws CodedError ZK_CLI_ARGUMENTS
 */
export async function openStore(location: string, options: S3Options, signal?: AbortSignal): Promise<SnapshotStore> {
  if (!location.startsWith('s3:')) {
    // '-' is not supported as stdin or stdout: a snapshot is read back after it was written.
    if (!OTHER_URL.test(location) && location !== '' && location !== '-') return new FileStore(location);
    throw invalidLocation(location);
  }
  const [, bucket, key] = S3_LOCATION.exec(location) ?? [];
  if (bucket === undefined || key === undefined) throw invalidLocation(location);
  // Loaded on demand: the S3 library would slow down the start of every other command.
  const { S3Store } = await import('./s3-store.ts');
  return new S3Store(location, bucket, key, options, signal);
}

/**
 * The objects below a location: `s3://bucket/prefix/`, or else a directory. The last slash is optional.
 *
 * @param signal Aborts all requests to S3.
 * @throws CodedError ZK_CLI_ARGUMENTS
 */
export async function openObjects(location: string, options: S3Options, signal?: AbortSignal): Promise<ObjectStore> {
  const directory = location.endsWith('/') ? location : `${location}/`;
  const [, bucket, prefix = ''] = S3_PREFIX.exec(directory) ?? [];
  if (bucket !== undefined && !`/${prefix}`.includes('//')) {
    const { S3Objects } = await import('./s3-objects.ts');
    return new S3Objects(bucket, prefix, options, signal);
  }
  if (!location.startsWith('s3:') && !OTHER_URL.test(location) && location !== '' && location !== '-') {
    return new DirectoryObjects(directory);
  }
  throw new CodedError(
    'ZK_CLI_ARGUMENTS',
    `'${withoutLogin(location)}' is not a location for an archive; write a directory, or s3://bucket/some/prefix/`,
  );
}

function invalidLocation(location: string): CodedError {
  return new CodedError(
    'ZK_CLI_ARGUMENTS',
    `'${withoutLogin(location)}' is not a location for a backup; write a file name, or s3://bucket/some/name.gz`,
  );
}
