import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { TakeOver } from '../../../../api/take-over.ts';
import { parseSourceConfiguration, peerLine, type ServerProbe } from '../../../../client/take-over/source-ensemble.ts';
import type { SourceContainer, SourcePodSpec } from '../../../resources/take-over/source-objects.ts';
import { FakeTakeOver } from '../../testing/fake-take-over.ts';
import { sourceService, sourceSet } from '../../testing/sources.ts';

interface Source {
  readonly container?: Partial<SourceContainer>;
  readonly pod?: Partial<SourcePodSpec>;
  readonly annotations?: Record<string, string>;
  readonly files?: Record<string, string>;
  readonly answers?: (pod: string) => ServerProbe;
  readonly imageUser?: number;
  readonly replicas?: number;
  readonly directories?: TakeOver['directories'];
}

function examine({
  container,
  pod,
  annotations,
  files = {},
  answers = () => ({}),
  imageUser,
  replicas = 3,
  directories,
}: Source): FakeTakeOver {
  const set = sourceSet(container, pod);
  const world = new FakeTakeOver('statefulSet', 'Trial', {
    ...set,
    spec: { ...set.spec, replicas },
    metadata: { ...set.metadata, ...(annotations && { annotations }) },
  });
  Object.assign(world, { files, answers, imageUser });
  world.cluster.edit({ bootstrap: { takeOver: { statefulSet: 'zk', goal: 'Trial', directories } } });
  world.run(5);
  return world;
}

const variable = (name: string, value: string) => ({ env: [{ name, value }] });
const mounts = (...paths: string[]) => ({
  volumeMounts: paths.map((mountPath, index) => ({ name: index === 0 ? 'data' : 'log', mountPath })),
});
const otherEnsemble = parseSourceConfiguration(
  [1, 2, 3].map((id) => `server.${id}=other${id}:1:2:participant`).join('\n'),
);

const withIds =
  (...ids: number[]) =>
  () => ({
    configuration: parseSourceConfiguration(
      ids.map((id, index) => `server.${id}=zk-${index}.zk-headless:1:2:participant`).join('\n'),
    ),
  });

const withClientPart = (part: string) => () => ({
  configuration: parseSourceConfiguration(
    [1, 2, 3].map((id) => `server.${id}=zk-${id - 1}.zk-headless:1:2:participant${part}`).join('\n'),
  ),
});

const javaRevocation = variable('JVMFLAGS', '-Dcom.sun.net.ssl.checkRevocation=true');

const OBSTACLES: Readonly<Record<string, readonly [Source, RegExp]>> = {
  'no consent': [{ annotations: {} }, /^ConsentMissing.*kubectl annotate statefulset zk/],
  'consent for another cluster': [{ annotations: { 'zabkeeper.dev/take-over-by': 'other' } }, /^SourceClaimed/],
  'version 3.4': [{ answers: () => ({ version: '3.4.14', configuration: undefined }) }, /^SourceUnsupported.*3.4.14/],
  'version 3.11': [{ answers: () => ({ version: '3.11.0' }) }, /^SourceUnsupported.*3.11.0/],
  'secure client addresses beside the plain ones': [
    { answers: withClientPart(';0.0.0.0:2181;0.0.0.0:2281') },
    /^SourceUnsupported: zk-0 .*secure client addresses.*secureClientPort in zoo.cfg instead$/,
  ],
  'only secure client addresses': [
    { answers: withClientPart(';;[0:0:0:0:0:0:0:0]:2281') },
    /^SourceUnsupported: zk-0 .*secure client addresses.*secureClientPort in zoo.cfg instead$/,
  ],
  'separate stores for each direction': [
    {
      files: { 'zoo.cfg': 'ssl.server.trustStore.location=/a\nssl.quorum.server.trustStore.location=/b' },
      container: variable('JVMFLAGS', '-Dzookeeper.ssl.quorum.client.keyStore.location=/c'),
    },
    /^SourceUnsupported.*uses ssl.quorum.client.keyStore.location, ssl.quorum.server.trustStore.location, ssl.server.trustStore.location, but/,
  ],
  "version 3.10 and Java's checks for revoked certificates": [
    { container: javaRevocation, answers: () => ({ version: '3.10.0' }) },
    /^SourceUnsupported.*checkRevocation, but the members would accept revoked/,
  ],
  'a standalone server': [{ answers: () => ({ mode: 'standalone' }) }, /fewer than 3 voters/],
  'a server of another ensemble': [
    { answers: (pod) => (pod === 'zk-2' ? { configuration: otherEnsemble } : {}) },
    /^SourceInconsistent.*zk-2/,
  ],
  'two names for one server': [
    { answers: (pod) => ({ serverId: pod === 'zk-0' ? 1 : 3 }) },
    /^SourceInconsistent: zk-1 and zk-2 reach the same server, server.3\./,
  ],
  'ids that differ only above their lowest byte': [
    { answers: () => ({ ...withIds(1, 257, 513)(), serverId: 1 }) },
    /^SourceUnsupported: zk-0 .*server.257/,
  ],
  'two leaders': [{ answers: () => ({ mode: 'leader' }) }, /^SourceInconsistent/],
  'hierarchical quorums': [
    { answers: () => ({ configuration: parseSourceConfiguration('group.1=1:2:3') }) },
    /group.1/,
  ],
  'SASL users that the manifest lacks': [
    { container: variable('ZOO_ENABLE_AUTH', 'yes') },
    /^ManifestUnlikeSource.*usersSecret/,
  ],
  Kerberos: [{ files: { 'zoo.cfg': 'kerberos.removeHostFromPrincipal=true' } }, /^SourceUnsupported.*kerberos/],
  'a plugin for logins': [
    { files: { 'zoo.cfg': 'authProvider.1=com.example.Ldap' } },
    /^SourceUnsupported.*authProvider/,
  ],
  'TLS between the servers': [{ files: { 'zoo.cfg': 'sslQuorum = true' } }, /^SourceUnsupported.*sslQuorum/],
  "TLS in the variables of Confluent's image": [
    {
      container: {
        env: [
          { name: 'ZOOKEEPER_SSL_QUORUM', value: 'true' },
          { name: 'ZOOKEEPER_SECURE_CLIENT_PORT', value: '2182' },
        ],
      },
    },
    /takeOver.quorumTls.*takeOver.clientTls/,
  ],
  "another tick in the variables of Confluent's image": [
    { container: variable('ZOOKEEPER_TICK_TIME', '3000') },
    /spec.tickTimeMs to 3000/,
  ],
  "logins between the servers of Bitnami's chart": [
    { container: variable('ZOO_ENABLE_QUORUM_AUTH', 'yes') },
    /takeOver.quorumJaas/,
  ],
  'checks for revoked certificates': [
    { files: { 'zoo.cfg': 'ssl.crl=true\nssl.ocsp=False\nssl.quorum.ocsp=true' } },
    /^SourceUnsupported.*uses ssl.crl, ssl.quorum.ocsp, but the members would accept revoked/,
  ],
  'JVM flags that the manifest lacks': [
    { container: variable('JVMFLAGS', '-Xmx1g -Djute.maxbuffer=5000000 -Dzookeeper.skipACL=yes') },
    /spec.config.jute.maxbuffer to "5000000", spec.config.skipACL to "yes"/,
  ],
  'JVM flags in another variable': [
    { container: variable('KAFKA_OPTS', '-Djava.security.auth.login.config=/jaas') },
    /usersSecret/,
  ],
  'JVM flags in java.env': [
    { files: { 'java.env': '# -Dzookeeper.skipACL=yes\nJVMFLAGS="-Djute.maxbuffer=5000000"' } },
    /Set spec.config.jute.maxbuffer to "5000000"$/,
  ],
  'more four-letter words': [
    { files: { 'zoo.cfg': '4lw.commands.whitelist=conf,mntr,' } },
    /whitelist to "conf, mntr"/,
  ],
  'more time to synchronize': [{ container: variable('ZOO_INIT_LIMIT', '300') }, /Set spec.initLimitTicks to 300$/],
  'more voters than the manifest': [{ replicas: 6, answers: withIds(1, 2, 3, 4, 5, 6) }, /spec.replicas to 5 or more/],
  'the id 0': [{ answers: withIds(0, 1, 2) }, /^SourceUnsupported.*server.0/],
  'ids that leave none for the members': [{ answers: withIds(1001, 1002, 1003) }, /^SourceUnsupported.*server.1001/],
  'hosts that are not its pods': [
    { answers: () => ({ configuration: otherEnsemble }) },
    /POD.SERVICE.*takeOver.servers/,
  ],
  'the log where the official image puts it': [
    { container: { ...mounts('/data'), ...variable('ZOO_DATA_DIR', '/data') }, imageUser: 0 },
    /does not show its dataDir and dataLogDir/,
  ],
  'a tree that is too large': [{ answers: () => ({ dataBytes: 2 ** 30 }) }, /limits.memory to 8192Mi/],
  'too many znodes, with data of an unknown size': [
    { answers: () => ({ znodes: 2 ** 23, dataBytes: undefined }) },
    /limits.memory to 12800Mi plus 8Mi for each MiB of data/,
  ],
  'the network of its nodes': [
    { pod: { hostNetwork: true, dnsPolicy: 'ClusterFirstWithHostNet' } },
    /^SourceUnsupported: StatefulSet zk uses hostNetwork.*takeOver.servers/,
  ],
  'a subPathExpr whose variables may have other values in a replaced pod': [
    {
      container: {
        env: [
          { name: 'UID', valueFrom: { fieldRef: { fieldPath: 'metadata.uid' } } },
          { name: 'NESTED', value: '$(UID)' },
          { name: 'FIXED', value: 'zk' },
        ],
        volumeMounts: [
          { name: 'data', mountPath: '/bitnami/zookeeper', subPathExpr: '$(FIXED)/$(UID)/$(NESTED)/$(FROM_MAP)' },
        ],
      },
    },
    /^SourceUnsupported: StatefulSet zk uses UID, NESTED, FROM_MAP in a subPathExpr/,
  ],
  'no volumes': [{ container: mounts(), files: { 'zoo.cfg': 'skipACL=yes' } }, /no persistent volumes/],
  'an unknown data directory': [{ container: mounts('/data') }, /does not show its dataDir/],
  'an unknown user': [{ container: mounts('/data'), files: { 'zoo.cfg': 'dataDir=/data' } }, /does not show the user/],
  'a log that ends with the pod': [{ container: variable('ZOO_DATA_LOG_DIR', '/datalog') }, /does not keep both/],
  'other directories than the manifest names': [
    {
      directories: { dataDir: '/bitnami/zookeeper/a', dataLogDir: '/bitnami/zookeeper/a' },
      answers: () => ({ settings: { dataDir: '/bitnami/zookeeper/a/version-2', dataLogDir: '/log/version-2' } }),
    },
    /and dataLogDir \/log. Correct or remove takeOver.directories$/,
  ],
  'no volume where the manifest names a directory': [
    { directories: { dataDir: '/data', dataLogDir: '/data' } },
    /does not keep \/data on volumeClaimTemplates/,
  ],
  'a volume of unknown purpose': [
    { container: mounts('/bitnami/zookeeper', '/log') },
    /may keep its transaction log in \/log/,
  ],
};

describe('a take-over does not start if the source has', () => {
  for (const [what, [source, expected]] of Object.entries(OBSTACLES)) {
    it(what, () => {
      const { cluster, stage } = examine(source);
      const { reason, message } = cluster.condition('Progressing');
      assert.match(`${reason}: ${message}`, expected);
      assert.equal(stage, undefined);
    });
  }
});

it('a take-over of 3.10 starts, and so does one of 3.9 with a flag that only 3.10 reads', () => {
  assert.equal(examine({ answers: () => ({ version: '3.10.0' }) }).stage, 'Replacing');
  assert.equal(examine({ container: javaRevocation, answers: () => ({ version: '3.9.7' }) }).stage, 'Replacing');
});

function assertObstacles({ cluster }: FakeTakeOver, expected: readonly RegExp[]): void {
  const [count, ...obstacles] = cluster.condition('Progressing').message.split(/\. \(\d+\) /);
  assert.equal(count, `${expected.length} obstacles`, obstacles.join('\n'));
  for (const [index, pattern] of expected.entries()) assert.match(obstacles[index] ?? '', pattern);
}

it('all obstacles of a StatefulSet are reported at once, and each of them once', () => {
  const world = examine({
    annotations: {},
    container: { ...mounts('/data'), ...variable('ZOO_4LW_COMMANDS_WHITELIST', 'srvr, stat') },
    answers: () => ({ version: '3.11.0', settings: { secureClientPort: '2281' } }),
  });
  const service = sourceService('zk-headless');
  world.put(service, { spec: { ...service.spec, publishNotReadyAddresses: false } });
  world.run(1);
  assertObstacles(world, [
    /kubectl annotate/,
    /patch service zk-headless .*publishNotReadyAddresses/,
    /secureClientPort/,
    /^zk-0 \(and also zk-1, zk-2\) runs ZooKeeper 3.11.0/,
    /spec.config.4lw.commands.whitelist to "srvr, stat"/,
    /Copy dataDir and dataLogDir .* to takeOver.directories/,
    /runAsUser/,
  ]);
});

it('all obstacles of servers elsewhere are reported at once, also while the leader does not serve', () => {
  const world = new FakeTakeOver('servers', 'Trial');
  world.isStatic = true;
  world.answers = (pod) => (pod === world.leader ? { configuration: undefined } : { settings: { tickTime: '500' } });
  world.cluster.edit({ serverIdOffset: 0 });
  world.run(5);
  assertObstacles(world, [/opens no session/, /serverIdOffset to 10/, /tickTimeMs to 500/, /restart of each server/]);
});

const LAYOUTS: Readonly<Record<string, readonly [Source, readonly unknown[]]>> = {
  "Bitnami's chart": [{}, ['/bitnami/zookeeper/data', '/bitnami/zookeeper/data', 1001]],
  "Bitnami's chart with dataLogDir": [
    { container: { ...mounts('/bitnami/zookeeper', '/log'), ...variable('ZOO_DATA_LOG_DIR', '/log') } },
    ['/bitnami/zookeeper/data', '/log', 1001],
  ],
  'the pravega operator': [
    { container: mounts('/data'), files: { 'zoo.cfg': 'dataDir=/data\n' }, imageUser: 0 },
    ['/data', '/data', 0],
  ],
  'a server without conf whose directories the manifest names': [
    { container: mounts('/data', '/log'), imageUser: 0, directories: { dataDir: '/data/', dataLogDir: '/log' } },
    ['/data', '/log', 0],
  ],
  'a server that answers conf': [
    {
      container: { ...mounts('/a', '/b'), securityContext: { runAsUser: 1000 } },
      answers: () => ({
        settings: { dataDir: '/a/version-2', dataLogDir: '/b/log/version-2', secureClientPort: '-1' },
      }),
    },
    ['/a', '/b/log', 1000],
  ],
};

describe('directories and user are detected for', () => {
  for (const [what, [source, expected]] of Object.entries(LAYOUTS)) {
    it(what, () => {
      const layout = examine(source).cluster.status.takeOver?.statefulSet;
      assert.deepEqual([layout?.dataDir, layout?.dataLogDir, layout?.runAsUser], expected);
    });
  }
});

it('an observer attaches although the source has features for clients that a take-over lacks', () => {
  for (const [key, stage] of [
    ['secureClientPort', 'Attached'],
    ['sslQuorum', undefined],
  ] as const) {
    const world = new FakeTakeOver('servers', 'Attach');
    world.answers = () => ({ settings: { [key]: 'true' } });
    world.run(15);
    assert.equal(world.stage, stage);
  }
});

it('servers that list themselves as 0.0.0.0 are replaced or observed, but not reconfigured', () => {
  for (const [situation, goal, reason] of [
    ['statefulSet', 'Trial', 'OnTrial'],
    ['servers', 'Attach', 'Attached'],
    ['servers', 'Trial', 'SourceUnsupported'],
  ] as const) {
    const world = new FakeTakeOver(situation, goal);
    const lines = world.configuration.servers.map(peerLine).join('\n');
    world.answers = (pod) => ({
      configuration: parseSourceConfiguration(lines.replace(`${pod}.zk-headless`, '0.0.0.0')),
    });
    world.run(40);
    assert.equal(world.cluster.condition('Ready').reason, reason);
    assert.doesNotMatch(JSON.stringify(world.cluster.status.takeOver ?? {}), /0\.0\.0\.0/);
  }
});
