import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CLUSTER_NAME_LENGTH_MAX } from '../../../api/coordination-cluster.ts';
import * as fc from 'fast-check';
import type { CoordinationClusterSpec } from '../../../api/coordination-cluster.ts';
import type { ConfigMap } from '../../resources/kubernetes.ts';
import { tlsModeOf } from '../../resources/tls/mode.ts';
import { RENEW_ANNOTATION, ROTATE_CA_ANNOTATION } from '../../resources/tls/secrets.ts';
import type { MemberReport, ReportedTlsFailure } from '../model/member-report.ts';
import { runCertManager, type Deviation } from '../testing/fake-cert-manager.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';
import { DAY_MS } from '../tls/validity.ts';

const issuerRef = { name: 'company', kind: 'Issuer', group: 'cert-manager.io' };

function editTls(cluster: FakeCluster, change: Partial<CoordinationClusterSpec['tls']>): void {
  cluster.edit({ tls: { ...cluster.resource.spec.tls, ...change } });
}

/** Time passes, and TLS works at every moment. */
function runConnected(cluster: FakeCluster, seconds = 12, writesMax = Infinity): void {
  for (let second = 0; second < seconds; second++) {
    cluster.reconcile(writesMax);
    cluster.tls.assertConnected();
    cluster.tick();
    cluster.tls.assertConnected();
  }
}

function loaded({ tls }: FakeCluster, podName = 'test-0') {
  const { fingerprint, authority } = tls.loaded(podName)?.keyPairs.get(podName) ?? {};
  return { fingerprint, authority, trusted: tls.loaded(podName)?.trusted.map((ca) => ca.fingerprint) };
}

function assertReadyWithoutRestart(cluster: FakeCluster): void {
  assert.equal(cluster.status.phase, 'Ready', cluster.status.message ?? '');
  assert.deepEqual(cluster.restarted, []);
}

function assertReport(cluster: FakeCluster, reason: string, message: RegExp): void {
  assert.equal(cluster.condition('TlsHealthy').reason, reason);
  assert.match(cluster.condition('TlsHealthy').message, message);
}

function modes({ pods }: FakeCluster): string[] {
  return [...new Set([...pods.values()].map(tlsModeOf))];
}

function withCertManager(): FakeCluster {
  const cluster = new FakeCluster({ tls: { issuerRef } });
  cluster.run(3);
  assertReport(cluster, 'WaitingForIssuer', /has not processed Certificate test-issued-members.*Issuer company/);
  assert.equal(cluster.statefulSet, undefined);
  runCertManager(cluster);
  runConnected(cluster);
  assertReadyWithoutRestart(cluster);
  return cluster;
}

test('a new cluster requires TLS, and members get neither the key of the CA nor that of the operator', () => {
  const cluster = readyCluster();
  assert.deepEqual(modes(cluster), ['Required']);
  assert.notEqual(loaded(cluster).fingerprint, loaded(cluster, 'test-1').fingerprint);
  for (const file of ['ca', 'tls']) assert.equal(cluster.tls.loaded('test-0')?.keyPairs.has(file), false);
  assert.deepEqual([...(cluster.tls.secret('test-admin-tls')?.keyPairs.keys() ?? [])], ['tls']);
  assert.doesNotMatch(JSON.stringify(cluster.statefulSet), /test-ca|test-admin-tls/);
  assert.equal(cluster.status.tls?.expiresAt, '2026-03-31T23:00:00Z');
  assert.equal(cluster.status.tls.renewalDeadline, '2026-03-17T23:00:00Z');
});

test('scaling changes no Secret', () => {
  const cluster = readyCluster();
  const before = cluster.objects.get('Secret/test-tls');
  cluster.edit({ replicas: 5, observers: { replicas: 2 } });
  runConnected(cluster, 30);
  assertReadyWithoutRestart(cluster);
  assert.equal(cluster.objects.get('Secret/test-tls'), before);
});

type Change = (cluster: FakeCluster) => unknown;

const renew: Change = (cluster) => cluster.annotate(RENEW_ANNOTATION, cluster.now);
const rotate: Change = (cluster) => cluster.annotate(ROTATE_CA_ANNOTATION, cluster.now);
const deleteCa: Change = ({ objects }) => objects.delete('Secret/test-ca');
const skipSixtyDays: Change = ({ kubernetes }) => (kubernetes.nowMs += 60 * DAY_MS);

for (const [cause, change] of Object.entries({ 'on request': renew, 'after 60 of 90 days': skipSixtyDays })) {
  test(`certificates are renewed ${cause}`, () => {
    const cluster = readyCluster();
    const before = loaded(cluster);
    change(cluster);
    runConnected(cluster);
    assertReadyWithoutRestart(cluster);
    assert.notEqual(loaded(cluster).fingerprint, before.fingerprint);
    assert.deepEqual(loaded(cluster).trusted, before.trusted);
  });
}

const ageCa: Change = (cluster) => {
  for (let period = 0; period < 3; period++) {
    skipSixtyDays(cluster);
    runConnected(cluster, 4);
  }
};

for (const [cause, change] of Object.entries({
  'on request': rotate,
  'if its Secret is deleted': deleteCa,
  'after 180 of 270 days': ageCa,
})) {
  test(`the CA is rotated ${cause}, and the old one is no longer trusted`, () => {
    const cluster = readyCluster({ tls: { caLifetimeDays: 270 } });
    const before = loaded(cluster);
    change(cluster);
    runConnected(cluster);
    assertReadyWithoutRestart(cluster);
    const { authority, trusted } = loaded(cluster);
    assert.notEqual(authority, before.authority);
    assert.deepEqual(trusted, [authority]);
  });
}

test('a rotation waits for a member that has not loaded the new CA, or does not answer', () => {
  const cluster = readyCluster();
  const { authority } = loaded(cluster);
  cluster.tls.stalled.add('test-1');
  cluster.unreachable.add('test-2');
  rotate(cluster);
  runConnected(cluster);
  assertReport(cluster, 'RotatingCa', /^Waiting for test-1, test-2 to load Secret test-tls$/);
  assert.equal(loaded(cluster).authority, authority);
});

for (const [clientGracePeriodHours, activation] of [
  [24, /^2026-01-02T00:00/],
  [8760, /^2026-03-17T22:00/],
] as const) {
  test(`clients get ${clientGracePeriodHours} hours to trust a new CA, but no certificate becomes overdue`, () => {
    const listeners = [{ name: 'secure', port: 2281, tls: 'Required' }];
    const cluster = readyCluster({ listeners, tls: { clientGracePeriodHours } });
    const { authority } = loaded(cluster);
    rotate(cluster);
    runConnected(cluster);
    assertReadyWithoutRestart(cluster);
    assert.equal(loaded(cluster).authority, authority);
    const { data } = cluster.objects.get('ConfigMap/test-client') as ConfigMap;
    assert.equal(data['ca.crt']?.trim().split('\n').length, 2);
    const { caActivationAt = '' } = cluster.status.tls ?? {};
    assert.match(caActivationAt, activation);
    cluster.kubernetes.nowMs = Date.parse(caActivationAt);
    runConnected(cluster);
    assertReadyWithoutRestart(cluster);
    assert.notEqual(loaded(cluster).authority, authority);
  });
}

test('a host name that has to wait for the new CA is reported, with a way to end the wait', () => {
  const listener = { name: 'secure', port: 2281, tls: 'Required' };
  const cluster = readyCluster({ listeners: [listener] });
  rotate(cluster);
  runConnected(cluster);
  cluster.edit({
    listeners: cluster.resource.spec.listeners.map((one) =>
      Object.assign({}, one, { advertisedHost: 'zk.example.com' }),
    ),
  });
  cluster.run();
  assert.match(cluster.condition('TlsHealthy').message, /lack the name zk.example.com until the new CA is used/);
  cluster.edit({ tls: { ...cluster.resource.spec.tls, clientGracePeriodHours: 0 } });
  cluster.run();
  assert.equal(cluster.condition('TlsHealthy').reason, 'CertificatesCurrent');
});

for (const names of [['tls'], ['admin-tls'], ['ca', 'tls'], ['ca', 'admin-tls'], ['ca', 'tls', 'admin-tls']]) {
  test(`the cluster recovers if these Secrets are deleted: ${names.join(', ')}`, () => {
    const cluster = readyCluster();
    for (const name of names) cluster.objects.delete(`Secret/test-${name}`);
    cluster.run(12);
    assertReadyWithoutRestart(cluster);
    cluster.tls.assertConnected();
  });
}

for (const hibernated of [true, false]) {
  test(`a ${hibernated ? 'hibernated' : 'running'} cluster recovers after its certificates and its CA have expired`, () => {
    const cluster = readyCluster();
    cluster.edit({ hibernated });
    cluster.run(4);
    cluster.kubernetes.nowMs += 4000 * DAY_MS;
    cluster.edit({ hibernated: false });
    cluster.run(1);
    if (!hibernated)
      assert.match(cluster.condition('Available').message, /test-0.crt in Secret test-tls expired at 2026/);
    cluster.run(12);
    assertReadyWithoutRestart(cluster);
    cluster.tls.assertConnected();
  });
}

test('a foreign Secret is never overwritten, and is a conflict only with TLS', () => {
  const cluster = readyCluster({ tls: { enabled: false } });
  const foreign = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'test-tls' } };
  cluster.objects.set('Secret/test-tls', foreign);
  cluster.run(2);
  assertReadyWithoutRestart(cluster);
  editTls(cluster, { enabled: true });
  cluster.run(4);
  assert.equal(cluster.condition('Ready').reason, 'NameConflict');
  assert.equal(cluster.objects.get('Secret/test-tls'), foreign);
});

for (const enabled of [true, false]) {
  test(`turning TLS ${enabled ? 'on' : 'off'} takes three passes, and the cluster is ready only after the last`, () => {
    const cluster = readyCluster({ tls: { enabled: !enabled } });
    editTls(cluster, { enabled });
    for (let second = 0; second < 60; second++) {
      runConnected(cluster, 1);
      assert.ok(cluster.write());
      if (modes(cluster).length > 1) assert.equal(cluster.condition('TlsHealthy').status, 'False');
      if (cluster.status.phase === 'Ready') break;
      assert.equal(cluster.status.phase, 'Updating', cluster.status.message ?? '');
    }
    assert.deepEqual(modes(cluster), [enabled ? 'Required' : 'Off']);
    assert.equal(cluster.restarted.length, 9);
  });
}

test('TLS is not turned on before cert-manager has issued the certificates', () => {
  const cluster = readyCluster({ tls: { enabled: false } });
  editTls(cluster, { enabled: true, issuerRef });
  cluster.run(10);
  assertReport(cluster, 'WaitingForIssuer', /check that cert-manager runs/);
  assert.deepEqual(cluster.restarted, []);
});

test('the StatefulSet is not deleted for log volumes while its successor would wait for certificates', () => {
  const cluster = withCertManager();
  const uid = cluster.statefulSet?.metadata.uid;
  cluster.kubernetes.nowMs += 91 * DAY_MS;
  cluster.editStorage({ transactionLog: { size: '1Gi' } });
  cluster.run(5);
  assert.match(cluster.condition('TlsHealthy').message, /has no valid certificates/);
  assert.equal(cluster.statefulSet?.metadata.uid, uid);
});

test('Certificates are requested after the steps for the members, which a hanging webhook would delay', () => {
  const cluster = readyCluster();
  editTls(cluster, { issuerRef });
  const branches = cluster.plan().steps.map(({ branch }) => branch);
  assert.ok(branches.indexOf('certManager') > branches.lastIndexOf(undefined));
});

const BAD_CERTIFICATES: readonly (readonly [Deviation, RegExp])[] = [
  [{ lifetimeMs: -1 }, /expired at/],
  [{ notBeforeMs: Date.parse('2027-01-01') }, /is not valid before 2027/],
  [{ identities: [{ purpose: 'members', file: 'tls', commonName: '', names: ['other'] }] }, /lacks the name test-0/],
  [{ files: { 'ca.crt': '' } }, /not signed by a CA in ca.crt/],
];

for (const [deviation, message] of BAD_CERTIFICATES) {
  test(`a bad certificate of cert-manager is named, and never reaches a member: ${message.source}`, () => {
    const cluster = withCertManager();
    const before = loaded(cluster);
    runCertManager(cluster, ['members'], deviation);
    runConnected(cluster, 4);
    assertReport(cluster, 'CertificateInvalid', new RegExp(`Secret test-issued-members.*${message.source}`));
    assert.deepEqual(loaded(cluster), before);
  });
}

test('a certificate that cert-manager does not renew is reported 14 days early, and the operator can take over', () => {
  const cluster = withCertManager();
  cluster.kubernetes.nowMs += 76 * DAY_MS;
  cluster.run(1);
  assertReport(cluster, 'CertificateExpiring', /expires at 2026-04-01/);
  editTls(cluster, { issuerRef: undefined });
  runConnected(cluster);
  assertReadyWithoutRestart(cluster);
  assert.ok(!cluster.objects.has('Certificate/test-issued-members'));
  assert.equal(cluster.status.tls?.issuer, undefined);
});

function reportFailure(cluster: FakeCluster, failure: Omit<ReportedTlsFailure, 'lastAt'>, serving: boolean): void {
  const tls = { stores: {}, failures: [{ ...failure, lastAt: cluster.now }] };
  const change = (report: MemberReport): MemberReport => ({ ...report, serving, tls });
  cluster.overrideObserved((observed) => ({
    ...observed,
    reports: new Map([...observed.reports].map(([name, report]) => [name, change(report)])),
  }));
  cluster.run(1);
}

test('a quorum that is lost because of TLS is reported with the certificate', () => {
  const cluster = readyCluster();
  const certificate = { names: ['other'], notBefore: '2026', notAfter: '2027' };
  reportFailure(
    cluster,
    { port: 'election', direction: 'out', address: 'test-1', reason: 'wrongName', certificate },
    false,
  );
  for (const type of ['Ready', 'Available', 'TlsHealthy'] as const) {
    assert.match(
      cluster.condition(type).message,
      /Secret test-tls\) and test-1 fails: .*lacks the peer's host name \(it is for other/,
    );
  }
});

test('failed handshakes of a stranger are mentioned, and the cluster stays ready', () => {
  const cluster = readyCluster();
  reportFailure(cluster, { port: 'quorum', direction: 'in', address: '10.9.9.9', reason: 'plaintext' }, true);
  assertReadyWithoutRestart(cluster);
  assertReport(cluster, 'CertificatesCurrent', /plaintext on the quorum port/);
});

const CHANGES: Readonly<Record<string, Change>> = {
  renew,
  rotate,
  deleteCa,
  turnOn: (cluster) => editTls(cluster, { enabled: true }),
  turnOff: (cluster) => editTls(cluster, { enabled: false }),
  useCertManager: (cluster) => editTls(cluster, { issuerRef }),
  useOperatorCa: (cluster) => editTls(cluster, { issuerRef: undefined }),
  issueAll: (cluster) => runCertManager(cluster),
  issueOne: (cluster) => runCertManager(cluster, ['admin']),
  killPod: (cluster) => cluster.killPod('test-1'),
  addObserver: (cluster) => cluster.edit({ observers: { replicas: 1 } }),
  toggleKubelet: ({ tls: { stalled } }) => stalled.delete('test-2') || stalled.add('test-2'),
};

test('no order of changes, slow kubelets and crashes of the operator breaks a connection', async () => {
  const step = fc.tuple(fc.constantFrom(...Object.keys(CHANGES)), fc.nat({ max: 9 }), fc.nat({ max: 12 }));
  await fc.assert(
    fc.property(fc.boolean(), fc.array(step, { minLength: 6, maxLength: 16 }), (enabled, steps) => {
      const cluster = readyCluster({ tls: { enabled } });
      for (const [change, seconds, writesMax] of steps) {
        CHANGES[change]?.(cluster);
        runConnected(cluster, seconds);
        runConnected(cluster, 1, writesMax);
      }
      cluster.tls.stalled.clear();
      runConnected(cluster, 1);
      runCertManager(cluster);
      runConnected(cluster, 60);
      assert.equal(cluster.status.phase, 'Ready', cluster.status.message ?? '');
      assert.deepEqual(modes(cluster), [cluster.resource.spec.tls.enabled ? 'Required' : 'Off']);
    }),
    { numRuns: 30 },
  );
});

test('each CA has a subject of its own, since Java clients keep one certificate for each subject', () => {
  const cluster = new FakeCluster();
  const subjects = new Set<string>();
  for (let rotation = 0; rotation < 3; rotation++) {
    rotate(cluster);
    for (const step of cluster.plan().steps) {
      if (step.do === 'issueCertificates' && 'commonName' in step.order.authority)
        subjects.add(step.order.authority.commonName);
    }
    cluster.run(15);
  }
  assert.equal(subjects.size, 3);
  const longest = [...subjects].map((subject) => subject.replace('test', 'n'.repeat(CLUSTER_NAME_LENGTH_MAX)));
  assert.ok(
    longest.every(({ length }) => length <= 64),
    longest.join(),
  );
});
