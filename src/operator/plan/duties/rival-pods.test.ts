import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PLACE_LABELS } from '../model/observed.ts';
import { readyCluster } from '../testing/fake-cluster.ts';

/** Whether the empty test-1 is ended for test-2, which waits for the same node while there is no quorum. */
function isEndedFor(waiting: 'empty' | 'with data'): boolean {
  const cluster = readyCluster();
  cluster.runUnderWrites(2);
  cluster.stopNode(0);
  cluster.wipeDisk('test-1');
  if (waiting === 'empty') cluster.wipeDisk('test-2');
  cluster.run();
  cluster.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.map((pod) =>
      pod.metadata.name === 'test-2'
        ? {
            ...pod,
            status: {},
            metadata: { ...pod.metadata, creationTimestamp: observed.now },
            spec: { volumes: pod.spec?.volumes ?? [] },
          }
        : { ...pod, spec: { ...pod.spec, nodeName: `node-of-${pod.metadata.name}` } },
    ),
    reports: new Map([...observed.reports].filter(([name]) => name !== 'test-2')),
    nodesOfVolumes: new Map([['test-2', [{ name: 'node-of-test-1' }]]]),
  }));
  // The second plan knows test-2 only from a status that was written without its report.
  cluster.recordStatus(cluster.plan().status ?? {});
  return cluster.plan().steps.some((step) => step.do === 'delete' && step.name === 'test-1');
}

test('an empty voter leaves its node to a voter with data, but not to another empty one', () => {
  assert.deepEqual([isEndedFor('with data'), isEndedFor('empty')], [true, false]);
});

const labelSelector = { matchLabels: { 'app.kubernetes.io/instance': 'test' } };

function spreadOver(topologyKey: string, maxSkew = 1) {
  return { topologyKey, maxSkew, whenUnsatisfiable: 'DoNotSchedule', labelSelector };
}

/**
 * Whether the observer is ended for test-2, which has waited for minutes without a quorum. The observer, test-1 and all nodes that can use the
 * volume of test-2 are in one zone.
 */
function isObserverEnded(rules: readonly object[], nodesOfVolume: readonly string[]): boolean {
  const cluster = readyCluster({ observers: { replicas: 1 }, scheduling: { topologySpreadConstraints: rules } });
  cluster.runUnderWrites(2);
  cluster.stopNode(0);
  cluster.run(300);
  const { creationTimestamp: longAgo = '' } = cluster.pods.get('test-2')?.metadata ?? {};
  const aMinuteAgo = new Date(Date.parse(cluster.now) - 60_000).toISOString();
  const message = "0/4 nodes are available: 1 node(s) didn't match pod topology spread constraints";
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
  cluster.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.map((pod) => {
      const { name } = pod.metadata;
      const metadata = { ...pod.metadata, creationTimestamp: name === 'test-observer-9' ? aMinuteAgo : longAgo };
      return name === 'test-2'
        ? { ...pod, status: { phase: 'Pending', conditions }, spec: { volumes: pod.spec?.volumes ?? [] } }
        : { ...pod, metadata, spec: { ...pod.spec, nodeName: `node-of-${name}` } };
    }),
    reports: new Map([...observed.reports].filter(([name]) => name !== 'test-2')),
    nodesOfVolumes: new Map([['test-2', nodesOfVolume.map((name) => ({ name, zone: 'a' }))]]),
    topology: {
      places: new Map(['test-1', 'test-observer-9'].map((name) => [name, { node: `node-of-${name}`, zone: 'a' }])),
      vacant: new Set(),
    },
  }));
  return cluster.plan().steps.some((step) => step.do === 'delete' && step.name === 'test-observer-9');
}

test('an observer leaves the zone of a waiting voter, unless a rule for nodes would still keep that voter out', () => {
  const [zones, nodes] = [spreadOver(PLACE_LABELS.zone), spreadOver(PLACE_LABELS.node)];
  assert.equal(isObserverEnded([zones], ['node-of-test-1']), true);
  assert.equal(isObserverEnded([zones, spreadOver(PLACE_LABELS.node, 2)], ['node-of-test-1']), true);
  assert.equal(isObserverEnded([zones, nodes], ['node-of-test-1', 'free-node']), true);
  assert.equal(isObserverEnded([zones, nodes], ['node-of-test-1']), false);
});

test('two of five voters that a strict spread keeps waiting are told to loosen it, and not to give up a volume', () => {
  const scheduling = { topologySpreadConstraints: [spreadOver(PLACE_LABELS.zone)] };
  const cluster = readyCluster({ replicas: 5, replacement: { afterSeconds: 15 }, scheduling });
  cluster.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.map((pod) =>
      pod.metadata.name === 'test-0' ? { ...pod, spec: { ...pod.spec, nodeName: 'shared' } } : pod,
    ),
    unreachableClaims: new Set(),
    nodesOfVolumes: new Map([
      ['test-3', [{ name: 'free', holdsVolume: true }]],
      ['test-4', [{ name: 'shared', holdsVolume: true }]],
    ]),
  }));
  for (const podName of ['test-3', 'test-4']) cluster.setVolumeReachable(podName, false);
  cluster.run(90);
  assert.match(cluster.status.message ?? '', /^test-3 .* is not replaced: .* to ScheduleAnyway$/);
});
