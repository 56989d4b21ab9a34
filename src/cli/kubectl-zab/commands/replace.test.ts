import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { readyCluster, type FakeCluster } from '../../../operator/plan/testing/fake-cluster.ts';
import { replaceAnnotation } from '../../../operator/resources/names.ts';
import { Kubectl } from '../kubectl.ts';
import { replace, type ReplaceOptions } from './replace.ts';

/** Runs the command for test-1. The operator runs for this many seconds before each look at the cluster. */
function replaceIn(t: TestContext, cluster: FakeCluster, seconds: number, options: Partial<ReplaceOptions> = {}) {
  t.mock.method(Kubectl.prototype, 'get', async (kind: string, name: string) => {
    if (kind === 'persistentvolumeclaim') return cluster.claims.get(name);
    cluster.run(seconds);
    return cluster.resource;
  });
  t.mock.method(Kubectl.prototype, 'run', async (args: readonly string[]) => {
    const patch = JSON.parse(args.at(-1)?.replace('--patch=', '') ?? '') as {
      metadata: { annotations: Record<string, string | null> };
    };
    for (const [key, value] of Object.entries(patch.metadata.annotations)) cluster.annotate(key, value ?? '');
    return '';
  });
  const member = cluster.status.members?.[1];
  assert.ok(member);
  const target = { kubectl: new Kubectl({}), cluster: cluster.resource, member };
  return replace(target, { wait: true, timeoutMs: 0, ...options });
}

test('the command returns when a stand-in has taken over, and does not take an earlier replacement for its own', async (t) => {
  const cluster = readyCluster();
  assert.match((await replaceIn(t, cluster, 30)).text, /A stand-in has taken the place of test-1/);
  await assert.rejects(replaceIn(t, cluster, 0), { code: 'ZK_WAIT_TIMED_OUT', message: /replace test-1 --cancel/ });
});

test('--cancel withdraws a request', async (t) => {
  const cluster = readyCluster();
  await replaceIn(t, cluster, 0, { wait: false });
  await replaceIn(t, cluster, 0, { cancel: true });
  cluster.run(2);
  assert.equal(cluster.status.replacements, undefined);
});

test('a paused cluster rejects the request', async (t) => {
  const cluster = readyCluster();
  cluster.edit({ paused: true });
  await assert.rejects(replaceIn(t, cluster, 0), { code: 'ZK_OPERATION_REJECTED' });
});

test('the command fails if the request is withdrawn while it waits', async (t) => {
  const cluster = readyCluster();
  const run = cluster.run.bind(cluster);
  t.mock.method(cluster, 'run', (seconds: number) => {
    run(2);
    cluster.annotate(replaceAnnotation('test-1'), '');
    return run(seconds);
  });
  await assert.rejects(replaceIn(t, cluster, 10), { code: 'ZK_OPERATION_REJECTED', message: /keeps its volume/ });
});
