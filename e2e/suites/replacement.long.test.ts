import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { runProgram } from '../support/run-program.ts';
import { waitFor } from '../support/wait-for.ts';
import { assignZones, moveSystemPodsFrom, removeZones, startNode, stopNode } from './support/alone/nodes.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest, type ClusterStatus } from './support/cluster.ts';
import { eventMessages } from './support/events.ts';
import { docker, mountFreezableDisk } from './support/faults.ts';
import { PLUGIN } from './support/guide.ts';
import { get, kubectl, kubectlCommand, type KubernetesObject } from './support/kubectl.ts';
import { Writer } from './support/writer.ts';

// With spec.replacement, the operator repairs the ensemble when a node or a volume fails.

const AFTER_SECONDS = 15;
/** From the fault until three healthy voters. It includes the 50 seconds that Kubernetes needs to notice a lost node. */
const REPAIR_MAX_MS = AFTER_SECONDS * 1000 + 120_000;
const STAND_IN = 'zoo-3';

const cluster = new ClusterUnderTest('e2e-replacement');
const { namespace } = cluster;

before(async () => {
  await assignZones();
  await cluster.createReady({ replacement: { afterSeconds: AFTER_SECONDS, perDayMax: 6 } });
});
after(async () => {
  await removeZones();
  await cluster.remove();
});

interface Victim {
  readonly name: string;
  readonly node: string;
}

interface Fault {
  readonly cause: string;
  readonly inject: () => Promise<unknown>;
  readonly repair: () => Promise<unknown>;
}

interface Budget extends KubernetesObject {
  readonly status: { readonly disruptionsAllowed: number };
}

/** A member that is the only one on its node. */
async function chooseVictim(role: 'leader' | 'follower' = 'follower'): Promise<Victim> {
  await cluster.waitUntilReady();
  const [leader, pods] = await Promise.all([cluster.leader(), cluster.pods()]);
  const isAlone = (node: string | undefined): boolean => pods.filter(({ spec }) => spec.nodeName === node).length === 1;
  const pod = pods.find(
    ({ metadata, spec }) => (metadata.name === leader) === (role === 'leader') && isAlone(spec.nodeName),
  );
  assert.ok(pod, `a ${role} has a node of its own`);
  return { name: pod.metadata.name, node: pod.spec.nodeName ?? '' };
}

const WORKERS = '!node-role.kubernetes.io/control-plane';

/** Leaves the scheduler no choice between equal zones. Without a selector, all workers accept pods again. */
async function cordonOnly(selector?: string): Promise<void> {
  await kubectl(['uncordon', '--selector', WORKERS]);
  if (selector !== undefined) await kubectl(['cordon', '--selector', `${WORKERS},${selector}`]);
}

const scheduleOn = (node: string): Promise<void> => cordonOnly(`kubernetes.io/hostname!=${node}`);
const scheduleAwayFrom = (node: string): Promise<void> => cordonOnly(`kubernetes.io/hostname=${node}`);

/** Whether the cluster is ready, and exactly these members vote. */
function isReadyWith({ phase, members = [] }: ClusterStatus, voters: readonly string[]): boolean {
  const voting = members.filter((member) => member.voting === true && member.ready).map(({ name }) => name);
  return phase === 'Ready' && voting.toSorted().join() === voters.toSorted().join();
}

/**
 * Injects the fault while a client writes through the other members. Checks that a stand-in takes over in time, that the member gets its
 * place back after the repair, and that the client loses neither a write nor its session.
 */
async function verifyReplacement(what: string, victim: Victim, { cause, inject, repair }: Fault): Promise<void> {
  const others = (await cluster.pods()).filter(({ metadata }) => metadata.name !== victim.name);
  const names = others.map(({ metadata }) => metadata.name);
  const client = await ClientPod.start(namespace, { name: what, notOn: victim.node });
  const writer = await Writer.start(client, others.map(({ status }) => `${status.podIP}:2181`).join(), `/${what}`);
  const recordOf = ({ replacements }: ClusterStatus) => replacements?.findLast(({ member }) => member === victim.name);
  try {
    try {
      const startedMs = performance.now();
      await inject();
      await cluster.waitForStatus(
        `${STAND_IN} votes instead of ${victim.name}`,
        (status) => isReadyWith(status, [...names, STAND_IN]) && recordOf(status)?.phase === 'SetAside',
        REPAIR_MAX_MS,
      );
      process.stdout.write(`${what}: three healthy voters after ${Math.round(performance.now() - startedMs)} ms\n`);
      assert.equal(recordOf(await cluster.status())?.cause, cause);
      await waitFor(
        'the disruption budget allows one eviction',
        async () => (await get<Budget>(namespace, 'pdb', cluster.name))?.status.disruptionsAllowed === 1,
        { timeoutMs: 30_000, intervalMs: 500, explain: () => kubectl(['-n', namespace, 'get', 'pdb', '-o', 'yaml']) },
      );
      await writer.waitForWrites();
    } finally {
      await repair();
    }
    await cluster.waitForStatus(
      `${victim.name} has its place back`,
      (status) => isReadyWith(status, [...names, victim.name]) && recordOf(status)?.phase === 'Completed',
      180_000,
    );
    await writer.waitForWrites();
  } finally {
    await writer.stop();
  }
  process.stdout.write(`${what}: none of ${await writer.stopAndVerify()} acknowledged writes is lost\n`);
  await kubectl(['-n', namespace, 'delete', 'pod', client.name, '--wait=false']);
  await waitFor('the volume of the stand-in is gone', async () => !(await cluster.claims()).has(`data-${STAND_IN}`), {
    timeoutMs: 30_000,
    intervalMs: 500,
  });
}

test("the leader's node stops: a stand-in votes, and the member returns with its volume when the node does", async () => {
  const victim = await chooseVictim('leader');
  const claims = await cluster.claims();
  await moveSystemPodsFrom(victim.node);
  await verifyReplacement('node-stopped', victim, {
    cause: 'Unresponsive',
    inject: () => stopNode(victim.node),
    repair: () => startNode(victim.node),
  });
  assert.deepEqual(await cluster.claims(), claims);
});

test('a node freezes, and returns with the old pod still running', async () => {
  const victim = await chooseVictim();
  const { uid } = (await cluster.pod(victim.name)).metadata;
  await moveSystemPodsFrom(victim.node);
  await verifyReplacement('node-frozen', victim, {
    cause: 'Unresponsive',
    inject: () => docker('pause', victim.node),
    repair: () => docker('unpause', victim.node),
  });
  assert.equal((await cluster.pod(victim.name)).metadata.uid, uid, 'no second pod had its server id');
});

/** Freezes the volume of the victim, and checks that it returns with a new one. Its pod cannot end before `thaw`. */
async function verifyNewVolume(
  what: string,
  victim: Victim,
  placeStandIn: (node: string) => Promise<void>,
  repair: (thaw: () => Promise<void>) => Promise<void>,
): Promise<void> {
  const claimUid = async (): Promise<string | undefined> => (await cluster.claims()).get(`data-${victim.name}`);
  const uidBefore = await claimUid();
  const disk = await mountFreezableDisk(namespace, victim.name);
  try {
    await kubectl(['-n', namespace, 'delete', 'pod', victim.name]);
    await waitFor(
      `${victim.name} is ready on the disk`,
      async () => (await cluster.pods()).filter(({ status }) => status.containerStatuses?.[0]?.ready).length === 3,
      { timeoutMs: 90_000, intervalMs: 300, explain: () => cluster.describe() },
    );
    await cluster.waitUntilReady();
    await verifyReplacement(what, victim, {
      cause: 'VolumeHangs',
      inject: () => placeStandIn(victim.node).then(disk.freeze),
      repair: () => repair(disk.remove),
    });
  } finally {
    await disk.remove();
    await cordonOnly();
  }
  assert.notEqual(await claimUid(), uidBefore);
  assert.match(await eventMessages(namespace, 'RebuildingMember'), new RegExp(`${victim.name} .*its volume hangs`));
}

test('a volume freezes: a stand-in votes in another zone, and the member returns with a new volume', async () => {
  await verifyNewVolume('volume-frozen', await chooseVictim(), scheduleAwayFrom, (thaw) => cordonOnly().then(thaw));
});

test('a member whose new volume shares a zone with another voter stays set aside, until it is replaced again', async () => {
  const victim = await chooseVictim();
  await verifyNewVolume('volume-misplaced', victim, scheduleOn, async (thaw) => {
    await scheduleAwayFrom(victim.node);
    await thaw();
    const message = new RegExp(`stays set aside.* run kubectl zab replace ${victim.name}`);
    await cluster.waitForCondition('MembersHealthy', { message }, 120_000);
    await cluster.waitForStatus(
      `${victim.name} is still set aside after twice its probation`,
      ({ replacements }) =>
        Date.now() - Date.parse(replacements?.at(-1)?.servingSince ?? '') > 2 * AFTER_SECONDS * 1000,
      120_000,
    );
    await scheduleOn(victim.node);
    const { args } = kubectlCommand(['-n', namespace, 'replace', victim.name]);
    const { exitCode, output } = await runProgram({ program: process.execPath, args: [PLUGIN, ...args] });
    assert.equal(exitCode, 0, output);
  });
  assert.equal((await cluster.pod(victim.name)).spec.nodeName, victim.node);
});
