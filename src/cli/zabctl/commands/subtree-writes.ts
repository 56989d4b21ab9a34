import { readTenants } from '../../../client/tenants.ts';
import { readLiveTree, repeatRead } from '../../../history/look-back/live-tree.ts';
import { writeSteps } from '../../../history/look-back/plan-writer.ts';
import { isFailure, ZooKeeperError } from '../../../client/errors.ts';
import type { ZooKeeper } from '../../../client/zookeeper.ts';
import { CodedError } from '../../../common/errors.ts';
import { findExposed, rebaseBoundaries, type TenantBoundary } from '../../../history/tenants/boundaries.ts';
import {
  isAtOrBelow,
  lifetimeOf,
  parentOf,
  rebasePath,
  type TreeView,
  type ZnodeContent,
} from '../../../state/replay/tree.ts';
import { isSystemPath, OWN_ACCESS, planWrites, SYSTEM_PATH } from '../../../history/changes/write-plan.ts';
import type { LiveZnode, PlanOptions, WritePlan } from '../../../history/changes/write-plan.ts';
import { invalidArgument, parsePath } from '../../command-line/arguments.ts';
import { formatError } from '../../command-line/format-error.ts';
import { asLines, print, printProgress, type OutputArguments } from '../../command-line/output.ts';
import { formatCount, withProgress } from '../../command-line/progress.ts';
import { conflictLines, planFields, planLines } from './plan-report.ts';
import { jsonLine } from '../../command-line/znode-format.ts';

/** The options of a command that writes a subtree. */
export interface PlanArguments extends OutputArguments, Pick<PlanOptions, 'overwrite' | 'prune' | 'skipCounters'> {
  readonly dryRun?: boolean;
  readonly release?: boolean;
}

/** What `undo`, `copy` and `import` write. */
export interface SubtreeWrite extends Pick<PlanOptions, 'mayHideLifetimes'> {
  readonly root: string;
  readonly wanted: TreeView<ZnodeContent>;
  /** Which parts of `wanted` belong to tenants. */
  readonly tenants: readonly TenantBoundary[];
  /** See {@link findExposed}. */
  readonly mayChangeTenant: boolean;
  readonly mistake?: TreeView | undefined;
  /** Further fields of the result in JSON. */
  readonly fields?: object;
  /** The options that name the same points later, which a relative time does not. */
  readonly fixedPoints?: string;
  /** Called after the plan is shown, unless it is empty. Throws to stop. */
  readonly confirm?: (() => Promise<void>) | undefined;
}

/** @throws CodedError ZK_CLI_ARGUMENTS */
export function parseWritablePath(path: string, { chroot }: ZooKeeper): string {
  if (!isSystemPath(parsePath(path), chroot)) return path;
  throw invalidArgument(`the servers maintain ${SYSTEM_PATH}; name a path outside of it`);
}

/** {@link readLiveTree} with progress. */
export function readSubtree(
  zk: ZooKeeper,
  root: string,
  signal: AbortSignal,
  expected?: TreeView<ZnodeContent>,
): Promise<TreeView<LiveZnode>> {
  return withProgress((show) => {
    const onProgress = (count: number): void => show(`Read ${formatCount(count)} znodes of the ensemble`);
    return readLiveTree(zk, root, { expected, signal, onProgress });
  });
}

/** The schemes of the client's identities. Undefined if the server does not tell, as Apache ZooKeeper before 3.7. */
export function loginSchemes(zk: ZooKeeper): Promise<string[] | undefined> {
  return zk.whoAmI().then(
    (identities) => identities.map(({ scheme }) => scheme),
    () => undefined,
  );
}

/** The boundaries inside which this client can read and write, by its own paths. */
export async function readBoundaries(zk: ZooKeeper): Promise<TenantBoundary[]> {
  const whole = zk.outsideChroot();
  try {
    return rebaseBoundaries(await repeatRead(() => readTenants(whole)), zk.chroot || '/', '/');
  } catch (error) {
    if (!isFailure(error, 'noAuth')) throw error;
  }
  // A tenant reaches only its own znodes, and another client those of no tenant.
  const identities = await zk.whoAmI().catch(() => []);
  return identities.flatMap(({ scheme, user }) => (scheme === 'tenant' ? [{ name: user, root: '/' }] : []));
}

/**
 * Plans the writes, shows the plan, and carries it out. Returns what remains to print.
 * @throws CodedError ZK_WRITE_INCOMPLETE, ZK_TENANT_EXPOSED, ZK_TENANT_CONFLICT, ZK_CLI_ARGUMENTS
 */
export async function writeSubtree(
  zk: ZooKeeper,
  { root, wanted, tenants, mayChangeTenant, mistake, mayHideLifetimes, fields, fixedPoints, confirm }: SubtreeWrite,
  options: PlanArguments,
  signal: AbortSignal,
): Promise<string> {
  const { output, dryRun = false } = options;
  const live = await readSubtree(zk, parseWritablePath(root, zk), signal, wanted);
  const schemes = await loginSchemes(zk);
  const plan = planWrites(wanted, live, root, {
    ...options,
    mistake,
    mayHideLifetimes,
    chroot: zk.chroot,
    isSuperUser: schemes?.includes('super') ?? false,
  });
  const guarded = options.release === true ? [] : tenants;
  const boundaries = guarded.length > 0 || options.prune === true ? await readBoundaries(zk) : [];
  const exposed = findExposed(plan.steps, guarded, boundaries, mayChangeTenant);
  if (exposed !== undefined) throw exposureError(exposed, zk);
  const isPruned = (tenant: TenantBoundary): boolean =>
    // The boundary `/` stands for any chroot inside a tenant.
    tenant.root !== '/' && isAtOrBelow(tenant.root, root) && wanted.znode(tenant.root) === undefined;
  requireNoDeletion(plan, boundaries.filter(isPruned));
  const parent = parentOf(root);
  if (wanted.znode(parent) === undefined && wanted.znode(root) !== undefined) {
    const existing = live.znode(parent);
    if (existing === undefined) throw new ZooKeeperError('noNode', parent);
    if (lifetimeOf(existing).mode === 'ephemeral') throw new ZooKeeperError('noChildrenForEphemerals', parent);
  }
  const isWritten = !dryRun && plan.steps.length > 0;
  if (output === 'text')
    await print(asLines(planLines(plan)), 'nothing was changed, because the plan could not be shown');
  else if (isWritten && confirm !== undefined) for (const line of planLines(plan)) printProgress(line);
  if (schemes?.every((scheme) => scheme === 'ip') === true) requireNoLogin(plan);
  if (isWritten) await confirm?.();
  const concurrent = isWritten ? await write(zk, plan, signal, fixedPoints) : [];
  if (output === 'json') return jsonLine({ path: root, ...fields, dryRun, ...planFields(plan, concurrent) });
  if (!isWritten) return '';
  const kept = plan.conflicts.length + concurrent.length;
  return [...conflictLines(concurrent), kept === 0 ? 'Done' : `Done; conflicts: ${formatCount(kept)}`, ''].join('\n');
}

function exposureError({ name, root }: TenantBoundary, { chroot }: ZooKeeper): CodedError {
  const path = rebasePath(root, '/', chroot || '/');
  return new CodedError(
    'ZK_TENANT_EXPOSED',
    `nothing was changed: other clients could reach the znodes of tenant ${name} at ${path}; ` +
      `first create its CoordinationTenant or run zabctl tenant create ${name} --root ${path}, ` +
      'and log in as the super user; or add --release to leave the znodes to their ACLs',
  );
}

/** @param tenants Those whose root is not wanted. The leader would keep such a root, but none of the znodes below it. */
function requireNoDeletion({ steps }: WritePlan, tenants: readonly TenantBoundary[]): void {
  const tenant = tenants.find(({ root }) =>
    steps.some(({ type, path }) => type === 'delete' && isAtOrBelow(path, root)),
  );
  if (tenant === undefined) return;
  throw new CodedError(
    'ZK_TENANT_CONFLICT',
    `nothing was changed: --prune would delete ${tenant.root}, the root of tenant ${tenant.name}; ` +
      'name a path beside it, leave out --prune, or first delete the tenant with its znodes',
  );
}

function requireNoLogin({ steps }: WritePlan): void {
  const locked = steps.find((step) => step.type === 'create' && step.acl.includes(OWN_ACCESS));
  if (locked === undefined) return;
  throw invalidArgument(
    `nothing was changed: the ACL of ${locked.path} does not let an anonymous client complete it; log in with --auth, as any user`,
  );
}

async function write(
  zk: ZooKeeper,
  { steps }: WritePlan,
  signal: AbortSignal,
  fixedPoints: string | undefined,
): ReturnType<typeof writeSteps> {
  if (fixedPoints !== undefined) printProgress(`After an interruption, repeat the command with ${fixedPoints}`);
  let written = 0;
  try {
    return await withProgress((show) =>
      writeSteps(zk, steps, {
        signal,
        onProgress(count, counting) {
          written = count;
          const text = `Wrote ${formatCount(count)} of ${formatCount(steps.length)}`;
          show(counting ? `${text}; ${formatCount(counting.remaining)} to count at ${counting.path}` : text);
        },
      }),
    );
  } catch (error) {
    if (!(error instanceof ZooKeeperError) && !signal.aborted) throw error;
    const cause = error instanceof ZooKeeperError ? formatError(error) : 'interrupted.';
    const progress = `stopped after ${formatCount(written)} of ${formatCount(steps.length)} writes`;
    const remedy = `The same command continues${fixedPoints === undefined ? '' : `, with ${fixedPoints}`}`;
    throw new CodedError('ZK_WRITE_INCOMPLETE', `${progress}: ${cause} ${remedy}`, { cause: error });
  }
}
