import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { ZooKeeper } from '../../../client/zookeeper.ts';
import { digestIdentity } from '../../../common/digest-hashes.ts';
import type { ZooServer } from '../../../server/net/server.ts';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { startServer } from '../../../server/net/testing/start-server.ts';
import { NO_WRITE_HOOKS } from '../../kube/client/kube-client.ts';
import type { Reconfiguration } from '../../plan/model/result.ts';
import { superUser } from '../../resources/operator-secret.ts';
import { reconfigureWithHooks } from './reconfigure.ts';

const administrator = superUser('secret');
const reconfigure = reconfigureWithHooks(NO_WRITE_HOOKS);
let directory = '';
let serverLine = '';
let address = '';
let server: ZooServer | undefined;

before(async () => {
  directory = await mkdtemp(join(tmpdir(), 'reconfigure-'));
  const [client, quorum, election] = await freePorts(3);
  address = `127.0.0.1:${client}`;
  serverLine = `server.1=127.0.0.1:${quorum}:${election}:participant;127.0.0.1:${client}`;
  server = await startServer(`tickTime=500
initLimit=10
syncLimit=5
dataDir=${directory}
standaloneEnabled=false
reconfigEnabled=true
DigestAuthenticationProvider.superDigest=${digestIdentity('super:secret', 'SHA-1')}
admin.enableServer=false
${serverLine}`);
});
after(async () => {
  await server?.stop();
  await rm(directory, { recursive: true });
});

function change(version: string, to = address): Reconfiguration {
  return { do: 'reconfigure', through: { podName: 'test-0', address: to }, joining: serverLine, version };
}

test('a reconfiguration needs the password of the super user and the current version', async () => {
  const client = new ZooKeeper(address);
  const version = /^version=(.*)$/m.exec(await client.getConfig())?.[1] ?? '';
  await client.close();

  const rejected = await reconfigure(change(version), superUser('wrong'));
  assert.equal(rejected.result, 'rejected');
  assert.match(rejected.why, /noAuth/);

  assert.deepEqual(await reconfigure(change(version), administrator), { result: 'done' });
  const repeated = await reconfigure(change(version), administrator);
  assert.equal(repeated.result, 'unknown');
  assert.match(repeated.why, /badVersion/);
});

test('a reconfiguration without an answer has an unknown outcome', async () => {
  const [unusedPort] = await freePorts(1);
  const outcome = await reconfigure(change('0', `127.0.0.1:${unusedPort}`), administrator);
  assert.equal(outcome.result, 'unknown');
});
