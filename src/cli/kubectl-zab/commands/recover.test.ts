import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { AdminClient } from '../../../client/admin-client.ts';
import { CodedError } from '../../../common/errors.ts';
import { readyCluster, type FakeCluster } from '../../../operator/plan/testing/fake-cluster.ts';
import { Kubectl } from '../kubectl.ts';
import { recover } from './recover.ts';

const LOOKING = { serverId: 2, serving: false, epoch: 0, lastZxid: '0x400000008' };

/** The plan while only test-1 answers, with this status; or no member. */
async function planOf(
  t: TestContext,
  { resource }: Pick<FakeCluster, 'resource'>,
  status: object | undefined,
): Promise<string> {
  t.mock.method(Kubectl.prototype, 'run', async () => '{}');
  t.mock.method(Kubectl.prototype, 'forward', async (podName: string) => {
    if (podName !== 'test-1' || status === undefined) throw new CodedError('ZK_KUBECTL_FAILED', 'no pod');
    return { address: 'unused:1', close: () => undefined };
  });
  t.mock.method(AdminClient.prototype, 'status', async () => status);
  const kubectl = new Kubectl({ namespace: 'kafka', context: 'prod east' });
  return (await recover({ kubectl, cluster: resource }, { timeoutMs: 0 })).text;
}

function without(fault: (cluster: FakeCluster, ordinal: number) => void): FakeCluster {
  const cluster = readyCluster();
  for (const ordinal of [0, 2]) fault(cluster, ordinal);
  cluster.run(3);
  return cluster;
}

test('the command to copy reaches the same cluster, and a survivor without a leader has its epoch', async (t) => {
  const cluster = without((one, ordinal) => one.losePersistentVolume(`data-test-${ordinal}`));
  const text = await planOf(t, cluster, { ...LOOKING, currentEpoch: 5 });
  assert.match(
    text,
    /^ +kubectl zab --namespace=kafka '--context=prod east' recover test --survivor test-1 --zxid 0x400000008$/m,
  );
  assert.match(text, /^test-1 +voter +has data +5 /m);
  assert.match(await planOf(t, cluster, LOOKING), /^test-1 +voter +has data +4 /m, 'a member of version 0.3');
});

test('while voters merely do not answer, the advice is to bring them back, without a command that loses data', async (t) => {
  const cluster = without((one, ordinal) => one.stopNode(ordinal));
  for (const status of [LOOKING, { ...LOOKING, lastZxid: '0x0' }, undefined]) {
    const text = await planOf(t, cluster, status);
    assert.match(text, /No answer from test-0, .*test-2, whose data may be intact/);
    assert.doesNotMatch(text, /kubectl zab .*(restore|--survivor)/);
  }
});

test('while voters do not answer, a survivor is not called the newest if the archive has more', async (t) => {
  const { resource, status } = without((one, ordinal) => one.stopNode(ordinal));
  const time = '2026-05-04T14:00:00Z';
  const ranges = [{ timeline: 'a', fromZxid: '0x1', toZxid: '0x400000009', fromTime: time, toTime: time }];
  const archive = { location: 's3://backups/', lagSeconds: 0, ranges };
  const text = await planOf(t, { resource: { ...resource, status: { ...status, archive } } }, LOOKING);
  assert.match(text, /lost for good, restore the archive, which has more than test-1/);
  assert.doesNotMatch(text, /--survivor/);
});

test('members that serve, but that the plugin cannot reach, are not taken for lost', async (t) => {
  await assert.rejects(planOf(t, readyCluster(), undefined), /the operator reports that test serves/);
});
