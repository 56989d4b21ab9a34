import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { JobOptions } from '../../../api/jobs.ts';
import type { KubeObject, ResourceType } from '../../../api/objects.ts';
import { fingerprint } from '../fingerprint.ts';
import type { Container, EnvVar, Job, SecretMounts } from '../kubernetes.ts';
import { MANAGER, namespaceOf, operatorSecretName, TEMPLATE_HASH_ANNOTATION } from '../names.ts';
import { ownerReference } from '../owner-reference.ts';
import { CONTAINER_SECURITY_CONTEXT, podSecurityContext, type PodIdentity } from '../security-context.ts';
import { escapeVariables, type SnapshotAccess } from './snapshot-access.ts';
import { zabctlResources } from './zabctl-resources.ts';

/** The container that runs `zabctl`. Its termination message is the result of the Job. */
export const SNAPSHOT_CONTAINER = 'zabctl';

/** Settings of a Job's pods that do not depend on the snapshot. */
export interface PodSettings extends PodIdentity {
  readonly image: string;
  readonly imagePullPolicy: 'Always' | 'IfNotPresent' | 'Never';
  /** The cluster whose scheduling and imagePullSecrets apply, if it exists. */
  readonly cluster?: CoordinationCluster | undefined;
  /** Its `spec.jobs`, if the restrictions allow its manifest. */
  readonly options?: JobOptions;
}

/** What a Job does with one stored snapshot. The last three fields are those of a Job's spec. */
export interface SnapshotTask {
  readonly snapshot: SnapshotAccess;
  /** For Jobs that connect to members. */
  readonly tls?: SecretMounts;
  /** Arguments of `zabctl`. */
  readonly args: readonly string[];
  readonly env: readonly EnvVar[];
  readonly backoffLimit: number;
  readonly activeDeadlineSeconds?: number;
  readonly ttlSecondsAfterFinished: number;
}

/** A Job that runs `zabctl` on a stored snapshot. It belongs to `owner` and is deleted with it. */
export function snapshotJob(
  owner: KubeObject,
  identity: { readonly name: string; readonly labels: Record<string, string>; readonly ownerType: ResourceType },
  settings: PodSettings,
  task: SnapshotTask,
): Job {
  const { name, labels, ownerType } = identity;
  const template = zabctlPod(labels, settings, task);
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name,
      namespace: namespaceOf(owner),
      labels: { ...labels, 'app.kubernetes.io/managed-by': MANAGER },
      annotations: { [TEMPLATE_HASH_ANNOTATION]: fingerprint(template) },
      ownerReferences: [ownerReference(ownerType, owner)],
    },
    spec: {
      backoffLimit: task.backoffLimit,
      ...(task.activeDeadlineSeconds === undefined ? {} : { activeDeadlineSeconds: task.activeDeadlineSeconds }),
      ttlSecondsAfterFinished: task.ttlSecondsAfterFinished,
      // Without this, Kubernetes starts a new pod while the old one terminates. The new one would remove what the old
      // one still writes.
      podReplacementPolicy: 'Failed',
      template,
    },
  };
}

/** Whether two Jobs have equal pod templates. */
export function hasSameTemplate(a: Job, b: Job): boolean {
  return a.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION] === b.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION];
}

/** The variables that make `zabctl` reach a bucket through a proxy. */
export function proxyVariables(options: JobOptions): EnvVar[] {
  const variables = Object.entries({ HTTPS_PROXY: options?.httpsProxy, NO_PROXY: options?.noProxy });
  // Otherwise $(NAME) would send the value of a Secret to the proxy.
  return variables.flatMap(([name, value]) =>
    escapeVariables(value === undefined ? [] : [value]).map((escaped) => ({ name, value: escaped })),
  );
}

/** The variables with which `zabctl` logs in as the super user of a cluster. */
export function superUserVariables(cluster: CoordinationCluster): EnvVar[] {
  return [
    { name: 'SUPER_PASSWORD', valueFrom: { secretKeyRef: { name: operatorSecretName(cluster), key: 'password' } } },
    { name: 'ZABCTL_AUTH', value: 'digest:super:$(SUPER_PASSWORD)' },
  ];
}

/** A pod that runs `zabctl` with access to a store. @param container Further fields of its container. */
export function zabctlPod(
  labels: Record<string, string>,
  { image, imagePullPolicy, cluster, hasAssignedIds, options }: PodSettings,
  { snapshot, tls, args, env }: Pick<SnapshotTask, 'snapshot' | 'tls' | 'args' | 'env'>,
  container: Partial<Container> = {},
): Job['spec']['template'] {
  const { imagePullSecrets, scheduling } = cluster?.spec ?? {};
  const { podLabels, podAnnotations, resources } = options ?? {};
  return {
    metadata: {
      labels: { ...podLabels, ...snapshot.podLabels, ...labels },
      ...(podAnnotations && { annotations: podAnnotations }),
    },
    spec: {
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      ...snapshot.serviceAccount,
      enableServiceLinks: false,
      securityContext: podSecurityContext({ cluster, hasAssignedIds }),
      ...(imagePullSecrets === undefined ? {} : { imagePullSecrets }),
      ...(scheduling?.nodeSelector === undefined ? {} : { nodeSelector: scheduling.nodeSelector }),
      ...(scheduling?.tolerations === undefined ? {} : { tolerations: scheduling.tolerations }),
      ...options?.scheduling,
      containers: [
        {
          name: SNAPSHOT_CONTAINER,
          image,
          imagePullPolicy,
          command: ['zabctl'],
          args: escapeVariables(args),
          env: [...env, ...snapshot.env, ...proxyVariables(options)],
          resources: zabctlResources(resources),
          securityContext: CONTAINER_SECURITY_CONTEXT,
          terminationMessagePolicy: 'FallbackToLogsOnError',
          volumeMounts: [...snapshot.volumeMounts, ...(tls?.volumeMounts ?? [])],
          ...container,
        },
      ],
      volumes: [...snapshot.volumes, ...(tls?.volumes ?? [])],
    },
  };
}
