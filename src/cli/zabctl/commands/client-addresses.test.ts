import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { temporaryDirectory } from '../../../common/testing/temporary-directory.ts';
import { until } from '../../../common/testing/until.ts';
import { issue, StoreFiles, testCa } from '../../../security/testing/certificates.ts';
import { serverForTests, SUPER_USER } from './testing.ts';

// The server has a client port with TLS and one without. Its admin port requires TLS.

const ca = await testCa();
const { keyStore, trustStore } = new StoreFiles(await issue(ca), [ca]);
const stores = ['ssl', 'ssl.quorum'].flatMap((prefix) => [
  `${prefix}.keyStore.location=${keyStore}`,
  `${prefix}.trustStore.location=${trustStore}`,
]);
const [securePort] = await freePorts(1);
const secured = await serverForTests([`secureClientPort=${securePort}`, 'admin.forceHttps=true', ...stores].join('\n'));
const plain = await serverForTests();

const OVER_TLS = {
  ZABCTL_SERVER: `127.0.0.1:${securePort}`,
  ZABCTL_AUTH: SUPER_USER,
  ZABCTL_TLS_CA: trustStore,
  ZABCTL_TLS_CERT: keyStore,
};

test('a client port with TLS leads to an admin port with TLS', async () => {
  for (const command of ['status', 'events']) {
    const { exitCode, stdout, stderr } = await secured.zabctl([command], '', OVER_TLS);
    assert.equal(exitCode, 0, stderr);
    assert.match(stdout, /standalone|started with version/);
  }
});

test('if only the admin port has TLS, the error says so, and the admin address works', async () => {
  const { exitCode, stderr } = await secured.zabctl(['--auth', SUPER_USER, 'events']);
  assert.equal(exitCode, 1);
  assert.match(stderr, /^ZK_MEMBERS_UNAVAILABLE: .*TLS/);
  assert.equal(
    (await secured.zabctl(['events'], '', { ...OVER_TLS, ZABCTL_SERVER: secured.adminAddress })).exitCode,
    0,
  );
});

for (const [kind, { zk, zabctl }, env] of [
  ['without TLS', plain, { ZABCTL_SERVER: plain.address, ZABCTL_AUTH: SUPER_USER }],
  ['with TLS', secured, OVER_TLS],
] as const) {
  test(`archive run takes a client address ${kind}`, async (t) => {
    const archive = join(await temporaryDirectory(t), 'archive');
    const archiver = spawn(process.execPath, [join(import.meta.dirname, '../main.ts'), 'archive', 'run', archive], {
      env: { ...process.env, ...env },
      stdio: 'ignore',
    });
    const closed = once(archiver, 'close');
    const has = (path: string) => async () => (await zabctl(['stat', path, '--from', archive])).exitCode === 0;
    try {
      await until('the archive has a base snapshot', has('/'));
      await zk.create('/archived');
      await until('the archive has the write', has('/archived'));
    } finally {
      archiver.kill();
      await closed;
    }
  });
}
