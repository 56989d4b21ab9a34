import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { MemberWatch } from './support/member-watch.ts';
import { answeredAttempts, verifyNewCertificates } from './support/tls.ts';
import { Writer } from './support/writer.ts';

/** Three rolling restarts on a busy machine. */
const PASSES_TIMEOUT_MS = 720_000;

const cluster = new ClusterUnderTest('e2e-tls-changes');
const spec = (enabled: boolean): object => ({ tls: { enabled }, networkPolicy: { enabled: false } });
let client: ClientPod;
let members: MemberWatch;

before(async () => {
  await cluster.createReady(spec(false));
  members = new MemberWatch(cluster.namespace, cluster.name);
  client = await ClientPod.start(cluster.namespace);
});
after(async () => {
  members?.stop();
  await cluster.remove();
});

async function setTls(enabled: boolean): Promise<void> {
  members.reset();
  await apply(cluster.manifest(spec(enabled)));
  await cluster.waitUntilReady(PASSES_TIMEOUT_MS);
  assert.deepEqual(members.podCounts, { 'zoo-0': 4, 'zoo-1': 4, 'zoo-2': 4 });
  assert.equal(members.maxDown, 1);
  assert.equal((await answeredAttempts(cluster, client, 'plaintext')).includes('join'), !enabled);
}

const run = (line: string) => () => kubectl(['-n', cluster.namespace, ...line.split(' ')]);

const CHANGES: Readonly<Record<string, () => Promise<void>>> = {
  'turning TLS on': () => setTls(true),
  'renewing the certificates': () =>
    verifyNewCertificates(cluster, 'same CA', run('annotate cc zoo zabkeeper.dev/certificates-renewed-at=now')),
  'rotating the CA': () =>
    verifyNewCertificates(cluster, 'new CA', run('annotate cc zoo zabkeeper.dev/ca-rotated-at=now')),
  'deleting the Secret of the CA': () => verifyNewCertificates(cluster, 'new CA', run('delete secret zoo-ca')),
  'turning TLS off': () => setTls(false),
};

for (const [what, change] of Object.entries(CHANGES)) {
  test(`${what} loses no session and no write`, async (t) => {
    const writer = await Writer.start(client, cluster.address, `/${what.replaceAll(' ', '-')}`);
    try {
      t.diagnostic(`writes paused for at most ${await writer.measurePause(change)} ms`);
    } finally {
      t.diagnostic(`${await writer.stopAndVerify()} acknowledged writes`);
    }
  });
}
