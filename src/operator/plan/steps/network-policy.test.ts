import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listeners } from '../../../api/listeners.ts';
import type { KubeObject } from '../../../api/objects.ts';
import type { NetworkPolicy } from '../../resources/kubernetes.ts';
import type { Observed } from '../model/observed.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';

const SHOP = { podSelector: { matchLabels: { app: 'shop' } } };
const BANK = { podSelector: { matchLabels: { app: 'bank' } } };
const USERS = { clientAuthentication: { usersSecret: { name: 'users' } } };
const LOGIN = { authentication: ['sasl'] };

const listener = (fields: object) => ({ listeners: listeners.parse([{ name: 'client', port: 2181, ...fields }]) });

function peers({ objects }: FakeCluster) {
  const policy = objects.get('NetworkPolicy/test-members') as NetworkPolicy | undefined;
  const rules = policy?.spec.ingress.filter(({ ports }) => ports.some(({ port }) => port === 2181));
  return rules?.flatMap(({ from }): unknown => from ?? 'all') ?? 'no policy';
}

const CHANGES = {
  'all peers': [listener(LOGIN), ['all']],
  'another peer': [listener({ ...LOGIN, allowFrom: [SHOP, BANK] }), [SHOP, BANK]],
  'no policy': [{ ...listener(LOGIN), networkPolicy: { enabled: false } }, 'no policy'],
} as const;

for (const [name, [change, expected]] of Object.entries(CHANGES)) {
  test(`a port that gets a login and ${name} keeps its rule until every member has restarted`, () => {
    const cluster = readyCluster(listener({ allowFrom: [SHOP] }));
    cluster.edit({ ...USERS, ...change });
    cluster.run();
    assert.deepEqual([cluster.condition('Accepted').reason, peers(cluster)], ['ClientSecretUnusable', [SHOP]]);
    cluster.overrideObserved((observed) => ({ ...observed, clientSecrets: { hasUsers: true, hasCa: false } }));
    for (let second = 0; cluster.restarted.length < 3; second++) {
      assert.ok(second < 100, cluster.status.message ?? '');
      assert.deepEqual(peers(cluster), [SHOP]);
      cluster.run(1);
    }
    cluster.run();
    assert.deepEqual([cluster.status.phase, peers(cluster)], ['Ready', expected]);
  });
}

const UNSEEN = {
  'its pods': (observed: Observed) => ({ ...observed, pods: [] }),
  'their zoo.cfg': (observed: Observed) => ({
    ...observed,
    existing: observed.existing.filter(({ kind }) => kind !== 'ConfigMap'),
  }),
};

for (const [what, hide] of Object.entries(UNSEEN)) {
  test(`a port that gets a login keeps its rule while a cache lacks ${what}`, () => {
    const cluster = readyCluster(listener({ allowFrom: [SHOP] }));
    cluster.edit({ ...USERS, ...listener(LOGIN) });
    cluster.overrideObserved(hide);
    cluster.run(1);
    assert.deepEqual(peers(cluster), [SHOP]);
  });
}

test('a port that gets a login keeps its rule until a member that is set aside has restarted too', () => {
  const cluster = readyCluster({ ...listener({ allowFrom: [SHOP] }), replacement: { afterSeconds: 10 } });
  cluster.disconnectNode(1);
  cluster.run(20);
  const before = cluster.observe();
  cluster.edit({ ...USERS, ...listener(LOGIN) });
  cluster.overrideObserved((observed) => ({ ...observed, clientSecrets: { hasUsers: true, hasCa: false } }));
  cluster.run(60);
  assert.deepEqual([cluster.status.replacements?.[0]?.phase, peers(cluster)], ['SetAside', ['all']]);

  const after = cluster.observe();
  const isAside = ({ metadata }: KubeObject): boolean => metadata.name === 'test-1';
  const { steps } = cluster.plan({
    ...after,
    pods: [...before.pods.filter(isAside), ...after.pods.filter((pod) => !isAside(pod))],
    existing: [
      ...before.existing.filter(({ kind }) => kind === 'NetworkPolicy' || kind === 'ConfigMap'),
      ...after.existing.filter(({ kind }) => kind !== 'NetworkPolicy'),
    ],
  });
  cluster.objects.delete('NetworkPolicy/test-members');
  for (const step of steps) if (step.do === 'apply' && step.kind === 'NetworkPolicy') cluster.perform(step);
  assert.deepEqual(peers(cluster), [SHOP]);
});

test('a policy that is turned off stays unchanged while members have a port that the manifest closes', () => {
  const cluster = readyCluster({ ...listener({ allowFrom: [SHOP] }), networkPolicy: { members: [BANK] } });
  const before = structuredClone(cluster.objects.get('NetworkPolicy/test-members'));
  cluster.edit({ ...USERS, ...listener({ ...LOGIN, port: 2281 }), networkPolicy: { enabled: false } });
  cluster.run();
  assert.deepEqual(cluster.objects.get('NetworkPolicy/test-members'), before);
  cluster.overrideObserved((observed) => ({ ...observed, clientSecrets: { hasUsers: true, hasCa: false } }));
  cluster.run();
  assert.equal(peers(cluster), 'no policy');
});

test('a peer is removed at once beside a new login, and added at once beside another update', () => {
  const cluster = readyCluster(listener({ allowFrom: [SHOP, BANK] }));
  cluster.edit({ ...USERS, ...listener({ ...LOGIN, allowFrom: [SHOP] }) });
  cluster.run(2);
  assert.deepEqual([cluster.restarted, peers(cluster)], [[], [SHOP]]);
  cluster.overrideObserved((observed) => ({ ...observed, clientSecrets: { hasUsers: true, hasCa: false } }));
  cluster.run();
  cluster.edit({ config: { maxSessionTimeout: 4000 }, ...listener(LOGIN) });
  cluster.run(2);
  assert.deepEqual([cluster.status.phase, peers(cluster)], ['Updating', ['all']]);
});
