import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { it, type TestContext } from 'node:test';
import { connect } from 'node:tls';
import { temporaryDirectory } from '../../src/common/testing/temporary-directory.ts';
import { X509Pki } from '../../src/operator/pki/pki.ts';
import { readCredentials } from '../../src/operator/pki/read-credentials.ts';
import type { StoredCredentials } from '../../src/operator/plan/model/observed.ts';
import { FakeCluster } from '../../src/operator/plan/testing/fake-cluster.ts';
import { fromOperatorCa } from '../../src/operator/plan/tls/operator-ca.ts';
import { publish } from '../../src/operator/plan/tls/publication.ts';
import type { Secret } from '../../src/operator/resources/kubernetes.ts';
import { ROTATE_CA_ANNOTATION } from '../../src/operator/resources/tls/secrets.ts';
import { Ensemble } from '../support/ensemble.ts';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import { javaCommand, testJvmFlags } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';

// The operator's own plan and cryptography rotate the CA, with a Map in place of the API server and a folder in place of the mounts.

const SERVICE = 'test-client';
const cluster = new FakeCluster();
const secrets = new Map<string, Secret>();

function stored(name: string): StoredCredentials | undefined {
  const secret = secrets.get(name);
  return secret && { ...secret, ...readCredentials(secret.stringData ?? {}) };
}

/** Reconciles until the Secret of the members changes, and writes its files to the folder. */
async function nextPass(directory: string): Promise<Readonly<Record<string, string>>> {
  const before = secrets.get('test-tls');
  while (secrets.get('test-tls') === before) {
    const observed = cluster.observe();
    const tls = {
      ...observed.tls,
      ca: stored('test-ca'),
      members: stored('test-tls'),
      admin: stored('test-admin-tls'),
    };
    const now = new Date().toISOString();
    const context = { cluster: cluster.resource, observed: { ...observed, tls }, now, members: [] };
    const source = fromOperatorCa(context);
    const { steps } = source.credentials === undefined ? source : publish(context, source.credentials, true);
    assert.notEqual(steps.length, 0, 'the rotation has another pass');
    for (const step of steps) {
      if ('object' in step) secrets.set(step.object.metadata.name, step.object);
      if (step.do === 'issueCertificates')
        secrets.set('test-ca', { ...step.secret, stringData: await new X509Pki().issue(step.order) });
    }
  }
  const files = secrets.get('test-tls')?.stringData ?? {};
  for (const name of ['ca.crt', 'server.key', 'server.crt']) {
    writeFileSync(join(directory, 'next'), files[name] ?? '');
    renameSync(join(directory, 'next'), join(directory, name));
  }
  return files;
}

async function presentedCertificate(port: number): Promise<string | undefined> {
  const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const fingerprint = socket.getPeerX509Certificate()?.fingerprint256;
  socket.destroy();
  return fingerprint;
}

/** Starts the Java client, which verifies the name of the Service. @returns A function that makes it connect anew, and gives its session. */
function startClient(t: TestContext, directory: string, port: number): () => Promise<string> {
  writeFileSync(join(directory, 'hosts'), `127.0.0.1 ${SERVICE}\n`);
  const flags = [
    `-Djdk.net.hosts.file=${join(directory, 'hosts')}`,
    '-Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty',
    '-Dzookeeper.client.secure=true',
    `-Dzookeeper.ssl.trustStore.location=${join(directory, 'ca.crt')}`,
    '-Dzookeeper.ssl.trustStore.type=PEM',
  ];
  const { program, args } = javaCommand('ReconnectingClient', [`${SERVICE}:${port}`], [...testJvmFlags, ...flags]);
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  killOnExit(child);
  t.after(() => child.kill());
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  let hasConnected = false;
  return async () => {
    if (hasConnected) child.stdin.write('\n');
    hasConnected = true;
    for (let line = await lines.next(); line.done !== true; line = await lines.next()) {
      if (line.value.startsWith('session ')) return line.value;
      t.diagnostic(line.value);
    }
    return assert.fail('the Java client could not connect');
  };
}

it('a Java client reconnects in each pass of a CA rotation, and keeps its session', async (t) => {
  const directory = await temporaryDirectory(t);
  const [port = 0] = await freePorts(1);
  let files = await nextPass(directory);
  const settings = {
    secureClientPort: port,
    'ssl.clientAuth': 'none',
    'ssl.keyStore.location': join(directory, 'server.crt'),
    'ssl.keyStore.keyLocation': join(directory, 'server.key'),
  };
  const ensemble = await Ensemble.start({ kind: 'zabkeeper', size: 1, settings });
  t.after(() => ensemble.stop());
  const reconnect = startClient(t, directory, port);
  const session = await reconnect();

  cluster.annotate(ROTATE_CA_ANNOTATION, 'now');
  for (const expected of [
    { authorities: 2, isNewCertificate: false },
    { authorities: 2, isNewCertificate: true },
    { authorities: 1, isNewCertificate: false },
  ]) {
    const before = files['server.crt'];
    files = await nextPass(directory);
    const authorities = readCredentials(files).trusted.length;
    assert.deepEqual({ authorities, isNewCertificate: files['server.crt'] !== before }, expected);
    const { fingerprint256 } = new X509Certificate(files['server.crt'] ?? '');
    await waitFor('the member has loaded the pass', async () => (await presentedCertificate(port)) === fingerprint256);
    assert.equal(await reconnect(), session);
  }
});
