import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { parseCoordinationCluster } from '../../api/coordination-cluster.ts';
import { TLS_MODES } from '../../api/tls.ts';
import { digestIdentity } from '../../common/digest-hashes.ts';
import { parseStopDelayMs } from '../../server/config/stop-delay.ts';
import { parseZooCfg } from '../../server/config/zoo-cfg.ts';
import { mayBootstrap, withRestore } from './backup/restore.ts';
import { configMap } from './config-map.ts';
import { disruptionBudget } from './disruption-budget.ts';
import type { Ensemble } from './ensemble.ts';
import { canonicalJson, fingerprint } from './fingerprint.ts';
import { bootstrappedConfigMap } from './bootstrapped.ts';
import type { EnvVar, StatefulSet } from './kubernetes.ts';
import {
  allMemberSlots,
  CLIENT_TRAFFIC_LABEL,
  configMapName,
  memberSlots,
  ordinalOfClaim,
  statefulSetName,
  TEMPLATE_HASH_ANNOTATION,
} from './names.ts';
import { operatorSecret } from './operator-secret.ts';
import { podTemplate, templateFingerprint } from './pod-template.ts';
import { clientService, peerService } from './services.ts';
import { statefulSet } from './stateful-set.ts';
import { zooCfg } from './zoo-cfg.ts';

function ensemble(spec: object = {}, voters = 3): Ensemble {
  const cluster = parseCoordinationCluster({
    apiVersion: 'zabkeeper.dev/v1alpha1',
    kind: 'CoordinationCluster',
    metadata: { name: 'books', namespace: 'library', uid: 'uid-1' },
    spec,
  });
  const sizes = { participant: voters, observer: cluster.spec.observers.replicas };
  return {
    cluster,
    sizes,
    image: cluster.spec.image ?? 'zabkeeper:test',
    tlsMode: 'Off',
    superDigest: digestIdentity('super:secret', 'SHA-1'),
  };
}

describe('zoo.cfg', () => {
  test('is the same for all members and lists each by its DNS name', () => {
    assert.equal(
      zooCfg(ensemble({ config: { snapCount: 1000, 'autopurge.snapRetainCount': '5' } })),
      [
        '4lw.commands.whitelist=ruok, srvr, mntr',
        // echo -n super:secret | openssl dgst -binary -sha1 | openssl base64
        'DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=',
        'admin.serverPort=8080',
        'autopurge.purgeInterval=1',
        'autopurge.snapRetainCount=5',
        'clientPort=2181',
        'clientPortFromServerLine=false',
        'dataDir=/data',
        'db.autocreate=false',
        'initLimit=10',
        'listener.client.port=2181',
        'listener.local.address=127.0.0.1',
        'listener.local.port=2180',
        'listener.operator.port=2182',
        'listener.operator.requireAuth=super',
        'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
        'metricsProvider.httpPort=7000',
        'quorumListenOnAllIPs=true',
        'reconfigEnabled=true',
        'sessionPassword.secretFile=/etc/zabkeeper-session/secret',
        'snapCount=1000',
        'standaloneEnabled=false',
        'syncLimit=5',
        'tickTime=2000',
        'server.1=books-0.books-peers.library.svc.cluster.local:2888:3888:participant;2181',
        'server.2=books-1.books-peers.library.svc.cluster.local:2888:3888:participant;2181',
        'server.3=books-2.books-peers.library.svc.cluster.local:2888:3888:participant;2181',
        '',
      ].join('\n'),
    );
  });

  for (const tlsMode of TLS_MODES) {
    test(`in TLS mode ${tlsMode} is valid for the server, without warnings`, () => {
      assert.deepEqual(parseZooCfg(zooCfg({ ...ensemble(), tlsMode }), 'zoo.cfg', () => '').warnings, []);
    });
  }

  for (const voters of [1, 3, 9]) {
    test(`for ${voters} voters is valid for the server, without warnings`, () => {
      const { config, warnings } = parseZooCfg(zooCfg(ensemble({}, voters)), 'zoo.cfg', () => '');
      assert.deepEqual(warnings, []);
      assert.equal(config.standalone, false);
      assert.equal(config.mayVoteWithoutData, false);
      assert.equal(config.ensemble.servers.length, voters);
    });
  }
});

describe('members', () => {
  test('have the server id that follows from their host name', () => {
    const slots = memberSlots(ensemble({ serverIdOffset: 10 }).cluster, { participant: 2, observer: 0 });
    assert.deepEqual(
      slots.map(({ podName, claimName, serverId }) => [podName, claimName, serverId]),
      [
        ['books-10', 'data-books-10', 11],
        ['books-11', 'data-books-11', 12],
      ],
    );
    assert.deepEqual(
      statefulSet(ensemble({ serverIdOffset: 10 }), 'participant', { initialize: false }).spec.ordinals,
      {
        start: 10,
      },
    );
  });

  test('that are observers have ids that do not depend on the number of voters', () => {
    const { cluster } = ensemble({ serverIdOffset: 10 });
    assert.deepEqual(
      memberSlots(cluster, { participant: 1, observer: 2 }).map(({ podName, serverId, role }) => [
        podName,
        serverId,
        role,
      ]),
      [
        ['books-10', 11, 'participant'],
        ['books-observer-19', 20, 'observer'],
        ['books-observer-20', 21, 'observer'],
      ],
    );
  });

  test('do not include the volume claims of other clusters', () => {
    const { cluster } = ensemble();
    assert.equal(ordinalOfClaim(cluster, 'data-books-12'), 12);
    for (const name of ['data-books-old-1', 'data-book-1', 'data-books-', 'books-1', 'data-books-1a']) {
      assert.equal(ordinalOfClaim(cluster, name), undefined, name);
    }
  });
});

describe('pods', () => {
  test('have the same template hash during and after the bootstrap', () => {
    const during = podTemplate(ensemble(), 'participant', true);
    const after = podTemplate(ensemble(), 'participant', false);
    assert.deepEqual(during.spec.containers[0]?.args, [
      'server',
      '--my-id-from-hostname',
      '--initialize',
      '/etc/zabkeeper/zoo.cfg',
    ]);
    assert.deepEqual(after.spec.containers[0]?.args, ['server', '--my-id-from-hostname', '/etc/zabkeeper/zoo.cfg']);
    assert.equal(
      during.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION],
      after.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION],
    );
    assert.equal(
      during.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION],
      templateFingerprint(ensemble(), 'participant'),
    );
  });

  const stopDelay = { name: 'ZABKEEPER_STOP_DELAY_MS', value: '3000' };
  const bootstrapped: EnvVar = {
    name: 'ZABKEEPER_BOOTSTRAPPED',
    valueFrom: { configMapKeyRef: { name: 'books-bootstrapped', key: 'uid-1', optional: true } },
  };

  test('of the bootstrap read from a ConfigMap when it is completed, and all pods keep serving for 3 s after SIGTERM', () => {
    const environment = (initialize: boolean) => {
      const [server] = podTemplate(ensemble(), 'participant', initialize).spec.containers;
      return server?.env.filter(({ name }) => name.startsWith('ZABKEEPER_'));
    };
    const rejectLinks = { name: 'ZABKEEPER_REJECT_LINKS', value: 'true' };
    const namespace = { name: 'ZABKEEPER_NAMESPACE', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } };
    assert.deepEqual(environment(true), [
      namespace,
      rejectLinks,
      stopDelay,
      bootstrapped,
      { ...bootstrapped, name: 'ZABKEEPER_FORMED' },
    ]);
    assert.deepEqual(environment(false), [namespace, rejectLinks, stopDelay]);
    assert.equal(parseStopDelayMs(stopDelay.value), 3000);
    const { metadata, data, immutable } = bootstrappedConfigMap(ensemble().cluster);
    assert.deepEqual([metadata.name, data, immutable], ['books-bootstrapped', { 'uid-1': 'true' }, false]);
  });

  test('that a backup tool has copied from another namespace are outdated', () => {
    const original = ensemble();
    const cluster = { ...original.cluster, metadata: { ...original.cluster.metadata, namespace: 'staging' } };
    assert.notEqual(
      templateFingerprint({ ...original, cluster }, 'participant'),
      templateFingerprint(original, 'participant'),
    );
  });

  test('of a restore read it in both containers, and keep their template hash afterwards', () => {
    const source = { s3: { bucket: 'backups', key: 'today.gz', credentialsSecretRef: { name: 'keys' } } };
    const after = statefulSet(ensemble(), 'participant', { initialize: false });
    const during = withRestore(after, source, ensemble());
    const readsBootstrapped = ({ spec: { template } }: StatefulSet) =>
      [...(template.spec.initContainers ?? []), ...template.spec.containers].map(({ env }) =>
        env.some((variable) => canonicalJson(variable) === canonicalJson(bootstrapped)),
      );
    assert.deepEqual([readsBootstrapped(during), readsBootstrapped(after)], [[true, true], [false]]);
    assert.deepEqual(
      [during, after].map(({ spec }) => mayBootstrap(spec.template)),
      [true, false],
    );
    assert.deepEqual(during.spec.template.metadata, after.spec.template.metadata);
  });

  test('keep their template hash when members are added or removed', () => {
    for (const role of ['participant', 'observer'] as const) {
      const [three, five] = [ensemble({}, 3), ensemble({ observers: { replicas: 2 } }, 5)];
      assert.equal(templateFingerprint(three, role), templateFingerprint(five, role));
      assert.notEqual(
        podTemplate(three, role, false).spec.volumes[0]?.configMap?.name,
        podTemplate(five, role, false).spec.volumes[0]?.configMap?.name,
      );
    }
  });

  test('get another template hash after every change that requires a restart', () => {
    const changes = [
      {},
      { image: 'zabkeeper:other' },
      { config: { snapCount: 7 } },
      { tickTimeMs: 1000 },
      { resources: { requests: { cpu: '1' } } },
      { podLabels: { team: 'a' } },
      { scheduling: { nodeSelector: { disk: 'ssd' } } },
    ];
    const fingerprints = changes.map((spec) => templateFingerprint(ensemble(spec), 'participant'));
    assert.equal(new Set(fingerprints).size, changes.length);
    assert.equal(
      templateFingerprint(ensemble({ paused: true, storage: { size: '5Gi' } }), 'participant'),
      fingerprints[0],
    );
  });

  test('run without privileges', () => {
    const { spec } = podTemplate(ensemble(), 'participant', false);
    assert.equal(spec.automountServiceAccountToken, false);
    assert.deepEqual(spec.securityContext, {
      runAsNonRoot: true,
      runAsUser: 65532,
      runAsGroup: 65532,
      fsGroup: 65532,
      fsGroupChangePolicy: 'OnRootMismatch',
      seccompProfile: { type: 'RuntimeDefault' },
    });
    assert.deepEqual(spec.containers[0]?.securityContext, {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    });
  });

  test('use the scheduling of the spec instead of the default', () => {
    const constraints = [{ maxSkew: 2, topologyKey: 'rack', whenUnsatisfiable: 'DoNotSchedule' as const }];
    const { spec } = podTemplate(
      ensemble({ scheduling: { affinity: {}, topologySpreadConstraints: constraints } }),
      'participant',
      false,
    );
    assert.deepEqual(spec.affinity, {});
    assert.deepEqual(spec.topologySpreadConstraints, constraints);
  });

  test('keep the labels of their selector if the spec has the same keys', () => {
    const labels = podTemplate(
      ensemble({ podLabels: { 'app.kubernetes.io/name': 'other', team: 'a' } }),
      'participant',
      false,
    ).metadata.labels;
    assert.equal(labels?.['app.kubernetes.io/name'], 'zabkeeper');
    assert.equal(labels['team'], 'a');
  });
});

test('only the client Service selects by the label for client traffic', () => {
  const input = ensemble();
  const { spec } = statefulSet(input, 'participant', { initialize: false });
  assert.equal(spec.template.metadata.labels?.[CLIENT_TRAFFIC_LABEL], 'true');
  assert.equal(clientService(input.cluster, true).spec.selector[CLIENT_TRAFFIC_LABEL], 'true');
  const others = [
    spec.selector.matchLabels,
    peerService(input.cluster).spec.selector,
    disruptionBudget(input.cluster, 3).spec.selector.matchLabels,
    clientService(input.cluster, false).spec.selector,
  ];
  for (const selector of others) assert.ok(!(CLIENT_TRAFFIC_LABEL in selector));
});

test('every object has the cluster as its owner and names its manager', () => {
  const input = ensemble();
  const objects = [
    peerService(input.cluster),
    clientService(input.cluster, true),
    configMap(input),
    bootstrappedConfigMap(input.cluster),
    disruptionBudget(input.cluster, 3),
    operatorSecret(input.cluster, { password: 'secret', sessionSecret: 'another secret' }),
    statefulSet(input, 'participant', { initialize: false }),
  ];
  assert.deepEqual(
    objects.map(({ kind, metadata }) => `${kind} ${metadata.namespace}/${metadata.name}`),
    [
      'Service library/books-peers',
      'Service library/books-client',
      `ConfigMap library/books-config-${fingerprint(zooCfg(input))}`,
      'ConfigMap library/books-bootstrapped',
      'PodDisruptionBudget library/books',
      'Secret library/books-operator',
      'StatefulSet library/books',
    ],
  );
  for (const { metadata } of objects) {
    assert.equal(metadata.ownerReferences?.[0]?.uid, 'uid-1');
    assert.equal(metadata.labels?.['app.kubernetes.io/managed-by'], 'zabkeeper-operator');
  }
});

test('equal values have equal fingerprints, regardless of the order of keys', async () => {
  assert.equal(fingerprint({ a: 1, b: { c: [1, 2] } }), fingerprint({ b: { c: [1, 2] }, a: 1, d: undefined }));
  await fc.assert(
    fc.property(fc.jsonValue(), fc.jsonValue(), (a, b) => {
      assert.match(fingerprint(a), /^[0-9a-f]{16}$/);
      assert.equal(fingerprint(a) === fingerprint(b), canonicalJson(a) === canonicalJson(b));
    }),
  );
});

/** The objects that the operator creates for a cluster under fixed names, as `Kind name`. */
function derivedNames(name: string): string[] {
  const cluster = parseCoordinationCluster({ apiVersion: '', kind: '', metadata: { name, uid: `uid of ${name}` } });
  const objects = [
    peerService(cluster),
    clientService(cluster, true),
    bootstrappedConfigMap(cluster),
    disruptionBudget(cluster, 3),
    operatorSecret(cluster, { password: 'secret', sessionSecret: 'another secret' }),
  ].map(({ kind, metadata }) => `${kind} ${metadata.name}`);
  const sets = (['participant', 'observer'] as const).map((role) => `StatefulSet ${statefulSetName(cluster, role)}`);
  const members = allMemberSlots(cluster).flatMap(({ podName, claimName }) => [`Pod ${podName}`, `Claim ${claimName}`]);
  return [...objects, `ConfigMap ${configMapName(cluster, '')}`, ...sets, ...members];
}

test('clusters with similar names need no object of the same name, except for the observers of one and the voters of another', () => {
  const suffixes = ['', '-observer', '-client', '-peers', '-operator', '-config', '-bootstrapped', '-0', '-9', '-data'];
  const names = suffixes.flatMap((first) => suffixes.map((second) => `b${first}${second}`));
  const owners = Map.groupBy(
    [...new Set(names)].flatMap((name) => derivedNames(name).map((object) => ({ name, object }))),
    ({ object }) => object,
  );
  const shared = [...owners].filter(([, clusters]) => clusters.length > 1);
  assert.ok(shared.length > 0);
  for (const [object, clusters] of shared) {
    const [first, second] = clusters.map(({ name }) => name).toSorted((a, b) => a.length - b.length);
    assert.deepEqual([object, second], [`StatefulSet ${first}-observer`, `${first}-observer`]);
  }
});
