import { runKindScript } from '../kind.ts';
import { apply, kubectl } from '../kubectl.ts';

/** Has Apache ZooKeeper and Kafka. */
export const APACHE_IMAGE = 'zabkeeper-e2e-apache:dev';

/** The pods of the source. */
export const SOURCE_PODS = ['zookeeper-0', 'zookeeper-1', 'zookeeper-2'];

/** Not the default, so that the ids do not follow from the names of the pods. */
export const MIN_SERVER_ID = 4;

const labels = {
  'app.kubernetes.io/name': 'zookeeper',
  'app.kubernetes.io/instance': 'zookeeper',
  'app.kubernetes.io/component': 'zookeeper',
};
const PORTS = Object.entries({ client: 2181, follower: 2888, election: 3888 });

type Variables = Readonly<Record<string, string>>;

/** The hosts of the `server.N` lines. */
export function sourceHosts(namespace: string): string[] {
  return SOURCE_PODS.map((pod) => `${pod}.zookeeper-headless.${namespace}.svc.cluster.local`);
}

/** Starts three servers of Apache ZooKeeper with the objects, names, variables, directories and user of Bitnami's chart. */
export async function installApacheEnsemble(
  namespace: string,
  variables: Variables = {},
  secret?: string,
): Promise<void> {
  await runKindScript('build-apache-image.sh');
  await apply(sourceService(namespace, 'zookeeper'));
  await apply(sourceService(namespace, 'zookeeper-headless', { clusterIP: 'None', publishNotReadyAddresses: true }));
  await apply(sourceStatefulSet(namespace, variables, secret));
  await kubectl(['-n', namespace, 'rollout', 'status', 'statefulset/zookeeper'], { timeoutMs: 300_000 });
}

/** A Service of the chart. */
export function sourceService(namespace: string, name: string, spec: object = {}): object {
  const ports = PORTS.map(([target, port]) => ({ name: `tcp-${target}`, port, targetPort: target }));
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace, labels },
    spec: { selector: labels, ports, ...spec },
  };
}

/** How many pods of the source run Apache ZooKeeper. */
export async function countApacheServers(namespace: string): Promise<number> {
  const images = await kubectl([
    '-n',
    namespace,
    'get',
    'pods',
    ...SOURCE_PODS,
    '--ignore-not-found',
    '-o',
    'jsonpath={..containers[0].image}',
  ]);
  return images.split(' ').filter((image) => image === APACHE_IMAGE).length;
}

/** The chart's default: the quorum and election ports admit only its own pods. */
export function sourceNetworkPolicy(namespace: string): object {
  const podSelector = { matchLabels: labels };
  const ingress = [{ ports: [{ port: 2181 }] }, { ports: [{ port: 2888 }, { port: 3888 }], from: [{ podSelector }] }];
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'zookeeper', namespace },
    spec: { podSelector, ingress },
  };
}

/**
 * The manifest that the chart applies.
 *
 * @param secret Is mounted at /secret.
 */
export function sourceStatefulSet(namespace: string, changed: Variables = {}, secret?: string): object {
  const variables = {
    ZOO_DATA_LOG_DIR: '',
    ZOO_PORT_NUMBER: '2181',
    ZOO_TICK_TIME: '2000',
    ZOO_INIT_LIMIT: '10',
    ZOO_SYNC_LIMIT: '5',
    ZOO_MAX_CLIENT_CNXNS: '60',
    ZOO_4LW_COMMANDS_WHITELIST: 'srvr, mntr, ruok',
    ZOO_ENABLE_AUTH: 'no',
    ZOO_SERVERS: sourceHosts(namespace)
      .map((host, index) => `${host}:2888:3888::${MIN_SERVER_ID + index}`)
      .join(' '),
    ...changed,
  };
  const container = {
    name: 'zookeeper',
    image: APACHE_IMAGE,
    imagePullPolicy: 'Never',
    command: ['/opt/zookeeper/start-zookeeper.sh'],
    env: Object.entries(variables).map(([name, value]) => ({ name, value })),
    ports: PORTS.map(([name, containerPort]) => ({ name, containerPort })),
    resources: { requests: { cpu: '100m' } },
    // Like the chart's `ruok`, it succeeds without a quorum.
    readinessProbe: { tcpSocket: { port: 'client' }, periodSeconds: 5 },
    securityContext: {
      runAsUser: 1001,
      runAsGroup: 1001,
      runAsNonRoot: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
    volumeMounts: [
      { name: 'empty-dir', mountPath: '/opt/bitnami/zookeeper/conf', subPath: 'app-conf-dir' },
      { name: 'data', mountPath: '/bitnami/zookeeper' },
      ...(secret === undefined ? [] : [{ name: 'secret', mountPath: '/secret' }]),
    ],
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'zookeeper', namespace, labels },
    spec: {
      replicas: SOURCE_PODS.length,
      serviceName: 'zookeeper-headless',
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          automountServiceAccountToken: false,
          securityContext: { fsGroup: 1001 },
          containers: [container],
          volumes: [
            { name: 'empty-dir', emptyDir: {} },
            ...(secret === undefined ? [] : [{ name: 'secret', secret: { secretName: secret } }]),
          ],
        },
      },
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
        },
      ],
    },
  };
}
