import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RENEW_ANNOTATION, ROTATE_CA_ANNOTATION } from '../../resources/tls/secrets.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';

test('a paused cluster is observed and not changed', () => {
  const cluster = readyCluster();
  cluster.edit({ paused: true, image: 'good:2' });
  assert.deepEqual(cluster.plan().steps, []);
  const events = cluster.reconcile();
  assert.equal(cluster.status.phase, 'Paused');
  assert.equal(cluster.condition('Updated').reason, 'Paused');
  assert.deepEqual(
    events.map(({ type, reason }) => `${type} ${reason}`),
    ['Normal Paused'],
  );
});

test('a pause reports members that fail meanwhile', () => {
  const cluster = readyCluster();
  cluster.edit({ paused: true, image: 'good:2' });
  cluster.run(3);
  cluster.hang('test-1');
  cluster.run(5);
  assert.equal(cluster.status.phase, 'Paused');
  assert.equal(cluster.condition('MembersHealthy').reason, 'MembersNotReady');
});

test('a cluster that is paused and hibernated in one edit keeps running, and says so', () => {
  const cluster = readyCluster();
  cluster.edit({ hibernated: true, paused: true });
  cluster.run();
  assert.equal(cluster.pods.size, 3);
  assert.equal(cluster.status.phase, 'Paused');
  assert.equal(cluster.condition('Available').status, 'True');
  assert.equal(cluster.condition('MembersHealthy').status, 'True');
});

test('a hibernated cluster that is paused stays hibernated, and raises no alarm', () => {
  const cluster = readyCluster();
  cluster.edit({ hibernated: true });
  cluster.run();
  cluster.edit({ paused: true });
  const events = cluster.run();
  assert.equal(cluster.pods.size, 0);
  assert.equal(cluster.condition('Available').reason, 'Hibernated');
  assert.deepEqual(
    events.map(({ type, reason }) => `${type} ${reason}`),
    ['Normal Paused'],
  );
});

test('a paused cluster does not claim to issue the certificates that it lacks', () => {
  const cluster = readyCluster({ tls: { enabled: false } });
  cluster.edit({ paused: true, tls: { ...cluster.resource.spec.tls, enabled: true } });
  cluster.run(3);
  assert.equal(cluster.condition('TlsHealthy').reason, 'Paused');
});

const tlsWork: Readonly<Record<string, (cluster: FakeCluster) => void>> = {
  'renew certificates': (cluster) => cluster.annotate(RENEW_ANNOTATION, 'now'),
  'write a deleted Secret again': (cluster) => cluster.objects.delete('Secret/test-tls'),
  'restart its members without TLS': (cluster) =>
    cluster.edit({ tls: { ...cluster.resource.spec.tls, enabled: false } }),
  'rotate its CA': (cluster) => {
    cluster.annotate(ROTATE_CA_ANNOTATION, 'now');
    cluster.reconcile();
  },
};

for (const [work, request] of Object.entries(tlsWork)) {
  test(`a paused cluster does not claim to ${work}`, () => {
    const cluster = readyCluster();
    request(cluster);
    cluster.edit({ paused: true });
    cluster.run(3);
    const { reason, message } = cluster.condition('TlsHealthy');
    assert.equal(reason, 'Paused', message);
  });
}
