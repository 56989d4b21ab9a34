import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { RecoveryStatus } from '../../../api/recovery.ts';
import { BOOTSTRAPPED_VARIABLES } from '../../../common/environment-variables.ts';
import { ownedMetadata, type Ensemble } from '../ensemble.ts';
import type { ConfigMap, StatefulSet } from '../kubernetes.ts';
import { CLIENT_TRAFFIC_LABEL, recoveredConfigMapName } from '../names.ts';
import { DATA_DIRECTORY } from '../zoo-cfg.ts';
import { restoreCommand, timelineOptions, withPreparation, type Preparation } from './restore.ts';

/**
 * The StatefulSet in a phase of a request. Until the request ends, its pods are in no client Service: the data that a cancelled
 * request discards has no write of a client.
 *
 * @param toolImage Reinstates the old data, so that this works even if the members' own image was too old for the request.
 */
export function withRecovery(
  set: StatefulSet,
  record: RecoveryStatus,
  { cluster, image }: Ensemble,
  toolImage: string,
): StatefulSet {
  if (record.phase === 'Stopping' || record.phase === 'Cancelling')
    return { ...set, spec: { ...set.spec, replicas: 0 } };
  const command =
    record.phase === 'Starting'
      ? { image, ...beginTimeline(cluster, record) }
      : { image: toolImage, args: ['reinstate', DATA_DIRECTORY, '--epoch', String(record.epoch)] };
  const configMapKeyRef = { name: recoveredConfigMapName(cluster), key: keyOf(record), optional: true };
  const marks = BOOTSTRAPPED_VARIABLES.map((name) => ({ name, valueFrom: { configMapKeyRef } }));
  const prepared = withPreparation(set, cluster, { ...command, marks, movesData: true });
  const { template } = prepared.spec;
  const labels = { ...template.metadata.labels, [CLIENT_TRAFFIC_LABEL]: 'false' };
  return {
    ...prepared,
    spec: { ...prepared.spec, template: { ...template, metadata: { ...template.metadata, labels } } },
  };
}

/** Marks a request as ended for the pods that carried it out, as `bootstrapped.ts` does for the bootstrap. */
export function recoveredConfigMap(
  cluster: CoordinationCluster,
  record: RecoveryStatus,
  present: ConfigMap | undefined,
): ConfigMap {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: ownedMetadata(cluster, recoveredConfigMapName(cluster)),
    // The pods of an earlier request may still run.
    data: { ...present?.data, [keyOf(record)]: 'true' },
    immutable: false,
  };
}

function beginTimeline(
  cluster: CoordinationCluster,
  { restoreFrom, survivor, epoch }: RecoveryStatus,
): Pick<Preparation, 'args' | 'env' | 'access'> {
  if (restoreFrom !== undefined) return restoreCommand(cluster, restoreFrom, '--replace');
  const choice = ['--member', '$(POD_NAME)', '--survivor', survivor?.name ?? '', '--zxid', survivor?.zxid ?? ''];
  return {
    args: ['recover', DATA_DIRECTORY, ...choice, ...timelineOptions(cluster, epoch)],
    env: [{ name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
  };
}

function keyOf({ id, epoch }: RecoveryStatus): string {
  return `${id}-${epoch}`;
}
