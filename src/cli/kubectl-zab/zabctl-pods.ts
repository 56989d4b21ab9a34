import { COORDINATION_BACKUP, type CoordinationBackup } from '../../api/coordination-backup.ts';
import { invalidArgument } from '../command-line/arguments.ts';
import { printProgress } from '../command-line/output.ts';
import { preferArchivers } from '../../operator/resources/backup/archiver-affinity.ts';
import { archiveAccess, ARCHIVER_CONTAINER } from '../../operator/resources/backup/archiver.ts';
import { backupSnapshotAccess } from '../../operator/resources/backup/backup-jobs.ts';
import { activeRecovery } from '../../operator/resources/backup/recovery-record.ts';
import type { SnapshotAccess } from '../../operator/resources/backup/snapshot-access.ts';
import { SNAPSHOT_CONTAINER, superUserVariables, zabctlPod } from '../../operator/resources/backup/snapshot-job.ts';
import { withMemoryForTree } from '../../operator/resources/backup/zabctl-resources.ts';
import type { Deployment, Job, Pod } from '../../operator/resources/kubernetes.ts';
import { archiverName, SERVER_CONTAINER } from '../../operator/resources/names.ts';
import { adminTlsMount } from '../../operator/resources/tls/mounts.ts';
import { DATA_DIRECTORY, LOG_DIRECTORY } from '../../operator/resources/zoo-cfg.ts';
import { listPods, membersOf, nameOf, rejected, resourceName, type Target } from './clusters.ts';

/** A container in which `zabctl` can read a source of history. */
export interface ZabctlPlace {
  /** The arguments of `kubectl exec` that name it. */
  readonly container: readonly string[];
  readonly location: string;
  /** What else `zabctl` needs to read the location. */
  readonly options: readonly string[];
}

/** A temporary pod ends by itself after this time, if the plugin was killed before it could delete it. */
const POD_LIFETIME_SECONDS = 24 * 3600;
const POD_START_TIMEOUT = '120s';

/** The NetworkPolicy of the members admits this component. */
const TEMPORARY_LABELS = { 'app.kubernetes.io/name': 'zabkeeper', 'app.kubernetes.io/component': 'backup' };

type PodTemplate = Job['spec']['template'];

const NO_STORE: SnapshotAccess = {
  zabctlLocation: '',
  url: '',
  zabctlOptions: [],
  zabctlVariables: {},
  env: [],
  volumes: [],
  volumeMounts: [],
  serviceAccount: {},
};

/** No archiver runs while the members are stopped, but the archive is still there. */
export function isArchiverStopped({ cluster }: Target): boolean {
  return cluster.spec.hibernated || activeRecovery(cluster)?.stoppedAt !== undefined;
}

/** The archiver has the credentials of the store and of the super user. While it is stopped, a temporary pod stands in. */
export async function inArchiver(target: Target): Promise<ZabctlPlace> {
  const { cluster } = target;
  const { archive } = cluster.spec;
  if (archive === undefined) {
    throw invalidArgument(`${nameOf(cluster)} has no spec.archive; name a source with --backup NAME or --member POD`);
  }
  const pod = isArchiverStopped(target)
    ? await startPod(target, await podLikeArchiver(target))
    : `deployment/${archiverName(cluster)}`;
  return {
    container: [pod, `--container=${ARCHIVER_CONTAINER}`],
    location: archiveAccess(cluster, archive).zabctlLocation,
    options: [],
  };
}

/** A member has its data directory, and no login. */
export function inMember({ cluster }: Target, name: string): ZabctlPlace {
  if (!membersOf(cluster).some((member) => member.name === name)) {
    throw invalidArgument(`${nameOf(cluster)} has no member ${name}; kubectl zab status lists them`);
  }
  return {
    container: [`pod/${name}`, `--container=${SERVER_CONTAINER}`],
    location: DATA_DIRECTORY,
    options: cluster.spec.storage.transactionLog === undefined ? [] : [`--data-log-dir=${LOG_DIRECTORY}`],
  };
}

/**
 * Starts a pod like that of a backup's Job, which is deleted when the plugin exits. It has the login of the super user, and access to the
 * backup if one is named.
 */
export async function inTemporaryPod(target: Target, backupName: string | undefined): Promise<ZabctlPlace> {
  const snapshot = backupName === undefined ? NO_STORE : await accessToBackup(target, backupName);
  return {
    container: [await startPod(target, await temporaryPod(target, snapshot)), `--container=${SNAPSHOT_CONTAINER}`],
    location: snapshot.zabctlLocation,
    options: snapshot.zabctlOptions,
  };
}

/** Starts a pod that only waits, and returns its name as `pod/NAME`. */
async function startPod({ kubectl, cluster }: Target, { metadata, spec }: PodTemplate): Promise<string> {
  const command = ['node', '--eval', `setTimeout(() => {}, ${POD_LIFETIME_SECONDS * 1000})`];
  const [container] = spec['containers'] as readonly object[];
  const containers = [{ ...container, command, args: [], livenessProbe: undefined }];
  const manifest = JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...metadata, generateName: `${nameOf(cluster)}-zabctl-` },
    spec: { ...spec, containers, restartPolicy: 'Never', terminationGracePeriodSeconds: 1 },
  });
  const pod = (await kubectl.run(['create', '--filename=-', '--output=name'], manifest)).trim();
  kubectl.runAtExit(['delete', pod, '--wait=false', '--ignore-not-found']);
  printProgress(`Waiting for ${pod}`);
  await kubectl.run(['wait', pod, '--for=condition=Ready', `--timeout=${POD_START_TIMEOUT}`]).catch(async () => {
    const selector = `--field-selector=involvedObject.name=${pod.replace('pod/', '')},type=Warning`;
    const warning = await kubectl.run(['get', 'events', selector, '--output=jsonpath={.items[*].message}']);
    throw rejected(`${pod} did not start within ${POD_START_TIMEOUT}; its Events: ${warning || 'no warning'}`);
  });
  return pod;
}

/** Without the archiver's own labels, for which the operator and the Deployment would take it for an archiver. */
async function podLikeArchiver({ kubectl, cluster }: Target): Promise<PodTemplate> {
  const { metadata, spec } = (await kubectl.get<Deployment>('deployment', archiverName(cluster))).spec.template;
  const labels = { ...cluster.spec.jobs?.podLabels, ...TEMPORARY_LABELS };
  // A policy engine may have added containers, and can add them to the pod again.
  const containers = (spec['containers'] as readonly { name: string }[]).filter(
    ({ name }) => name === ARCHIVER_CONTAINER,
  );
  return { metadata: { ...metadata, labels }, spec: { ...spec, containers } };
}

async function accessToBackup({ kubectl }: Target, name: string): Promise<SnapshotAccess> {
  const backup = (await kubectl.list<CoordinationBackup>(resourceName(COORDINATION_BACKUP))).find(
    (each) => nameOf(each) === name,
  );
  if (backup?.status?.phase === 'Complete') return backupSnapshotAccess(backup);
  throw invalidArgument(`the namespace has no complete backup ${name}; kubectl get coordinationbackups lists them`);
}

async function temporaryPod(target: Target, snapshot: SnapshotAccess): Promise<PodTemplate> {
  const { cluster } = target;
  const member: (Pod['spec'] & { securityContext?: object }) | undefined = (await listPods(target))[0]?.spec;
  const image = member?.containers?.find(({ name }) => name === SERVER_CONTAINER)?.image;
  if (image === undefined) throw rejected(`${nameOf(cluster)} has no pod whose image could be used; start its members`);
  const { imagePullPolicy, jobs } = cluster.spec;
  const tls = adminTlsMount(cluster);
  const tlsVariables = Object.entries(tls.zabctlVariables).map(([name, value]) => ({ name, value }));
  const scheduling = { ...jobs?.scheduling, affinity: preferArchivers(jobs?.scheduling?.affinity) };
  const options = withMemoryForTree(cluster, snapshot.volumes.length === 0 ? jobs : { ...jobs, scheduling });
  const { metadata, spec } = zabctlPod(
    TEMPORARY_LABELS,
    { image, imagePullPolicy, cluster, hasAssignedIds: false, options },
    { snapshot, tls, args: [], env: [...superUserVariables(cluster), ...tlsVariables] },
  );
  // The ids of a member are valid in this namespace, also where OpenShift assigns them.
  return { metadata, spec: { ...spec, securityContext: member?.securityContext } };
}
