import assert from 'node:assert/strict';
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import type { Logger } from '../../common/types.ts';
import { checkPreviousStart, recordStart } from './previous-start.ts';

// e2e/interop/edited-configuration.test.ts has real members.

async function member(t: TestContext) {
  const root = await temporaryDirectory(t);
  const config = { dataDir: join(root, 'data'), dataLogDir: join(root, 'log'), standalone: false };
  for (const parent of [config.dataDir, config.dataLogDir]) mkdirSync(join(parent, 'version-2'), { recursive: true });
  writeFileSync(join(config.dataDir, 'version-2/currentEpoch'), '1');
  writeFileSync(join(config.dataLogDir, 'version-2/log.1'), '');
  const warnings: string[] = [];
  const logger = { warn: (message: string) => void warnings.push(message) } as Logger;
  const start = (change: Partial<typeof config> = {}): void => {
    checkPreviousStart({ ...config, ...change }, logger);
    recordStart({ ...config, ...change }, logger);
  };
  return { ...config, start, warnings };
}

test('a standalone server may grow into an ensemble, and may leave it, but returns only on request', async (t) => {
  const { dataDir, start, warnings } = await member(t);
  start({ standalone: true });
  start();
  assert.deepEqual(warnings, []);
  start({ standalone: true });
  assert.match(warnings.join(), /cannot return/);
  assert.throws(start, { code: 'ZK_CONFIG_INVALID', message: /served standalone.* remove .*left-ensemble instead$/ });
  rmSync(join(dataDir, 'version-2/left-ensemble'));
  start();
});

test('dataLogDir may be removed only together with a move of the log', async (t) => {
  const { dataDir, dataLogDir, start } = await member(t);
  start();
  assert.throws(() => start({ dataLogDir: dataDir }), { code: 'ZK_CONFIG_INVALID', message: /Set dataLogDir again/ });
  renameSync(join(dataLogDir, 'version-2/log.1'), join(dataDir, 'version-2/log.1'));
  start({ dataLogDir: dataDir });
  rmSync(join(dataDir, 'version-2/log.1'));
  start({ dataLogDir: dataDir });
});

test('dataLogDir may be changed only together with a move of the log', async (t) => {
  const { dataLogDir, start, warnings } = await member(t);
  const other = `${dataLogDir}s`;
  start();
  assert.throws(() => start({ dataLogDir: other }), { code: 'ZK_CONFIG_INVALID', message: /was in \S+\/log\. Set / });
  mkdirSync(join(other, 'version-2'), { recursive: true });
  assert.throws(() => start({ dataLogDir: other }), { code: 'ZK_CONFIG_INVALID' });
  rmSync(other, { recursive: true });
  renameSync(dataLogDir, other);
  start({ dataLogDir: other });
  assert.throws(start, { code: 'ZK_CONFIG_INVALID', message: /was in \S+\/logs\. Set / });
  assert.deepEqual(warnings, []);
});

test('a record of dataLogDir that is empty or cut off rejects no start', async (t) => {
  const { dataDir, dataLogDir, start, warnings } = await member(t);
  rmSync(dataLogDir, { recursive: true });
  for (const content of ['', dataLogDir.slice(0, -1)]) {
    writeFileSync(join(dataDir, 'version-2/log-elsewhere'), content);
    start();
  }
  assert.equal(warnings.length, 2);
});

test('a lost log is reported', async (t) => {
  const { dataLogDir, start, warnings } = await member(t);
  start();
  rmSync(join(dataLogDir, 'version-2'), { recursive: true });
  start();
  assert.match(warnings.join(), /^the log is missing/);
});
