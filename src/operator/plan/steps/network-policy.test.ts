import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listeners } from '../../../api/listeners.ts';
import type { NetworkPolicy } from '../../resources/kubernetes.ts';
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
