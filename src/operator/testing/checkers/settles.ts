import assert from 'node:assert/strict';
import { serverId } from '../../plan/testing/fake-pod.ts';
import { placementOf } from '../world/kubernetes.ts';
import { demandOf, feasibleNodes } from '../world/scheduler.ts';
import type { World } from '../world/world.ts';
import { hasIntactData, isMeantToServe } from './no-harm.ts';

/** The operator has done all that is possible while the faults last, and the status says that the rest needs a person. */
export function checkAtRest(world: World): void {
  const { status, kubernetes, pods, claims } = world;
  if (status.phase === 'Ready') return;
  // A sick member may still return by itself.
  assert.ok(
    world.condition('Progressing').status === 'False' || kubernetes.sickServers.length > 0,
    'unsettled: in progress for ever',
  );
  if (!isMeantToServe(world) || world.isTakingOver) return;
  const isRejected = (name: string): boolean =>
    kubernetes.rejectedNames.has(name) && (!pods.has(name) || pods.get(name)?.spec?.nodeName !== undefined);
  const names = world.voters.map((id) => `test-${id - 1}`);
  const lacksPod = names.some((name) => !pods.has(name) && claims.has(`data-${name}`) && !isRejected(name));
  assert.ok(!lacksPod, 'unsettled: a voter gets no pod');
  if (world.leader === undefined) return;
  const absent = names.filter((name) => !world.serving.includes(name));
  const [, joiner = ''] = /^(test-\d+) cannot join/.exec(status.message ?? '') ?? [];
  const hasStandIn =
    absent.length === 0 && names.length === world.manifest.replicas && serverId(joiner) < Math.max(...world.voters);
  const isReplacing = status.replacements?.some(({ phase }) => phase === 'Replacing') === true;
  assert.ok(joiner === '' || !hasStandIn || isReplacing, 'unsettled: not Ready with all voters');
  // Damaged files show only when a pod starts on them.
  const isLost = (name: string): boolean =>
    pods.get(name)?.spec?.nodeName === undefined && kubernetes.isLost(`data-${name}`);
  assert.ok(!absent.some(isLost), 'unsettled: a voter gets no new volume');
  const hasFailed = absent.length === 1 && absent.every((name) => hasIntactData(world, name));
  // Whether it rejects the voter or its stand-in, a person has to cordon that node.
  if (kubernetes.nodes.some(({ rejectsPods }) => rejectsPods) && [...kubernetes.rejectedNames].some(isRejected)) return;
  // The wanted voters would not keep the data, so a person has to deal with the deleted claims first.
  const deleted = [...pods.keys()].filter(
    (name) => claims.get(`data-${name}`)?.metadata.deletionTimestamp !== undefined,
  );
  const mustWait = deleted.some((name) => names.length > world.manifest.replicas || !world.isVoter(name));
  assert.ok(!hasFailed || mustWait || !isStandInPossible(world), 'unsettled: a failed voter gets no stand-in');
}

function isStandInPossible({ manifest: { replacement }, status, statefulSet, kubernetes, pods }: World): boolean {
  const started = status.replacements?.filter(({ cause }) => cause !== 'Requested').length ?? 0;
  if (replacement === undefined || statefulSet === undefined || started >= replacement.perDayMax) return false;
  const living = kubernetes.nodes.filter(({ isTainted }) => !isTainted);
  return feasibleNodes(demandOf(statefulSet.spec.template.spec), living, placementOf([...pods.values()])).length > 0;
}

/**
 * Faults have destroyed the data of a majority before the ensemble was this cluster's own. A person then has to restore the source, or a
 * backup into another cluster.
 */
export function isBeyondRepair(world: World): boolean {
  const { status, voters, source } = world;
  if (status.bootstrap !== undefined) return false;
  const own = voters.filter((id) => hasIntactData(world, `test-${id - 1}`));
  const old = voters.filter((id) => hasIntactData(world, `zk-${id - 1}`) || source.some((one) => one.id === id));
  const isRecoverable = status.takeOver?.stage === 'Moving' && own.length > 0;
  return voters.length > 0 && own.length + old.length <= voters.length / 2 && !isRecoverable;
}
