import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterReason } from '../../../api/cluster-reasons.ts';
import type { ClusterPhase } from '../../../api/cluster-status.ts';
import { SERVER_EXIT_CODES } from '../../../common/exit-codes.ts';
import type { Pod } from '../../resources/kubernetes.ts';
import { FakeCluster, readyCluster } from '../testing/fake-cluster.ts';
import { checkConsistency } from '../testing/safety-rules.ts';

/** From now on, the server of a member ends with an error each time it starts. */
function failServer(cluster: FakeCluster, podName: string, exitCode: number, message: string): void {
  cluster.hang(podName);
  const terminated = { exitCode, message };
  const containerStatuses = [
    { name: 'server', state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated } },
  ];
  cluster.overrideObserved((observed) => ({
    ...observed,
    pods: observed.pods.map((pod) =>
      pod.metadata.name === podName ? { ...pod, status: { ...pod.status, containerStatuses } } : pod,
    ),
  }));
}

const onNode = (pod: Pod, nodeName: string): Pod => ({ ...pod, spec: { ...pod.spec, nodeName } });

const WITHOUT_NODES =
  'The ensemble has no quorum: clients are not served. test-1 is not ready: no node can run the pod (0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims). Add a node, free resources, create the StorageClass if it is missing, or correct spec.scheduling or spec.resources. Also not ready: test-0 (it has not been ready for over a minute), test-2 (no node can run the pod: 0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims)';

/** What an administrator sees first: `kubectl get cc` shows phase and message. */
interface BrokenCluster {
  readonly breakIt: () => FakeCluster;
  readonly phase: ClusterPhase;
  readonly reason: ClusterReason;
  readonly message: string;
}

const brokenClusters: Readonly<Record<string, BrokenCluster>> = {
  'a full disk': {
    breakIt: () => {
      const cluster = readyCluster();
      failServer(cluster, 'test-1', SERVER_EXIT_CODES.diskFull, 'ENOSPC: no space left on device');
      return cluster;
    },
    phase: 'Degraded',
    reason: 'DiskFull',
    message:
      'test-1 is not ready: its volume is full (ENOSPC: no space left on device). Raise spec.storage.size above 10Gi (the StorageClass must allow expansion)',
  },
  'a full disk that an autoresizer has enlarged': {
    breakIt: () => {
      const cluster = readyCluster({ storage: { size: '10Gi', transactionLog: { size: '2Gi' } } });
      cluster.kubernetes.expand('data-test-1', '50Gi');
      failServer(cluster, 'test-1', SERVER_EXIT_CODES.diskFull, 'ENOSPC');
      return cluster;
    },
    phase: 'Degraded',
    reason: 'DiskFull',
    message:
      'test-1 is not ready: its volume is full (ENOSPC). Raise spec.storage.size above 50Gi or spec.storage.transactionLog.size above 2Gi (the StorageClass must allow expansion)',
  },
  'an image that does not exist': {
    breakIt: () => {
      const cluster = readyCluster();
      cluster.edit({ image: 'missing:1' });
      return cluster;
    },
    phase: 'Degraded',
    reason: 'ImageUnavailable',
    message:
      'test-2 is not ready: the image cannot be pulled (Back-off pulling image "missing:1"). Correct spec.image or spec.imagePullSecrets, or give the nodes access to the registry',
  },
  'two of three members without a node': {
    breakIt: () => {
      const cluster = readyCluster();
      for (const node of [0, 1]) cluster.stopNode(node);
      return cluster;
    },
    phase: 'Unavailable',
    reason: 'MembersNotReady',
    message:
      'The ensemble has no quorum: clients are not served. Waiting for members to return: test-0 (no pod yet), test-1 (no pod yet), test-2 (looking for a leader)',
  },
  'two members that cannot start, and one that has waited for them for long': {
    breakIt: () => {
      const cluster = readyCluster();
      cluster.runUnderWrites(65);
      for (const podName of ['test-1', 'test-2']) cluster.setVolumeReachable(podName, false);
      cluster.overrideObserved((observed) => ({ ...observed, unreachableClaims: new Set() }));
      cluster.run(70);
      return cluster;
    },
    phase: 'Unavailable',
    reason: 'Unschedulable',
    message: WITHOUT_NODES,
  },
  'the volumes of a majority on the node of another voter': {
    breakIt: () => {
      const cluster = readyCluster();
      cluster.runUnderWrites(65);
      const displaced = ['test-1', 'test-2'];
      for (const podName of displaced) cluster.setVolumeReachable(podName, false);
      cluster.overrideObserved((observed) => ({
        ...observed,
        unreachableClaims: new Set(),
        pods: observed.pods.map((pod) => (displaced.includes(pod.metadata.name) ? pod : onNode(pod, 'node-0'))),
        nodesOfVolumes: new Map(displaced.map((podName) => [podName, [{ name: 'node-0', holdsVolume: true }]])),
      }));
      cluster.run(70);
      return cluster;
    },
    phase: 'Unavailable',
    reason: 'Unschedulable',
    message: `${WITHOUT_NODES}. The volumes of test-1, test-2 are on the nodes of other voters. If no other member can return, run kubectl zab recover`,
  },
  'a lost node': {
    breakIt: () => {
      const cluster = readyCluster();
      cluster.loseNode(1);
      cluster.kubernetes.nowMs += 60_000;
      return cluster;
    },
    phase: 'Degraded',
    reason: 'PodStuckTerminating',
    message:
      'test-1 is not ready: the pod does not terminate, probably because its node is lost (node-1). Bring the node back, or switch it off for good and remove it with kubectl delete node. To replace the member, run kubectl zab replace test-1. If you set spec.replacement, the operator replaces failed members by itself',
  },
  'a deleted volume claim': {
    breakIt: () => {
      const cluster = readyCluster();
      cluster.deleteClaim('data-test-1');
      return cluster;
    },
    phase: 'Degraded',
    reason: 'VolumeTerminating',
    message:
      'Volume claim data-test-1 was deleted: its data are lost when the pod ends. Delete pod test-1 while all members serve. The operator then rebuilds the member from the others',
  },
  'an exceeded quota': {
    breakIt: () => {
      const cluster = readyCluster();
      cluster.stopNode(1);
      const podCreationErrors = new Map([['test-1', 'pods "test-1" is forbidden: exceeded quota: compute']]);
      cluster.overrideObserved((observed) => ({ ...observed, podCreationErrors }));
      return cluster;
    },
    phase: 'Degraded',
    reason: 'PodRejected',
    message:
      'test-1 is not ready: Kubernetes does not create the pod (pods "test-1" is forbidden: exceeded quota: compute). Correct the cause, such as a ResourceQuota or an admission policy',
  },
  'a configuration that the server rejects': {
    breakIt: () => {
      const cluster = readyCluster();
      cluster.edit({ config: { snapCount: 2 } });
      cluster.run(3);
      failServer(cluster, 'test-2', SERVER_EXIT_CODES.configInvalid, 'ZK_CONFIG_INVALID: snapCount is 2');
      return cluster;
    },
    phase: 'Degraded',
    reason: 'ServerConfigInvalid',
    message:
      'test-2 is not ready: the server rejects its configuration (ZK_CONFIG_INVALID: snapCount is 2). Correct spec.config or spec.image',
  },
  'a new member that cannot join': {
    breakIt: () => {
      const cluster = readyCluster();
      cluster.edit({ replicas: 5 });
      while (!cluster.pods.has('test-3')) cluster.run(1);
      failServer(cluster, 'test-3', SERVER_EXIT_CODES.failed, 'ZK_PEER_UNREACHABLE: no member answers');
      return cluster;
    },
    phase: 'Blocked',
    reason: 'JoinBlocked',
    message:
      'test-3 cannot join: the container does not keep running (ZK_PEER_UNREACHABLE: no member answers). See kubectl logs pod/test-3 --previous, or set spec.replicas back to 3. The other members are not affected',
  },
  'a backup to restore that does not exist': {
    breakIt: () => new FakeCluster({ bootstrap: { restore: { backup: { name: 'monday' } } } }),
    phase: 'Blocked',
    reason: 'RestoreSourceUnavailable',
    message: 'CoordinationBackup default/monday does not exist. Create it, or correct spec.bootstrap.restore.backup',
  },
  'a hibernation that would lose data': {
    breakIt: () => {
      const cluster = readyCluster();
      for (const name of ['data-test-0', 'data-test-1']) cluster.deleteClaim(name);
      cluster.edit({ hibernated: true });
      return cluster;
    },
    phase: 'Blocked',
    reason: 'HibernationBlocked',
    message:
      'Hibernation would lose data, because too few members with permanent volumes have the data. Set spec.hibernated to false. Volume claims data-test-0, data-test-1 were deleted: their data are lost when the pods end. Delete pod test-0 while all members serve. The operator then rebuilds the member from the others',
  },
};

for (const [what, { breakIt, ...expected }] of Object.entries(brokenClusters)) {
  test(`a cluster with ${what} says what is wrong and what to do`, () => {
    const cluster = breakIt();
    cluster.run(15);
    const { phase, message } = cluster.status;
    const ready = cluster.condition('Ready');
    assert.deepEqual({ phase, reason: ready.reason, message }, expected);
    assert.deepEqual([ready.status, ready.message], ['False', message]);
    checkConsistency(cluster.status);
  });
}
