import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseSourceConfiguration, type ServerProbe } from '../../../common/source-ensemble.ts';
import type { SourceContainer } from '../../resources/take-over/source-objects.ts';
import { FakeTakeOver } from './testing/fake-take-over.ts';
import { sourceSet } from './testing/sources.ts';

interface Source {
  readonly container?: Partial<SourceContainer>;
  readonly annotations?: Record<string, string>;
  readonly files?: Record<string, string>;
  readonly answers?: (pod: string) => ServerProbe;
  readonly imageUser?: number;
}

function examine({ container, annotations, files = {}, answers = () => ({}), imageUser }: Source): FakeTakeOver {
  const set = sourceSet(container);
  const world = new FakeTakeOver('statefulSet', 'Trial', {
    ...set,
    metadata: { ...set.metadata, ...(annotations && { annotations }) },
  });
  Object.assign(world, { files, answers, imageUser });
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

const OBSTACLES: Readonly<Record<string, readonly [Source, RegExp]>> = {
  'no consent': [{ annotations: {} }, /^ConsentMissing.*kubectl annotate statefulset zk/],
  'consent for another cluster': [{ annotations: { 'zabkeeper.dev/take-over-by': 'other' } }, /^SourceClaimed/],
  'version 3.4': [{ answers: () => ({ version: '3.4.14', configuration: undefined }) }, /^SourceUnsupported.*3.4.14/],
  'version 3.10': [{ answers: () => ({ version: '3.10.0' }) }, /^SourceUnsupported.*3.10.0/],
  'a standalone server': [{ answers: () => ({ mode: 'standalone' }) }, /fewer than 3 voters/],
  'a server of another ensemble': [
    { answers: (pod) => (pod === 'zk-2' ? { configuration: otherEnsemble } : {}) },
    /^SourceInconsistent.*zk-2/,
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
  'JVM flags that the manifest lacks': [
    { container: variable('JVMFLAGS', '-Xmx1g -Djute.maxbuffer=5000000 -Dzookeeper.skipACL=yes') },
    /spec.config.jute.maxbuffer to "5000000", spec.config.skipACL to "yes"/,
  ],
  'a tree that is too large': [{ answers: () => ({ dataBytes: 2 ** 30 }) }, /limits.memory to 8192Mi/],
  'an unknown data directory': [{ container: mounts('/data') }, /does not show its dataDir/],
  'an unknown user': [{ container: mounts('/data'), files: { 'zoo.cfg': 'dataDir=/data' } }, /does not show the user/],
  'a log that ends with the pod': [{ container: variable('ZOO_DATA_LOG_DIR', '/datalog') }, /does not keep both/],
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
