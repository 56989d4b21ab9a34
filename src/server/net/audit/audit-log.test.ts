import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { createTenant } from '../../../client/tenants.ts';
import { ZooKeeper } from '../../../client/zookeeper.ts';
import { digestIdentity } from '../../../common/digest-hashes.ts';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { until } from '../../../common/testing/until.ts';

const MAIN = fileURLToPath(new URL('../../main.ts', import.meta.url));

/** More lines than the buffers between the two processes can hold. */
const WRITES = 4000;

async function start(t: TestContext, settings = '') {
  const directory = await mkdtemp(join(tmpdir(), 'audit-'));
  t.after(() => rm(directory, { recursive: true }));
  const [port] = await freePorts(1);
  const file = join(directory, 'zoo.cfg');
  const secret = join(directory, 'secret');
  await writeFile(secret, 'the secret of the sessions');
  await writeFile(
    file,
    `dataDir=${directory}\nclientPort=${port}\nadmin.enableServer=false\naudit.enable=true\n${settings.replace('SECRET', secret)}`,
  );
  await writeFile(join(directory, 'myid'), '1');
  const server = spawn(process.execPath, [MAIN, file], { stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => server.kill('SIGKILL'));
  const connect = (): ZooKeeper => {
    const client = new ZooKeeper(`127.0.0.1:${port}`);
    t.after(() => client.close());
    return client;
  };
  return { server, connect };
}

test('clients are served while nothing reads stdout, and no line of the audit log is lost', async (t) => {
  const { server, connect } = await start(t);
  const client = connect();
  await client.create('/written');
  await Promise.all(Array.from({ length: WRITES }, () => client.set('/written', null)));
  await assert.rejects(client.set('/missing', null), { failure: 'noNode' });

  let output = '';
  server.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await until('the audit log is complete', () => output.includes('"result":"failure"'));
  const entries = output.split('\n').filter((line) => line.includes('"log":"audit"'));
  // The other three are the start of the server, the creation and the failure.
  assert.equal(entries.length, WRITES + 3);
  const { time, session, user, ...failure } = JSON.parse(entries.at(-1) ?? '') as Record<string, unknown>;
  assert.ok(time !== undefined && user === failure['ip']);
  assert.equal(session, `0x${client.sessionId.toString(16)}`);
  assert.deepEqual(failure, {
    level: 'info',
    serverId: 1,
    log: 'audit',
    ip: failure['ip'],
    operation: 'setData',
    znode: '/missing',
    result: 'failure',
  });
});

test('writes that a member rejects by itself are audited once, and reads are not', async (t) => {
  const { server, connect } = await start(
    t,
    `localSessionsEnabled=true
    standaloneEnabled=false
    initLimit=10
    syncLimit=5
    server.1=127.0.0.1:${(await freePorts(2)).join(':')}
    sessionPassword.secretFile=SECRET
    DigestAuthenticationProvider.superDigest=${digestIdentity('super:secret', 'SHA-1')}`,
  );
  const [admin, stranger] = [connect(), connect()];
  admin.addAuth('digest', 'super:secret');
  await createTenant(admin, 'shop', { root: '/shop', passwordHashes: [], limits: {} }, false);
  await assert.rejects(stranger.get('/shop'), { failure: 'noAuth' });
  await assert.rejects(stranger.set('/shop', null), { failure: 'noAuth' });
  await assert.rejects(stranger.create('/lock', null, { mode: 'ephemeral' }), { failure: 'ephemeralOnLocalSession' });
  await stranger.create('/last');

  let output = '';
  server.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await until('the audit log is complete', () => output.includes('/last'));
  const failures = [...output.matchAll(/"operation":"(\w+)","znode":"([^"]+)".*"result":"failure"/g)];
  assert.deepEqual(
    failures.map(([, operation, znode]) => `${operation} ${znode}`),
    ['setData /shop', 'create /lock'],
  );
});
