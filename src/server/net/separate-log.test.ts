import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { rejectLinks } from './data-directory.ts';
import { prepareSeparateLog } from './separate-log.ts';

const LOG = 'version-2/log.1';

function directories(context: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'zabkeeper-log-'));
  context.after(() => rmSync(root, { recursive: true }));
  const dataDir = join(root, 'data');
  mkdirSync(join(dataDir, 'version-2'), { recursive: true });
  writeFileSync(join(dataDir, LOG), 'entries');
  return { dataDir, dataLogDir: join(root, 'log') };
}

test('after the move, the server does not start without dataLogDir, and a lost log stays missing', async (context) => {
  const config = directories(context);
  await prepareSeparateLog(config, true);
  assert.equal(readFileSync(join(config.dataLogDir, LOG), 'utf8'), 'entries');
  await assert.rejects(prepareSeparateLog({ ...config, dataLogDir: config.dataDir }, false), {
    code: 'ZK_CONFIG_INVALID',
  });
  rmSync(config.dataLogDir, { recursive: true });
  await prepareSeparateLog(config, true);
  assert.ok(!existsSync(config.dataLogDir));
});

test('nothing is moved without the flag, or if dataLogDir is a link to dataDir', async (context) => {
  const config = directories(context);
  await prepareSeparateLog(config, false);
  symlinkSync(config.dataDir, config.dataLogDir);
  await prepareSeparateLog(config, true);
  assert.ok(existsSync(join(config.dataDir, LOG)));
});

test('a link that poses as a log is rejected, so that its target is not copied', (context) => {
  const config = directories(context);
  rejectLinks(config);
  symlinkSync('/mnt/secret/password', join(config.dataDir, 'version-2/log.2'));
  assert.throws(() => rejectLinks(config), /log\.2 is a symbolic link/);
});
