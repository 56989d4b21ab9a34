import { isDeepStrictEqual } from 'node:util';
import type { ClusterReason } from '../../api/cluster-reasons.ts';
import { findCondition } from '../../api/conditions.ts';
import {
  COORDINATION_CLUSTER,
  type CoordinationCluster,
  type CoordinationClusterSpec,
} from '../../api/coordination-cluster.ts';
import type { RecoveryStatus } from '../../api/recovery.ts';
import { activeRecovery } from '../../operator/resources/backup/recovery-record.ts';
import { findCluster, nameOf, rejected, requireActive, resourceName, type Target } from './clusters.ts';
import type { Result } from './format.ts';
import { explainInterruption, type Farewell } from './interruption.ts';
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

/** A request in the manifest, as the API server has it. */
type Requests = Pick<CoordinationClusterSpec, 'restore' | 'recover'>;

/** Writes the request into the manifest, waits until clients are served, and removes it again. */
export async function submitRequest(target: Target, request: RecoveryRequest, options: WaitOptions): Promise<Result> {
  const { kubectl } = target;
  const confirm = requireToken(target);
  const name = nameOf(target.cluster);
  const additions = Object.entries(request).map(([field, value]) => ({
    op: 'add',
    path: `/spec/${field}`,
    value: { ...value, confirm },
  }));
  let written: Requests | undefined;
  const isOwn = (cluster: CoordinationCluster): boolean =>
    written === undefined
      ? (cluster.spec.restore ?? cluster.spec.recover)?.confirm === confirm
      : isDeepStrictEqual(requestsOf(cluster), written);
  const submit = async (): Promise<Result> => {
    // Another request may have been accepted since the cluster was read.
    const isCurrent = { op: 'test', path: '/status/confirmationToken', value: confirm };
    written = requestsOf(
      JSON.parse(await kubectl.run(patchArguments(target.cluster, [isCurrent, ...additions]))) as CoordinationCluster,
    );
    if (options.wait === false) return { text: `The request for ${name} is written`, data: { cluster: name, confirm } };
    const record = await awaitEnd(target, { confirm, isOwn }, options);
    const zxid = record?.restoreFrom?.checked?.zxid ?? record?.survivor?.zxid;
    return {
      text: `${name} serves the data of ${zxid} on a new timeline. All earlier sessions have expired`,
      data: { cluster: name, ...record },
    };
  };
  // A terminal that closes, or a pipeline that ends, is no decision against the request.
  const farewell: Farewell = (signal) =>
    signal === 'SIGINT' ? withdraw(target, { confirm, isOwn }) : continuation(name);
  return await explainInterruption(kubectl, farewell, submit);
}

/** The request of this run. Another run, or a GitOps tool, may replace or remove it at any time. */
interface Submission {
  readonly confirm: string;
  readonly isOwn: (cluster: CoordinationCluster) => boolean;
}

async function awaitEnd(
  target: Target,
  { confirm, isOwn }: Submission,
  { timeoutMs }: WaitOptions,
): Promise<RecoveryStatus | undefined> {
  const { kubectl } = target;
  const name = nameOf(target.cluster);
  let record: RecoveryStatus | undefined;
  await waitUntilDone({ kubectl, timeoutMs, otherwise: continuation(name) }, async () => {
    const { cluster } = await findCluster(kubectl, name);
    const { message = 'Waiting for the operator', conditions = [], observedGeneration = 0 } = cluster.status ?? {};
    const isObserved = observedGeneration >= (cluster.metadata.generation ?? 0);
    const isPresent = isOwn(cluster);
    if (!isPresent && (cluster.spec.restore ?? cluster.spec.recover) !== undefined)
      throw rejected(`another request has replaced this one; see kubectl zab status ${name}`);
    record = recordOf(cluster, confirm);
    if (record === undefined && !isPresent && isObserved)
      throw rejected(
        'nothing was changed: the request was removed from the manifest before it was accepted, perhaps by a GitOps tool',
      );
    const unusable = isObserved ? conditions.find(({ reason }) => UNUSABLE.has(reason)) : undefined;
    // The condition adds the advice that holds at present.
    const rejection = conditions.find(({ reason }) => reason === 'RecoveryRejected');
    const refusal = record === undefined ? unusable?.message : record.message && (rejection ?? record).message;
    if (refusal !== undefined) {
      // A request that stayed would be carried out whenever its source becomes usable.
      if (isPresent) await kubectl.run(patchArguments(cluster, []));
      throw rejected(`nothing was changed, and the request is removed: ${refusal}`);
    }
    if (record?.phase === 'Cancelled')
      throw rejected(`the request was removed from the manifest, and is cancelled; ${name} keeps its old data`);
    const isServed = findCondition(conditions, 'Available')?.status === 'True';
    if (record?.phase !== 'Completed' || !isServed) return message;
    if (isPresent) await kubectl.run(patchArguments(cluster, []));
    return undefined;
  });
  return record;
}

/** After Ctrl-C: removes the request while no member has replaced its data. Later, the way back would prolong the outage. */
function withdraw({ kubectl, cluster: earlier }: Target, { confirm, isOwn }: Submission): string {
  const name = nameOf(earlier);
  const json = kubectl.runBlocking(['get', resourceName(COORDINATION_CLUSTER), name, '--output=json']);
  if (json === undefined) return continuation(name);
  const cluster = JSON.parse(json) as CoordinationCluster;
  const phase = recordOf(cluster, confirm)?.phase;
  if (phase === 'Completed') return `the request is completed, and the data of ${name} is replaced`;
  if (!isOwn(cluster)) return `the request is not in the manifest; see kubectl zab status ${name}`;
  if (phase === 'Starting' || kubectl.runBlocking(patchArguments(cluster, [])) === undefined) return continuation(name);
  return `the request is removed, and ${name} keeps its data. Members that have stopped start again; see kubectl zab status ${name}`;
}

function continuation(name: string): string {
  const patch = `kubectl patch cc ${name} --type=merge --patch='{"spec":{"restore":null,"recover":null}}'`;
  return `the request continues. Follow it with kubectl zab status ${name}, or cancel it with ${patch}`;
}

function recordOf({ status }: CoordinationCluster, confirm: string): RecoveryStatus | undefined {
  return status?.recovery?.token === confirm ? status.recovery : undefined;
}

/** The requests in the manifest. */
export function requestsOf({ spec: { restore, recover } }: CoordinationCluster): Requests {
  return { restore, recover };
}

/** Replaces the request that was read, and no other. A JSON patch, because a merge would mix the fields of two requests. */
function patchArguments(cluster: CoordinationCluster, additions: readonly object[]): string[] {
  const removals = Object.entries(requestsOf(cluster)).flatMap(([field, value]) =>
    value === undefined
      ? []
      : [
          { op: 'test', path: `/spec/${field}`, value },
          { op: 'remove', path: `/spec/${field}` },
        ],
  );
  const patch = `--patch=${JSON.stringify([...removals, ...additions])}`;
  return ['patch', resourceName(COORDINATION_CLUSTER), nameOf(cluster), '--type=json', patch, '--output=json'];
}
