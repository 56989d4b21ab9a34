import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { DIVERGENCE_FILE, PENDING_DIVERGENCE_FILE } from '../../state/storage/formats/file-names.ts';
import { hasHadData } from './data-directory.ts';

test('an outvoted member that has set its files aside has had data, also without a member file', async (t) => {
  for (const name of [DIVERGENCE_FILE, PENDING_DIVERGENCE_FILE]) {
    const dataDir = await temporaryDirectory(t);
    assert.ok(!hasHadData({ dataDir, dataLogDir: dataDir }));
    writeFileSync(join(dataDir, name), '');
    assert.ok(hasHadData({ dataDir, dataLogDir: dataDir }));
  }
});
