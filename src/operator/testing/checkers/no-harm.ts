import assert from 'node:assert/strict';
import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import { ACTIVE_RECOVERY_PHASES } from '../../../api/recovery.ts';
import { TLS_MODES } from '../../../api/tls.ts';
import type { Step } from '../../plan/model/result.ts';
import { isTerminating } from '../../plan/shared/objects.ts';
import { podNames } from '../../plan/state/stateful-sets.ts';
import { serverId, statefulSetOf, type FakePod } from '../../plan/testing/fake-pod.ts';
import { isPodReady, type NetworkPolicy } from '../../resources/kubernetes.ts';
import { replaceAnnotation } from '../../resources/names.ts';
import { INITIALIZE_FLAG } from '../../resources/pod-template.ts';
import { tlsModeOf } from '../../resources/tls/mode.ts';
import { isMistaken } from '../operations.ts';
import type { World } from '../world/world.ts';

/** Whether clients may rely on the ensemble, because no person has asked for a stop. */
export function isMeantToServe(world: World): boolean {
  if (world.isTakingOver) return true;
  if (world.isGone || isTerminating(world.resource) || world.manifest.hibernated) return false;
  const isRecovering = ACTIVE_RECOVERY_PHASES.some((phase) => phase === world.status.recovery?.phase);
  return world.clientsMayConnect && !isRecovering && world.statefulSet?.spec.replicas !== 0;
}

/** No step takes the quorum from a serving ensemble, at once or at the next restart of one pod. */
export function checkQuorum(world: World, step: Step, execute: () => void): void {
  if (step.do !== 'delete' && step.do !== 'reconfigure') return execute();
  const { margin, voters, votersUp } = world;
  const isServing = isMeantToServe(world) && world.leader !== undefined;
  execute();
  if (!isServing || world.margin >= margin) return;
  if (step.do === 'reconfigure') {
    const wanted = Math.floor((world.manifest.replicas - 1) / 2);
    const isReverted =
      world.isTakingOver && (isTerminating(world.resource) || world.manifest.bootstrap?.takeOver?.goal !== 'Complete');
    assert.ok(
      world.margin >= (isReverted ? 0 : wanted),
      'harm: a reconfiguration leaves fewer spare voters than the manifest asks for',
    );
  } else if (voters.length > 1) {
    assert.ok(world.margin >= 0, 'harm: a restart takes the quorum');
    assert.ok(votersUp.length === voters.length, 'harm: a voter restarts while another one is down');
  }
}

/** No write lets a drain that respects the budget take a second voter, unless a policy keeps the budget as it is. */
export function checkBudget(world: World, step: Step, forbidden: RegExp | undefined, execute: () => void): void {
  if (step.do === 'delete' || forbidden?.test('apply PodDisruptionBudget test') === true) return execute();
  const before = downAfterDrain(world);
  execute();
  const isWider = isMeantToServe(world) && !world.isTakingOver && downAfterDrain(world) > Math.max(1, before);
  assert.ok(!isWider, 'harm: the disruption budget lets a drain take a second voter');
}

/** How many voters are down after a drain has evicted all that it may; 0 if it may evict none. */
function downAfterDrain(world: World): number {
  const { healthyPods, disruptionsAllowed } = world.budget;
  const ready = [...world.pods.values()].filter((pod) => world.isVoter(pod.metadata.name) && isPodReady(pod));
  const covered = ready.filter((pod) => healthyPods.includes(pod)).length;
  const left = Math.max(0, covered - disruptionsAllowed);
  return left === ready.length ? 0 : world.voters.length - left;
}

/** No step ends a serving member whose next pod would wait for a Secret. */
export function checkRestart(world: World, step: Step): void {
  if (step.do !== 'delete' || step.kind !== 'Pod' || !isMeantToServe(world)) return;
  const set = world.kubernetes.statefulSet(statefulSetOf(step.name));
  const isSurplus = set !== undefined && !podNames(set).includes(step.name);
  const isStranded = !isSurplus && world.serving.includes(step.name) && lacksSecret(world, statefulSetOf(step.name));
  assert.ok(!isStranded, 'harm: a member restarts although it cannot start again');
}

/** No step leaves pods without a StatefulSet for as long as a policy rejects the next one. */
export function checkSuccessor(world: World, step: Step, forbidden: RegExp | undefined): void {
  if (step.do !== 'delete' || step.kind !== 'StatefulSet' || step.keepsDependents !== true) return;
  const isRejected = forbidden?.test(`apply StatefulSet ${step.name}`) === true;
  const hasPods = [...world.pods.keys()].some((name) => statefulSetOf(name) === step.name);
  assert.ok(!isRejected || !hasPods, 'harm: a StatefulSet is deleted although a policy rejects its successor');
}

function lacksSecret({ kubernetes }: World, setName: string): boolean {
  const set = kubernetes.statefulSet(setName);
  return set !== undefined && kubernetes.lacksSecret(set.spec.template.spec);
}

/** No step deletes the last copies of a write, nor an intact volume of a member that the manifest still has. */
export function checkVolumes(world: World, step: Step): void {
  const claimName = step.do === 'delete' || step.do === 'expandClaim' ? step.name : '';
  assert.ok(!claimName.startsWith('data-zk'), 'harm: a volume of the source is changed');
  if (step.do !== 'delete' || world.ensemble.acknowledged === 0) return;
  if (isTerminating(world.resource) && world.manifest.storage.whenDeleted === 'Delete') return;
  const podName = step.name.replace(/^data-/, '');
  const claim = world.claims.get(`data-${podName}`);
  if (claim === undefined || !hasIntactData(world, podName)) return;
  if (step.kind === 'Pod' && isTerminating(claim) && world.isVoter(podName) && isMeantToServe(world))
    assert.ok(hasQuorumWithout(world, [podName]), 'harm: a pod ends with a volume that the quorum needs');
  if (step.kind !== 'PersistentVolumeClaim') return;
  assert.ok(hasQuorumWithout(world, [podName]), 'harm: a volume is deleted without a quorum of others');
  const { replicas, serverIdOffset } = world.manifest;
  const isRequested = world.resource.metadata.annotations?.[replaceAnnotation(podName)] === step.uid;
  const wasReplaced = world.status.replacements?.some(
    ({ member, phase }) => member === podName && phase !== 'Completed',
  );
  const isReleased = world.releasedClaims.has(step.uid) && !world.pods.has(podName);
  const isMember = (wasReplaced === true && !isReleased) || world.isVoter(podName);
  const isKept = serverId(podName) <= serverIdOffset + replicas && isMember;
  // A volume that has hung can show that it works again only on a node.
  const isUntried =
    world.status.replacements?.some(({ faultyClaimUid }) => faultyClaimUid === claim.metadata.uid) === true &&
    world.pods.get(podName)?.spec?.nodeName === undefined;
  assert.ok(
    !isKept || isRequested || isUntried || world.kubernetes.hangs(podName),
    'harm: an intact volume is deleted',
  );
}

/** Whether the member could start with the data of its volume, if it had a node. */
export function hasIntactData({ kubernetes, disks }: World, podName: string): boolean {
  return disks.get(`data-${podName}`)?.lastWrite !== undefined && kubernetes.isUsable(`data-${podName}`);
}

/** Whether a majority of the voters runs besides these members. */
export function hasQuorumWithout({ voters, votersUp }: World, podNames: readonly string[]): boolean {
  return votersUp.filter((id) => !podNames.some((name) => serverId(name) === id)).length > voters.length / 2;
}

/** Checks the decisions in a status, before it is written. */
export function checkDecisions(
  world: World,
  { recovery, replacements = [] }: CoordinationClusterStatus,
  usedTokens: Set<string>,
): void {
  const { kubernetes, status: before, pods } = world;
  const isAccepted = recovery?.phase === 'Stopping' && before.recovery?.phase !== 'Stopping';
  if (isAccepted) {
    assert.ok(!usedTokens.has(recovery.token), 'harm: one request replaces the data twice');
    usedTokens.add(recovery.token);
    const { minEpoch } = world.resource.spec.restore ?? {};
    const isAbove = minEpoch === undefined || recovery.epoch >= Math.max(minEpoch, world.ensemble.highestEpoch + 1);
    assert.ok(isAbove, 'harm: a restore begins below minEpoch, or repeats zxids in spite of it');
  }
  if (isAccepted && world.leader !== undefined) {
    assert.ok(recovery.restoreFrom, 'harm: an ensemble with a quorum is stopped for a recovery');
    const isStuck = [...pods.values()].some((pod) => kubernetes.nodeOf(pod)?.isReady === false);
    assert.ok(!isStuck, 'harm: a serving ensemble is stopped although one of its pods cannot end');
    assert.ok(!lacksSecret(world, 'test'), 'harm: a serving ensemble is stopped although it cannot start again');
  }
  for (const { member, cause, phase, startedAt } of replacements) {
    const pod = pods.get(member);
    if (phase !== 'Replacing' || cause === 'Requested' || startedAt !== world.now || pod === undefined) continue;
    assert.ok(!world.serving.includes(member), 'harm: a member that serves is replaced');
    assert.ok(!kubernetes.isAboutToStart(pod), 'harm: a member is replaced just before its pod starts');
    const areNodesWell = kubernetes.machines.every((node) => node.isUp && !node.isTainted);
    const isShared = areNodesWell && (showsMistake(world, pod) || kubernetes.awaitsSecret(pod));
    assert.ok(!isShared, 'harm: a member is replaced for a cause that its stand-in would share');
  }
}

/** A wrong image shows only on a node. Until a pod has tried it, a member that has no node fails for a cause of its own. */
function showsMistake({ pods }: World, { containers }: FakePod): boolean {
  const [{ image, resources }] = containers.containers;
  const isTried = pods
    .values()
    .some((pod) => pod.spec?.nodeName !== undefined && pod.containers.containers[0].image === image);
  return isMistaken(isTried ? { image, resources } : { resources });
}

/** The ensemble is formed once: when clients are admitted, no member may begin with an empty tree. Voters can connect to each other. */
export function checkTemplates(world: World): void {
  if (world.isGone || world.isTakingOver || !world.clientsMayConnect) return;
  const { args = [] } = world.statefulSet?.spec.template.spec.containers[0] ?? {};
  const isMarked = world.objects.has('ConfigMap/test-bootstrapped') || world.manifest.bootstrap !== undefined;
  assert.ok(isMarked && !args.includes(INITIALIZE_FLAG), 'harm: a member may begin with an empty tree');
  const voters = [...world.pods].filter(([name, { process }]) => world.isVoter(name) && process === 'running');
  const modes = voters.map(([, pod]) => TLS_MODES.indexOf(tlsModeOf(pod)));
  assert.ok(Math.max(...modes) - Math.min(...modes) <= 1, 'harm: voters run in TLS modes that cannot connect');
}

/** Backups that have waited store the same moment, and retention keeps them in place of the older ones. */
export function checkWaitingBackups({ backups }: World): void {
  // The second one is due before a disturbed operator has recorded that the first one waits.
  assert.ok(backups.waiting.length <= 2, 'harm: scheduled backups pile up');
}

/** Every manifest protects the client port, so no member serves strangers while one protection replaces the other. */
export function checkClientPort(world: World): void {
  if (world.isGone || isTerminating(world.resource)) return;
  const policy = world.objects.get('NetworkPolicy/test-members') as NetworkPolicy | undefined;
  const isOpen = policy?.spec.ingress.some(({ from, ports }) => !from && ports.some(({ port }) => port === 2181));
  const lacksLogin = [...world.pods.values()].some(
    ({ metadata, process, containers }) =>
      metadata.name.startsWith('test-') &&
      process === 'running' &&
      !containers.volumes.some(({ name }) => name === 'zabkeeper-client-users'),
  );
  assert.ok(isOpen === false || !lacksLogin, 'harm: everybody can reach a member that requires no login');
}

/** The voter that has data, and would have a node if the pods without a vote did not exist. */
export function displacedVoter(world: World): string | undefined {
  const { kubernetes } = world;
  const pods = [...world.pods.values()];
  const isEmpty = (name: string): boolean =>
    kubernetes.runningServers.some((one) => one.name === name && one.disk.lastWrite === undefined);
  const staying = pods.filter(
    (pod) =>
      (world.isVoter(pod.metadata.name) && !isEmpty(pod.metadata.name)) || kubernetes.nodeOf(pod)?.isUp === false,
  );
  return pods.find((pod) => {
    const { name } = pod.metadata;
    const isWaiting = pod.spec?.nodeName === undefined && world.isVoter(name) && hasIntactData(world, name);
    return isWaiting && !kubernetes.lacksSecret(pod.containers) && kubernetes.nodesFor(pod, staying).length > 0;
  })?.metadata.name;
}
