import type { CoordinationClusterSpec } from '../../api/coordination-cluster.ts';
import { FINAL_STAGES, type TakeOver } from '../../api/take-over.ts';
import { isTerminating } from '../plan/shared/objects.ts';
import { fenceAnnotation, replaceAnnotation, RESTART_ANNOTATION } from '../resources/names.ts';
import { SimulatedTenant } from './world/tenant.ts';
import type { World } from './world/world.ts';
import { RESOURCES, WITH_LOGIN, WITH_PEERS } from './world/world.ts';

/** Something that a seed draws. It returns what it has done, or undefined if that is not possible now. */
export type Action = (world: World) => string | undefined;

/** With these, no pod can run. */
const MISTAKES: readonly Partial<CoordinationClusterSpec>[] = [
  { image: 'missing:1' },
  { image: 'crashing:1' },
  { resources: { requests: { memory: '64Gi' }, limits: { memory: '64Gi' } } },
];

/** Whether a manifest or a container has one of the mistakes. */
export function isMistaken({ image = '', resources }: Pick<CoordinationClusterSpec, 'image' | 'resources'>): boolean {
  return /^(missing|crashing)/.test(image) || resources.requests?.['memory'] !== RESOURCES.requests.memory;
}

function edit(change: (world: World) => Partial<CoordinationClusterSpec> | undefined): Action {
  return (world) => {
    const fields = world.isGone ? undefined : change(world);
    if (fields === undefined) return undefined;
    world.edit(fields);
    return `edit ${JSON.stringify(fields, (_, value: unknown) => value ?? null)}`;
  };
}

/** For what the CRD's rules or the guides exclude during a take-over. */
function outsideTakeOver(action: Action): Action {
  return (world) => (world.isGone || world.isTakingOver ? undefined : action(world));
}

export const correctManifest = edit(({ manifest }) =>
  isMistaken(manifest) ? { image: 'good:0', resources: RESOURCES } : undefined,
);

/** Each image comes with its own protection of the client port: a login, or a list of peers. */
const update = edit(({ random }) => {
  const version = random.between(1, 3);
  return { image: `good:${version}`, ...(version === 2 ? WITH_LOGIN : WITH_PEERS) };
});

export const requireLogin = outsideTakeOver(edit(() => WITH_LOGIN));

const SNAPSHOTS = [{ s3: { bucket: 'backups', key: 'zoo.gz' } }, { volume: { claimName: 'disk', file: 'zoo.gz' } }];

/** More than the operator adds by itself, so that `minEpoch` always decides. */
const MIN_EPOCH_MARGIN = 5000;

/** `kubectl zab restore`. */
export const restore = edit(
  ({ status: { confirmationToken: confirm }, backups, random, ensemble, needsRisingZxids }) => {
    const backup = backups.all.find((one) => one.status?.phase === 'Complete' && !isTerminating(one));
    const source: object = backup ? { backup: { name: backup.metadata.name } } : random.pick(SNAPSHOTS);
    const floor = needsRisingZxids && { minEpoch: ensemble.highestEpoch + MIN_EPOCH_MARGIN };
    return confirm === undefined ? undefined : { recover: undefined, restore: { ...source, ...floor, confirm } };
  },
);

/** `kubectl zab recover`, with the running voter that has the newest data. */
export const recover = edit((world) => {
  const { confirmationToken: confirm, members = [] } = world.status;
  const [best] = world.kubernetes.runningServers
    .filter(({ name }) => members.some((member) => member.name === name && member.voting === true))
    .toSorted((a, b) => (b.disk.lastWrite ?? 0) - (a.disk.lastWrite ?? 0));
  if (best === undefined || confirm === undefined) return undefined;
  // After a cancelled recovery, the members list the old servers again.
  const hasForeignServers = world.isTakingOver || world.status.takeOver?.stage === 'Securing';
  const foreignServersAreOff = hasForeignServers && world.leader === undefined;
  if (foreignServersAreOff) world.stopSource();
  const zxid = world.ensemble.report(best).lastZxid;
  return { restore: undefined, recover: { survivor: best.name, zxid, confirm, foreignServersAreOff } };
});

export const withdrawRequest = edit(
  ({ manifest }) => (manifest.restore ?? manifest.recover) && { restore: undefined, recover: undefined },
);

function isRevertible({ status }: World): boolean {
  return !FINAL_STAGES.some((stage) => stage === status.takeOver?.stage);
}

export function setGoal(goal: TakeOver['goal']): Action {
  return edit((world) => {
    const { takeOver } = world.manifest.bootstrap ?? {};
    return isRevertible(world) && takeOver ? { bootstrap: { takeOver: { ...takeOver, goal } } } : undefined;
  });
}

/** `kubectl zab replace`. */
export function requestReplacement(world: World, podName: string): string {
  world.annotate(replaceAnnotation(podName), world.claims.get(`data-${podName}`)?.metadata.uid ?? '');
  return `kubectl zab replace ${podName}`;
}

/** The manifest of a deleted cluster is applied again. */
export const applyAgain: Action = (world) => {
  if (!world.isGone) return undefined;
  world.create({ ...world.manifest, ...(!world.isTakingOver && { bootstrap: undefined }) });
  world.manifest = world.resource.spec;
  return 'kubectl apply';
};

/** Only the status records a restore that is under way, and which volumes have an earlier timeline. */
function forgetTimeline({ ensemble, status }: World): void {
  ensemble.mayMixTimelines ||= status.recovery !== undefined;
}

const deleteCluster: Action = (world) => {
  if (world.isGone || (world.isTakingOver && !isRevertible(world))) return undefined;
  forgetTimeline(world);
  world.delete();
  return 'kubectl delete cc';
};

const loseStatus: Action = (world) => {
  if (world.manifest.bootstrap !== undefined) return undefined;
  forgetTimeline(world);
  world.resource = { ...world.resource, status: {} };
  return 'the status is lost';
};

/** Only a backup that a restore names is deleted often. */
function deleteBackup(isRestored: boolean): Action {
  return ({ backups, manifest }) => {
    const backup = backups.all.find(
      (one) => !isTerminating(one) && isRestored === (one.metadata.name === manifest.restore?.backup?.name),
    );
    if (backup !== undefined) backups.delete(backup);
    return backup && `kubectl delete coordinationbackup ${backup.metadata.name}`;
  };
}

const createTenant: Action = (world) => {
  if (world.tenant !== undefined) return undefined;
  world.tenant = new SimulatedTenant(world);
  return 'a tenant is created';
};

const changeTenant: Action = ({ tenant, random }) => {
  if (tenant === undefined || isTerminating(tenant.resource)) return undefined;
  const change = random.pick(['rotated', 'revoked', 'deleted']);
  if (change === 'deleted') tenant.delete();
  else tenant.rotate(change === 'revoked');
  return `the login of the tenant is ${change}`;
};

function onMember(act: (world: World, podName: string) => string): Action {
  return outsideTakeOver((world) =>
    world.pods.size === 0 ? undefined : act(world, world.random.pick([...world.pods.keys()])),
  );
}

function annotate(world: World, key: string, value: string): string {
  world.annotate(key, value);
  return `kubectl annotate cc ${key}=${value}`;
}

/** What people ask of the operator, with weights. */
export const OPERATIONS: readonly (readonly [number, Action])[] = [
  [6, outsideTakeOver(edit(({ random }) => ({ replicas: random.pick([1, 3, 3, 5, 5]) })))],
  [2, outsideTakeOver(edit(({ random }) => ({ observers: { replicas: random.between(0, 2) } })))],
  [4, update],
  [2, onMember((world) => annotate(world, RESTART_ANNOTATION, world.now))],
  [3, edit(({ random }) => random.pick(MISTAKES))],
  [12, correctManifest],
  [
    1,
    edit(({ manifest: { storage } }) => ({ storage: { ...storage, size: `${2 * Number.parseInt(storage.size)}Gi` } })),
  ],
  [
    1,
    outsideTakeOver(
      edit(({ manifest: { storage } }) => ({ storage: { ...storage, transactionLog: { size: '1Gi' } } })),
    ),
  ],
  [1, edit(({ manifest: { tls } }) => ({ tls: { ...tls, enabled: !tls.enabled } }))],
  [2, outsideTakeOver(edit(() => ({ hibernated: true })))],
  [1, edit(() => ({ paused: true }))],
  [
    40,
    edit(({ manifest }) => (manifest.hibernated || manifest.paused ? { hibernated: false, paused: false } : undefined)),
  ],
  [2, onMember(requestReplacement)],
  [1, onMember((world, podName) => annotate(world, replaceAnnotation(podName), ''))],
  [1, onMember((world, podName) => annotate(world, fenceAnnotation(podName), String(world.random.chance(0.7))))],
  [4, ({ backups }) => `kubectl zab backup ${backups.create()}`],
  [4, deleteBackup(false)],
  [40, deleteBackup(true)],
  [4, createTenant],
  [12, changeTenant],
  [5, restore],
  [2, recover],
  [10, withdrawRequest],
  [15, (world) => setGoal(world.random.pick(['Trial', 'Complete', 'Revert']))(world)],
  [3, deleteCluster],
  [100, applyAgain],
  [1, outsideTakeOver(loseStatus)],
];
