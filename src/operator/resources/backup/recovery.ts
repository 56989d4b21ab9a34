import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { KubeObject } from '../../../api/objects.ts';
import type { RecoveryStatus } from '../../../api/recovery.ts';
import { BOOTSTRAPPED_VARIABLES } from '../../../common/environment-variables.ts';
import { ownedMetadata, type Ensemble } from '../ensemble.ts';
import type { ConfigMap, StatefulSet } from '../kubernetes.ts';
import { CLIENT_TRAFFIC_LABEL, recoveredConfigMapName } from '../names.ts';
import { DATA_DIRECTORY } from '../zoo-cfg.ts';
import { activeRecovery, cancelledEpoch } from './recovery-record.ts';
import { REINSTATE_COMMAND, restoreCommand, timelineOptions, withPreparation, type Preparation } from './restore.ts';

/**
 * The StatefulSet in a phase of a request. Until the request ends, its pods are in no client Service, so that a cancellation discards no
 * write of its clients.
 *
 * @param operatorImage See {@link withReinstatement}.
 */
export function withRecovery(
  set: StatefulSet,
  record: RecoveryStatus,
  ensemble: Ensemble,
  operatorImage: string,
): StatefulSet {
  const { cluster, image } = ensemble;
  if (record.phase === 'Stopping' || record.phase === 'Cancelling')
    return { ...set, spec: { ...set.spec, replicas: 0 } };
  const prepared =
    record.phase === 'Starting'
      ? withCommand(set, cluster, record, { image, ...beginTimeline(cluster, record) })
      : withReinstatement(set, record, ensemble, operatorImage);
  const { template } = prepared.spec;
  const labels = { ...template.metadata.labels, [CLIENT_TRAFFIC_LABEL]: 'false' };
  return {
    ...prepared,
    spec: { ...prepared.spec, template: { ...template, metadata: { ...template.metadata, labels } } },
  };
}

/**
 * Makes each member return to its data from before a cancelled request. A majority may have served the new timeline before the operator
 * saw it, which takes `--force`.
 *
 * @param image Not the members' own, which may be too old for the command.
 */
export function withReinstatement(
  set: StatefulSet,
  record: RecoveryStatus,
  { cluster }: Ensemble,
  image: string,
): StatefulSet {
  const args = [REINSTATE_COMMAND, DATA_DIRECTORY, '--epoch', String(cancelledEpoch(record)), '--force'];
  return withCommand(set, cluster, record, { image, args });
}

function withCommand(
  set: StatefulSet,
  cluster: CoordinationCluster,
  record: RecoveryStatus,
  command: Omit<Preparation, 'marks'>,
): StatefulSet {
  const configMapKeyRef = { name: recoveredConfigMapName(cluster), key: keyOf(record), optional: true };
  const marks = BOOTSTRAPPED_VARIABLES.map((name) => ({ name, valueFrom: { configMapKeyRef } }));
  return withPreparation(set, cluster, { ...command, marks, movesData: true });
}

/**
 * Marks the epoch of a request as used before any volume has it. Later it marks the request as ended for the pods that carried it out, as
 * `bootstrapped.ts` does for the bootstrap. A member that has yet to return to its old data must not see that second mark.
 */
export function recoveredConfigMap(
  cluster: CoordinationCluster,
  record: RecoveryStatus,
  present: ConfigMap | undefined,
): ConfigMap {
  const hasEnded = activeRecovery(cluster) === undefined && record.toReinstate === undefined;
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: ownedMetadata(cluster, recoveredConfigMapName(cluster)),
    // The pods of an earlier request may still run.
    data: { ...present?.data, [`used-${record.epoch}`]: 'true', ...(hasEnded && { [keyOf(record)]: 'true' }) },
    immutable: false,
  };
}

function beginTimeline(
  cluster: CoordinationCluster,
  { restoreFrom, survivor, epoch }: RecoveryStatus,
): Pick<Preparation, 'args' | 'env' | 'access'> {
  if (restoreFrom !== undefined) {
    if (survivor === undefined) return restoreCommand(cluster, restoreFrom, '--replace');
    // It changes nothing on the member that has restored, which has the epoch already.
    return { args: ['recover', DATA_DIRECTORY, '--empty', ...timelineOptions(cluster, epoch)] };
  }
  const choice = ['--member', '$(POD_NAME)', '--survivor', survivor?.name ?? '', '--zxid', survivor?.zxid ?? ''];
  return {
    args: ['recover', DATA_DIRECTORY, ...choice, ...timelineOptions(cluster, epoch)],
    env: [{ name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
  };
}

/** The epochs of all requests that were accepted. Unlike their records, these marks outlast a lost status, and a deletion that retains the volumes. */
export function markedEpochs(cluster: CoordinationCluster, objects: readonly KubeObject[]): number[] {
  const marks = objects.find(
    (one): one is ConfigMap => one.kind === 'ConfigMap' && one.metadata.name === recoveredConfigMapName(cluster),
  );
  return Object.keys(marks?.data ?? {}).map((key) => Number(/-(\d+)$/.exec(key)?.[1] ?? 0));
}

function keyOf({ id, epoch }: RecoveryStatus): string {
  return `${id}-${epoch}`;
}
