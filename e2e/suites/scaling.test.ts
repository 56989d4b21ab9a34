import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { eventMessages } from './support/events.ts';
import { damageLog, loseVolume, pauseProcess, resumeProcess } from './support/faults.ts';
import { runCommands } from './support/guide.ts';
import { apply, kubectl, list } from './support/kubectl.ts';
import { Writer } from './support/writer.ts';

/** The longest time that writes may pause while members join and leave, in milliseconds: an election on a busy machine. */
const ELECTION_MAX_MS = 8_000;

/** Each step of scaling starts or ends a pod. */
const SCALING_TIMEOUT_MS = 240_000;

const cluster = new ClusterUnderTest('e2e-scaling');
let client: ClientPod;
let writer: Writer;

before(async () => {
  await cluster.createReady({ replicas: 1 });
  client = await ClientPod.start(cluster.namespace);
  writer = await Writer.start(client, cluster.address, '/scaling');
});
after(() => cluster.remove());

async function scale(replicas: number): Promise<void> {
  await kubectl(['-n', cluster.namespace, 'scale', `cc/${cluster.name}`, `--replicas=${replicas}`]);
}

async function countVoters(): Promise<number> {
  return (await cluster.status()).membership?.voters.length ?? 0;
}

/** Waits until the cluster is ready, and checks how many members it has. */
async function waitForScale(voters: number, observers = 0): Promise<void> {
  await cluster.waitUntilReady(SCALING_TIMEOUT_MS);
  const { membership } = await cluster.status();
  const pods = await cluster.pods();
  const actual = [membership?.voters.length, membership?.observers.length, pods.length];
  assert.deepEqual(actual, [voters, observers, voters + observers]);
}

/** Makes a change, and checks that writes pause no longer than for an election. */
async function whileWriting(what: string, change: () => Promise<void>): Promise<void> {
  const startedMs = performance.now();
  const pauseMs = await writer.measurePause(change);
  const seconds = Math.round((performance.now() - startedMs) / 1000);
  process.stdout.write(`${what}: ${seconds} s; writes paused for at most ${pauseMs} ms\n`);
  if (pauseMs <= ELECTION_MAX_MS) return;
  const events = await runCommands(cluster.namespace, 'kubectl zab events || true');
  assert.fail(`writes paused for ${pauseMs} ms; the members have recorded:\n${events}`);
}

test('kubectl scale changes the number of voters, also while an earlier change is in progress', async () => {
  await whileWriting('1 -> 5, then 3', async () => {
    await scale(5);
    await waitFor('two voters have joined', async () => (await countVoters()) >= 3, {
      timeoutMs: SCALING_TIMEOUT_MS,
      intervalMs: 200,
    });
    await scale(3);
    await waitForScale(3);
  });
});

test('a manifest with more voters and observers adds both, and the status lists every member', async () => {
  await whileWriting('3 -> 5 and an observer', async () => {
    await apply(cluster.manifest({ replicas: 5, observers: { replicas: 1 } }));
    await waitForScale(5, 1);
  });
  const { members = [], readiness, observerReadiness } = await cluster.status();
  assert.deepEqual([readiness, observerReadiness], ['5/5', '1/1']);
  assert.deepEqual(
    members.map(({ id, ready, voting }) => [id, ready, voting]),
    [1, 2, 3, 4, 5, 10].map((id) => [id, true, id < 10]),
  );
  assert.ok(
    members.every(({ zxid, lag, version }) => zxid !== undefined && lag !== undefined && version !== undefined),
  );
  assert.deepEqual(members.map(({ role }) => role).toSorted(), [
    'follower',
    'follower',
    'follower',
    'follower',
    'leader',
    'observer',
  ]);
});

test('members that return after scaling down continue with their retained volumes', async () => {
  const claimsBefore = await cluster.claims();
  await whileWriting('5 -> 3, without the observer', async () => {
    await apply(cluster.manifest({ replicas: 3, observers: { replicas: 0 } }));
    await waitForScale(3);
  });
  await whileWriting('3 -> 1', async () => {
    await scale(1);
    await waitForScale(1);
  });
  assert.deepEqual(await cluster.claims(), claimsBefore, 'every volume is retained');
  await whileWriting('1 -> 3', async () => {
    await scale(3);
    await waitForScale(3);
  });
  assert.deepEqual(await cluster.claims(), claimsBefore);
});

test('scaling waits while a change would endanger the quorum', async () => {
  // zoo-0 stays at every scale. It should not be the leader while it hangs, because that would cause an election.
  const name = `${cluster.name}-0`;
  const { uid } = (await cluster.pod(name)).metadata;
  const isReplaced = async (): Promise<boolean> => {
    const { metadata, status } = await cluster.pod(name);
    return metadata.uid !== uid && status.containerStatuses?.[0]?.ready === true;
  };
  await whileWriting('zoo-0 transfers leadership', async () => {
    await kubectl(['-n', cluster.namespace, 'delete', 'pod', name]);
    await waitFor('another member is the leader', async () => (await cluster.leader()) !== name);
    await waitFor(`${name} is back`, isReplaced, { timeoutMs: 60_000, intervalMs: 300 });
    await waitForScale(3);
  });
  const pod = await cluster.pod(name);
  await whileWriting('a member hangs, scaling waits', async () => {
    await pauseProcess(pod);
    await cluster.waitForCondition('Ready', { status: 'False' }, 30_000);
    for (const [replicas, step] of [
      [1, 'Removing zoo-2 from the ensemble'],
      [5, 'Adding zoo-3'],
    ] as const) {
      await scale(replicas);
      const message = new RegExp(`^${step} would endanger the quorum .*: zoo-0 \\(.*\\)\\. Bring these members back`);
      await cluster.waitForCondition('AtDesiredScale', { reason: 'QuorumEndangered', message }, 30_000);
    }
    assert.equal(await countVoters(), 3);
    await resumeProcess(pod);
    await scale(3);
    await waitForScale(3);
  });
  assert.match(await eventMessages(cluster.namespace, 'QuorumEndangered'), /Bring these members back/);
});

test('the status explains why a new member cannot join', async () => {
  const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'small', namespace: cluster.namespace } };
  const message =
    /zoo-3 cannot join: Kubernetes does not create the pod \(.*exceeded quota.*set spec\.replicas back to 3/;
  await whileWriting('a quota prevents the pod of a new member', async () => {
    const pods = (await list(cluster.namespace, 'pods')).length;
    await apply({ ...quota, spec: { hard: { pods: String(pods) } } });
    await scale(5);
    await cluster.waitForCondition('AtDesiredScale', { reason: 'JoinBlocked', message }, 60_000);
    assert.equal((await cluster.condition('Available'))?.status, 'True');
    await scale(3);
    await waitForScale(3);
    await kubectl(['-n', cluster.namespace, 'delete', 'resourcequota', quota.metadata.name]);
  });
  assert.match(await eventMessages(cluster.namespace, 'JoinBlocked'), message);
});

const LOSSES: Readonly<Record<string, (podName: string) => Promise<void>>> = {
  'whose volume is lost': (podName) => loseVolume(cluster.namespace, podName),
  'whose log is damaged': (podName) => damageLog(cluster.namespace, podName),
};

for (const [index, [what, lose]] of Object.entries(LOSSES).entries()) {
  test(`a member ${what} is rebuilt from the others`, async () => {
    const podName = `${cluster.name}-${index + 1}`;
    const claimUid = async (): Promise<string | undefined> => (await cluster.claims()).get(`data-${podName}`);
    const uidBefore = await claimUid();
    await whileWriting(`a member ${what}`, async () => {
      await lose(podName);
      await waitFor(`${podName} has a new volume`, async () => ![uidBefore, undefined].includes(await claimUid()), {
        timeoutMs: 90_000,
        intervalMs: 300,
        explain: () => cluster.describe(),
      });
      await waitForScale(3);
    });
    const events = await eventMessages(cluster.namespace, 'RebuildingMember');
    assert.match(events, new RegExp(`Rebuilding ${podName} from the other members`));
  });
}

test('volumes are deleted with members that leave if spec.storage.whenScaled is Delete', async () => {
  const before = await cluster.claims();
  const storage = { size: '256Mi', whenScaled: 'Delete' };
  await whileWriting('3 -> 1, with deletion of the volumes', async () => {
    await apply(cluster.manifest({ replicas: 1, storage }));
    await waitFor('one volume is left', async () => (await cluster.claims()).size === 1, {
      timeoutMs: SCALING_TIMEOUT_MS,
      intervalMs: 300,
      explain: () => cluster.describe(),
    });
    await waitForScale(1);
  });
  await whileWriting('1 -> 3, with new volumes', async () => {
    await apply(cluster.manifest({ replicas: 3, storage }));
    await waitForScale(3);
  });
  const after = await cluster.claims();
  assert.deepEqual(
    [...after].map(([name, uid]) => [name, before.get(name) === uid]),
    [
      ['data-zoo-0', true],
      ['data-zoo-1', false],
      ['data-zoo-2', false],
    ],
  );
});

test('the writer has lost neither an acknowledged write nor its session', async () => {
  const written = await writer.stopAndVerify();
  process.stdout.write(`none of ${written} acknowledged writes is lost\n`);
});
