import { replaceAnnotation } from '../resources/names.ts';
import { recover, requestReplacement, restore, setGoal, withdrawRequest, type Action } from './operations.ts';
import type { World } from './world/world.ts';

/** A remedy in the words of a message, and what a person does who reads it. */
type Remedy = readonly [words: RegExp, follow: (world: World, argument: string) => unknown];

/** The first one that a message contains is followed, so the destructive ones come first. */
const REMEDIES: readonly Remedy[] = [
  [
    /kubectl delete pvc((?: [a-z]+-test[-\w]+)+)/,
    (world, names) => names.split(' ').forEach((name) => world.deleteClaim(name)),
  ],
  [
    /kubectl delete ((?:(?:pvc|pod)\/[-\w]+ ?)+)/,
    (world, objects) => objects.split(' ').forEach((one) => deleteObject(world, one)),
  ],
  [/delete pod (test[-\w]+)/i, (world, name) => world.killPod(name)],
  [
    /spec\.(?:restore|recover) was rejected|differs from status\.confirmationToken|Remove spec\.recover|correct spec\.restore/,
    withdrawRequest,
  ],
  [/kubectl annotate pod (zk-\d)/, (world, name) => world.wipeDisk(name)],
  [/kubectl delete pod ((?:zk-\d ?)+)/, (world, names) => names.split(' ').forEach((name) => world.killPod(name))],
  [/ on node (\S+): .*cordon the node/, cordon],
  [/kubectl delete node/, deleteDeadNodes],
  [/kubectl zab replace (test[-\w]+) --cancel/, (world, name) => world.annotate(replaceAnnotation(name), '')],
  [/kubectl zab replace (test[-\w]+)/, requestReplacement],
  [/set spec\.replicas (?:back )?to (\d)/, (world, replicas) => world.edit({ replicas: Number(replicas) })],
  [/kubectl zab recover/, (world) => (hasGivenUpRecovery(world) ? undefined : recover(world)) ?? restore(world)],
  [/kubectl zab restore/, restore],
  [/Set spec\.paused to false/, (world) => world.edit({ paused: false })],
  // A cluster with another name would have other volumes.
  [/The volumes (.*) exist already/, (world, names) => names.split(', ').forEach((name) => world.deleteClaim(name))],
  // The simulated scheduler knows no preferences.
  [
    /to ScheduleAnyway/,
    (world) => world.edit({ scheduling: { ...world.manifest.scheduling, topologySpreadConstraints: [] } }),
  ],
  [/Add (?:a node|nodes)/, (world) => world.addNodes()],
  [/takeOver\.goal to start again/, setGoal('Complete')],
  [/set takeOver\.goal to Trial/, setGoal('Trial')],
  [/or change takeOver\.goal/, setGoal('Revert')],
  [/server\.(\d+) .*lost for good with zabctl reconfig --leaving/, removeServer],
  [/Then stop .* for good/, (world) => world.stopSource()],
];

const LAST_RESORT = /If no other member can return.*/;

/** Follows the message of the status as a person would, who knows nothing else. */
export const followAdvice: Action = (world) => followText(world, (message) => message.replace(LAST_RESORT, ''));

/** The same, once more nodes and repairs have not helped. */
export const followLastResort: Action = (world) => followText(world, (message) => message);

function followText(world: World, read: (message: string) => string): ReturnType<Action> {
  if (world.isGone || world.status.observedGeneration !== world.resource.metadata.generation) return undefined;
  const { message: summary = '' } = world.status;
  const isAboutScale = summary.includes('condition AtDesiredScale');
  const conditions = ['Progressing' as const, ...(isAboutScale ? ['AtDesiredScale' as const] : [])];
  for (const message of [summary, ...conditions.map((type) => world.condition(type).message)]) {
    for (const [words, follow] of REMEDIES) {
      const [advice, argument = ''] = words.exec(read(message)) ?? [];
      if (advice === undefined) continue;
      follow(world, argument);
      return `the administrator follows "${advice}"`;
    }
  }
  return undefined;
}

function hasGivenUpRecovery({ status: { recovery }, isTakingOver }: World): boolean {
  return recovery?.phase === 'Rejected' && !isTakingOver && recovery.message?.includes('only a recovery can') !== true;
}

function removeServer({ ensemble }: World, id: string): void {
  const [podName = '', version = ''] = [ensemble.serving[0], ensemble.committed?.version.toString(16)];
  ensemble.reconfigure({ do: 'reconfigure', through: { podName, address: '' }, leaving: Number(id), version });
}

function deleteObject(world: World, object: string): void {
  const [kind, name = ''] = object.split('/');
  if (kind === 'pvc') world.deleteClaim(name);
  else world.killPod(name);
}

function cordon({ kubernetes }: World, nodeName: string): void {
  for (const node of kubernetes.nodes) node.isCordoned ||= node.name === nodeName;
}

function deleteDeadNodes(world: World): void {
  for (const node of world.kubernetes.nodes) if (!node.isUp) world.deleteNode(node);
}
