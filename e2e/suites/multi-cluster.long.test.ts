import assert from 'node:assert/strict';
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { HOSTNAME_ANNOTATION, OutsideNetwork } from './support/alone/outside-network.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl, list } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { enforceNetworkPolicies, selfSignedAuthority } from './support/network.ts';
import { OperatorUnderTest } from './support/operator-under-test.ts';
import { underWorkload } from './support/take-over/workload.ts';
import { Writer } from './support/writer.ts';

// Three namespaces stand for three Kubernetes clusters. Each has its own operator, node and cert-manager; they share only a CA and the
// session secret. As in docs/guide/multi-cluster.md, the members reach each other through load balancers.

const certManager = execFileSync(join(import.meta.dirname, '../kind/cert-manager.sh'), { encoding: 'utf8' }).trim();
const directory = await mkdtemp(join(tmpdir(), 'multi-cluster-'));
const nodes = await list('', 'nodes', '!node-role.kubernetes.io/control-plane');
const east = new ClusterUnderTest('e2e-east');
const west = new ClusterUnderTest('e2e-west');
const north = new ClusterUnderTest('e2e-north');
const parts = [east, west, north];
const network = new OutsideNetwork();
const controllers: ChildProcess[] = [];
const operators: OperatorUnderTest[] = [];
let client: ClientPod;
let writer: Writer;

const domainOf = ({ namespace }: ClusterUnderTest): string => `${namespace}.zk.example.com`;
const podUids = async (part: ClusterUnderTest): Promise<string[]> =>
  (await part.pods()).map(({ metadata }) => metadata.uid);

async function applyPart(part: ClusterUnderTest, spec: object = {}): Promise<void> {
  const servers = [`server.1=zoo-0.${domainOf(east)}:2888:3888`];
  await apply(
    part.manifest({
      ...(part !== east && { replicas: 1, serverIdOffset: 30 * parts.indexOf(part), bootstrap: { join: { servers } } }),
      multiCluster: {
        domain: domainOf(part),
        peerDomains: parts.filter((other) => other !== part).map(domainOf),
        sessionSecret: { name: 'sessions' },
        service: {
          type: 'LoadBalancer',
          loadBalancerSourceRanges: network.ranges,
          annotations: { [HOSTNAME_ANNOTATION]: `{pod}.${domainOf(part)}` },
        },
      },
      tls: { issuerRef: { name: 'shared' } },
      networkPolicy: {
        members: network.ranges.map((cidr) => ({ ipBlock: { cidr } })),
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
  await network.start();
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
  for (const { namespace } of [west, north])
    operators.push(await OperatorUnderTest.start({ watchNamespace: namespace }));
  client = await ClientPod.start(east.namespace);
});
after(async () => {
  for (const controller of controllers) controller.kill();
  await rm(directory, { recursive: true });
  await enforceNetworkPolicies('off');
  for (const part of parts.toReversed()) await part.remove();
  for (const operator of operators) await operator.stop();
  await network.stop();
  await kubectl(['delete', '-f', join(certManager, 'crds')]);
});

test('a part with a wrong address forms no ensemble, and can be deleted', async () => {
  await applyPart(west, { bootstrap: { join: { servers: [`server.1=typo-0.${domainOf(east)}:2888:3888`] } } });
  await west.waitForCondition('Available', { reason: 'JoiningEnsemble' });
  const isRunning = async (): Promise<boolean> => (await west.status()).members?.[0]?.role === 'looking';
  await waitFor('its member looks for a leader', isRunning, { timeoutMs: 120_000, intervalMs: 500 });
  await kubectl(['-n', west.namespace, 'delete', 'cc', west.name, '--cascade=foreground'], { timeoutMs: 120_000 });
});

test('the second part waits for the ensemble, and then joins it', async () => {
  await applyPart(west);
  await west.waitForCondition('Available', { reason: 'JoiningEnsemble' });
  await network.publishServices(west.namespace, 'zoo-30');
  await applyPart(east);
  await network.publishServices(east.namespace, 'zoo-0', 'zoo-1', 'zoo-2');
  await east.waitUntilReady(300_000);
  await west.waitUntilReady();
  await waitForVoters('1,2,3,31');
});

test('an update of one part leaves the pods of the other alone', async () => {
  writer = await Writer.start(client, `${east.address},${west.address}`, '/writes');
  const pods = await podUids(west);
  await applyPart(east, { podLabels: { updated: 'yes' } });
  await east.waitUntilReady(400_000);
  assert.deepEqual(await podUids(west), pods);
});

test('a third part joins, and the first one shrinks', async () => {
  await applyPart(north);
  await network.publishServices(north.namespace, 'zoo-60');
  await north.waitUntilReady();
  await applyPart(east, { replicas: 1, podLabels: { updated: 'yes' } });
  await east.waitUntilReady();
  await waitForVoters('1,31,61');
});

test('three parts of one voter that are updated together keep their quorum', async () => {
  await underWorkload(client, parts.map(({ address }) => address).join(), async () => {
    await Promise.all(parts.map((part) => applyPart(part, { replicas: 1, podLabels: { updated: 'together' } })));
    for (const part of [...parts, ...parts]) await part.waitUntilReady(400_000);
  });
});

test('a lost part is a condition of the others, which keep serving and do not remove it', async () => {
  await applyPart(west, { hibernated: true });
  await east.waitForCondition('MembersHealthy', { reason: 'ForeignVotersAbsent', message: /server\.31 \(zoo-30\./ });
  await writer.waitForWrites();
  await waitForVoters('1,31,61');
  await applyPart(west);
  await west.waitUntilReady();
  await east.waitUntilReady();
});

test('a deleted part leaves the ensemble, and the session continues in the others with all its writes', async () => {
  const deletion = ['-n', east.namespace, 'delete', 'cc', east.name];
  await assert.rejects(kubectl([...deletion, '--cascade=foreground']), /--cascade=background/);
  await kubectl(deletion, { timeoutMs: 150_000 });
  await waitFor('the deleted pods are gone', async () => (await east.pods()).length === 0, {
    timeoutMs: 90_000,
    intervalMs: 1000,
  });
  await writer.waitForWrites();
  await writer.stopAndVerify();
  await waitForVoters('31,61', west);
});
