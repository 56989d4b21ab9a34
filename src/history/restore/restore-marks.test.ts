import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { ArchiveHistory } from '../sources/archive-source.ts';
import { ArchiveBuilder } from '../testing/archive-builder.ts';
import { restore, type RestoreOptions } from './restore.ts';
import { DirectoryObjects } from '../stores/directory-objects.ts';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';

async function warningsOf(location: string, dataDir: string, options: RestoreOptions): Promise<string> {
  const warnings: string[] = [];
  await restore(() => ArchiveHistory.open(new DirectoryObjects(location)), dataDir, {
    ...options,
    onWarning: (line) => warnings.push(line),
  });
  return warnings.join('\n');
}

test('a restore warns of an epoch that a timeline of the archive has used', async (t) => {
  const directory = await temporaryDirectory(t);
  const archive = join(directory, 'archive/');
  for (const [timeline, epoch] of [
    ['initial', 1],
    ['restored', 1100],
  ] as const) {
    const builder = new ArchiveBuilder(new DirectoryObjects(archive), timeline, epoch);
    builder.commit(epoch);
    await builder.beginRange(epoch);
  }
  const withEpoch = (epoch: number) =>
    warningsOf(archive, join(directory, String(epoch)), { timeline: 'initial', epoch });
  assert.match(await withEpoch(1100), /already knows of epoch 1100, .* --epoch 2100$/);
  assert.equal(await withEpoch(2100), '');
});
