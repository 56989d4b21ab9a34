import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { runProgram } from '../support/run-program.ts';
import { deployOperator, OPERATOR_NAMESPACE, removeOperator } from './support/alone/deployed-operator.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { runKindScript } from './support/kind.ts';
import { apply, get, kubectl, list } from './support/kubectl.ts';
import { CHART } from './support/manifests.ts';
import { Writer } from './support/writer.ts';

// Installs, upgrades and uninstalls the Helm chart in place of the operator that was deployed with kustomize, while a client writes to an
// ensemble.

/** The image that `make load` has copied to the nodes, and all optional parts of the chart. */
const VALUES = ['--set', 'image.tag=dev', '--set', 'monitoring.enabled=true', '--set', 'networkPolicy.enabled=true'];
const DEPLOYMENT = ['-n', OPERATOR_NAMESPACE, 'deployment/zabkeeper-operator'];
const PROMETHEUS_CRDS = process.env['PROMETHEUS_CRDS'] ?? '';

const cluster = new ClusterUnderTest('e2e-chart');
let writer: Writer;
let memberUids: ReadonlySet<string>;

before(async () => {
  await runKindScript('helm.sh');
  await kubectl(['apply', '--server-side', '-f', PROMETHEUS_CRDS]);
  await removeOperator();
});

after(async () => {
  await run('helm', 'uninstall', 'zabkeeper', '--ignore-not-found', '--wait');
  await deployOperator();
  await cluster.remove();
  await kubectl(['delete', '-f', PROMETHEUS_CRDS]);
});

/** Runs Helm 4 or Helm 3 in the operator's namespace. @throws Error with its output if it fails */
async function run(program: 'helm' | 'helm3', ...args: readonly string[]): Promise<string> {
  const target = ['--kube-context', process.env['CONTEXT'] ?? 'kind-zabkeeper', '--namespace', OPERATOR_NAMESPACE];
  const { exitCode, output } = await runProgram({ program, args: [...args, ...target], timeoutMs: 200_000 });
  if (exitCode !== 0) throw new Error(`${program} ${args.join(' ')}: ${output}`);
  return output;
}

async function currentUids(): Promise<ReadonlySet<string>> {
  return new Set((await cluster.pods()).map(({ metadata }) => metadata.uid));
}

/** Pauses the cluster and continues, and waits until an operator reports both. */
async function verifyReconciling(): Promise<void> {
  await apply(cluster.manifest({ paused: true }));
  await cluster.waitForCondition('Ready', { reason: 'Paused' });
  await apply(cluster.manifest({ paused: false }));
  await cluster.waitUntilReady();
}

test('Helm 3 installs: the operator creates an ensemble, and monitoring objects match the CRDs of the Prometheus operator', async () => {
  await run('helm3', 'install', 'zabkeeper', CHART, '--create-namespace', '--take-ownership', '--wait', ...VALUES);
  await cluster.createReady();
  memberUids = await currentUids();
  writer = await Writer.start(await ClientPod.start(cluster.namespace), cluster.address, '/chart');
  const monitors = await kubectl(['-n', OPERATOR_NAMESPACE, 'get', 'podmonitors,prometheusrules', '-o', 'name']);
  assert.deepEqual(monitors.trim().split('\n').toSorted(), [
    'podmonitor.monitoring.coreos.com/zabkeeper-archivers',
    'podmonitor.monitoring.coreos.com/zabkeeper-members',
    'podmonitor.monitoring.coreos.com/zabkeeper-operator',
    'prometheusrule.monitoring.coreos.com/zabkeeper-ensembles',
    'prometheusrule.monitoring.coreos.com/zabkeeper-operator',
  ]);
});

for (const [program, level] of [
  ['helm3', 'warn'],
  ['helm', 'debug'],
] as const) {
  test(`${program} upgrade with another value: the operator uses it, and no member restarts`, async () => {
    await run(program, 'upgrade', 'zabkeeper', CHART, '--wait', '--reuse-values', '--set', `logLevel=${level}`);
    const args = await kubectl(['get', ...DEPLOYMENT, '-o', 'jsonpath={.spec.template.spec.containers[0].args}']);
    assert.match(args, new RegExp(`--log-level=${level}`));
    await verifyReconciling();
    assert.deepEqual(await currentUids(), memberUids);
  });
}

test('helm uninstall: the operator and its permissions are removed, the CRDs stay, and the ensemble keeps serving', async () => {
  await run('helm', 'uninstall', 'zabkeeper', '--wait');
  for (const kind of ['deployments', 'serviceaccounts', 'roles', 'podmonitors', 'prometheusrules']) {
    const names = (await list(OPERATOR_NAMESPACE, kind)).map(({ metadata }) => metadata.name);
    const left = names.filter((name) => name.startsWith('zabkeeper'));
    assert.deepEqual(left, [], kind);
  }
  assert.equal(await get('', 'clusterrole', 'zabkeeper-operator'), undefined);
  assert.equal(await get('', 'clusterrolebinding', 'zabkeeper-operator'), undefined);
  assert.ok(await get('', 'crd', 'coordinationclusters.zabkeeper.dev'));
  assert.equal((await cluster.condition('Ready'))?.status, 'True');
  assert.deepEqual(await currentUids(), memberUids);
  await writer.waitForWrites();
  await writer.stopAndVerify();
});

test('Helm 4 installs beside the CRDs that stayed, and needs --force-conflicts after a change with kubectl', async () => {
  await run('helm', 'install', 'zabkeeper', CHART, '--wait', ...VALUES);
  await kubectl(['scale', ...DEPLOYMENT, '--replicas=1']);
  const upgrade = ['upgrade', 'zabkeeper', CHART, '--wait', '--reset-then-reuse-values'];
  await assert.rejects(run('helm', ...upgrade), /conflict with "kubectl"/);
  await run('helm', ...upgrade, '--force-conflicts');
  await verifyReconciling();
  assert.deepEqual(await currentUids(), memberUids);
});
