import { after, before, test } from 'node:test';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply } from './support/kubectl.ts';
import { verifyRollingUpdate } from './support/rolling-update.ts';

const cluster = new ClusterUnderTest('e2e-template-changes');
let client: ClientPod;

before(async () => {
  await cluster.createReady();
  client = await ClientPod.start(cluster.namespace);
});
after(() => cluster.remove());

/** Each change includes those before it. */
const CHANGES: Readonly<Record<string, object>> = {
  'other resources': { resources: { requests: { cpu: '40m', memory: '200Mi' } } },
  'a label of the pods': { podLabels: { team: 'books' } },
  'the image of the previous version': { image: 'zabkeeper:previous' },
};

for (const [index, what] of Object.keys(CHANGES).entries()) {
  const spec: object = Object.assign({}, ...Object.values(CHANGES).slice(0, index + 1));
  test(`${what} restarts one member at a time, the leader last, without losing a write or a session`, async () => {
    await verifyRollingUpdate(what, cluster, client, () => apply(cluster.manifest(spec)));
  });
}
