import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { SeededRandom } from '../../src/common/testing/seeded-random.ts';
import { SimulatedNode } from '../../src/operator/testing/world/node.ts';
import {
  explainWaiting,
  feasibleNodes,
  HOST_LABEL,
  ZONE_LABEL,
  type Demand,
  type Placed,
} from '../../src/operator/testing/world/scheduler.ts';
import { ControlPlane } from '../bench/fleet/control-plane.ts';
import { runKindScript } from '../suites/support/kind.ts';
import { cacheRoot } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';

// The scheduler of the operator's simulator beside a real kube-scheduler, whose nodes have no kubelets.

const LAYOUTS = 40;
const GIB = 2 ** 30;
const binaries = join(cacheRoot, 'node', 'packaged');
const directory = await mkdtemp(join(tmpdir(), 'zabkeeper-scheduler-'));
const api = new ControlPlane(binaries, directory);
const CORE = '/api/v1/namespaces/default';

before(async () => {
  if (!existsSync(join(binaries, 'etcd'))) await runKindScript('node/build-binaries.sh', 'packaged', binaries);
  await api.start();
  api.startScheduler();
  await waitFor('pods are admitted', () => api.call('GET', `${CORE}/serviceaccounts/default`), {
    timeoutMs: 120_000,
    intervalMs: 500,
  });
});
after(async () => {
  await api.stop();
  await rm(directory, { recursive: true });
});

/** The label `layout` keeps the nodes and pods of each layout apart. */
async function createNode(layout: string, node: SimulatedNode): Promise<void> {
  const capacity = { memory: String(node.memoryBytes), cpu: '4', pods: '100' };
  const metadata = { name: node.name, labels: { ...node.labels, layout } };
  await api.call('POST', '/api/v1/nodes', { metadata, status: { capacity, allocatable: capacity } });
  // Admission taints each new node as not ready.
  await api.call('PATCH', `/api/v1/nodes/${node.name}`, { spec: node.object.spec });
}

async function createVolume(name: string, [key, value]: readonly [string, string]): Promise<void> {
  const [accessModes, storage] = [['ReadWriteOnce'], '1Gi'];
  const nodeAffinity = {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }] },
  };
  await api.call('POST', '/api/v1/persistentvolumes', {
    metadata: { name },
    spec: { accessModes, capacity: { storage }, local: { path: '/data' }, nodeAffinity },
  });
  await api.call('POST', `${CORE}/persistentvolumeclaims`, {
    metadata: { name, annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
    spec: { accessModes, resources: { requests: { storage } }, volumeName: name },
  });
}

async function createPod(layout: string, name: string, demand: Demand, more: object): Promise<void> {
  const labelSelector = { matchLabels: { layout } };
  const terms = demand.antiAffinity.map((topologyKey) => ({ topologyKey, labelSelector }));
  await api.call('POST', `${CORE}/pods`, {
    metadata: { name, labels: { layout } },
    spec: {
      containers: [{ name: 'server', image: 'none', resources: { requests: { memory: String(demand.memoryBytes) } } }],
      nodeSelector: { layout },
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
      topologySpreadConstraints: demand.spread.map(({ key, maxSkew, honorsTaints }) => ({
        topologyKey: key,
        maxSkew,
        whenUnsatisfiable: 'DoNotSchedule',
        labelSelector,
        nodeTaintsPolicy: honorsTaints ? 'Honor' : 'Ignore',
      })),
      ...more,
    },
  });
}

/** The node that the real scheduler chooses, or '' for none. Its caches may lag, so a pod that should get a node may take its time. */
async function decisionAbout(name: string, isNodeExpected: boolean): Promise<string> {
  const decision = async () => {
    const { spec, status } = await api.call<{ spec: { nodeName?: string }; status: { conditions?: unknown } }>(
      'GET',
      `${CORE}/pods/${name}`,
    );
    return spec.nodeName ?? (isNodeExpected || status.conditions === undefined ? undefined : '');
  };
  return await waitFor(`${name} ${isNodeExpected ? 'gets a node' : 'is rejected'}`, decision, { timeoutMs: 90_000 });
}

/** The operator ends a pod without a vote if the message of a waiting voter names one of these rules. */
function blamedRules(message = ''): string {
  return ['topology spread constraints', 'anti-affinity rules'].filter((rule) => message.includes(rule)).join();
}

async function waitForBlame(name: string, expected: string): Promise<void> {
  const message = async () => {
    const pod = await api.call<{ status: { conditions: { message?: string }[] } }>('GET', `${CORE}/pods/${name}`);
    return pod.status.conditions[0]?.message ?? '';
  };
  await waitFor(`the message of ${name} names "${expected}"`, async () => blamedRules(await message()) === expected, {
    timeoutMs: 90_000,
    explain: message,
  });
}

test('the simulated scheduler allows the nodes that kube-scheduler chooses, and finds none where that finds none', async () => {
  const counts = { placed: 0, rejected: 0, blamed: 0 };
  for (let seed = 1; seed <= LAYOUTS; seed++) {
    const [random, layout] = [new SeededRandom(seed), `layout-${seed}`];
    const nodes = Array.from({ length: random.between(3, 6) }, (_, index) =>
      Object.assign(new SimulatedNode(`${layout}-${index}`, `zone-${index % 3}`, random.pick([1, 2, 4]) * GIB), {
        isCordoned: random.chance(0.1),
        isReady: random.chance(0.85),
      }),
    );
    await Promise.all(nodes.map((node) => createNode(layout, node)));
    // One watch carries all nodes, so the scheduler knows them once it uses a later one.
    const [last, small] = [`${layout}-last`, { memoryBytes: 1, antiAffinity: [], spread: [], labels: [] }];
    await createNode(last, new SimulatedNode(last, 'none', GIB));
    await createPod(last, last, small, {});
    await decisionAbout(last, true);

    const placed: Placed[] = [];
    for (let index = 0; index < 8; index++) {
      const [name, key] = [`${layout}-${index}`, random.pick([HOST_LABEL, ZONE_LABEL])];
      const volume = random.chance(0.4) ? ([key, random.pick(nodes).labels[key] ?? ''] as const) : undefined;
      const demand = {
        memoryBytes: GIB,
        antiAffinity: random.chance(0.3) ? [HOST_LABEL] : [],
        spread: random.chance(0.6) ? [{ key: ZONE_LABEL, maxSkew: 1, honorsTaints: random.chance(0.5) }] : [],
        labels: volume === undefined ? [] : [volume],
      };
      if (volume !== undefined) await createVolume(name, volume);
      await createPod(layout, name, demand, {
        volumes: volume && [{ name: 'data', persistentVolumeClaim: { claimName: name } }],
      });
      const allowed = feasibleNodes(demand, nodes, placed).map((node) => node.name);
      const nodeName = await decisionAbout(name, allowed.length > 0);
      assert.ok(
        nodeName === '' || allowed.includes(nodeName),
        `${name} runs on ${nodeName}, and not on ${allowed.join()}`,
      );
      counts[nodeName === '' ? 'rejected' : 'placed']++;
      if (nodeName === '') {
        const rules = blamedRules(explainWaiting(demand, nodes, placed));
        await waitForBlame(name, rules);
        if (rules !== '') counts.blamed++;
      }
      // Without a kubelet, a deleted pod that has a node stays terminating.
      const isTerminating = nodeName === '' || random.chance(0.25);
      if (isTerminating) await api.call('DELETE', `${CORE}/pods/${name}`);
      if (nodeName !== '') placed.push({ nodeName, demand, isTerminating });
    }
  }
  assert.ok(counts.placed > LAYOUTS && counts.rejected > LAYOUTS && counts.blamed > 0, JSON.stringify(counts));
});
