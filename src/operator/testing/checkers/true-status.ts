import assert from 'node:assert/strict';
import type { CoordinationClusterStatus } from '../../../api/cluster-status.ts';
import { isTerminating } from '../../plan/shared/objects.ts';
import type { World } from '../world/world.ts';
import { hasIntactData, hasQuorumWithout } from './no-harm.ts';

/** The status is true of the world, or Unknown. Call it after a reconcile with current caches that has changed nothing else. */
export function checkTruth(world: World): void {
  const { status, manifest, leader, voters, votersUp } = world;
  const { phase, message = '' } = status;
  const available = world.condition('Available');
  if (available.status === 'True') assert.ok(leader, 'untrue: Available without a quorum');
  const claimsOutage = available.reason === 'NoQuorum' || phase === 'Unavailable' || message.includes('has no quorum');
  if (claimsOutage) assert.ok(!leader, 'untrue: no quorum, while clients are served');
  if (phase === 'Ready') {
    const isComplete = voters.length === manifest.replicas && votersUp.length === voters.length;
    assert.ok(isComplete, 'untrue: Ready without all voters');
  }
  const joiner = world.pods.get(/^(\S+) cannot join: no node/.exec(message)?.[1] ?? '');
  if (phase === 'Blocked' && joiner !== undefined && world.hasAutoscaler)
    assert.ok(!world.zoneFor(joiner), 'untrue: Blocked, while the autoscaler adds a node');
  for (const condition of status.conditions ?? []) checkAdvice(world, condition.message);
}

/** The status keeps a rejection while the kubelet repeats it. Call it after a reconcile with current caches. */
export function checkRejections({ status, pods, kubernetes }: World, previous: CoordinationClusterStatus): void {
  const kept = rejectedPods(status);
  for (const name of rejectedPods(previous)) {
    const pod = pods.get(name);
    // A pod without a StatefulSet has no successor.
    if (pod === undefined || isTerminating(pod) || (pod.metadata.ownerReferences ?? []).length === 0) continue;
    const node = kubernetes.nodeOf(pod);
    const isRepeated = node?.isUp === true && node.rejectsPods && pod.status?.phase === 'Pending';
    assert.ok(!isRepeated || kept.includes(name), 'untrue: a rejection is forgotten while the kubelet repeats it');
  }
}

function rejectedPods({ members = [], sourcePodRejections = {} }: CoordinationClusterStatus): string[] {
  const own = members.flatMap(({ name, podRejection }) => (podRejection === undefined ? [] : name));
  return [...own, ...Object.keys(sourcePodRejections)];
}

/** The status of the schedule is true, after an undisturbed reconcile. */
export function checkSchedule({ backups }: World): void {
  const { lastScheduleTime = '', conditions = [] } = backups.schedule?.status ?? {};
  const isSkipping = backups.waiting.some(
    ({ metadata, status }) =>
      status?.phase === 'Pending' &&
      Date.parse(metadata.annotations?.['zabkeeper.dev/scheduled-at'] ?? '') < Date.parse(lastScheduleTime),
  );
  const isActive = conditions.some(({ type, status }) => type === 'Active' && status === 'True');
  assert.ok(!isSkipping || !isActive, 'untrue: a schedule is Active while it skips its backups');
}

/** A command in a message loses nothing that the message does not announce, and changes something. */
function checkAdvice(world: World, message: string): void {
  assert.ok(!message.includes(`set spec.replicas back to ${world.manifest.replicas}`), 'advice: it changes nothing');
  const [, command = ''] = /(?:kubectl delete(?: pvc)?|delete pod)((?: [-a-z/]*test[-\w]+)+)/i.exec(message) ?? [];
  const intact = (command.match(/test[-\w]+/g) ?? []).filter((name) => hasIntactData(world, name));
  const isSafe =
    intact.length === 0 ||
    (message.includes('is lost for good') && !intact.some((name) => world.serving.includes(name))) ||
    hasQuorumWithout(world, intact);
  assert.ok(isSafe, 'advice: it deletes a volume without a quorum of others');
}

/** Clients read the restored data once the status says Completed, and the old data after Cancelled. */
export function checkTimeline(world: World): void {
  const { phase, epoch = 0 } = (world.isGone ? undefined : world.status.recovery) ?? {};
  if (phase === undefined || phase === 'Rejected' || world.leader === undefined || world.endpoints.length === 0) return;
  const isRestored = world.ensemble.timelineEpoch === epoch;
  assert.ok(isRestored === (phase === 'Completed'), `untrue: clients read the wrong timeline in the phase ${phase}`);
}
