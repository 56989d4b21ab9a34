import { waitFor } from '../../support/wait-for.ts';
import { apply, get, kubectl, list } from './kubectl.ts';
import type { KubernetesObject } from './kubectl.ts';
import { recreateNamespace } from './namespaces.ts';

/** How long an ensemble may take to become Ready when the nodes have its image, also on a busy machine. */
const READY_TIMEOUT_MS = 180_000;

/** The part of the status of a CoordinationCluster that tests read. */
export interface ClusterStatus {
  readonly phase?: string;
  readonly message?: string;
  readonly leader?: string;
  readonly version?: string;
  readonly readiness?: string;
  readonly observerReadiness?: string;
  readonly updatedReplicas?: number;
  readonly observedGeneration?: number;
  readonly bootstrap?: {
    readonly phase: string;
    readonly id: string;
    readonly origin: string;
    readonly startedAt: string;
  };
  readonly membership?: { readonly voters: readonly number[]; readonly observers: readonly number[] };
  readonly tls?: { readonly expiresAt?: string; readonly authorities?: readonly { readonly fingerprint: string }[] };
  readonly members?: readonly MemberStatus[];
  readonly sourcePodRejections?: Readonly<Record<string, string>>;
  readonly replacements?: readonly {
    readonly member: string;
    readonly cause: string;
    readonly phase: string;
    readonly servingSince?: string;
  }[];
  readonly conditions?: readonly Condition[];
}

/** A CoordinationCluster. */
export interface ClusterObject extends KubernetesObject {
  readonly status?: ClusterStatus;
}

/** A status condition. */
export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly observedGeneration: number;
}

/** What a test expects of a condition. Fields that are not set are not compared. */
export interface ExpectedCondition {
  readonly status?: 'True' | 'False' | 'Unknown';
  readonly reason?: string;
  readonly message?: RegExp;
}

/** One member in the status of a cluster. */
export interface MemberStatus {
  readonly name: string;
  readonly id: number;
  readonly role: string;
  readonly zxid?: string;
  readonly lag?: number;
  readonly version?: string;
  readonly ready: boolean;
  readonly voting?: boolean;
}

/** A pod. */
export interface PodObject extends KubernetesObject {
  readonly spec: { readonly nodeName?: string };
  readonly status: {
    readonly phase: string;
    readonly podIP?: string;
    readonly containerStatuses?: readonly {
      name: string;
      containerID?: string;
      ready: boolean;
      restartCount: number;
    }[];
  };
}

/** A CoordinationCluster that a suite creates and changes. Most suites have one, in its own namespace. */
export class ClusterUnderTest {
  readonly namespace: string;
  readonly name: string;

  constructor(namespace: string, name = 'zoo') {
    this.namespace = namespace;
    this.name = name;
  }

  /** The address of the client Service. */
  get address(): string {
    return `${this.name}-client.${this.namespace}:2181`;
  }

  manifest(spec: object = {}): object {
    return {
      apiVersion: 'zabkeeper.dev/v1alpha1',
      kind: 'CoordinationCluster',
      metadata: { name: this.name, namespace: this.namespace },
      spec: { replicas: 3, storage: { size: '256Mi' }, ...spec },
    };
  }

  /** Applies the manifest in a new namespace. Does not wait until the cluster is ready. */
  async create(spec: object = {}): Promise<void> {
    await recreateNamespace(this.namespace);
    await apply(this.manifest(spec));
  }

  /** Applies the manifest in a new namespace, and returns the milliseconds from `kubectl apply` until the cluster is ready. */
  async createReady(spec: object = {}): Promise<number> {
    await recreateNamespace(this.namespace);
    const appliedMs = performance.now();
    await apply(this.manifest(spec));
    await this.waitUntilReady();
    return performance.now() - appliedMs;
  }

  /** Deletes all clusters of the namespace, then the namespace. */
  async remove(): Promise<void> {
    await kubectl(['-n', this.namespace, 'delete', 'cc', '--all', '--timeout=120s'], { timeoutMs: 130_000 });
    await kubectl(['delete', 'namespace', this.namespace, '--wait=false']);
  }

  async object(): Promise<ClusterObject | undefined> {
    return get<ClusterObject>(this.namespace, 'cc', this.name);
  }

  /** The status; empty before the operator has written one. */
  async status(): Promise<ClusterStatus> {
    return (await this.object())?.status ?? {};
  }

  async condition(type: string): Promise<Condition | undefined> {
    return (await this.status()).conditions?.find((each) => each.type === type);
  }

  /** Waits until a condition of the current manifest is as expected. Returns its message. */
  async waitForCondition(
    type: string,
    { status, reason, message }: ExpectedCondition,
    timeoutMs = 120_000,
  ): Promise<string> {
    const expected = [status, reason, message?.source].filter((part) => part !== undefined).join(', ');
    return waitFor(
      `condition ${type} of ${this.namespace}/${this.name} is ${expected}`,
      async () => {
        const object = await this.object();
        const condition = object?.status?.conditions?.find((each) => each.type === type);
        if (condition?.observedGeneration !== object?.metadata.generation) return undefined;
        if (status !== undefined && condition?.status !== status) return undefined;
        if (reason !== undefined && condition?.reason !== reason) return undefined;
        return message?.test(condition?.message ?? '') === false ? undefined : condition?.message;
      },
      { timeoutMs, intervalMs: 300, explain: () => this.describe() },
    );
  }

  /** Waits until the status of the current manifest satisfies a condition. */
  async waitForStatus(what: string, isMet: (status: ClusterStatus) => boolean, timeoutMs = 300_000): Promise<void> {
    const condition = async (): Promise<boolean> => {
      const { metadata, status } = (await this.object()) ?? {};
      return status !== undefined && status.observedGeneration === metadata?.generation && isMet(status);
    };
    await waitFor(what, condition, { timeoutMs, intervalMs: 1000, explain: () => this.describe() });
  }

  /** Waits until every member serves and matches the current manifest. */
  async waitUntilReady(timeoutMs = READY_TIMEOUT_MS): Promise<void> {
    await this.waitForCondition('Ready', { status: 'True' }, timeoutMs);
  }

  /** The name of the leader's pod. */
  async leader(): Promise<string> {
    return waitFor('the status names a leader', async () => (await this.status()).leader, {
      timeoutMs: 30_000,
      intervalMs: 300,
      explain: () => this.describe(),
    });
  }

  /** The pods of all members. */
  async pods(): Promise<PodObject[]> {
    const selector = `app.kubernetes.io/instance=${this.name},app.kubernetes.io/component=server`;
    return list<PodObject>(this.namespace, 'pods', selector);
  }

  /** @throws Error if the pod does not exist */
  async pod(name: string): Promise<PodObject> {
    const pod = await get<PodObject>(this.namespace, 'pod', name);
    if (pod === undefined) throw new Error(`pod ${name} does not exist`);
    return pod;
  }

  /** The volume claims of all members: UID by name. */
  async claims(): Promise<ReadonlyMap<string, string>> {
    const claims = await list(this.namespace, 'pvc', `app.kubernetes.io/instance=${this.name}`);
    return new Map(claims.map(({ metadata }) => [metadata.name, metadata.uid]));
  }

  /** Objects, Events and status, for the error message of a test that waited too long. */
  async describe(): Promise<string> {
    const parts = await Promise.all([
      kubectl(['-n', this.namespace, 'get', 'cc,sts,pods,pvc', '-o', 'wide']),
      kubectl(['-n', this.namespace, 'get', 'events', '--sort-by=.lastTimestamp']),
      kubectl(['-n', this.namespace, 'get', 'cc', this.name, '-o', 'jsonpath={.status}']),
    ]);
    return parts.join('\n');
  }
}
