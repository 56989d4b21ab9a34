import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { AdminClient } from '../../client/admin-client.ts';
import { CodedError } from '../../common/errors.ts';
import { readyCluster } from '../../operator/plan/testing/fake-cluster.ts';
import { CLIENT_TRAFFIC_LABEL, fenceAnnotation } from '../../operator/resources/names.ts';
import { status } from './commands/status.ts';
import { completeForKubectl } from './completion.ts';
import { Kubectl } from './kubectl.ts';
import { createPlugin } from './program.ts';

// The commands succeed in e2e/suites/kubectl-zab.test.ts. These tests are about states in which they cannot.

/** A namespace that has only these clusters. Port-forwards fail, and a write fails the test. */
function withClusters(t: TestContext, ...clusters: readonly object[]): void {
  t.mock.method(Kubectl.prototype, 'forward', () => Promise.reject(new CodedError('ZK_KUBECTL_FAILED', 'forbidden')));
  t.mock.method(Kubectl.prototype, 'run', async ([verb, kind]: readonly string[]) => {
    assert.equal(verb, 'get');
    return JSON.stringify({ items: kind === 'coordinationclusters.zabkeeper.dev' ? clusters : [] });
  });
}

const run = (line: string) => createPlugin().parseAsync(line.split(' '), { from: 'user' });

test('an empty namespace is reported', async (t) => {
  withClusters(t);
  await assert.rejects(run('status'), /has no CoordinationCluster; choose another one with --namespace/);
});

test('of several clusters, none is the default', async (t) => {
  withClusters(t, { metadata: { name: 'a' } }, { metadata: { name: 'b' } });
  await assert.rejects(run('restart'), /name one of a, b/);
  assert.equal(await completeForKubectl(createPlugin(), ['-n', 'status', 'restart', '']), 'a\nb\n:4\n');
});

test('a request that cannot succeed is rejected before anything is written', async (t) => {
  const cluster = readyCluster({ observers: { replicas: 1 } });
  for (const name of ['test-1', 'test-2']) cluster.annotate(fenceAnnotation(name), 'true');
  withClusters(t, cluster.resource);
  await assert.rejects(run('promote test-7'), /no member test-7; name one of test-0, test-1, test-2/);
  await assert.rejects(run('promote test-1'), /test-1 is fenced/);
  await assert.rejects(run('promote test-observer-9'), /does not vote/);
  await assert.rejects(run('backup'), /use --volume CLAIM/);
  await assert.rejects(run('backup --schedule daily'), /has no schedule daily/);
});

test('a sick member is not promoted', async (t) => {
  withClusters(t, readyCluster().resource);
  t.mock.method(Kubectl.prototype, 'forward', () => Promise.resolve({ address: 'member:1', close: () => undefined }));
  const sickness = { cause: 'slowReplies', evidence: 'its replies were late' };
  t.mock.method(AdminClient.prototype, 'status', () => Promise.resolve({ serving: true, leaderId: 3, sickness }));
  const transfer = t.mock.method(AdminClient.prototype, 'transferLeadership', () => Promise.resolve());
  await assert.rejects(run('promote test-0'), /test-0 is sick: its replies were late; choose another member/);
  assert.equal(transfer.mock.callCount(), 0);
});

test('a leader in another cluster is named, because waiting would not help', async (t) => {
  withClusters(t, readyCluster().resource);
  t.mock.method(Kubectl.prototype, 'forward', () => Promise.resolve({ address: 'member:1', close: () => undefined }));
  t.mock.method(AdminClient.prototype, 'status', () => Promise.resolve({ serving: true, leaderId: 21 }));
  await assert.rejects(run('promote test-0'), /server 21 leads, and is not a member of test; /);
});

test('a fence that fails after it was set says that it stays', async (t) => {
  withClusters(t, readyCluster().resource);
  const object = { data: { username: '', password: '' }, metadata: { labels: { [CLIENT_TRAFFIC_LABEL]: 'false' } } };
  t.mock.method(Kubectl.prototype, 'list', () => Promise.resolve([readyCluster().resource]));
  t.mock.method(Kubectl.prototype, 'run', () => Promise.resolve(JSON.stringify(object)));
  await assert.rejects(run('fence test-1'), /forbidden.*; test-1 stays fenced/);
});

test('the last ready member is not fenced', async (t) => {
  withClusters(t, readyCluster({ replicas: 1 }).resource);
  await assert.rejects(run('fence test-0'), /no other member can take the clients/);
});

test('a paused cluster is not restarted', async (t) => {
  const cluster = readyCluster();
  cluster.edit({ paused: true });
  withClusters(t, cluster.resource);
  await assert.rejects(run('restart'), /set spec.paused to false first/);
});

test('status shows what the operator observed if the members cannot be reached', async (t) => {
  withClusters(t);
  const { text } = await status({ kubectl: new Kubectl({}), cluster: readyCluster().resource });
  assert.match(text, /^test-0 +leader .*ready, no answer/m);
  assert.match(text, /ZK_KUBECTL_FAILED: forbidden/);
});
