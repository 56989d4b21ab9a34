import type { CoordinationClusterSpec } from '../../api/coordination-cluster.ts';
import { COORDINATION_BACKUP } from '../../api/coordination-backup.ts';
import type { NetworkPeer } from '../../api/network-policy.ts';
import type { KubeObject, ObjectMeta, ResourceType } from '../../api/objects.ts';
import type { ExtraContainer, ExtraMount, ExtraVariable } from '../../api/pod-extensions.ts';

// The parts of Kubernetes' own resources that the operator writes or reads, as JSON. The types are defined here instead
// of imported from the client library, because the plan and these resources must not depend on it.

/** The resource types that the operator creates, changes or deletes. */
export const KINDS = {
  Service: { group: '', version: 'v1', plural: 'services', kind: 'Service' },
  NetworkPolicy: { group: 'networking.k8s.io', version: 'v1', plural: 'networkpolicies', kind: 'NetworkPolicy' },
  ConfigMap: { group: '', version: 'v1', plural: 'configmaps', kind: 'ConfigMap' },
  Secret: { group: '', version: 'v1', plural: 'secrets', kind: 'Secret' },
  ServiceAccount: { group: '', version: 'v1', plural: 'serviceaccounts', kind: 'ServiceAccount' },
  Pod: { group: '', version: 'v1', plural: 'pods', kind: 'Pod' },
  PersistentVolumeClaim: { group: '', version: 'v1', plural: 'persistentvolumeclaims', kind: 'PersistentVolumeClaim' },
  StatefulSet: { group: 'apps', version: 'v1', plural: 'statefulsets', kind: 'StatefulSet' },
  Deployment: { group: 'apps', version: 'v1', plural: 'deployments', kind: 'Deployment' },
  PodDisruptionBudget: { group: 'policy', version: 'v1', plural: 'poddisruptionbudgets', kind: 'PodDisruptionBudget' },
  Job: { group: 'batch', version: 'v1', plural: 'jobs', kind: 'Job' },
  Certificate: { group: 'cert-manager.io', version: 'v1', plural: 'certificates', kind: 'Certificate' },
  CoordinationBackup: COORDINATION_BACKUP,
} as const satisfies Readonly<Record<string, ResourceType>>;

/** A key of {@link KINDS}. */
export type Kind = keyof typeof KINDS;

/** Selects objects by their labels. */
export interface LabelSelector {
  readonly matchLabels: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: 'In' | 'NotIn';
    readonly values: readonly string[];
  }[];
}

/** A Service of core/v1. */
export interface Service extends KubeObject {
  readonly spec: {
    readonly type?: 'ClusterIP' | 'NodePort' | 'LoadBalancer';
    readonly loadBalancerClass?: string;
    readonly loadBalancerSourceRanges?: readonly string[];
    readonly externalTrafficPolicy?: 'Local' | 'Cluster';
    readonly clusterIP?: string;
    readonly trafficDistribution?: 'PreferClose';
    readonly publishNotReadyAddresses?: boolean;
    readonly selector: Readonly<Record<string, string>>;
    readonly ports: readonly {
      readonly name: string;
      readonly port: number;
      readonly targetPort: string;
      readonly nodePort?: number;
    }[];
  };
  readonly status?: {
    readonly loadBalancer?: { readonly ingress?: readonly { readonly hostname?: string; readonly ip?: string }[] };
  };
}

/** A NetworkPolicy of networking.k8s.io/v1. */
export interface NetworkPolicy extends KubeObject {
  readonly spec: {
    readonly podSelector: LabelSelector;
    readonly policyTypes: readonly 'Ingress'[];
    readonly ingress: readonly {
      readonly from?: readonly NetworkPeer[];
      readonly ports: readonly { readonly protocol: 'TCP'; readonly port: number | string }[];
    }[];
  };
}

/** A ConfigMap of core/v1. */
export interface ConfigMap extends KubeObject {
  readonly data: Readonly<Record<string, string>>;
  readonly immutable: boolean;
}

/** A Secret of core/v1. `stringData` is for writing; the API server returns the same values as `data`, in base64. */
export interface Secret extends KubeObject {
  readonly type?: string;
  readonly stringData?: Readonly<Record<string, string>>;
  readonly data?: Readonly<Record<string, string>>;
  readonly immutable?: boolean;
}

/** A PodDisruptionBudget of policy/v1. */
export interface PodDisruptionBudget extends KubeObject {
  readonly spec: {
    readonly maxUnavailable: number;
    readonly selector: LabelSelector;
    readonly unhealthyPodEvictionPolicy: 'IfHealthyBudget' | 'AlwaysAllow';
  };
  readonly status?: {
    readonly disruptionsAllowed: number;
    readonly conditions?: readonly { readonly lastTransitionTime: string }[];
  };
}

/**
 * An environment variable of a container. Kubernetes resolves references to Secrets and ConfigMaps whenever the
 * container starts.
 */
export type EnvVar = Readonly<ExtraVariable>;

/** A Job of batch/v1. */
export interface Job extends KubeObject {
  readonly spec: {
    readonly backoffLimit: number;
    readonly activeDeadlineSeconds?: number;
    /** Set by a queueing tool. Kubernetes then runs no pod, and ignores `activeDeadlineSeconds`. */
    readonly suspend?: boolean;
    readonly ttlSecondsAfterFinished: number;
    readonly podReplacementPolicy: 'Failed';
    readonly template: {
      readonly metadata: Pick<ObjectMeta, 'labels' | 'annotations'>;
      readonly spec: Readonly<Record<string, unknown>>;
    };
  };
  readonly status?: {
    readonly active?: number;
    readonly failed?: number;
    readonly conditions?: readonly PodCondition[];
  };
}

/** A Deployment of apps/v1. */
export interface Deployment extends KubeObject {
  readonly spec: {
    readonly replicas: number;
    readonly revisionHistoryLimit: number;
    readonly selector: LabelSelector;
    readonly strategy: {
      readonly type: 'RollingUpdate';
      readonly rollingUpdate: { readonly maxSurge: number; readonly maxUnavailable: number };
    };
    readonly template: Job['spec']['template'];
  };
  readonly status?: { readonly conditions?: readonly PodCondition[] };
}

/** An HTTP probe of the admin port. */
export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly failureThreshold: number;
}

/** A container of a pod. */
export interface Container {
  readonly name: string;
  readonly image: string;
  readonly imagePullPolicy: CoordinationClusterSpec['imagePullPolicy'];
  readonly args: readonly string[];
  readonly env: readonly EnvVar[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly resources: CoordinationClusterSpec['resources'];
  readonly startupProbe: Probe;
  readonly livenessProbe: Probe;
  readonly readinessProbe: Probe;
  readonly securityContext: {
    readonly allowPrivilegeEscalation: boolean;
    readonly readOnlyRootFilesystem: boolean;
    readonly capabilities: { readonly drop: readonly string[] };
  };
  readonly terminationMessagePolicy: 'File' | 'FallbackToLogsOnError';
  readonly volumeMounts: readonly Readonly<ExtraMount>[];
}

/** A container that must end with exit code 0 before the next one starts. */
export interface InitContainer extends Pick<
  Container,
  | 'name'
  | 'image'
  | 'imagePullPolicy'
  | 'args'
  | 'env'
  | 'resources'
  | 'securityContext'
  | 'terminationMessagePolicy'
  | 'volumeMounts'
> {
  readonly command: readonly string[];
}

/** A sidecar or init container of the manifest, as it is in the pod. */
export type AddedContainer = Omit<ExtraContainer, 'args' | 'env'> &
  Pick<Container, 'args' | 'env' | 'terminationMessagePolicy'>;

/** The pod template of a StatefulSet. */
export interface PodTemplate {
  readonly metadata: Pick<ObjectMeta, 'labels' | 'annotations'>;
  readonly spec: {
    readonly terminationGracePeriodSeconds: number;
    readonly automountServiceAccountToken: boolean;
    readonly serviceAccountName?: string;
    readonly enableServiceLinks: boolean;
    readonly securityContext: Readonly<Record<string, unknown>>;
    readonly nodeSelector?: Readonly<Record<string, string>>;
    readonly tolerations?: CoordinationClusterSpec['scheduling']['tolerations'];
    readonly affinity: CoordinationClusterSpec['scheduling']['affinity'];
    readonly topologySpreadConstraints: CoordinationClusterSpec['scheduling']['topologySpreadConstraints'];
    readonly priorityClassName?: string;
    readonly imagePullSecrets?: readonly { readonly name: string }[];
    readonly initContainers?: readonly (InitContainer | AddedContainer)[];
    readonly containers: readonly [server: Container, ...sidecars: AddedContainer[]];
    /** Each volume has exactly one source. */
    readonly volumes: readonly {
      readonly name: string;
      readonly configMap?: { readonly name: string } | undefined;
      readonly persistentVolumeClaim?: { readonly claimName: string } | undefined;
    }[];
  };
}

/** What a pod and its container need to mount Secrets. */
export interface SecretMounts {
  readonly volumes: readonly { readonly name: string; readonly secret: { readonly secretName: string } }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string; readonly readOnly: true }[];
}

/** The template from which a StatefulSet creates a volume claim for each pod. */
export interface ClaimTemplate {
  readonly metadata: Pick<ObjectMeta, 'name' | 'labels'>;
  readonly spec: {
    readonly accessModes: readonly string[];
    readonly storageClassName?: string;
    readonly resources: { readonly requests: { readonly storage: string } };
  };
}

/** A StatefulSet of apps/v1. */
export interface StatefulSet extends KubeObject {
  readonly spec: {
    readonly replicas: number;
    readonly ordinals?: { readonly start: number };
    readonly serviceName: string;
    readonly podManagementPolicy: 'Parallel' | 'OrderedReady';
    readonly updateStrategy: { readonly type: 'OnDelete' | 'RollingUpdate' };
    readonly persistentVolumeClaimRetentionPolicy: {
      readonly whenDeleted: 'Retain' | 'Delete';
      readonly whenScaled: 'Retain' | 'Delete';
    };
    readonly selector: LabelSelector;
    readonly template: PodTemplate;
    readonly volumeClaimTemplates: readonly ClaimTemplate[];
  };
  /** New pods are created from this generation or a later one. */
  readonly status?: { readonly observedGeneration?: number; readonly updateRevision?: string };
}

/** The observed state of a Pod. */
export interface Pod extends KubeObject {
  readonly spec?: {
    readonly nodeName?: string;
    readonly schedulingGates?: readonly { readonly name: string }[];
    readonly nodeSelector?: unknown;
    readonly affinity?: unknown;
    readonly tolerations?: unknown;
    readonly topologySpreadConstraints?: PodTemplate['spec']['topologySpreadConstraints'];
    readonly containers?: readonly {
      readonly name?: string;
      readonly image?: string;
      readonly resources?: unknown;
      readonly ports?: readonly { readonly containerPort: number }[] | undefined;
    }[];
    readonly volumes?: readonly {
      readonly name?: string;
      readonly configMap?: { readonly name?: string } | undefined;
    }[];
    /** With restart policy `Always`, an init container is a sidecar and keeps running. */
    readonly initContainers?: readonly {
      readonly name: string;
      readonly restartPolicy?: string;
      readonly volumeMounts?: readonly { readonly name: string }[] | undefined;
    }[];
  };
  readonly status?: {
    readonly phase?: string;
    /** Why the kubelet has rejected or evicted the pod, such as `OutOfcpu`. */
    readonly reason?: string;
    readonly message?: string;
    readonly podIP?: string;
    readonly conditions?: readonly PodCondition[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

/** A condition of a Pod or Job, such as `Ready`. */
export interface PodCondition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  /** RFC 3339. */
  readonly lastTransitionTime?: string;
}

/** The status of one container. */
export interface ContainerStatus {
  readonly name: string;
  readonly image?: string;
  /** Since Kubernetes 1.33, if the container runtime reports it. */
  readonly user?: { readonly linux?: { readonly uid: number } };
  readonly state?: ContainerState;
  /** How the previous container ended, if this one was restarted. */
  readonly lastState?: ContainerState;
}

/** Exactly one of the three states is set. */
export interface ContainerState {
  readonly waiting?: { readonly reason?: string; readonly message?: string };
  readonly running?: { readonly startedAt?: string };
  /** `message` is the termination message: the last lines of the log, see `terminationMessagePolicy`. */
  readonly terminated?: { readonly exitCode: number; readonly reason?: string; readonly message?: string };
}

/** The observed state of a PersistentVolumeClaim. */
export interface PersistentVolumeClaim extends KubeObject {
  readonly spec: {
    readonly accessModes?: readonly string[];
    readonly storageClassName?: string;
    readonly resources?: { readonly requests?: { readonly storage?: string } };
    /** The PersistentVolume that the claim is bound to. */
    readonly volumeName?: string;
  };
  /** `capacity` is set once the claim is bound. In phase `Lost`, its PersistentVolume no longer exists. */
  readonly status?: { readonly phase?: string; readonly capacity?: { readonly storage?: string } };
}

/** Whether a pod is ready and not terminating. */
export function isPodReady(pod: Pod): boolean {
  const ready = pod.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false;
  return ready && pod.metadata.deletionTimestamp === undefined;
}
