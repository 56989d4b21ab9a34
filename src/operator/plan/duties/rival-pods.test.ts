import assert from 'node:assert/strict';
import { test } from 'node:test';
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
    nodesOfVolumes: new Map([['data-test-2', [{ name: 'node-of-test-1' }]]]),
  }));
  // The second plan knows test-2 only from a status that was written without its report.
  cluster.recordStatus(cluster.plan().status ?? {});
  return cluster.plan().steps.some((step) => step.do === 'delete' && step.name === 'test-1');
}

test('an empty voter leaves its node to a voter with data, but not to another empty one', () => {
  assert.deepEqual([isEndedFor('with data'), isEndedFor('empty')], [true, false]);
});
