import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { QuorumKerberos } from '../../../../api/take-over.ts';
import { parseSettings } from '../../../../client/take-over/source-ensemble.ts';
import type { ConfigMap } from '../../../resources/kubernetes.ts';
import { memberSlots } from '../../../resources/names.ts';
import { clusterReferences } from '../../restrictions/references.ts';
import { FakeTakeOver, type Situation } from '../../testing/fake-take-over.ts';
import { SOURCE_PODS } from '../../testing/sources.ts';

const KERBEROS = { keytab: 'quorum/keytab', realm: 'A', kdcs: ['kdc:88', 'other:88'], servicePrincipal: 'zk/_HOST' };
const OLD_HOSTS = SOURCE_PODS.map((pod) => `${pod}.zk-headless`);
const ZOO_CFG = `quorum.auth.enableSasl=true
quorum.auth.learnerRequireSasl=true
java.security.auth.login.config=/jaas.conf
java.security.krb5.conf=/krb5.conf`;

function provideKeys({ cluster }: FakeTakeOver, hosts: readonly string[]): void {
  const principals = hosts.map((host) => `zk/${host}@A`);
  const sourceSecrets = { files: new Set([KERBEROS.keytab]), hasClientLogins: false, principals };
  cluster.overrideObserved((observed) => ({ ...observed, sourceSecrets }));
}

function memberHosts({ cluster }: FakeTakeOver): string[] {
  return memberSlots(cluster.resource, { participant: 3, observer: 0 }).map(({ host }) => host);
}

function withKerberos(situation: Situation, changes: Partial<QuorumKerberos> = {}, zooCfg = ''): FakeTakeOver {
  const world = new FakeTakeOver(situation, 'Trial');
  const takeOver = { ...world.cluster.resource.spec.bootstrap?.takeOver, goal: 'Trial' } as const;
  world.cluster.edit({ bootstrap: { takeOver: { ...takeOver, quorumKerberos: { ...KERBEROS, ...changes } } } });
  world.files = { 'zoo.cfg': `dataDir=/bitnami/zookeeper/data\n${ZOO_CFG}\n${zooCfg}` };
  provideKeys(world, [...OLD_HOSTS, ...memberHosts(world)]);
  return world;
}

function obstacleOf(world: FakeTakeOver): string {
  world.run(5);
  assert.equal(world.stage, undefined);
  const { reason, message } = world.cluster.condition('Ready');
  return `${reason}: ${message}`;
}

function settingsIn(world: FakeTakeOver, podName: string): Record<string, string> {
  const pod = world.pod(podName);
  assert.match(JSON.stringify(pod), /"mountPath":"\/etc\/zabkeeper-source\/quorum"/);
  const name = pod?.spec?.volumes?.find(({ configMap }) => configMap !== undefined)?.configMap?.name;
  return parseSettings(world.list<ConfigMap>('ConfigMap', name)[0]?.data['zoo.cfg'] ?? '');
}

describe('the take-over of a source with Kerberos between its servers does not start', () => {
  it('with its JAAS file instead of quorumKerberos', () => {
    const world = new FakeTakeOver('statefulSet', 'Trial');
    world.cluster.edit({ bootstrap: { takeOver: { statefulSet: 'zk', goal: 'Trial', quorumJaas: 'jaas/conf' } } });
    const sourceSecrets = { files: new Set(['jaas/conf']), hasClientLogins: false, hasKerberosPeers: true };
    world.cluster.overrideObserved((observed) => ({ ...observed, sourceSecrets }));
    assert.match(obstacleOf(world), /^ManifestUnlikeSource.*Replace takeOver.quorumJaas with takeOver.quorumKerberos/);
  });

  it('with another service principal', () => {
    const world = withKerberos('statefulSet', {}, 'quorum.auth.kerberos.servicePrincipal=quorum/all@A');
    assert.match(obstacleOf(world), /^ManifestUnlikeSource.*servicePrincipal to quorum\/all$/);
  });

  it('if it canonicalizes host names', () => {
    const world = withKerberos('statefulSet', {}, 'kerberos.canonicalizeHostNames=true');
    assert.match(obstacleOf(world), /^SourceUnsupported.*Write the canonical names/);
  });

  it('with a principal for logins that has the host of no server', () => {
    const world = withKerberos('servers', { servicePrincipal: 'zk/localhost' });
    assert.match(obstacleOf(world), /would reject the principal zk\/localhost@A.*learnerPrincipal/);
  });

  it('without the key of an old pod', () => {
    const world = withKerberos('statefulSet');
    provideKeys(world, OLD_HOSTS.slice(0, 2));
    assert.match(obstacleOf(world), /^ManifestUnlikeSource.*no key for zk\/zk-2\.zk-headless@A\. Add/);
  });

  it('without the key of a member that would join servers elsewhere', () => {
    const world = withKerberos('servers');
    provideKeys(world, [...OLD_HOSTS.slice(0, 1), ...memberHosts(world).slice(0, 2)]);
    assert.match(obstacleOf(world), /no key for zk\/test-12\.[^,]+@A\. Add/);
  });
});

it('replaced pods log in as themselves, and members as the first old server, once they have keys', () => {
  const world = withKerberos('statefulSet');
  provideKeys(world, OLD_HOSTS);
  world.runUntil(() => world.stage === 'Trial');
  const common = {
    'quorum.auth.serverRequireSasl': 'true',
    'quorum.auth.kerberos.keytab': '/etc/zabkeeper-source/quorum/keytab',
    'quorum.auth.kerberos.servicePrincipal': 'zk/_HOST',
    'quorum.auth.kerberos.kdcs': 'kdc:88,other:88',
    'quorum.auth.kerberos.extraHosts': OLD_HOSTS.join(),
  };
  const learner = 'quorum.auth.kerberos.learnerPrincipal';
  assert.partialDeepStrictEqual(settingsIn(world, 'zk-1'), { ...common, [learner]: 'zk/{hostname}.zk-headless@A' });

  world.setGoal('Complete');
  world.run(5);
  assert.match(world.cluster.status.message ?? '', /no key for zk\/test-10\./);
  assert.equal(world.pod('test-10'), undefined);

  provideKeys(world, [...OLD_HOSTS, ...memberHosts(world)]);
  world.runUntil(() => world.stage === 'Securing');
  assert.partialDeepStrictEqual(settingsIn(world, 'test-12'), { ...common, [learner]: 'zk/zk-0.zk-headless@A' });
});

it('a service principal without _HOST needs no keys for the members', () => {
  const world = withKerberos('servers', { servicePrincipal: 'zk/all', learnerPrincipal: 'zk/_HOST' });
  provideKeys(world, ['all', ...OLD_HOSTS.slice(0, 1)]);
  world.runUntil(() => world.stage === 'Trial');
  assert.equal(settingsIn(world, 'test-11')['quorum.auth.kerberos.servicePrincipal'], 'zk/all');
});

it('the way back needs no keytab', () => {
  const world = withKerberos('statefulSet');
  world.runUntil(() => world.stage === 'Trial');
  provideKeys(world, []);
  world.setGoal('Revert');
  world.runUntil(() => world.stage === 'Reverted');
});

it("an installer's restrictions apply to the keytab and the KDCs", () => {
  const references = clusterReferences(withKerberos('statefulSet').cluster.resource);
  assert.deepEqual(
    references
      .filter(({ field }) => field === 'spec.bootstrap.takeOver')
      .map(({ kind, name, isCredential }) => [kind, name, isCredential]),
    [['secrets', 'quorum', true], ...KERBEROS.kdcs.map((kdc) => ['endpoints', kdc, false])],
  );
});
