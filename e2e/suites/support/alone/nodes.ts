import assert from 'node:assert/strict';
import { parseQuantity } from '../../../../src/common/quantity.ts';
import { waitFor } from '../../../support/wait-for.ts';
import { docker } from '../faults.ts';
import { commandsOf, runCommands } from '../guide.ts';
import { apply, get, kubectl, list, type KubernetesObject } from '../kubectl.ts';
import { OPERATOR_NAMESPACE } from './deployed-operator.ts';

interface NodeObject extends KubernetesObject {
  readonly metadata: KubernetesObject['metadata'] & {
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
  };
  readonly spec: { readonly podCIDR: string; readonly podCIDRs: readonly string[]; readonly providerID: string };
}

/** Kills the container of a node, as if the machine had lost power. */
export async function stopNode(node: string): Promise<void> {
  await docker('kill', '--signal', 'SIGKILL', node);
}

/** Starts a node, and waits until it is ready. */
export async function startNode(node: string): Promise<void> {
  await docker('start', node);
  await kubectl(['wait', '--for=condition=Ready', `node/${node}`, '--timeout=180s'], { timeoutMs: 190_000 });
}

/** Stops a node and deletes it from the cluster while `verify` runs. Then adds it again, and waits until the cluster is complete. */
export async function withoutNode(name: string, verify: () => Promise<void>): Promise<void> {
  const node = await get<NodeObject>('', 'node', name);
  assert.ok(node);
  const { labels, annotations } = node.metadata;
  // The CNI configuration on the node is for this network.
  const { podCIDR, podCIDRs, providerID } = node.spec;
  try {
    await stopNode(name);
    await runCommands('default', await commandsOf('disaster-recovery.md', 'A lost node', { NAME: name }));
    // Kubernetes would delete the pods itself, a minute later.
    const podsOnNode = ['pods', '--all-namespaces', `--field-selector=spec.nodeName=${name}`];
    await kubectl(['delete', ...podsOnNode, '--force', '--grace-period=0']);
    await verify();
  } finally {
    const spec = { podCIDR, podCIDRs, providerID };
    await apply({ apiVersion: 'v1', kind: 'Node', metadata: { name, labels, annotations }, spec });
    await startNode(name);
  }
  await waitForSystemPods();
}

const STATIC_POD_FILE = '/etc/kubernetes/manifests/e2e-unseen.json';

/**
 * While `verify` runs, a static pod takes the free memory of a node, and this much of the used memory. The kubelet evicts a pod for it.
 * The namespace of the static pod does not exist, so the scheduler never learns of it, and keeps choosing the node.
 */
export async function withFullNode(name: string, usedBytes: number, verify: () => Promise<void>): Promise<void> {
  const allocatable = await kubectl(['get', 'node', name, '-o', 'jsonpath={.status.allocatable.memory}']);
  const requests = await kubectl([
    'get',
    'pods',
    '--all-namespaces',
    `--field-selector=spec.nodeName=${name},status.phase=Running`,
    '-o',
    'jsonpath={.items[*].spec.containers[*].resources.requests.memory}',
  ]);
  const freeBytes = requests.split(' ').reduce((rest, one) => rest - parseQuantity(one), parseQuantity(allocatable));
  const container = {
    name: 'unseen',
    image: 'zabkeeper-e2e-client:dev',
    imagePullPolicy: 'Never',
    command: ['sleep', '600'],
    resources: { requests: { memory: String(freeBytes + usedBytes) } },
  };
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'unseen', namespace: 'e2e-missing' },
    spec: { hostNetwork: true, terminationGracePeriodSeconds: 1, containers: [container] },
  };
  try {
    await docker(
      'exec',
      name,
      'sh',
      '-c',
      'mkdir -p "${1%/*}" && printf %s "$0" >"$1"',
      JSON.stringify(pod),
      STATIC_POD_FILE,
    );
    await verify();
  } finally {
    await docker('exec', name, 'rm', '-f', STATIC_POD_FILE);
  }
}

interface DaemonSet extends KubernetesObject {
  readonly status: { readonly numberAvailable?: number };
}

/** Waits until the DaemonSets run on every node, and all Deployments are available. */
async function waitForSystemPods(): Promise<void> {
  const nodes = await list('', 'nodes');
  await waitFor(
    'the DaemonSets run on every node',
    async () =>
      (await list<DaemonSet>('', 'daemonsets')).every(({ status }) => status.numberAvailable === nodes.length),
    {
      timeoutMs: 120_000,
      intervalMs: 300,
      explain: () => kubectl(['get', 'nodes,daemonsets,pods', '-A', '-o', 'wide']),
    },
  );
  const available = ['wait', '--for=condition=Available', 'deployments', '--all', '--all-namespaces'];
  await kubectl([...available, '--timeout=120s'], { timeoutMs: 130_000 });
}

/** Runs `kubectl drain` for the pods with these labels. @throws KubectlError if they are not evicted within the timeout */
export async function drain(node: string, labels: Readonly<Record<string, string>>, timeoutS: number): Promise<void> {
  const selector = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  const args = ['drain', node, `--pod-selector=${selector.join(',')}`, '--ignore-daemonsets', `--timeout=${timeoutS}s`];
  await kubectl(args, { timeoutMs: (timeoutS + 30) * 1000 });
}

export async function uncordon(nodes: readonly string[]): Promise<void> {
  await Promise.all(nodes.map((node) => kubectl(['uncordon', node])));
}

/** Sets the number of the cluster's DNS servers, and waits until that many are available. */
export async function scaleDns(replicas: number): Promise<void> {
  const deployment = ['-n', 'kube-system', 'deployment/coredns'];
  await kubectl(['scale', ...deployment, `--replicas=${replicas}`]);
  await kubectl(['rollout', 'status', ...deployment, '--timeout=120s'], { timeoutMs: 130_000 });
}

const ZONE_LABEL = 'topology.kubernetes.io/zone';

/** Puts each node into a zone of its own. */
export async function assignZones(): Promise<void> {
  for (const { metadata } of await list('', 'nodes'))
    await kubectl(['label', '--overwrite', 'node', metadata.name, `${ZONE_LABEL}=zone-of-${metadata.name}`]);
}

export async function removeZones(): Promise<void> {
  await kubectl(['label', 'nodes', '--all', `${ZONE_LABEL}-`]);
}

/** Moves the operator, the DNS servers and the provisioner of volumes to other nodes. Kubernetes would need five minutes for that. */
export async function moveSystemPodsFrom(node: string): Promise<void> {
  const deployments = [
    [OPERATOR_NAMESPACE, 'app.kubernetes.io/component=operator'],
    ['kube-system', 'k8s-app=kube-dns'],
    ['local-path-storage', 'app=local-path-provisioner'],
  ] as const;
  await kubectl(['cordon', node]);
  try {
    await Promise.all(
      deployments.map(async ([namespace, selector]) => {
        const pods = ['-n', namespace, 'pods', `--selector=${selector}`];
        await kubectl(['delete', ...pods, `--field-selector=spec.nodeName=${node}`, '--grace-period=5']);
        await kubectl(['wait', ...pods, '--for=condition=Ready', '--timeout=90s'], { timeoutMs: 100_000 });
      }),
    );
  } finally {
    await uncordon([node]);
  }
}
