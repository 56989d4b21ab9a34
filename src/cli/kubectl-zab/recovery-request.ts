import type { ClusterReason } from '../../api/cluster-reasons.ts';
import { findCondition } from '../../api/conditions.ts';
import { COORDINATION_CLUSTER, type CoordinationClusterSpec } from '../../api/coordination-cluster.ts';
import type { RecoveryStatus } from '../../api/recovery.ts';
import { activeRecovery } from '../../operator/resources/backup/recovery-record.ts';
import { findCluster, nameOf, rejected, requireActive, resourceName, type Target } from './clusters.ts';
import type { Result } from './format.ts';
import { waitUntilDone, type WaitOptions } from './wait.ts';

/** `spec.restore` or `spec.recover`, without its token. */
export type RecoveryRequest =
  | { readonly restore: Omit<NonNullable<CoordinationClusterSpec['restore']>, 'confirm'> }
  | { readonly recover: Omit<NonNullable<CoordinationClusterSpec['recover']>, 'confirm'> };

/** The reasons with which the operator says that the source of a restore cannot be used. */
const UNUSABLE: ReadonlySet<string> = new Set<ClusterReason>([
  'SnapshotUnusable',
  'RestoreSourceUnavailable',
  'NotAllowed',
]);

/** The token for a request. @throws CodedError ZK_OPERATION_REJECTED if the cluster cannot take one now. */
export function requireToken({ cluster }: Target): string {
  requireActive(cluster);
  const name = nameOf(cluster);
  if (activeRecovery(cluster) !== undefined) {
    throw rejected(
      `${name} is carrying out a request; wait for it, or cancel it by removing spec.restore or spec.recover`,
    );
  }
  const token = cluster.status?.confirmationToken;
  if (token === undefined)
    throw rejected(`${name} is not formed yet, or its operator is too old; see kubectl zab status`);
  return token;
}

/** Writes the request into the manifest, waits until clients are served, and removes it again. */
export async function submitRequest(target: Target, request: RecoveryRequest, options: WaitOptions): Promise<Result> {
  const confirm = requireToken(target);
  const name = nameOf(target.cluster);
  const { generation } = await replaceRequest(
    target,
    Object.entries(request).map(([field, value]) => ({
      op: 'add',
      path: `/spec/${field}`,
      value: { ...value, confirm },
    })),
  );
  if (options.wait === false) return { text: `The request for ${name} is written`, data: { cluster: name, confirm } };
  let record: RecoveryStatus | undefined;
  await waitUntilDone(options.timeoutMs, async () => {
    const current = await findCluster(target.kubectl, name);
    const {
      recovery,
      message = 'Waiting for the operator',
      conditions = [],
      observedGeneration = 0,
    } = current.cluster.status ?? {};
    record = recovery?.token === confirm ? recovery : undefined;
    const unusable =
      observedGeneration >= generation ? conditions.find(({ reason }) => UNUSABLE.has(reason)) : undefined;
    const refusal = record === undefined ? unusable?.message : record.message;
    if (refusal !== undefined) {
      // A request that stayed would be carried out whenever its source becomes usable.
      await replaceRequest(current, []);
      throw rejected(`nothing was changed, and the request is removed: ${refusal}`);
    }
    if (record?.phase === 'Cancelled') throw rejected(`the request was cancelled; ${name} continues with its old data`);
    const isServed = findCondition(conditions, 'Available')?.status === 'True';
    if (record?.phase !== 'Completed' || !isServed) return message;
    await replaceRequest(current, []);
    return undefined;
  });
  const zxid = record?.restoreFrom?.checked?.zxid ?? record?.survivor?.zxid;
  return {
    text: `${name} serves the data of ${zxid} on a new timeline. All earlier sessions have expired`,
    data: { cluster: name, ...record },
  };
}

/** A JSON patch, because a merge would mix the fields of two requests. */
async function replaceRequest(
  { kubectl, cluster }: Target,
  additions: readonly object[],
): Promise<{ generation: number }> {
  const removals = (['restore', 'recover'] as const)
    .filter((field) => cluster.spec[field] !== undefined)
    .map((field) => ({ op: 'remove', path: `/spec/${field}` }));
  const patch = `--patch=${JSON.stringify([...removals, ...additions])}`;
  const args = ['patch', resourceName(COORDINATION_CLUSTER), nameOf(cluster), '--type=json', patch];
  return { generation: Number(await kubectl.run([...args, '--output=jsonpath={.metadata.generation}'])) };
}
