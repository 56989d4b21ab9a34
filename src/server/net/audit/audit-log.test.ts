import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ZooKeeper } from '../../../client/zookeeper.ts';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { until } from '../../../common/testing/until.ts';

const MAIN = fileURLToPath(new URL('../../main.ts', import.meta.url));

/** More lines than the buffers between the two processes can hold. */
const WRITES = 4000;

test('clients are served while nothing reads stdout, and no line of the audit log is lost', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'audit-'));
  t.after(() => rm(directory, { recursive: true }));
  const [port] = await freePorts(1);
  const file = join(directory, 'zoo.cfg');
  await writeFile(file, `dataDir=${directory}\nclientPort=${port}\nadmin.enableServer=false\naudit.enable=true\n`);
  const server = spawn(process.execPath, [MAIN, file], { stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => server.kill('SIGKILL'));
  const client = new ZooKeeper(`127.0.0.1:${port}`);
  t.after(() => client.close());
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
