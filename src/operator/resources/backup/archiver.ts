import type { ArchiveSpec } from '../../../api/archive.ts';
import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import { ARCHIVE_OWNER_VARIABLE, ARCHIVER_PATHS } from '../../../common/archive-status.ts';
import { ownedMetadata, type Ensemble } from '../ensemble.ts';
import { fingerprint } from '../fingerprint.ts';
import type { Deployment, EnvVar } from '../kubernetes.ts';
import { ARCHIVER_PORT } from '../../../api/ports.ts';
import {
  archiverLabels,
  archiverName,
  CONFIG_HASH_ANNOTATION,
  memberAddress,
  memberSlots,
  namespaceOf,
  objectLabels,
  PORTS,
} from '../names.ts';
import { adminTlsMount } from '../tls/mounts.ts';
import { archiveLocation, escapeVariables, sourceAccess, type SnapshotAccess } from './snapshot-access.ts';
import { superUserVariables, zabctlPod } from './snapshot-job.ts';
import { withMemoryForTree } from './zabctl-resources.ts';

/** The container of the archiver's pod. */
export const ARCHIVER_CONTAINER = 'archiver';

/** How a pod gets access to the archive of a cluster. */
export function archiveAccess(cluster: CoordinationCluster, { destination }: ArchiveSpec): SnapshotAccess {
  return sourceAccess({ ...archiveLocation(destination, namespaceOf(cluster), cluster.metadata.name), archive: {} });
}

/**
 * The Deployment that follows the members and writes the archive. It alone has the credentials of the store. Its variables let
 * `zabctl` read the archive in the pod without further options.
 */
export function archiver(ensemble: Ensemble, archive: ArchiveSpec, image: string, replicas: 0 | 1): Deployment {
  const { cluster, sizes, hasAssignedIds } = ensemble;
  const { imagePullPolicy, jobs } = cluster.spec;
  const snapshot = archiveAccess(cluster, archive);
  const tls = withCurrentKey(adminTlsMount(cluster), snapshot);
  const servers = memberSlots(cluster, sizes).map(({ podName }) => `${memberAddress(cluster, podName)}:${PORTS.admin}`);
  const labels = { ...objectLabels(cluster), ...archiverLabels(cluster) };
  const args = ['--server', servers.join(','), 'archive', 'run', snapshot.zabctlLocation].concat(
    ['--retention', archive.retention, '--base-interval', archive.baseInterval],
    ['--status-port', String(ARCHIVER_PORT)],
    archive.kmsKeyId === undefined ? [] : [`--s3-kms-key-id=${archive.kmsKeyId}`],
  );
  const env = variables({
    ZABCTL_FROM: snapshot.zabctlLocation,
    // A restore in place keeps the UID, and a drill has another one, also with the same manifest.
    [ARCHIVE_OWNER_VARIABLE]: cluster.metadata.uid,
    ...snapshot.zabctlVariables,
    ...tls.zabctlVariables,
  });
  // A container reads its variables only at its start, so a new password needs a new pod.
  const podAnnotations = { ...jobs?.podAnnotations, [CONFIG_HASH_ANNOTATION]: fingerprint(ensemble.superDigest) };
  const options = withMemoryForTree(cluster, { ...jobs, podAnnotations, resources: archive.resources });
  const template = zabctlPod(
    labels,
    { image, imagePullPolicy, cluster, hasAssignedIds, options },
    { snapshot, tls, args, env: [...superUserVariables(cluster), ...env] },
    {
      name: ARCHIVER_CONTAINER,
      ports: [{ name: 'metrics', containerPort: ARCHIVER_PORT }],
      livenessProbe: {
        httpGet: { path: ARCHIVER_PATHS.live, port: 'metrics' },
        periodSeconds: 10,
        timeoutSeconds: 5,
        failureThreshold: 6,
      },
    },
  );
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: ownedMetadata(cluster, archiverName(cluster)),
    spec: {
      replicas,
      revisionHistoryLimit: 0,
      selector: { matchLabels: archiverLabels(cluster) },
      // Two archivers never write the same key, so they may overlap, which leaves no pause. A volume may attach to only one node.
      strategy: {
        type: 'RollingUpdate',
        rollingUpdate:
          snapshot.volumes.length > 0 ? { maxSurge: 0, maxUnavailable: 1 } : { maxSurge: 1, maxUnavailable: 0 },
      },
      template: { ...template, spec: { ...template.spec, restartPolicy: 'Always' } },
    },
  };
}

type Mounts = ReturnType<typeof adminTlsMount>;

/** Kubernetes sets the variables of a container only at its start, but keeps files up to date. The archiver outlives a rotated key. */
function withCurrentKey(mounts: Mounts, { keyFiles }: SnapshotAccess): Mounts {
  if (keyFiles === undefined) return mounts;
  const { volumeName, secretName, keys, directory, zabctlVariables } = keyFiles;
  const items = keys.map((key) => ({ key, path: key }));
  // Optional, because the token is. The variables of the same Secret report a missing key.
  const volume = { name: volumeName, secret: { secretName, items, optional: true } };
  return {
    ...mounts,
    volumes: [...mounts.volumes, volume],
    volumeMounts: [...mounts.volumeMounts, { name: volume.name, mountPath: directory, readOnly: true }],
    zabctlVariables: { ...mounts.zabctlVariables, ...zabctlVariables },
  };
}

function variables(values: Readonly<Record<string, string | undefined>>): EnvVar[] {
  return Object.entries(values).flatMap(([name, value]) =>
    escapeVariables(value === undefined ? [] : [value]).map((escaped) => ({ name, value: escaped })),
  );
}
