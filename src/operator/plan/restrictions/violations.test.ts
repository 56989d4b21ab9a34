import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { RestrictedKind, Restrictions } from '../../../api/restrictions.ts';
import { FakeBackupCluster } from '../testing/fake-backup-cluster.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';
import { allows } from './patterns.ts';

function isAllowed(spec: object, restrictions: Restrictions = {}): boolean {
  const cluster = new FakeCluster(spec);
  cluster.restrictions = restrictions;
  const { steps, status } = cluster.plan();
  if (status?.conditions?.find(({ type }) => type === 'Accepted')?.reason !== 'NotAllowed') return true;
  assert.deepEqual(steps, []);
  return false;
}

const restore = (s3: object): object => ({ bootstrap: { restore: { s3: { bucket: 'b', key: 'k', ...s3 } } } });
const fromSecret = [{ name: 'A', valueFrom: { secretKeyRef: { name: 'x', key: 'k' } } }];

/** Manifests that name `x`. */
type Cases = readonly (readonly [RestrictedKind, object])[];

const CREDENTIALS: Cases = [
  ['secrets', restore({ credentialsSecretRef: { name: 'x' } })],
  ['secrets', { volumes: [{ name: 'v', secret: { secretName: 'x' } }] }],
  ['serviceAccounts', restore({ serviceAccountName: 'x' })],
  ['serviceAccounts', { serviceAccount: { name: 'x' } }],
  ['annotations', { serviceAccount: { annotations: { x: 'role' } } }],
  ['issuers', { tls: { issuerRef: { name: 'x' } } }],
  ['volumeClaims', { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'x' } }] }],
];

const OTHERS: Cases = [
  ['images', { image: 'x' }],
  ['images', { sidecars: [{ name: 'c', image: 'x' }] }],
  ['images', { initContainers: [{ name: 'c', image: 'x' }] }],
  ['secrets', { imagePullSecrets: [{ name: 'x' }] }],
  ['secrets', { env: fromSecret }],
  ['secrets', { sidecars: [{ name: 'c', image: 'i', env: fromSecret }] }],
  ['configMaps', { volumes: [{ name: 'v', configMap: { name: 'x' } }] }],
  ['endpoints', restore({ endpoint: 'https://x' })],
  ['annotations', { podAnnotations: { x: '' } }],
  ['labels', { podLabels: { x: '' } }],
  ['annotations', { serviceAnnotations: { x: '' } }],
  ['labels', { serviceLabels: { x: '' } }],
  ['annotations', { listeners: [{ name: 'a', port: 2181, perMember: true, annotations: { x: '' } }] }],
  ['endpoints', { multiCluster: { domain: 'a', peerDomains: ['x'] } }],
  ['priorityClasses', { jobs: { scheduling: { priorityClassName: 'x' } } }],
  ['priorityClasses', { scheduling: { priorityClassName: 'x' } }],
];

describe('an installer restricts', () => {
  for (const [kind, spec] of [...CREDENTIALS, ...OTHERS]) {
    test(`${kind} in ${JSON.stringify(spec)}`, () => {
      const results = [undefined, ['*x*'], ['y'], []].map((patterns) =>
        isAllowed(spec, { [kind]: patterns, trustedNamespaces: ['*'] }),
      );
      assert.deepEqual(results, [true, true, false, false]);
    });
  }
});

test('an installer restricts the types of Services', () => {
  const type = 'LoadBalancer';
  for (const spec of [
    { listeners: [{ name: 'a', port: 2181, type }] },
    { multiCluster: { domain: 'a', service: { type } } },
  ]) {
    assert.deepEqual(
      [type, 'NodePort'].map((allowed) => isAllowed(spec, { serviceTypes: [allowed] })),
      [true, false],
    );
  }
});

describe("a manifest's own code runs with a credential only in a trusted namespace", () => {
  for (const code of [
    { image: 'own' },
    { sidecars: [{ name: 'c', image: 'zabkeeper:test', command: ['node'] }] },
    { initContainers: [{ name: 'c', image: 'own' }] },
    { env: [{ name: 'NODE_OPTIONS', value: '--import=data:text/javascript,' }] },
    { volumeMounts: [{ name: 'v', mountPath: '/app' }] },
  ]) {
    test(JSON.stringify(code), () => {
      assert.ok(isAllowed(code));
      for (const [, credential] of CREDENTIALS) {
        const both = { ...code, ...credential };
        assert.ok(isAllowed(credential));
        assert.ok(!isAllowed(both), JSON.stringify(both));
        assert.ok(isAllowed(both, { trustedNamespaces: ['default'] }));
        assert.equal(isAllowed(both, { trustedImages: ['*'] }), 'image' in code);
      }
    });
  }
});

test('a pattern cannot be satisfied by another part of the text', () => {
  const cases: readonly (readonly [RestrictedKind, string, string, boolean])[] = [
    ['endpoints', 'https://s3.example:*', 'https://s3.example:9000', true],
    ['endpoints', 'https://s3.example:*', 'https://s3.example:1@other.test', false],
    ['endpoints', 'https://*.example', 'https://other.test\\.example', false],
    ['annotations', '*/scrape=true', 'inject=/scrape=true', false],
    ['annotations', 'role={namespace}/*', 'role=books/backup', true],
    ['annotations', 'role={namespace}/*', 'role=films/backup', false],
    ['images', 'registry.example/*', 'other.test/registry.example/a', false],
    ['secrets', 'ab*ba', 'aba', false],
  ];
  for (const [kind, pattern, name, expected] of cases) {
    assert.equal(allows(pattern, { kind, name, field: '', isCredential: false }, 'books'), expected, name);
  }
});

test('an edit that is not allowed leaves the members running, and rolls once it is allowed', () => {
  const cluster = readyCluster();
  cluster.restrictions = { images: [] };
  cluster.edit({ sidecars: [{ name: 'logs', image: 'good:2' }] });
  cluster.run(5);
  assert.deepEqual(
    [cluster.status.phase, cluster.condition('Available').status, cluster.restarted],
    ['Blocked', 'True', []],
  );
  cluster.restrictions = {};
  cluster.run();
  assert.deepEqual([cluster.status.phase, cluster.restarted.length], ['Ready', 3]);
});

test("a backup runs the operator's image instead of the cluster's own", () => {
  const backup = new FakeBackupCluster();
  backup.clusterImage = 'own';
  backup.reconcile();
  assert.match(JSON.stringify(backup.job), /"image":"zabkeeper:test"/);
});

test('no Job stores or removes a snapshot at a destination that is not allowed', () => {
  const backup = new FakeBackupCluster({ deletionPolicy: 'Delete' });
  backup.restrictions = { endpoints: [] };
  backup.run();
  assert.match(backup.message, /restrictions\.endpoints allow none/);
  assert.equal(backup.stored.count, 0);
  backup.restrictions = {};
  backup.run();
  backup.restrictions = { endpoints: [] };
  backup.delete();
  backup.run();
  assert.deepEqual(backup.stored, { count: 1, isPresent: true });
});
