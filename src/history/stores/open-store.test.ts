import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DESTINATIONS, SnapshotLocation } from '../../api/backup-destination.ts';
import { snapshotAccess } from '../../operator/resources/backup/snapshot-access.ts';
import { FileStore } from './file-store.ts';
import { openStore } from './open-store.ts';

const S3 = { endpoint: undefined, region: undefined, pathStyle: false, caBundle: undefined };

test('a URL of an unsupported kind is rejected, and not used as a file name', async () => {
  for (const location of [
    'https://s3.example.com/b/k',
    'S3://b/k',
    'gs://b/k',
    'file:///f',
    '',
    '-',
    's3://b',
    's3:/b/k',
  ]) {
    await assert.rejects(openStore(location, S3), { code: 'ZK_CLI_ARGUMENTS', message: /s3:\/\/bucket/ });
  }
  for (const location of ['f', './s3:f', '/a/b://c', 'C:\\f'])
    assert.ok((await openStore(location, S3)) instanceof FileStore);
});

/** A snapshot at each kind of destination that a CoordinationBackup can have. */
const SNAPSHOTS: Readonly<Record<keyof typeof DESTINATIONS, SnapshotLocation>> = {
  s3: { s3: { bucket: 'backups', key: 'today.gz' } },
  volume: { volume: { claimName: 'backups', file: 'today.gz' } },
};

for (const [kind, location] of Object.entries(SNAPSHOTS)) {
  test(`the operator passes a location that zabctl supports for the destination ${kind}`, async () => {
    const { zabctlLocation } = snapshotAccess(location);
    assert.equal((await openStore(zabctlLocation, S3)).location, zabctlLocation);
  });
}
