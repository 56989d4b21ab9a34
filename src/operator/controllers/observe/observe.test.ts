import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KubeObject, ResourceType } from '../../../api/objects.ts';
import { ApiError } from '../../kube/client/errors.ts';
import type { Observed } from '../../plan/model/observed.ts';
import { FakeCluster, readyCluster } from '../../plan/testing/fake-cluster.ts';
import { fakePki } from '../../plan/testing/fake-pki.ts';
import { KINDS } from '../../resources/kubernetes.ts';
import { selectorLabels } from '../../resources/names.ts';
import { observe, type ObservationSources } from './observe.ts';
import { fakeCaches } from '../testing/fake-caches.ts';
import { fakeKey } from '../testing/fake-key.ts';

type Client = ObservationSources['client'];

/** Observes a cluster through caches with these objects; the API server has all objects, and these claims. */
async function observeCluster(
  { resource, objects }: FakeCluster,
  cached: readonly KubeObject[],
  claims: readonly KubeObject[] = [],
): Promise<Observed> {
  const client = {
    now: () => new Date(0),
    get: async ({ kind }: ResourceType, _: string, name: string) => objects.get(`${kind}/${name}`),
    list: async ({ plural }: ResourceType) => ({
      items: plural === KINDS.PersistentVolumeClaim.plural ? claims : [],
      resourceVersion: '1',
    }),
  } as unknown as Client;
  const caches = fakeCaches(
    (kind) =>
      new Map(
        cached
          .filter((one) => one.kind === kind)
          .map((one) => [`${one.metadata.namespace ?? 'default'}/${one.metadata.name}`, one]),
      ),
  );
  return await observe(
    resource,
    { client, key: fakeKey, pki: fakePki, caches, readMembers: async () => new Map() },
    'cache',
  );
}

function namesOf({ existing, tls }: Observed): string[] {
  const secrets = [tls.ca, tls.members, tls.admin].filter((secret) => secret !== undefined);
  return [...existing, ...secrets].map(({ kind, metadata }) => `${kind}/${metadata.name}`).toSorted();
}

test('each object of a cluster is observed once', async () => {
  const cluster = readyCluster();
  assert.ok(cluster.objects.has('ConfigMap/test-bootstrapped'));
  const observed = await observeCluster(cluster, [...cluster.objects.values()]);
  assert.deepEqual(namesOf(observed), [...cluster.objects.keys()].toSorted());
});

test('objects that have names of the cluster are observed although they lack its labels, so that no cache has them', async () => {
  const cluster = new FakeCluster();
  for (const [kind, name] of [
    ['ConfigMap', 'test-bootstrapped'],
    ['Service', 'test-client'],
  ] as const) {
    const metadata = { name, namespace: 'default' };
    cluster.objects.set(`${kind}/${name}`, { apiVersion: 'v1', kind, metadata });
  }
  const observed = await observeCluster(cluster, []);
  assert.deepEqual(namesOf(observed), ['ConfigMap/test-bootstrapped', 'Service/test-client']);
});

test('without permission to read a backup of another namespace, the observation says so', async () => {
  const restore = { backup: { name: 'monday', namespace: 'other' } };
  const { resource } = new FakeCluster({ bootstrap: { restore } });
  const client = {
    now: () => new Date(0),
    get: async (_: ResourceType, namespace: string) => {
      if (namespace === 'other') throw new ApiError('GET monday', 403, { reason: 'Forbidden' });
    },
    list: async () => ({ items: [], resourceVersion: '1' }),
  } as unknown as Client;
  const sources = {
    client,
    key: fakeKey,
    pki: fakePki,
    caches: fakeCaches(() => new Map()),
    readMembers: async () => new Map(),
  };
  const { restoreBackup, isRestoreBackupForbidden } = await observe(resource, sources, 'cache');
  assert.deepEqual([restoreBackup, isRestoreBackupForbidden], [undefined, true]);
});

test('claims with names of the members but without their labels are foreign, unless they belong to a cluster of a similar name', async () => {
  const cluster = new FakeCluster();
  const claim = (name: string, instance?: string): KubeObject => {
    const labels = { ...selectorLabels(cluster.resource), 'app.kubernetes.io/instance': instance ?? '' };
    const metadata = { name, namespace: 'default', ...(instance === undefined ? {} : { labels }) };
    return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata };
  };
  const { foreignClaims, claims } = await observeCluster(
    cluster,
    [],
    [
      claim('data-test-0', 'test'),
      claim('data-test-1'),
      claim('data-test-observer-1'),
      // A cluster named test-observer: only its member 9 has the name that an observer of this cluster needs.
      claim('data-test-observer-0', 'test-observer'),
      claim('data-test-observer-9', 'test-observer'),
      claim('data-others-0', 'others'),
    ],
  );
  assert.deepEqual([...(foreignClaims ?? [])], ['data-test-1', 'data-test-observer-1', 'data-test-observer-9']);
  assert.deepEqual(
    claims.map(({ metadata }) => metadata.name),
    ['data-test-0'],
  );
});

test('claims of another cluster with a name that an observer needs are found in the cache too', async () => {
  const cluster = readyCluster();
  const labels = { ...selectorLabels(cluster.resource), 'app.kubernetes.io/instance': 'test-observer' };
  const metadata = { name: 'data-test-observer-9', namespace: 'default', labels };
  const claim: KubeObject = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata };
  const elsewhere = { ...claim, metadata: { ...metadata, name: 'data-test-observer-10', namespace: 'other' } };
  const { foreignClaims } = await observeCluster(cluster, [claim, elsewhere]);
  assert.deepEqual([...(foreignClaims ?? [])], ['data-test-observer-9']);
});
