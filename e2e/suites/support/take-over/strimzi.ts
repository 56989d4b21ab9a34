import { readFile } from 'node:fs/promises';
import { CertificateAuthority } from '../../../support/certificates.ts';
import { waitFor } from '../../../support/wait-for.ts';
import { ClientPod } from '../client-pod.ts';
import { runKindScript } from '../kind.ts';
import { apply, get, kubectl } from '../kubectl.ts';
import { APACHE_IMAGE } from './apache-ensemble.ts';

// The objects that Strimzi 0.45 creates for the ZooKeeper of a Kafka named my-cluster, see its ZookeeperCluster.java. Unlike there, the
// servers also log in to each other with SASL, so that one suite covers both.

const NAME = 'my-cluster-zookeeper';
const NODES = `${NAME}-nodes`;
const CLIENT_SERVICE = `${NAME}-client`;
const CA_SECRET = 'my-cluster-cluster-ca-cert';
const POD_SET = { apiVersion: 'core.strimzi.io/v1beta2', kind: 'StrimziPodSet' };

/** The definition that the suite installs in the place of Strimzi's. */
export const POD_SET_DEFINITION = 'strimzipodsets.core.strimzi.io';

/** The pods of the source. */
export const STRIMZI_PODS = [0, 1, 2].map((index) => `${NAME}-${index}`);

/** Where brokers connect. */
export const STRIMZI_ADDRESS = `${CLIENT_SERVICE}:2181`;

/** Where the pod of {@link installStrimziEnsemble} has the certificate of a broker. */
export const BROKER_TLS = '/dev/shm';

const selector = { 'strimzi.io/cluster': 'my-cluster', 'strimzi.io/kind': 'Kafka', 'strimzi.io/name': NAME };
const BROKER_LABEL = { key: 'strimzi.io/name', value: 'my-cluster-kafka' };
const PORTS = Object.entries({ 'tcp-clients': 2181, 'tcp-clustering': 2888, 'tcp-election': 3888 });
const LOGIN = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
const JAAS = `QuorumServer { ${LOGIN} user_zk="secret"; };\nQuorumLearner { ${LOGIN} username="zk" password="secret"; };\n`;
const CONFIGURATION = [
  'tickTime=2000',
  'initLimit=5',
  'syncLimit=2',
  'autopurge.purgeInterval=1',
  'admin.enableServer=false',
  ...['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map((key) => `quorum.auth.${key}=true`),
];

/** Starts the three servers, and returns a pod that is admitted to them as a broker is. */
export async function installStrimziEnsemble(namespace: string): Promise<ClientPod> {
  const authority = new CertificateAuthority('cluster-ca v0');
  await Promise.all([runKindScript('build-apache-image.sh'), installDefinition()]);
  const script = await readFile(new URL('start-strimzi-zookeeper.sh', import.meta.url), 'utf8');
  const pods = STRIMZI_PODS.map((name) => podOf(namespace, name, script));
  const podSet = { ...POD_SET, metadata: { name: NAME }, spec: { selector: { matchLabels: selector }, pods } };
  await applyAll(namespace, [...secrets(namespace, authority), ...network(), ...STRIMZI_PODS.map(claimOf), podSet]);
  const uid = (await get(namespace, 'strimzipodset', NAME))?.metadata.uid;
  const ownerReferences = [{ ...POD_SET, name: NAME, uid, controller: true, blockOwnerDeletion: false }];
  await applyAll(
    namespace,
    pods.map((pod) => Object.assign({}, pod, { metadata: { ...pod.metadata, ownerReferences } })),
  );
  const broker = await startBroker(namespace, authority);
  const ready = ['wait', 'pod', ...STRIMZI_PODS, '--for=condition=Ready', '--timeout=150s'];
  await kubectl(['-n', namespace, ...ready], { timeoutMs: 160_000 });
  // Strimzi's probe passes without a quorum too.
  const srvr = 'exec 3<>/dev/tcp/127.0.0.1/12181; printf srvr >&3; cat <&3';
  for (const pod of STRIMZI_PODS) {
    const ask = (): Promise<string> => kubectl(['-n', namespace, 'exec', pod, '--', 'bash', '-c', srvr]);
    await waitFor(`${pod} serves`, async () => (await ask()).includes('Mode: '), {
      timeoutMs: 150_000,
      intervalMs: 1000,
      explain: ask,
    });
  }
  return broker;
}

type Manifest = Readonly<Record<string, unknown>> & { readonly metadata: object };

function applyAll(namespace: string, manifests: readonly Manifest[]): Promise<string> {
  const items = manifests.map((one) => ({ ...one, metadata: { ...one.metadata, namespace } }));
  return apply({ apiVersion: 'v1', kind: 'List', items });
}

async function installDefinition(): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await apply({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: POD_SET_DEFINITION },
    spec: {
      group: 'core.strimzi.io',
      scope: 'Namespaced',
      names: { kind: POD_SET.kind, plural: 'strimzipodsets' },
      versions: [{ name: 'v1beta2', served: true, storage: true, schema }],
    },
  });
  await kubectl(['wait', 'crd', POD_SET_DEFINITION, '--for=condition=Established']);
}

function secrets(namespace: string, authority: CertificateAuthority): Manifest[] {
  const inNamespace = (name: string): string[] => [
    `${name}.${namespace}.svc`,
    `${name}.${namespace}.svc.cluster.local`,
  ];
  const nodes = STRIMZI_PODS.flatMap((pod) => {
    const names = [CLIENT_SERVICE, `${pod}.${NODES}`, `*.${CLIENT_SERVICE}`, `*.${NODES}`].flatMap(inNamespace);
    const { certificate, key } = authority.serverCertificate(CLIENT_SERVICE, pod, ...names);
    return Object.entries({ [`${pod}.crt`]: certificate, [`${pod}.key`]: key });
  });
  const contents = {
    [NODES]: Object.fromEntries(nodes),
    [CA_SECRET]: { 'ca.crt': authority.certificate },
    jaas: { 'jaas.conf': JAAS },
  };
  return Object.entries(contents).map(([name, stringData]) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name },
    stringData,
  }));
}

function network(): Manifest[] {
  const ports = PORTS.map(([name, port]) => ({ name, port, targetPort: port }));
  const headless = { selector, ports, clusterIP: 'None', publishNotReadyAddresses: true };
  const servers = { podSelector: { matchLabels: selector } };
  const brokers = { podSelector: { matchLabels: { [BROKER_LABEL.key]: BROKER_LABEL.value } } };
  const ingress = [
    { ports: [{ port: 2888 }, { port: 3888 }], from: [servers] },
    { ports: [{ port: 2181 }], from: [servers, brokers] },
  ];
  return [
    { apiVersion: 'v1', kind: 'Service', metadata: { name: NODES }, spec: headless },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: CLIENT_SERVICE },
      spec: { selector, ports: ports.slice(0, 1) },
    },
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'my-cluster-network-policy-zookeeper' },
      spec: { ...servers, ingress },
    },
  ];
}

function claimOf(pod: string): Manifest {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: `data-${pod}`, labels: selector }, spec };
}

function podOf(namespace: string, name: string, script: string): Manifest {
  const volumes = [
    ['/tmp', { name: 'strimzi-tmp', emptyDir: { medium: 'Memory', sizeLimit: '5Mi' } }],
    ['/var/lib/zookeeper', { name: 'data', persistentVolumeClaim: { claimName: `data-${name}` } }],
    [
      '/opt/kafka/zookeeper-node-certs/',
      { name: 'zookeeper-nodes', secret: { secretName: NODES, defaultMode: 0o440 } },
    ],
    ['/opt/kafka/cluster-ca-certs/', { name: 'cluster-ca-certs', secret: { secretName: CA_SECRET } }],
    ['/opt/kafka/jaas', { name: 'jaas', secret: { secretName: 'jaas' } }],
  ] as const;
  const ruok = 'exec 3<>/dev/tcp/127.0.0.1/12181; printf ruok >&3; [ "$(cat <&3)" = imok ]';
  const container = {
    name: 'zookeeper',
    image: APACHE_IMAGE,
    imagePullPolicy: 'Never',
    // Kubernetes would expand $(NAME).
    command: ['bash', '-c', script.replaceAll('$', '$$$$')],
    env: [
      { name: 'ZOOKEEPER_CONFIGURATION', value: CONFIGURATION.join('\n') },
      { name: 'DOMAIN', value: `${NODES}.${namespace}.svc` },
    ],
    ports: PORTS.toReversed().map(([portName, containerPort]) => ({ name: portName, containerPort })),
    readinessProbe: { exec: { command: ['bash', '-c', ruok] }, periodSeconds: 4, timeoutSeconds: 5 },
    // Strimzi's image has this user by default.
    securityContext: { runAsUser: 1001, runAsGroup: 0 },
    volumeMounts: volumes.map(([mountPath, volume]) => ({ name: volume.name, mountPath })),
  };
  const labels = { ...selector, 'statefulset.kubernetes.io/pod-name': name, 'strimzi.io/pod-name': name };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels, annotations: { 'strimzi.io/cluster-ca-cert-generation': '0' } },
    spec: {
      hostname: name,
      subdomain: NODES,
      securityContext: { fsGroup: 0 },
      containers: [container],
      volumes: volumes.map(([, volume]) => volume),
    },
  };
}

async function startBroker(namespace: string, authority: CertificateAuthority): Promise<ClientPod> {
  const pod = await ClientPod.start(namespace);
  await kubectl(['-n', namespace, 'label', 'pod', pod.name, `${BROKER_LABEL.key}=${BROKER_LABEL.value}`]);
  const { certificate, key } = authority.serverCertificate(BROKER_LABEL.value);
  const files = { 'ca.crt': authority.certificate, 'tls.crt': certificate, 'tls.key': key };
  for (const [file, input] of Object.entries(files)) {
    await kubectl(['-n', namespace, 'exec', '-i', pod.name, '--', 'tee', `${BROKER_TLS}/${file}`], { input });
  }
  return pod;
}
