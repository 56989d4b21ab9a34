import assert from 'node:assert/strict';
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { answeredAttempts, readKeyPair, verifyNewCertificates } from './support/tls.ts';
import { Writer } from './support/writer.ts';

// The controllers of cert-manager run on this machine, without its webhook.

const built = execFileSync(join(import.meta.dirname, '../kind/cert-manager.sh'), { encoding: 'utf8' }).trim();
const directory = await mkdtemp(join(tmpdir(), 'cert-manager-'));
const cluster = new ClusterUnderTest('e2e-cert-manager');
const { namespace } = cluster;
const issuerRef = { name: 'intermediate' };
const spec = (tls: object): object => ({ tls, networkPolicy: { enabled: false } });
let controller: ChildProcess | undefined;
let client: ClientPod;

after(async () => {
  controller?.kill();
  await rm(directory, { recursive: true });
  await cluster.remove();
  await kubectl(['delete', '--ignore-not-found', '-f', join(built, 'crds')]);
});

async function create(kind: 'Issuer' | 'Certificate', name: string, fields: object): Promise<void> {
  await apply({ apiVersion: 'cert-manager.io/v1', kind, metadata: { name, namespace }, spec: fields });
}

async function createAuthority(name: string, signer: string): Promise<void> {
  const fields = { isCA: true, commonName: name, secretName: name, duration: '87600h', issuerRef: { name: signer } };
  await create('Certificate', name, fields);
  await create('Issuer', name, { ca: { secretName: name } });
}

test('the status says that cert-manager is not installed, and then that it does not answer', async () => {
  await cluster.create(spec({ issuerRef }));
  await cluster.waitForCondition('TlsHealthy', { reason: 'CertManagerUnavailable', message: /is not installed/ });
  await kubectl(['apply', '--server-side', '-f', join(built, 'crds')]);
  await cluster.waitForCondition('TlsHealthy', {
    reason: 'WaitingForIssuer',
    message: /not processed Certificate zoo-issued-members/,
  });
  assert.deepEqual(await cluster.pods(), []);
});

test('the ensemble is formed once the issuer, an intermediate CA, exists', async () => {
  const KUBECONFIG = join(directory, 'kubeconfig');
  await writeFile(KUBECONFIG, await kubectl(['config', 'view', '--minify', '--flatten']));
  controller = spawn(join(built, 'controller'), [namespace], { env: { KUBECONFIG }, stdio: 'ignore' });
  await cluster.waitForCondition('TlsHealthy', { reason: 'WaitingForIssuer', message: /is not ready/ });
  await create('Issuer', 'self-signed', { selfSigned: {} });
  await createAuthority('root', 'self-signed');
  await createAuthority(issuerRef.name, 'root');
  await cluster.waitUntilReady();
  client = await ClientPod.start(namespace);
});

test('a certificate of the same issuer for another workload reaches only the probes', async () => {
  const usages = ['digital signature', 'server auth', 'client auth'];
  await create('Certificate', 'shop', { secretName: 'shop', dnsNames: ['shop'], usages, issuerRef });
  const isIssued = async () => (await readKeyPair(cluster, 'shop')) || undefined;
  const identity = await waitFor('the certificate is issued', isIssued, { timeoutMs: 60_000, intervalMs: 500 });
  assert.deepEqual(await answeredAttempts(cluster, client, identity), ['probe']);
});

test("new certificates, a change to the operator's CA, and the way back lose no session and no write", async () => {
  const change = (tls: object) => () => apply(cluster.manifest(spec(tls)));
  const writer = await Writer.start(client, cluster.address, '/written');
  try {
    await verifyNewCertificates(cluster, 'same CA', change({ issuerRef, certificateLifetimeDays: 30 }));
    await verifyNewCertificates(cluster, 'new CA', change({}));
    assert.doesNotMatch(await kubectl(['-n', namespace, 'get', 'certificates']), /zoo-issued/);
    await verifyNewCertificates(cluster, 'new CA', change({ issuerRef }));
    await writer.waitForWrites();
  } finally {
    await writer.stopAndVerify();
  }
});

test('the ensemble recovers without a restart if the issuer is removed and all its Secrets are deleted', async () => {
  await verifyNewCertificates(cluster, 'new CA', async () => {
    await apply(cluster.manifest({ ...spec({}), paused: true }));
    await cluster.waitForCondition('Ready', { reason: 'Paused' });
    await kubectl(['-n', namespace, 'delete', 'secret', 'zoo-ca', 'zoo-tls', 'zoo-admin-tls']);
    await cluster.waitForCondition('Available', { message: /Secret zoo-admin-tls/ });
    await apply(cluster.manifest(spec({})));
  });
});
