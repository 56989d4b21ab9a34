import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { clientAuthentication, listeners } from '../../../api/listeners.ts';
import type { ConfigMap, Service } from '../../resources/kubernetes.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';

const PLAIN = { name: 'client', port: 2181 };

const details = ({ objects }: FakeCluster) => (objects.get('ConfigMap/test-client') as ConfigMap).data;
const services = ({ objects }: FakeCluster) =>
  [...objects.values()].filter(({ kind }) => kind === 'Service') as Service[];
const clientPorts = ({ ensemble }: FakeCluster) =>
  Object.values(ensemble.committed?.addresses ?? {}).map((address) => address.split(';')[1]);

function setListeners(cluster: FakeCluster, ...list: object[]): void {
  cluster.edit({ listeners: listeners.parse(list) });
}

describe('listeners', () => {
  test('/zookeeper/config has a client port only while it is right for every client', () => {
    const cluster = readyCluster();
    assert.deepEqual(clientPorts(cluster), ['2181', '2181', '2181']);
    setListeners(cluster, PLAIN, { name: 'other', port: 2281 });
    cluster.run(1);
    assert.deepEqual(clientPorts(cluster), [undefined, undefined, undefined]);
    setListeners(cluster, { name: 'other', port: 2281 });
    cluster.run(1);
    assert.deepEqual(clientPorts(cluster), [undefined, undefined, undefined]);
    cluster.runUnderWrites();
    assert.deepEqual([cluster.status.phase, ...clientPorts(cluster)], ['Ready', '2281', '2281', '2281']);
    assert.equal(details(cluster)['other.connect'], 'test-client.default.svc.cluster.local:2281');
  });

  test('with Kerberos, /zookeeper/config has no client port, so Curator keeps the host that has a principal', () => {
    const cluster = readyCluster();
    const kerberos = {
      secret: { name: 'keytab' },
      service: 'zookeeper',
      authToLocal: ['DEFAULT'],
      removeHost: true,
      removeRealm: true,
    };
    cluster.edit({ clientAuthentication: { kerberos } });
    cluster.overrideObserved((observed) => ({
      ...observed,
      clientSecrets: { hasUsers: false, hasCa: false, hasKeytab: true },
    }));
    cluster.runUnderWrites();
    assert.deepEqual([cluster.status.phase, ...clientPorts(cluster)], ['Ready', undefined, undefined, undefined]);
  });

  test('no member restarts while a Secret is missing, and the port is not exposed before it needs a password', () => {
    const cluster = readyCluster();
    cluster.edit({ clientAuthentication: { usersSecret: { name: 'users' } } });
    setListeners(cluster, { ...PLAIN, authentication: ['sasl'], type: 'LoadBalancer' });
    cluster.run();
    assert.equal(cluster.condition('Accepted').reason, 'ClientSecretUnusable');
    assert.deepEqual([cluster.restarted.length, services(cluster).length], [0, 2]);
    cluster.overrideObserved((observed) => ({ ...observed, clientSecrets: { hasUsers: true, hasCa: false } }));
    cluster.run();
    assert.deepEqual([cluster.restarted.length, services(cluster).length], [3, 3]);
    assert.equal(cluster.condition('Ready').reason, 'WaitingForAddress');
  });

  test('members get Kerberos only when its Secret has a keytab', () => {
    const cluster = readyCluster();
    cluster.edit({ clientAuthentication: clientAuthentication.parse({ kerberos: { secret: { name: 'keys' } } }) });
    cluster.run();
    assert.match(cluster.condition('Accepted').message, /Secret keys .* keytab and krb5\.conf/);
    assert.equal(cluster.restarted.length, 0);
    cluster.overrideObserved((observed) => ({
      ...observed,
      clientSecrets: { hasUsers: false, hasCa: false, hasKeytab: true },
    }));
    cluster.run();
    assert.deepEqual([cluster.restarted.length, cluster.status.phase], [3, 'Ready']);
  });

  test('existing Services of members are not exposed before the port needs a password', () => {
    const cluster = readyCluster({ listeners: [{ ...PLAIN, perMember: true }] });
    const exposed = () => services(cluster).filter(({ spec }) => spec.type === 'LoadBalancer').length;
    cluster.edit({ clientAuthentication: { usersSecret: { name: 'users' } } });
    setListeners(cluster, { ...PLAIN, perMember: true, authentication: ['sasl'], type: 'LoadBalancer' });
    cluster.run(3);
    assert.equal(exposed(), 0);
    cluster.overrideObserved((observed) => ({ ...observed, clientSecrets: { hasUsers: true, hasCa: false } }));
    cluster.run();
    assert.equal(exposed(), 3);
  });

  test('a load balancer waits for the password also while a cache lacks the pods', () => {
    const cluster = readyCluster();
    cluster.edit({ clientAuthentication: { usersSecret: { name: 'users' } } });
    setListeners(cluster, { ...PLAIN, authentication: ['sasl'], type: 'LoadBalancer' });
    cluster.overrideObserved((observed) => ({ ...observed, pods: [] }));
    cluster.run(1);
    assert.ok(services(cluster).every(({ spec }) => spec.type !== 'LoadBalancer'));
  });

  const restricted = { name: 'outside', port: 2281, type: 'LoadBalancer', loadBalancerSourceRanges: ['10.0.0.0/8'] };
  for (const [what, change] of Object.entries({
    'another port': { port: PLAIN.port },
    'more source ranges': { loadBalancerSourceRanges: ['10.0.0.0/8', '192.168.0.0/16'] },
    'a wider source range': { loadBalancerSourceRanges: ['10.0.0.0/7'] },
    'no source ranges': { loadBalancerSourceRanges: undefined },
  })) {
    test(`a load balancer gets ${what} only after the port needs a password`, () => {
      const cluster = new FakeCluster({ listeners: [PLAIN, restricted] });
      const exposed = () => services(cluster).find(({ spec }) => spec.type === 'LoadBalancer')?.spec;
      cluster.run();
      const before = exposed();
      cluster.edit({ clientAuthentication: { usersSecret: { name: 'users' } } });
      setListeners(cluster, { ...restricted, ...change, authentication: ['sasl'] });
      cluster.run(3);
      assert.deepEqual(exposed(), before);
      cluster.overrideObserved((observed) => ({ ...observed, clientSecrets: { hasUsers: true, hasCa: false } }));
      cluster.run();
      assert.notDeepEqual(exposed(), before);
    });
  }

  test('a load balancer gets a narrower source range or an unused port without waiting for an update', () => {
    for (const change of [{ loadBalancerSourceRanges: ['10.1.0.0/16'] }, { port: 2381 }]) {
      const cluster = new FakeCluster({ listeners: [PLAIN, restricted] });
      cluster.run();
      const before = cluster.objects.get('Service/test-external-outside') as Service;
      cluster.edit({ image: 'zabkeeper:next' });
      setListeners(cluster, PLAIN, { ...restricted, ...change });
      cluster.run(1);
      assert.notDeepEqual((cluster.objects.get('Service/test-external-outside') as Service).spec, before.spec);
    }
  });

  test('the address of a new member precedes its pod, and those of the others cannot block it', () => {
    const cluster = readyCluster({
      replicas: 1,
      multiCluster: { domain: 'east.test', service: { type: 'LoadBalancer' } },
    });
    cluster.edit({ replicas: 3 });
    const applied = cluster
      .plan()
      .steps.flatMap((step) => (step.do === 'apply' ? `${step.kind}/${step.object.metadata.name}` : []));
    const expected = ['Service/test-1', 'StatefulSet/test', 'Service/test-0'];
    assert.deepEqual(
      applied.filter((name) => expected.includes(name)),
      expected,
    );
  });

  test('Services of members follow scaling, and are deleted with their listener', () => {
    const exposed = { type: 'NodePort', perMember: true, nodePort: 30000, advertisedHost: '{pod}.example.com' };
    const cluster = readyCluster({
      listeners: [{ ...PLAIN, ...exposed, annotations: { dns: '{pod}.example.com' } }],
      serviceAnnotations: { team: 'shop' },
    });
    assert.equal(
      details(cluster)['client.external-connect'],
      'test-0.example.com:30000,test-1.example.com:30001,test-2.example.com:30002',
    );
    cluster.edit({ replicas: 1 });
    cluster.run();
    assert.deepEqual(
      Object.fromEntries(services(cluster).map(({ metadata }) => [metadata.name, metadata.annotations])),
      {
        'test-peers': { team: 'shop' },
        'test-client': { team: 'shop' },
        'test-0-client': { team: 'shop', dns: 'test-0.example.com' },
      },
    );
    setListeners(cluster, PLAIN);
    cluster.run(5);
    assert.deepEqual(
      [services(cluster).length, details(cluster)['client.external-connect'], cluster.restarted],
      [2, undefined, []],
    );
  });

  test('a manifest gets no certificate for the names of another namespace', () => {
    const domain = 'test-peers.victim.svc.cluster.local';
    for (const spec of [
      { listeners: [{ ...PLAIN, tls: 'Required', advertisedHost: `test-0.${domain}` }] },
      { multiCluster: { domain, peerDomains: [], sessionSecret: { name: 'sessions' } } },
    ]) {
      const cluster = new FakeCluster({ ...spec, tls: { issuerRef: { name: 'shared' } } });
      cluster.run(3);
      assert.match(cluster.condition('Accepted').message, /belongs to another namespace/);
      assert.deepEqual([...cluster.objects.keys()], []);
    }
  });

  test('the NetworkPolicy is deleted when the manifest turns it off', () => {
    const cluster = readyCluster();
    assert.ok(cluster.objects.has('NetworkPolicy/test-members'));
    cluster.edit({ networkPolicy: { enabled: false } });
    cluster.run(1);
    assert.ok(!cluster.objects.has('NetworkPolicy/test-members'));
  });
});
