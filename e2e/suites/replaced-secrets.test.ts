import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { archivedNow } from './support/archived-cluster.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { killProcess } from './support/faults.ts';
import { runCommands } from './support/guide.ts';
import { apply } from './support/kubectl.ts';
import { S3Server } from './support/s3-server.ts';

// A node keeps its copy of a Secret or ConfigMap while any of its pods refers to the name. New pods must still get new values.

const cluster = new ClusterUnderTest('e2e-replaced-secrets');
const spec = { replicas: 1, storage: { size: '256Mi', whenDeleted: 'Delete' } };
const shell = (commands: string) => runCommands(cluster.namespace, commands);
const inMember = (value: string) =>
  shell(`kubectl exec zoo-0 -c server -- node -e 'process.stdout.write(String(${value}))'`);
const until = (what: string, isMet: () => Promise<boolean>) =>
  waitFor(what, isMet, { timeoutMs: 120_000, intervalMs: 500 });

/** These pods stand for those of the earlier cluster that have not ended yet. */
async function referFromEveryNode() {
  const labels = { app: 'reader' };
  const container = {
    name: 'reader',
    image: 'zabkeeper-e2e-client:dev',
    imagePullPolicy: 'Never',
    command: ['sleep', 'infinity'],
    envFrom: [{ secretRef: { name: 'zoo-operator' } }, { configMapRef: { name: 'zoo-bootstrapped' } }],
  };
  await apply({
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name: 'reader', namespace: cluster.namespace },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { terminationGracePeriodSeconds: 0, containers: [container] } },
    },
  });
  await shell('kubectl rollout status daemonset/reader --timeout=120s');
}

async function assertCurrentSessionSecret() {
  assert.equal(
    await inMember('fs.readFileSync("/etc/zabkeeper-session/secret")'),
    await shell("kubectl get secret zoo-operator -o 'jsonpath={.data.sessionSecret}' | base64 -d"),
  );
}

before(async () => {
  await cluster.createReady(spec);
  await referFromEveryNode();
  await shell('kubectl delete cc zoo --timeout=120s');
  await until('the volume is deleted', async () => (await cluster.claims()).size === 0);
  await apply(cluster.manifest(spec));
  await cluster.waitUntilReady();
});

after(() => cluster.remove());

test('a member of a new cluster of the same name has the new session secret', assertCurrentSessionSecret);

test('after a restart, it knows that the new ensemble is bootstrapped', async () => {
  await killProcess(await cluster.pod('zoo-0'));
  await until('the server has started again', async () => {
    const [server] = (await cluster.pod('zoo-0')).status.containerStatuses ?? [];
    return server !== undefined && server.ready && server.restartCount > 0;
  });
  assert.equal(await inMember('process.env.ZABKEEPER_BOOTSTRAPPED'), 'true');
});

test('the member and the archiver follow a Secret with new values', async () => {
  const s3 = await S3Server.start(cluster.namespace);
  await apply(cluster.manifest({ ...spec, archive: { destination: s3.destination() } }));
  await cluster.waitUntilReady();
  await archivedNow(cluster);

  // A new key of the operator has the same effect, but other suites share this operator.
  const { uid } = (await cluster.pod('zoo-0')).metadata;
  const stringData = { password: 'p'.repeat(43), sessionSecret: 's'.repeat(43) };
  await shell(`kubectl patch secret zoo-operator -p '${JSON.stringify({ stringData })}'`);
  // The operator does not watch Secrets.
  await shell('kubectl annotate cc zoo example.com/rotated=true');
  await until('the member has a new pod', async () =>
    (await cluster.pods()).some(({ metadata }) => metadata.uid !== uid),
  );
  await shell('kubectl wait pod/zoo-0 --for=condition=Ready --timeout=120s');
  await shell('kubectl rollout status deployment/zoo-archiver --timeout=120s');
  await cluster.waitUntilReady();
  await assertCurrentSessionSecret();
  await shell('kubectl exec zoo-0 -c server -- zabctl create /after-rotation');
  await archivedNow(cluster);
});
