import assert from 'node:assert/strict';
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl, list } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { enforceNetworkPolicies, selfSignedAuthority } from './support/network.ts';
import { OperatorUnderTest } from './support/operator-under-test.ts';
import { Writer } from './support/writer.ts';

// Two namespaces stand for two Kubernetes clusters. Each has its own operator, node and cert-manager; they share only a CA and the session
// secret. The Services of the members provide the names POD.DOMAIN.

const certManager = execFileSync(join(import.meta.dirname, '../kind/cert-manager.sh'), { encoding: 'utf8' }).trim();
const directory = await mkdtemp(join(tmpdir(), 'multi-cluster-'));
const nodes = await list('', 'nodes', '!node-role.kubernetes.io/control-plane');
const east = new ClusterUnderTest('e2e-east');
const west = new ClusterUnderTest('e2e-west');
const parts = [east, west];
const controllers: ChildProcess[] = [];
let operator: OperatorUnderTest | undefined;
let writer: Writer;

const domainOf = ({ namespace }: ClusterUnderTest): string => `${namespace}.svc.cluster.local`;
const podUids = async (part: ClusterUnderTest): Promise<string[]> =>
  (await part.pods()).map(({ metadata }) => metadata.uid);

async function applyPart(part: ClusterUnderTest, spec: object = {}): Promise<void> {
  const servers = [0, 1, 2].map((index) => `server.${index + 1}=zoo-${index}.${domainOf(east)}:2888:3888`);
  await apply(
    part.manifest({
      ...(part === west && { replicas: 1, serverIdOffset: 30, bootstrap: { join: { servers } } }),
      multiCluster: {
        domain: domainOf(part),
        peerDomains: parts.filter((other) => other !== part).map(domainOf),
        sessionSecret: { name: 'sessions' },
        service: { type: 'ClusterIP' },
      },
      tls: { issuerRef: { name: 'shared' } },
      networkPolicy: {
        members: [{ namespaceSelector: {}, podSelector: { matchLabels: { 'app.kubernetes.io/name': 'zabkeeper' } } }],
      },
      scheduling: { nodeSelector: { 'kubernetes.io/hostname': nodes[parts.indexOf(part)]?.metadata.name } },
      ...spec,
    }),
  );
}

async function waitForVoters(expected: string, part = east): Promise<void> {
  const hasVoters = async (): Promise<boolean> => (await part.status()).membership?.voters.join() === expected;
  await waitFor(`the voters are ${expected}`, hasVoters, {
    timeoutMs: 60_000,
    intervalMs: 1000,
    explain: () => part.describe(),
  });
}

before(async () => {
  await enforceNetworkPolicies('on');
  await kubectl(['apply', '--server-side', '-f', join(certManager, 'crds')]);
  const KUBECONFIG = join(directory, 'kubeconfig');
  await writeFile(KUBECONFIG, await kubectl(['config', 'view', '--minify', '--flatten']));
  const { certfile, keyfile } = selfSignedAuthority();
  const secrets = { shared: { 'tls.crt': certfile, 'tls.key': keyfile }, sessions: { sessionSecret: randomUUID() } };
  for (const { namespace } of parts) {
    await recreateNamespace(namespace);
    for (const [name, stringData] of Object.entries(secrets)) {
      await apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, stringData });
    }
    await apply({
      apiVersion: 'cert-manager.io/v1',
      kind: 'Issuer',
      metadata: { name: 'shared', namespace },
      spec: { ca: { secretName: 'shared' } },
    });
    controllers.push(spawn(join(certManager, 'controller'), [namespace], { env: { KUBECONFIG }, stdio: 'ignore' }));
  }
  operator = await OperatorUnderTest.start({ watchNamespace: west.namespace });
});
after(async () => {
  for (const controller of controllers) controller.kill();
  await rm(directory, { recursive: true });
  await enforceNetworkPolicies('off');
  await west.remove();
  await east.remove();
  await operator?.stop();
  await kubectl(['delete', '-f', join(certManager, 'crds')]);
});

test('the second part waits for the ensemble, and then joins it', async () => {
  await applyPart(west);
  await west.waitForCondition('Available', { reason: 'JoiningEnsemble' });
  await applyPart(east);
  await east.waitUntilReady(300_000);
  await west.waitUntilReady();
  await waitForVoters('1,2,3,31');
});

test('an update of one part leaves the pods of the other alone', async () => {
  writer = await Writer.start(await ClientPod.start(east.namespace), `${east.address},${west.address}`, '/writes');
  const pods = await podUids(west);
  await applyPart(east, { podLabels: { updated: 'yes' } });
  await east.waitUntilReady(400_000);
  assert.deepEqual(await podUids(west), pods);
});

test('a lost part is a condition of the other, which keeps serving and does not remove it', async () => {
  await applyPart(west, { hibernated: true });
  await east.waitForCondition('MembersHealthy', { reason: 'ForeignVotersAbsent', message: /server\.31 \(zoo-30\./ });
  await writer.waitForWrites();
  await waitForVoters('1,2,3,31');
  await applyPart(west);
  await west.waitUntilReady();
  await east.waitUntilReady();
});

test('a deleted part leaves the ensemble, and the session continues in the other with all its writes', async () => {
  await kubectl(['-n', east.namespace, 'delete', 'cc', east.name], { timeoutMs: 150_000 });
  await waitFor('the deleted pods are gone', async () => (await east.pods()).length === 0, {
    timeoutMs: 90_000,
    intervalMs: 1000,
  });
  await writer.waitForWrites();
  await writer.stopAndVerify();
  await waitForVoters('31', west);
});
