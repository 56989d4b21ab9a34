import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Listener } from '../../../../api/listeners.ts';
import type { TakeOver } from '../../../../api/take-over.ts';
import { parseSettings } from '../../../../client/take-over/source-ensemble.ts';
import type { ConfigMap, Pod } from '../../../resources/kubernetes.ts';
import { replaceAnnotation } from '../../../resources/names.ts';
import type { SourceContainer, SourceService } from '../../../resources/take-over/source-objects.ts';
import { clusterReferences } from '../../restrictions/references.ts';
import { readyCluster, type FakeCluster } from '../../testing/fake-cluster.ts';
import { FakeTakeOver, type Situation } from '../../testing/fake-take-over.ts';
import { SOURCE_PODS, sourceService, sourceSet } from '../../testing/sources.ts';

const STORES = { keyStore: 'nodes/{pod}.crt', privateKey: 'nodes/{pod}.key', trustStore: 'ca/ca.crt' };
const CREDENTIALS = { quorumTls: STORES, clientTls: STORES, quorumJaas: 'jaas/jaas.conf' };
const PLAIN: Listener = {
  name: 'client',
  port: 2181,
  tls: 'Disabled',
  authentication: [],
  type: 'ClusterIP',
  perMember: false,
};
const MUTUAL: Listener = { ...PLAIN, tls: 'Required', authentication: ['x509'] };
const MEMBERS = ['test-10', 'test-11', 'test-12'];

const STRIMZI: Partial<SourceContainer> = {
  env: [{ name: 'ZOOKEEPER_CONFIGURATION', value: 'tickTime=2000\ninitLimit=5\n' }],
  ports: [{ name: 'tcp-clients', containerPort: 2181 }],
  volumeMounts: [
    { name: 'data', mountPath: '/var/lib/zookeeper' },
    { name: 'zookeeper-nodes', mountPath: '/opt/kafka/zookeeper-node-certs/' },
  ],
};

function provideSecrets(cluster: FakeCluster, pods: readonly string[], hasClientLogins = false): void {
  const files = new Set([
    'ca/ca.crt',
    'jaas/jaas.conf',
    ...pods.flatMap((pod) => [`nodes/${pod}.crt`, `nodes/${pod}.key`]),
  ]);
  cluster.overrideObserved((observed) => ({ ...observed, sourceSecrets: { files, hasClientLogins } }));
}

function secured(
  situation: Situation,
  credentials: Partial<TakeOver> = CREDENTIALS,
  container = STRIMZI,
): FakeTakeOver {
  const world = new FakeTakeOver(situation, 'Trial', sourceSet(container));
  const service = sourceService('zk');
  world.put(service, { spec: { ...service.spec, ports: [{ port: 2181, targetPort: 2181 }] } });
  const takeOver = { ...world.cluster.resource.spec.bootstrap?.takeOver, goal: 'Trial', ...credentials } as const;
  world.cluster.edit({ bootstrap: { takeOver }, listeners: [MUTUAL], config: { skipACL: 'yes' } });
  provideSecrets(world.cluster, situation === 'servers' ? MEMBERS : SOURCE_PODS);
  return world;
}

function obstacleOf(world: FakeTakeOver): string {
  world.run(5);
  assert.equal(world.stage, undefined);
  return world.cluster.status.message ?? '';
}

/** The zoo.cfg of a pod. Each file of the source in it must be mounted. */
function settingsOf(pod: Pod | undefined, configMaps: readonly ConfigMap[]): Record<string, string> {
  const name = pod?.spec?.volumes?.find(({ configMap }) => configMap !== undefined)?.configMap?.name;
  const zooCfg = configMaps.find(({ metadata }) => metadata.name === name)?.data['zoo.cfg'] ?? '';
  for (const [, directory] of zooCfg.matchAll(/=(\/etc\/zabkeeper-(?:source\/[^/]+|tls))/g)) {
    assert.ok(JSON.stringify(pod?.spec).includes(`"mountPath":"${directory}"`), `${directory} is mounted`);
  }
  return parseSettings(zooCfg);
}

const settingsIn = (world: FakeTakeOver, pod: string): Record<string, string> =>
  settingsOf(world.pod(pod), world.list<ConfigMap>('ConfigMap'));

describe('the take-over of a secured source does not start', () => {
  it("without the credentials and settings of Strimzi's image", () => {
    const world = secured('statefulSet', {});
    world.cluster.edit({ listeners: [PLAIN], config: {} });
    assert.match(obstacleOf(world), /sslQuorum.*quorumTls.*secureClientPort.*clientTls.*skipACL/);
  });

  it('while the Secret lacks the key of one pod', () => {
    const world = secured('statefulSet');
    provideSecrets(world.cluster, ['zk-0', 'zk-1']);
    assert.match(obstacleOf(world), /Secret nodes .* no key zk-2\.crt/);
  });

  it('without a listener for its clients', () => {
    const world = secured('statefulSet');
    world.cluster.edit({ listeners: [PLAIN] });
    assert.match(obstacleOf(world), /tls of a listener on port 2181 to Required/);
  });

  it('with a listener that admits clients which the source rejects', () => {
    const world = secured('statefulSet');
    world.answers = () => ({ requiresCertificate: true });
    world.cluster.edit({ listeners: [MUTUAL, { ...PLAIN, name: 'open', port: 2281 }] });
    assert.match(
      obstacleOf(world),
      /Set authentication of the listener open to \[x509\] \(or restrict that listener with allowFrom\)$/,
    );
  });

  it('with a listener that admits clients without the login that the source requires', () => {
    const world = secured('statefulSet');
    world.answers = () => ({ requiresLogin: true });
    world.cluster.edit({ listeners: [MUTUAL, { ...PLAIN, name: 'open', port: 2281 }] });
    assert.match(
      obstacleOf(world),
      /Set authentication of the listener open to \[sasl\] \(or restrict that listener with allowFrom\)$/,
    );
  });

  it('with a listener for all peers, if the source requires both a certificate and a login', () => {
    const world = secured('statefulSet');
    world.answers = () => ({ requiresLogin: true, requiresCertificate: true });
    assert.match(obstacleOf(world), /Set allowFrom of the listener client/);
  });

  it('with a listener that rejects the plaintext clients of a unified port', () => {
    const world = secured('statefulSet');
    world.answers = () => ({ hasUnifiedPort: true });
    assert.match(obstacleOf(world), /Set tls of the listener on port 2181 to Optional$/);
  });

  it('until the manifest says whether to verify names that the source does not', () => {
    for (const hostnameVerification of [false, true]) {
      const world = secured('statefulSet');
      world.files = { 'zoo.cfg': 'ssl.quorum.hostnameVerification=false' };
      assert.match(obstacleOf(world), /Set takeOver.quorumTls.hostnameVerification to false/);
      const quorumTls = { ...STORES, hostnameVerification };
      world.cluster.edit({ bootstrap: { takeOver: { ...CREDENTIALS, statefulSet: 'zk', goal: 'Trial', quorumTls } } });
      world.runUntil(() => world.stage === 'Trial');
    }
  });

  it('with a JAAS file for servers that do not log in', () => {
    const world = secured('statefulSet');
    world.files = { 'zoo.cfg': 'quorum.auth.enableSasl=true' };
    assert.match(obstacleOf(world), /Remove takeOver.quorumJaas$/);
    world.cluster.edit({
      bootstrap: { takeOver: { statefulSet: 'zk', goal: 'Trial', quorumTls: STORES, clientTls: STORES } },
    });
    world.runUntil(() => world.stage === 'Trial');
  });

  it("without the users of Bitnami's chart, if the JAAS file has only the sections for the servers", () => {
    const env = ['ZOO_ENABLE_AUTH', 'ZOO_ENABLE_QUORUM_AUTH'].map((name) => ({ name, value: 'yes' }));
    assert.match(obstacleOf(secured('statefulSet', { quorumJaas: 'jaas/jaas.conf' }, { env })), /usersSecret/);
  });

  it('without a listener for its secure port, whatever the order and the names of its ports', () => {
    const ports = [
      { name: 'secure-client', containerPort: 2182 },
      { name: 'client', containerPort: 2181 },
    ];
    const env = [{ name: 'ZOO_CFG_EXTRA', value: 'secureClientPort=2182' }];
    assert.match(obstacleOf(secured('statefulSet', { clientTls: STORES }, { env, ports })), /listener on port 2182/);
  });

  it('without the users of its JAAS file', () => {
    const world = secured('statefulSet');
    provideSecrets(world.cluster, SOURCE_PODS, true);
    assert.match(obstacleOf(world), /usersSecret/);
  });
});

it("an installer's restrictions apply to the Secrets of a source", () => {
  const references = clusterReferences(secured('statefulSet').cluster.resource);
  assert.deepEqual(
    references.filter(({ isCredential }) => isCredential).map(({ name }) => name),
    ['nodes', 'ca', 'jaas'],
  );
});

it('replaced pods keep their certificates, and new members need none of their own from the source', () => {
  const world = secured('statefulSet');
  world.runUntil(() => world.stage === 'Trial');
  assert.ok(world.cluster.tls.secret('test-tls'), 'the CA of the members exists before the pods mount it');
  assert.partialDeepStrictEqual(settingsIn(world, 'zk-1'), {
    dataDir: '/var/lib/zookeeper/data',
    sslQuorum: 'true',
    'ssl.quorum.keyStore.location': '/etc/zabkeeper-source/nodes/{hostname}.crt',
    'ssl.quorum.trustStore.extraLocation': '/etc/zabkeeper-tls/ca.crt',
    'quorum.auth.serverRequireSasl': 'true',
    'listener.client.clientAuth': 'need',
  });
  world.setGoal('Complete');
  world.runUntil(() => world.stage === 'Securing');
  assert.partialDeepStrictEqual(settingsIn(world, 'test-12'), {
    sslQuorum: 'true',
    'ssl.quorum.keyStore.location': '/etc/zabkeeper-tls/{hostname}.crt',
    'ssl.quorum.trustStore.location': '/etc/zabkeeper-source/ca/ca.crt',
    'ssl.keyStore.location': '/etc/zabkeeper-source/nodes/zk-0.crt',
  });
});

it('members present certificates of the source to servers elsewhere', () => {
  const world = secured('servers');
  world.runUntil(() => world.stage === 'Trial');
  const location = settingsIn(world, 'test-11')['ssl.quorum.keyStore.location'];
  assert.equal(location, '/etc/zabkeeper-source/nodes/{hostname}.crt');
});

it('a Service keeps both client ports of a source that has plaintext and TLS', () => {
  const ports = Object.entries({ 'client-tls': 3181, client: 2181 }).map(([name, containerPort]) => ({
    name,
    containerPort,
  }));
  const env = [{ name: 'ZOO_TLS_CLIENT_ENABLE', value: 'true' }];
  const world = secured('statefulSet', { clientTls: STORES, goal: 'Complete' }, { env, ports });
  const service = sourceService('zk');
  const servicePorts = ports.map(({ name, containerPort }) => ({ port: containerPort, targetPort: name }));
  world.put(service, { spec: { ...service.spec, ports: servicePorts } });
  assert.match(obstacleOf(world), /listener on port 3181/);

  world.cluster.edit({ listeners: [PLAIN, { ...MUTUAL, name: 'tls', port: 3181 }] });
  world.runUntil(() => world.stage === 'Moving');
  assert.partialDeepStrictEqual(settingsIn(world, 'zk-0'), { clientPort: '2181', 'listener.tls.port': '3181' });
  world.runUntil(() => world.stage === 'Securing');
  const [redirected] = world.list<SourceService>('Service', 'zk');
  assert.deepEqual(
    redirected?.spec.ports?.map(({ targetPort }) => targetPort),
    [3181, 2181],
  );
});

for (const situation of ['statefulSet', 'servers'] as const) {
  it(`after ${situation}, members leave the credentials of the source and stay connected by TLS`, () => {
    const world = secured(situation);
    world.runUntil(() => world.stage === 'Trial');
    const { spec, status } = world.cluster.resource;
    assert.ok(status?.takeOver);

    const cluster = readyCluster({ serverIdOffset: 10, tls: { enabled: false } });
    provideSecrets(cluster, [...SOURCE_PODS, ...MEMBERS]);
    cluster.edit({ bootstrap: spec.bootstrap, listeners: spec.listeners });
    const takeOver = { ...status.takeOver, id: cluster.resource.metadata.uid ?? '', stage: 'Securing' } as const;
    const record = (): void =>
      void (cluster.resource = { ...cluster.resource, status: { ...cluster.status, takeOver } });
    const running = (): Record<string, string>[] => {
      const configMaps = [...cluster.objects.values()].filter((one): one is ConfigMap => one.kind === 'ConfigMap');
      return [...cluster.pods.values()].map((pod) => settingsOf(pod, configMaps));
    };
    // The members as they are when the old servers have stopped.
    for (let second = 0; second < 40; second++) {
      record();
      cluster.run(1);
    }
    record();
    cluster.edit({ tls: spec.tls });
    for (let second = 0; second < 120; second++) {
      cluster.run(1);
      for (const from of running()) for (const to of running()) assertConnects(from, to);
    }

    assert.equal(cluster.status.takeOver?.stage, 'Completed');
    assert.equal(cluster.condition('Ready').status, 'True', cluster.status.message ?? '');
    for (const settings of running()) {
      assert.doesNotMatch(JSON.stringify(settings), /quorum\.auth|"ssl\.quorum\.[\w.]+":"\/etc\/zabkeeper-source/);
      assert.match(settings['ssl.keyStore.location'] ?? '', /zabkeeper-source/);
      assert.equal(settings['listener.operator.stores'], 'quorum');
    }

    cluster.edit({ bootstrap: undefined, listeners: [{ ...PLAIN, tls: 'Required' }] });
    cluster.run(40);
    assert.equal(cluster.condition('Ready').status, 'True', cluster.status.message ?? '');
    assert.doesNotMatch(JSON.stringify([...cluster.pods.values(), running()]), /zabkeeper-source/);
  });
}

function assertConnects(from: Record<string, string>, to: Record<string, string>): void {
  assert.deepEqual([from['sslQuorum'], to['portUnification']], ['true', 'false']);
  const issuerOf = (path = ''): string | undefined => path.split('/')[2];
  const trusted = ['location', 'extraLocation'].map((key) => issuerOf(to[`ssl.quorum.trustStore.${key}`]));
  assert.ok(trusted.includes(issuerOf(from['ssl.quorum.keyStore.location'])), 'the certificate is trusted');
  const logsIn = from['quorum.auth.learnerRequireSasl'] === 'true';
  assert.ok(logsIn ? to['quorum.auth.enableSasl'] === 'true' : to['quorum.auth.serverRequireSasl'] !== 'true');
}

it('a member is replaced only once the Secret of clientTls has the files of its stand-in', () => {
  const cluster = readyCluster({ serverIdOffset: 10, listeners: [{ ...PLAIN, tls: 'Required' }] });
  const filesOf = (pod: string) => [`nodes/${pod}.crt`, `nodes/${pod}.key`];
  const files = new Set(['ca/ca.crt', ...MEMBERS.flatMap(filesOf)]);
  cluster.overrideObserved((observed) => ({ ...observed, sourceSecrets: { files, hasClientLogins: false } }));
  const { status, metadata } = cluster.resource;
  const source = { startedAt: cluster.now, zxid: '0x1', reconfigEnabled: false, attachOnly: false, servers: [] };
  const takeOver = { ...source, id: metadata.uid ?? '', stage: 'Completed' as const, replicas: 3 };
  cluster.resource = { ...cluster.resource, status: { ...status, takeOver } };
  cluster.edit({ bootstrap: { takeOver: { goal: 'Complete', servers: ['old:2181'], clientTls: STORES } } });
  cluster.run();
  cluster.annotate(replaceAnnotation('test-11'), cluster.claims.get('data-test-11')?.metadata.uid ?? '');
  cluster.run();
  assert.deepEqual([...cluster.pods.keys()].toSorted(), MEMBERS);
  assert.match(cluster.status.message ?? '', /^test-11 .* its stand-in could not start\. .* no key test-13\.crt/);
  for (const file of filesOf('test-13')) files.add(file);
  cluster.run(3);
  assert.ok(cluster.pods.has('test-13'));
});
