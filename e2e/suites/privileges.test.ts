import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl, list, type KubernetesObject } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { isAuthorized } from './support/rights.ts';

// Attacks with the rights of a user who may only create CoordinationClusters, and with those of the operator. The operator's writes are
// dry runs, which pass authorization and admission like real ones.

const cluster = new ClusterUnderTest('e2e-privileges');
const { namespace } = cluster;
const USER = 'e2e-tenant';
const RBAC = 'rbac.authorization.k8s.io';
const labels = { 'app.kubernetes.io/name': 'zabkeeper', 'app.kubernetes.io/component': 'server' };
let operator = '';

before(async () => {
  await recreateNamespace(namespace);
  await kubectl(['-n', namespace, 'create', 'role', USER, '--verb=create', '--resource=coordinationclusters']);
  await kubectl(['-n', namespace, 'create', 'rolebinding', USER, `--role=${USER}`, `--user=${USER}`]);
  await kubectl(['-n', namespace, 'create', 'serviceaccount', 'payroll']);
  await kubectl(['-n', namespace, 'create', 'secret', 'generic', 'payroll', '--from-literal=accessKeyId=a']);
  const s3 = { bucket: 'any', key: 'any', serviceAccountName: 'payroll', credentialsSecretRef: { name: 'payroll' } };
  const manifest = cluster.manifest({ image: 'zabkeeper-e2e-client:dev', bootstrap: { restore: { s3 } } });
  await kubectl([`--as=${USER}`, 'create', '-f', '-'], { input: JSON.stringify(manifest) });
  await cluster.waitForCondition('Accepted', {});
  const [binding] = await list<KubernetesObject & { subjects: { name: string }[] }>(
    namespace,
    'rolebindings',
    'app.kubernetes.io/name=zabkeeper',
  );
  operator = binding?.subjects[0]?.name ?? assert.fail('the operator has no RoleBinding');
});

after(() => cluster.remove());

function object(apiVersion: string, kind: string, body: object, metadata: object = {}): object {
  return { apiVersion, kind, metadata: { name: 'attack', labels, ...metadata }, ...body };
}

function podSpec(pod: object = {}, context: object = {}): object {
  const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] }, ...context };
  return {
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [{ name: 'c', image: 'any', securityContext }],
    ...pod,
  };
}

const job = (spec = podSpec(), metadata = {}): object =>
  object('batch/v1', 'Job', { spec: { template: { spec: { ...spec, restartPolicy: 'Never' } } } }, metadata);
const statefulSet = (spec = podSpec()): object =>
  object('apps/v1', 'StatefulSet', {
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
const service = (spec: object = {}): object =>
  object('v1', 'Service', { spec: { selector: labels, ports: [{ port: 80 }], ...spec } });
const token = (name = 'attack'): object =>
  object(
    'v1',
    'Secret',
    { type: 'kubernetes.io/service-account-token' },
    { name, annotations: { 'kubernetes.io/service-account.name': 'default' } },
  );

function roleBinding({
  role = 'zabkeeper-operator-secrets',
  user = operator,
  kind = 'CoordinationCluster',
  metadata = {},
} = {}): object {
  const ownerReferences = [{ apiVersion: 'zabkeeper.dev/v1alpha1', kind, name: 'zoo', uid: 'invented' }];
  const body = {
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: role },
    subjects: [{ kind: 'User', name: user }],
  };
  return object(`${RBAC}/v1`, 'RoleBinding', body, { ownerReferences, ...metadata });
}

const ofTenant = (role: string) => (): object =>
  roleBinding({
    role,
    kind: 'CoordinationTenant',
    metadata: { labels: { ...labels, 'app.kubernetes.io/component': 'tenant' } },
  });

/** @param write An object to create, or a command of kubectl. */
async function asOperator(target: string, write: object | string): Promise<string> {
  const options = [`--as=${operator}`, '-n', target, '--dry-run=server'];
  if (typeof write === 'string') return kubectl([...write.split(' '), ...options]);
  return kubectl(['create', '--validate=false', '-f', '-', ...options], { input: JSON.stringify(write) });
}

/** One test for each write, with the answer that must reject it. */
function rejectsAll(target: string, attacks: Readonly<Record<string, readonly [() => object | string, RegExp]>>): void {
  for (const [name, [write, output]] of Object.entries(attacks))
    test(name, () => assert.rejects(asOperator(target, write()), { output }));
}

test('a user who names an image, a ServiceAccount and a Secret gets no pod', async () => {
  await cluster.waitForCondition('Accepted', {
    status: 'False',
    reason: 'NotAllowed',
    message: /code that the manifest chooses, with access to the credential payroll/,
  });
  assert.deepEqual(await list(namespace, 'pods,jobs,statefulsets'), []);
});

describe('in kube-system, the operator cannot', () => {
  const unmanaged = /only in namespaces that have a CoordinationCluster/;
  const backup = { spec: { clusterRef: { name: 'zoo' }, destination: { s3: { bucket: 'any' } } } };
  test('read a Secret, also not by a patch', async () => {
    for (const verb of ['get', 'list', 'watch', 'patch', 'delete'])
      assert.ok(!(await isAuthorized(operator, 'kube-system', `${verb} secrets`)), verb);
  });
  test('evict a pod', async () => {
    assert.ok(!(await isAuthorized(operator, 'kube-system', 'create pods --subresource=eviction')));
    assert.ok(await isAuthorized(operator, namespace, 'create pods --subresource=eviction'));
  });
  rejectsAll('kube-system', {
    'create a token Secret': [token, /cannot create resource "secrets"/],
    'grant itself Secrets': [roleBinding, /needs-cluster.*no params found/],
    'grant itself Secrets without its labels': [
      () => roleBinding({ metadata: { labels: {} } }),
      /may bind a role only/,
    ],
    'grant itself the Secrets of tenants': [
      ofTenant('zabkeeper-operator-tenant-secrets'),
      /needs-tenant.*no params found/,
    ],
    'grant itself all Secrets in the name of a tenant': [
      ofTenant('zabkeeper-operator-secrets'),
      /may bind a role only|needs-tenant/,
    ],
    'create a StatefulSet': [statefulSet, unmanaged],
    'create a pod': [() => object('v1', 'Pod', { spec: podSpec() }), unmanaged],
    'create a Job': [job, unmanaged],
    'create a Job that claims to remove a backup': [
      () => job(podSpec(), { labels: { ...labels, 'zabkeeper.dev/task': 'remove' } }),
      /needs-backup.*no params found/,
    ],
    'create a cluster': [
      () => object('zabkeeper.dev/v1alpha1', 'CoordinationCluster', { spec: {} }),
      /cannot create resource/,
    ],
    'create a backup': [
      () =>
        object('zabkeeper.dev/v1alpha1', 'CoordinationBackup', backup, { labels: { 'zabkeeper.dev/schedule': 'a' } }),
      unmanaged,
    ],
    'change the image of a pod': [() => 'set image pods -l k8s-app=kube-dns *=any', unmanaged],
    'change the configuration of DNS': [() => 'patch configmap coredns -p {"data":{"Corefile":""}}', unmanaged],
    'delete a pod': [() => 'delete pods -l k8s-app=kube-dns', /only the objects of ensembles/],
  });
});

test('in a managed namespace, the operator can create the objects that the attacks are variants of', async () => {
  for (const make of [job, statefulSet, service, roleBinding]) await asOperator(namespace, make());
});

describe('in a managed namespace, the operator cannot', () => {
  const node = /no access to their node/;
  rejectsAll(namespace, {
    'create a token Secret': [token, /no tokens/],
    'take over a foreign Secret': [
      () => 'label secret payroll app.kubernetes.io/name=zabkeeper',
      /only the objects of ensembles/,
    ],
    'delete a foreign Secret': [() => 'delete secret payroll', /only the objects of ensembles/],
    'delete a foreign ServiceAccount': [() => 'delete serviceaccount default', /only the objects of ensembles/],
    'bind another role': [() => roleBinding({ role: 'cluster-admin' }), /not currently held/],
    'bind its role to another user': [() => roleBinding({ user: USER }), /may bind a role only/],
    'keep its role for ever': [() => roleBinding({ metadata: { ownerReferences: [] } }), /may bind a role only/],
    'mount a directory of the node': [() => job(podSpec({ volumes: [{ name: 'v', hostPath: { path: '/' } }] })), node],
    'use the network of the node': [() => statefulSet(podSpec({ hostNetwork: true })), node],
    'run a privileged pod': [
      () => object('v1', 'Pod', { spec: podSpec({}, { privileged: true, allowPrivilegeEscalation: true }) }),
      node,
    ],
    'run as root': [() => job(podSpec({}, { runAsNonRoot: false })), /without root/],
    'intercept an address': [() => service({ externalIPs: ['192.0.2.1'] }), /only to members/],
    'expose other pods': [() => service({ selector: { app: 'payroll' } }), /only to members/],
    'change a manifest': [() => 'patch cc zoo --type=merge -p {"spec":{"replicas":5}}', /may not change the spec/],
  });
});

test('in a managed namespace, the operator can evict only a pod with the name of a member', async () => {
  const evict = (name: string): Promise<string> => {
    const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
    const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction`;
    return kubectl([`--as=${operator}`, 'create', '--raw', path, '-f', '-'], { input });
  };
  await assert.rejects(evict('payroll-7d9f8c-x2k4p'), { output: /may evict only pods that are named like members/ });
  // The API server looks for the pod after the policy has admitted the request.
  await assert.rejects(evict('zoo-99'), { output: /pods "zoo-99" not found/ });
});

test('the operator can label a pending claim, but cannot point it at an existing volume', async () => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  await apply(object('v1', 'PersistentVolumeClaim', { spec }, { namespace }));
  await asOperator(namespace, 'label pvc attack a=b');
  const patch = 'patch pvc attack -p {"spec":{"volumeName":"payroll"}}';
  await assert.rejects(asOperator(namespace, patch), { output: /may not name an existing volume/ });
});

test('in its own namespace, the operator can create only its key', async () => {
  const own = operator.split(':')[2] ?? '';
  await assert.rejects(asOperator(own, token('zabkeeper-operator-key')), /no tokens/);
  await assert.rejects(asOperator(own, object('v1', 'Secret', {})), /only in namespaces that have/);
});

test('a deleted Secret and a deleted RoleBinding come back, with the same password', async () => {
  await kubectl(['-n', namespace, 'delete', 'cc', cluster.name]);
  await apply(cluster.manifest({ hibernated: true }));
  const read = ['-n', namespace, 'get', 'secret', 'zoo-operator', '--ignore-not-found', '-o', 'jsonpath={.data}'];
  const secret = (): Promise<string> =>
    waitFor('the Secret exists', async () => (await kubectl(read)) || undefined, {
      timeoutMs: 60_000,
      intervalMs: 1_000,
    });
  const first = await secret();
  await kubectl(['-n', namespace, 'delete', 'rolebindings,secrets', '-l', 'app.kubernetes.io/name=zabkeeper']);
  assert.equal(await secret(), first);
});

test('the operator loses its right to Secrets with the last cluster of a namespace', async () => {
  await kubectl(['-n', namespace, 'delete', 'cc', cluster.name]);
  await waitFor('the right is gone', async () => !(await isAuthorized(operator, namespace, 'get secrets')), {
    timeoutMs: 60_000,
    intervalMs: 1_000,
  });
});
