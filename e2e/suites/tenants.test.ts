import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { createBackup, createBackupVolume, waitForBackup } from './support/backups.ts';
import { ClientPod, type BackgroundScript } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { runCommands } from './support/guide.ts';
import { runKindScript } from './support/kind.ts';
import { apply, get, kubectl, list } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { isAuthorized } from './support/rights.ts';
import { runKafkaClient, startKafkaPod, verifyKafka } from './support/take-over/kafka.ts';
import { TenantUnderTest } from './support/tenants.ts';

// Each test can run alone. The listener accepts both TLS, which kazoo uses, and plaintext, which Kafka uses.

const cluster = new ClusterUnderTest('e2e-tenants');
const [SHOP, STREAMS, GUESTS] = ['e2e-tenants-shop', 'e2e-tenants-streams', 'e2e-tenants-guests'];
const OPERATOR = 'system:serviceaccount:zabkeeper-system:zabkeeper-operator';
const NAMESPACES = [{ name: SHOP, maxLimits: { znodes: 100_000 } }, { name: STREAMS }, { name: GUESTS }];

const tenantIn = (namespace: string, name: string): TenantUnderTest => new TenantUnderTest(cluster, namespace, name);
const patchCluster = (spec: object): Promise<string> =>
  kubectl(['-n', cluster.namespace, 'patch', 'cc', cluster.name, '--type=merge', '-p', JSON.stringify({ spec })]);
const permit = (...adoptions: object[]): Promise<string> => patchCluster({ tenants: { adoptions } });
const podUids = async (): Promise<string[]> => (await cluster.pods()).map(({ metadata }) => metadata.uid);

/** As the super user. */
async function zabctl(...args: string[]): Promise<string> {
  const read = ['-n', cluster.namespace, 'get', 'secret', 'zoo-operator', '-o', 'jsonpath={.data.password}'];
  const auth = `--auth=digest:super:${atob(await kubectl(read))}`;
  return kubectl(['-n', cluster.namespace, 'exec', 'zoo-0', '--', 'zabctl', auth, ...args]);
}

async function passwordCount(user: string): Promise<number> {
  return (JSON.parse(await zabctl('tenant', 'list', user, '-o', 'json')) as { passwords: number }).passwords;
}

function untilPasswords(user: string, count: number): Promise<unknown> {
  const options = { timeoutMs: 100_000, intervalMs: 2_000 };
  return waitFor(`${user} has ${count} passwords`, async () => (await passwordCount(user)) === count, options);
}

/** A pod that mounts the Secret of a tenant. */
function startApplication(tenant: TenantUnderTest, name = tenant.name): Promise<ClientPod> {
  return ClientPod.start(tenant.namespace, { name, binding: tenant.secretName });
}

const ask = async (pod: ClientPod, command: string, argument: string): Promise<string> =>
  (await pod.run('tenant_application', command, argument)).trim();

async function moreWrites(writer: BackgroundScript): Promise<BackgroundScript> {
  const count = (lines: readonly string[]): number => lines.filter((line) => line.startsWith('acknowledged')).length;
  const before = count(writer.lines);
  await writer.waitForLines('more writes are acknowledged', (lines) => count(lines) > before + 5);
  return writer;
}

const startWriter = async (pod: ClientPod): Promise<BackgroundScript> =>
  moreWrites(await pod.background('tenant_application', 'write', '/orders'));

/** Asserts that a writer has lost no write and no session. */
async function verifyWriter(writer: BackgroundScript, reader: ClientPod): Promise<void> {
  const lines = await (await moreWrites(writer)).finish();
  const stored = new Set((await ask(reader, 'list', '/orders')).split('\n'));
  const acknowledged = lines.flatMap((line) => /^acknowledged (.*)/.exec(line)?.[1] ?? []);
  assert.deepEqual(
    acknowledged.filter((name) => !stored.has(name)),
    [],
  );
  assert.equal(new Set(lines.filter((line) => line.startsWith('session'))).size, 1);
  assert.deepEqual(
    lines.filter((line) => /^failed (?!ConnectionLoss|KazooTimeoutError)/.test(line)),
    [],
  );
}

before(async () => {
  await Promise.all([cluster.namespace, SHOP, STREAMS, GUESTS].map(recreateNamespace));
  await kubectl(['-n', cluster.namespace, 'create', 'secret', 'generic', 'users', '--from-literal=admin=secret']);
  await apply(
    cluster.manifest({
      listeners: [{ name: 'client', port: 2181, tls: 'Optional', authentication: ['sasl'], allowFrom: [] }],
      clientAuthentication: { usersSecret: { name: 'users' } },
      config: { maxSessionTimeout: 20_000 },
      tenants: { namespaces: NAMESPACES },
    }),
  );
  await cluster.waitUntilReady(300_000);
});

after(async () => {
  await kubectl(['delete', 'namespace', SHOP, STREAMS, GUESTS, '--wait=false']);
  await kubectl(['-n', cluster.namespace, 'delete', 'cb', '--all']);
  await cluster.remove();
});

test('Kafka and a kazoo application share the ensemble through a rolling update, a rotation and a restore', async (t) => {
  const [shop, kafka] = [tenantIn(SHOP, 'shop'), tenantIn(STREAMS, 'kafka')];
  const [late, former] = [tenantIn(SHOP, 'late'), tenantIn(SHOP, 'former')];
  const firstPods = await podUids();
  await Promise.all([
    shop.applyReady(),
    kafka.applyReady(),
    former.applyReady(),
    runKindScript('build-apache-image.sh'),
  ]);
  const startKafka = async (): Promise<void> =>
    startKafkaPod(STREAMS, (await kafka.secret())['connect-string'] ?? '', kafka.secretName, 'jaas.conf');
  const [application] = await Promise.all([startApplication(shop), startKafka()]);
  const writer = await startWriter(application);
  await verifyKafka(STREAMS, 'first');
  assert.deepEqual(await podUids(), firstPods, 'tenants restart no member');
  assert.equal(await ask(application, 'outside', `${kafka.root}/brokers`), 'NoAuthError');
  t.diagnostic('both applications run');

  await kubectl(['-n', cluster.namespace, 'annotate', 'cc', cluster.name, 'zabkeeper.dev/restarted-at=now']);
  const isReplaced = async (): Promise<boolean> => (await podUids()).every((uid) => !firstPods.includes(uid));
  await waitFor('every member is replaced', isReplaced, { timeoutMs: 300_000, intervalMs: 1_000 });
  await cluster.waitUntilReady();
  await verifyKafka(STREAMS, 'updated');
  t.diagnostic('the rolling update is complete');

  const { password: oldPassword = '' } = await shop.secret();
  await Promise.all([shop, kafka].map((tenant) => tenant.applyReady({ passwordVersions: [1, 2] })));
  assert.notEqual((await shop.secret())['password'], oldPassword);
  const restarted = await startApplication(shop, 'restarted');
  const newWriter = await startWriter(restarted);
  assert.equal(await ask(restarted, 'log-in', oldPassword), 'accepted');
  await verifyWriter(writer, restarted);
  await runKafkaClient(STREAMS, 'verify', 'first');
  // The broker reads its JAAS file only when it starts.
  await kubectl(['-n', STREAMS, 'delete', 'pod', 'kafka']);
  const isUnregistered = async (): Promise<boolean> => (await zabctl('ls', `${kafka.root}/brokers/ids`)).trim() === '';
  await waitFor("the broker's session has expired", isUnregistered, { timeoutMs: 90_000, intervalMs: 3_000 });
  await startKafka();
  // The backup has both passwords.
  await createBackupVolume(cluster.namespace, 'backups', '256Mi');
  const destination = { volume: { claimName: 'backups' } };
  await createBackup(cluster.namespace, 'before', { clusterRef: { name: cluster.name }, destination });
  await waitForBackup(cluster.namespace, 'before');
  await Promise.all([shop, kafka].map((tenant) => tenant.applyReady({ passwordVersions: [2] })));
  assert.equal(await ask(restarted, 'log-in', oldPassword), 'rejected');
  await verifyWriter(newWriter, restarted);
  await verifyKafka(STREAMS, 'rotated');
  t.diagnostic('the passwords are rotated');

  await Promise.all([late.applyReady(), former.delete()]);
  assert.equal(await ask(restarted, 'create', '/after-the-backup'), 'created');
  await runCommands(cluster.namespace, `kubectl zab restore ${cluster.name} --backup before --yes`);
  await cluster.waitUntilReady();
  assert.match(await late.waitFor('RootRecreated', 'RootPreserved'), /restore a later state/);
  await Promise.all([late, shop, kafka].map((tenant) => tenant.waitFor('AsExpected')));
  await untilPasswords(former.user, 0);
  assert.equal(await ask(restarted, 'list', '/'), 'orders');
  assert.equal(await ask(restarted, 'log-in', oldPassword), 'rejected');
  for (const command of ['create', 'write', 'verify']) await runKafkaClient(STREAMS, command, 'restored');
  assert.match(await zabctl('ls', `${kafka.root}/brokers/topics`), /first\nrestored\nupdated/);
  await kubectl(['-n', STREAMS, 'delete', 'pod', 'kafka']);
});

describe('bad input', { concurrency: true }, () => {
  test('the API server rejects a change of the cluster or the root, and the return of a password', async () => {
    const tenant = tenantIn(GUESTS, 'strict');
    await tenant.apply({ passwordVersions: [2] });
    for (const [spec, output] of [
      [{ clusterRef: { name: 'other' } }, /clusterRef cannot be changed/],
      [{ root: '/other' }, /root cannot be changed/],
      [{ root: '/a/../b' }, /root must be a path/],
      [{ root: '/zookeeper/quota' }, /root cannot be in \/zookeeper/],
      [{ passwordVersions: [1, 2] }, /has ended cannot return/],
      [{ passwordVersions: [2, 3, 4] }, /one number, or two/],
      [{ limits: { znodes: 0 } }, /between 1 and/],
      [{ limits: { bytes: '50MB' } }, /such as 50Mi/],
    ] as const) {
      await assert.rejects(tenant.apply({ passwordVersions: [2], ...spec }), { output });
    }
    await assert.rejects(patchCluster({ tenants: { listener: 'missing' } }), /must name one of spec\.listeners/);
  });

  test('a namespace that is not allowed gets no Secret and no rule of the NetworkPolicy', async (t) => {
    const tenant = tenantIn('e2e-tenants-strangers', 'stranger');
    await recreateNamespace(tenant.namespace);
    t.after(() => kubectl(['delete', 'namespace', tenant.namespace, '--wait=false']));
    await tenant.apply();
    assert.match(await tenant.waitFor('NamespaceNotAllowed'), /spec\.tenants\.namespaces/);
    assert.deepEqual(await list(tenant.namespace, 'secrets,rolebindings'), []);
    const policy = JSON.stringify(await get(cluster.namespace, 'networkpolicy', 'zoo-members'));
    assert.deepEqual([policy.includes(SHOP), policy.includes(tenant.namespace)], [true, false]);
  });

  test('a limit above the maximum is reduced, and the status shows the usage of a full tenant', async () => {
    const tenant = tenantIn(SHOP, 'limited');
    await tenant.applyReady({ limits: { znodes: 200_000 } });
    assert.match(await tenant.waitFor('LimitsAboveMaximum', 'LimitsGranted'), /znodes 100000/);
    const application = await startApplication(tenant);
    assert.equal(await ask(application, 'create', '/one'), 'created');
    await tenant.applyReady({ limits: { znodes: 2 } });
    assert.match(await tenant.waitFor('NearLimit', 'WithinLimits'), /2 of 2 znodes/);
    assert.notEqual(await ask(application, 'create', '/two'), 'created');
    assert.equal(await ask(application, 'list', '/'), 'one');
  });

  test("another's Secret is neither replaced nor readable, and a deleted own one comes back", async () => {
    const tenant = tenantIn(GUESTS, 'squatter');
    const run = (...args: string[]): Promise<string> => kubectl(['-n', GUESTS, ...args]);
    await run('create', 'secret', 'generic', tenant.secretName, '--from-literal=password=foreign');
    await tenant.apply();
    await tenant.waitFor('SecretConflict');
    assert.deepEqual(await tenant.secret(), { password: 'foreign' });
    for (const verb of ['get', 'list', 'watch', 'patch', 'delete'])
      assert.ok(!(await isAuthorized(OPERATOR, GUESTS, `${verb} secrets`)), verb);
    const labels = { 'app.kubernetes.io/name': 'zabkeeper' };
    const opaque = { apiVersion: 'v1', kind: 'Secret', metadata: { name: tenant.secretName, labels } };
    const path = `/api/v1/namespaces/${GUESTS}/secrets/${tenant.secretName}`;
    await assert.rejects(
      kubectl([`--as=${OPERATOR}`, 'replace', '--raw', `${path}?dryRun=All`, '-f', '-'], {
        input: JSON.stringify(opaque),
      }),
      /only in namespaces that have a CoordinationCluster/,
    );
    const binding = {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'RoleBinding',
      metadata: {
        name: 'wider',
        labels: { ...labels, 'app.kubernetes.io/component': 'tenant' },
        ownerReferences: [{ apiVersion: 'zabkeeper.dev/v1alpha1', kind: 'CoordinationTenant', name: 'a', uid: 'a' }],
      },
      roleRef: { kind: 'ClusterRole', name: 'zabkeeper-operator-secrets' },
      subjects: [{ kind: 'User', name: OPERATOR }],
    };
    const create = ['-n', GUESTS, `--as=${OPERATOR}`, 'create', '--dry-run=server', '--validate=false', '-f', '-'];
    await assert.rejects(kubectl(create, { input: JSON.stringify(binding) }), /may bind a role only/);
    await run('delete', 'secret', tenant.secretName);
    await tenant.waitFor('AsExpected');
    const versionOf = (): Promise<string> =>
      run('get', 'secret', tenant.secretName, '-o', 'jsonpath={.metadata.resourceVersion}');
    const [first, version] = [await tenant.secret(), await versionOf()];
    await tenant.applyReady({ limits: { watches: 10 } });
    assert.equal(await versionOf(), version, 'the same content is no change');
    await run('delete', 'secret', tenant.secretName);
    await tenant.applyReady({ limits: { watches: 20 } });
    assert.deepEqual(await tenant.secret(), first);
  });
});

test('a subtree is adopted only with permission, roots do not nest, and the policy Delete deletes the znodes', async () => {
  const [outer, inner] = [tenantIn(SHOP, 'outer'), tenantIn(SHOP, 'inner')];
  await zabctl('create', '/legacy');
  await zabctl('create', '/legacy/settings');
  await outer.apply({ root: '/legacy', deletionPolicy: 'Delete' });
  assert.match(await outer.waitFor('AdoptionNotAllowed'), /spec\.tenants\.adoptions/);
  await permit(
    { namespace: SHOP, name: 'outer', root: '/legacy' },
    { namespace: SHOP, name: 'inner', root: '/legacy/settings' },
  );
  await outer.waitFor('AsExpected');
  assert.equal(await ask(await startApplication(outer), 'list', '/'), 'settings');
  await inner.apply({ root: '/legacy/settings' });
  assert.match(await inner.waitFor('TenantConflict'), /overlaps with \/legacy,/);
  await inner.delete();
  // Their listing is longer than the operator's other replies may be.
  for (let index = 0; index < 10; index++) await zabctl('create', `/legacy/${String(index).repeat(60_000)}`);
  await outer.delete();
  assert.doesNotMatch(await zabctl('ls', '/'), /legacy/);
});

test('a namespace that is deleted and created again gets its earlier znodes only with permission', async () => {
  const tenant = tenantIn(GUESTS, 'returning');
  await tenant.applyReady();
  const { password = '' } = await tenant.secret();
  await zabctl('create', `${tenant.root}/kept`);
  await recreateNamespace(GUESTS);
  assert.equal(await passwordCount(tenant.user), 0);
  assert.ok(!(await isAuthorized(OPERATOR, GUESTS, 'create secrets')));
  await tenant.apply();
  await tenant.waitFor('DataRetained');
  assert.deepEqual(await tenant.secret(), {});
  await permit({ namespace: GUESTS, name: tenant.name, root: tenant.root });
  await tenant.waitFor('AsExpected');
  const application = await startApplication(tenant);
  assert.equal(await ask(application, 'list', '/'), 'kept');
  assert.equal(await ask(application, 'log-in', password), 'rejected');
});
