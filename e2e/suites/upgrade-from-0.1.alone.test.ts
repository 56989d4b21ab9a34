import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { deployEarlierOperator, deployOperator, installByKubectl } from './support/alone/deployed-operator.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { MemberWatch } from './support/member-watch.ts';

// Upgrades operator and ensemble from version 0.1, which had neither TLS nor a session secret.

/** Every member restarts four or five times. */
const UPGRADE_TIMEOUT_MS = 600_000;
const SESSIONS = 5;

const cluster = new ClusterUnderTest('e2e-upgrade-from-0-1');
const { namespace } = cluster;
let client: ClientPod;
let members: MemberWatch;

before(async () => {
  await deployEarlierOperator('0.1', namespace);
  await cluster.create();
  [client] = await Promise.all([ClientPod.start(namespace), cluster.waitUntilReady()]);
  members = new MemberWatch(namespace, cluster.name);
});

after(async () => {
  members?.stop();
  await deployOperator();
  await cluster.remove();
});

async function podUids(): Promise<string[]> {
  return (await cluster.pods()).map(({ metadata }) => metadata.uid);
}

test('the upgrade turns on TLS and secret session passwords, one member at a time, and keeps all sessions', async () => {
  const claims = await cluster.claims();
  const sessions = await client.background('sessions_workload', cluster.address, '/sessions', String(SESSIONS));
  await sessions.waitForLines('the sessions are open', (lines) => lines.includes('started'));

  await installByKubectl();
  await waitFor('the new operator has issued certificates', async () => (await cluster.status()).tls?.expiresAt, {
    timeoutMs: 180_000,
    intervalMs: 500,
    explain: () => cluster.describe(),
  });
  await cluster.waitUntilReady(UPGRADE_TIMEOUT_MS);

  const { failures } = JSON.parse((await sessions.finish()).at(-1) ?? '') as { failures: string[] };
  assert.deepEqual(failures, []);
  assert.equal(members.maxDown, 1);
  assert.deepEqual(await cluster.claims(), claims);
  const read = "process.stdout.write(require('node:fs').readFileSync('/etc/zabkeeper/zoo.cfg'))";
  const zooCfg = await kubectl(['-n', namespace, 'exec', 'zoo-0', '--', 'node', '-e', read]);
  assert.match(zooCfg, /^portUnification=false$/m);
  assert.match(zooCfg, /^sessionPassword\.secretFile=/m);
  assert.doesNotMatch(zooCfg, /^sessionPassword\.apache=/m);
});

test('a rollback with spec.image is refused, and no member is touched', async () => {
  const pods = await podUids();
  await apply(cluster.manifest({ image: 'zabkeeper:0.1' }));
  await cluster.waitForCondition('Accepted', { status: 'False', reason: 'ImageUnsupported' });
  await apply(cluster.manifest());
  await cluster.waitUntilReady();
  assert.deepEqual(await podUids(), pods);
});
