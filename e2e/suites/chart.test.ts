import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import { temporaryDirectory } from '../../src/common/testing/temporary-directory.ts';
import { runProgram } from '../support/run-program.ts';
import { runKindScript } from './support/kind.ts';
import { kubectl } from './support/kubectl.ts';
import { CHART, renderChart, renderKustomize, type Manifest } from './support/manifests.ts';

/** The image in the kustomize base. */
const SAME_IMAGE = ['image.tag=dev'];

/** The objects by kind and name, without the labels and annotations that only the chart has. */
function comparable(manifests: readonly Manifest[]): Map<string, unknown> {
  return new Map(
    manifests
      .map(({ metadata, ...rest }) => {
        const { 'helm.sh/chart': _, 'app.kubernetes.io/managed-by': __, ...labels } = metadata.labels ?? {};
        const { 'helm.sh/resource-policy': ___, ...annotations } = metadata.annotations ?? {};
        const object = { ...rest, metadata: { ...metadata, labels, annotations } };
        return [`${rest.kind} ${metadata.name}`, object] as const;
      })
      .toSorted(([a], [b]) => a.localeCompare(b)),
  );
}

before(() => runKindScript('helm.sh'));

describe('the Helm chart installs the same objects as kustomize', () => {
  test('with default values', async () => {
    const kustomize = (await renderKustomize('default')).filter(({ kind }) => kind !== 'Namespace');
    assert.deepEqual(comparable(await renderChart(SAME_IMAGE)), comparable(kustomize));
  });

  test('with monitoring and the network policy', async () => {
    const bases = ['default', 'prometheus', 'grafana', 'network-policy'];
    const kustomize = (await Promise.all(bases.map(renderKustomize))).flat().filter(({ kind }) => kind !== 'Namespace');
    const chart = await renderChart([...SAME_IMAGE, 'monitoring.enabled=true', 'networkPolicy.enabled=true']);
    assert.deepEqual(comparable(chart), comparable(kustomize));
  });
});

test('Helm keeps the CRDs when it uninstalls the chart, and crds.install=false leaves them out', async () => {
  const crds = (await renderChart()).filter(({ kind }) => kind === 'CustomResourceDefinition');
  assert.ok(crds.length > 0);
  for (const { metadata } of crds) assert.equal(metadata.annotations?.['helm.sh/resource-policy'], 'keep');
  const kinds = (await renderChart(['crds.install=false'])).map(({ kind }) => kind);
  assert.ok(!kinds.includes('CustomResourceDefinition'));
});

test('an operator that watches a list of namespaces has no permissions in others', async () => {
  const chart = await renderChart(['watchNamespaces={books,films}']);
  assert.ok(!chart.some(({ kind }) => kind === 'ClusterRoleBinding'));
  const namespaces = chart.filter(({ kind }) => kind === 'RoleBinding').map(({ metadata }) => metadata.namespace);
  assert.deepEqual(new Set(namespaces), new Set(['books', 'films', 'zabkeeper-system']));
  const roles = JSON.stringify(chart.filter(({ kind }) => kind === 'Role'));
  assert.match(roles, /"persistentvolumeclaims"/);
  assert.doesNotMatch(roles, /"(nodes|persistentvolumes)"/);
});

test('watchNamespace, the former value, has the same effect as a list with that namespace', async () => {
  assert.deepEqual(await renderChart(['watchNamespace=books']), await renderChart(['watchNamespaces={books}']));
});

test('kustomize installs for a list of namespaces with RoleBindings only', async () => {
  assert.ok(!(await renderKustomize('namespaced')).some(({ kind }) => kind === 'ClusterRoleBinding'));
  const bindings = (await renderKustomize('managed-namespace')).map(({ kind, metadata }) => `${kind} ${metadata.name}`);
  assert.deepEqual(bindings, [
    'RoleBinding zabkeeper-operator',
    'RoleBinding zabkeeper-operator-secrets',
    'RoleBinding zabkeeper-operator-tenant-secrets',
  ]);
});

test('an operator for all namespaces cannot be installed without its admission policy', async () => {
  await assert.rejects(renderChart(['admissionPolicy.enabled=false']), /could enter any namespace/);
});

test('values that an earlier chart did not have may be missing, as after --reuse-values', async () => {
  const added = ['watchNamespaces', 'restrictions', 'concurrentUpdates', 'admissionPolicy', 'monitoring.formerAlerts'];
  const missing = added.map((name) => `${name}=null`);
  assert.deepEqual(
    await renderChart(['monitoring.enabled=true', ...missing]),
    await renderChart(['monitoring.enabled=true']),
  );
});

test('the commands of the notes can be pasted into a shell, and use a namespace that the operator watches', async () => {
  for (const [values, namespace] of [
    [[], ''],
    [['--set', 'watchNamespaces={books,films}'], '-n books '],
  ] as const) {
    const args = ['install', 'zabkeeper', CHART, '--dry-run=client', ...values];
    const { output: printed } = await runProgram({ program: 'helm', args });
    const commands = printed.slice(printed.lastIndexOf('three members:')).replace(/.*\n/, '');
    const script = `kubectl() { echo "$*"; grep -c .; }\n${commands}`;
    const { output } = await runProgram({ program: 'bash', args: ['-c', script] });
    assert.equal(output, `${namespace}apply -f -\n4\n${namespace}get cc zoo -w\n0\n`);
  }
});

test('Helm rejects unknown values', async () => {
  await assert.rejects(renderChart(['restrictions.image={a}']), /'image'/);
  await assert.rejects(renderChart(['replica=3']), /additional properties 'replica' not allowed/);
});

test('the labels are valid if the version has build metadata, which Flux appends', async (t) => {
  const chart = await temporaryDirectory(t);
  await cp(CHART, chart, { recursive: true });
  const description = await readFile(join(CHART, 'Chart.yaml'), 'utf8');
  // The second one is too long for a label, and has a dash where the label ends.
  for (const version of ['1.0.0+4fda46fd8c4e', `1.0.0+${'a'.repeat(37)}-b`]) {
    await writeFile(join(chart, 'Chart.yaml'), description.replace(/^version: .*/m, `version: ${version}`));
    for (const { metadata } of await renderChart([], undefined, chart)) {
      assert.match(metadata.labels?.['helm.sh/chart'] ?? '', /^zabkeeper-operator-1\.0\.0[\w.-]{0,38}[a-z\d]$/);
    }
  }
});

test('a namespace of digits stays a string', async () => {
  const chart = await renderChart(['monitoring.enabled=true', 'monitoring.formerAlerts=true'], '2048');
  assert.deepEqual(new Set(chart.flatMap(({ metadata }) => metadata.namespace ?? [])), new Set(['2048']));
});

test('a PriorityClass whose name looks like a number stays a string', async () => {
  assert.match(JSON.stringify(await renderChart(['priorityClassName=0x10'])), /"priorityClassName":"0x10"/);
});

test('a parent chart can switch the chart on and off with the usual condition', async (t) => {
  const parent = await temporaryDirectory(t);
  await cp(CHART, join(parent, 'charts/zabkeeper-operator'), { recursive: true });
  const dependencies = [{ name: 'zabkeeper-operator', version: '*', alias: 'zab', condition: 'zab.enabled' }];
  const description = { apiVersion: 'v2', name: 'platform', version: '1.0.0', dependencies };
  await writeFile(join(parent, 'Chart.yaml'), JSON.stringify(description));
  assert.deepEqual(await renderChart(['zab.enabled=false'], undefined, parent), []);
  const chart = await renderChart(['zab.enabled=true', 'global.team=books'], undefined, parent);
  assert.deepEqual(comparable(chart), comparable(await renderChart()));
});

test("ZabkeeperOperatorDown selects the release's own operator if another one may run", async () => {
  for (const value of ['watchNamespaces={books}', 'ignoreNamespaces={films}']) {
    const chart = JSON.stringify(await renderChart(['monitoring.enabled=true', value], 'second'));
    assert.match(chart, /"absent\(zabkeeper_operator_leading\{namespace=\\"second\\",job=/);
    assert.match(chart, /"No replica of the zabkeeper operator in namespace second is leading\."/);
  }
});

test('the API server accepts the objects of the chart', async () => {
  const chart = await renderChart(['networkPolicy.enabled=true', 'replicas=3', 'podAnnotations.team=books']);
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: chart });
  const output = await kubectl(
    ['apply', '--server-side', '--force-conflicts', '--dry-run=server', '--field-manager=helm', '-f', '-'],
    { input },
  );
  assert.match(output, /deployment\.apps\/zabkeeper-operator serverside-applied \(server dry run\)/);
});
