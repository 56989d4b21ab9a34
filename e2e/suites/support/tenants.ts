import { waitFor } from '../../support/wait-for.ts';
import type { ClusterUnderTest, Condition } from './cluster.ts';
import { apply, get, kubectl, type KubernetesObject } from './kubectl.ts';

interface TenantObject extends KubernetesObject {
  readonly status?: {
    readonly usage?: Readonly<Record<string, number>>;
    readonly limits?: Readonly<Record<string, number>>;
    readonly conditions?: readonly Condition[];
  };
}

/** A CoordinationTenant that a suite creates and changes. */
export class TenantUnderTest {
  readonly cluster: ClusterUnderTest;
  readonly namespace: string;
  readonly name: string;

  constructor(cluster: ClusterUnderTest, namespace: string, name: string) {
    this.cluster = cluster;
    this.namespace = namespace;
    this.name = name;
  }

  get user(): string {
    return `${this.namespace}.${this.name}`;
  }

  get root(): string {
    return `/tenants/${this.user}`;
  }

  get secretName(): string {
    return `${this.name}-zookeeper`;
  }

  async apply(spec: object = {}): Promise<void> {
    const { name, namespace, cluster } = this;
    await apply({
      apiVersion: 'zabkeeper.dev/v1alpha1',
      kind: 'CoordinationTenant',
      metadata: { name, namespace },
      spec: { clusterRef: { name: cluster.name, namespace: cluster.namespace }, ...spec },
    });
  }

  async applyReady(spec: object = {}): Promise<void> {
    await this.apply(spec);
    await this.waitFor('AsExpected');
  }

  async delete(): Promise<void> {
    await kubectl(['-n', this.namespace, 'delete', 'ct', this.name, '--timeout=50s']);
  }

  async status(): Promise<NonNullable<TenantObject['status']>> {
    return (await get<TenantObject>(this.namespace, 'ct', this.name))?.status ?? {};
  }

  /** The entries of its Secret; none if that does not exist. */
  async secret(): Promise<Record<string, string>> {
    const secret = await get<KubernetesObject & { data: Record<string, string> }>(
      this.namespace,
      'secret',
      this.secretName,
    );
    return Object.fromEntries(Object.entries(secret?.data ?? {}).map(([key, value]) => [key, atob(value)]));
  }

  /** Waits until a condition of the current manifest has this reason. Returns its message. */
  async waitFor(reason: string, type = 'Ready'): Promise<string> {
    return waitFor(
      `condition ${type} of tenant ${this.user} has the reason ${reason}`,
      async () => {
        const object = await get<TenantObject>(this.namespace, 'ct', this.name);
        const condition = object?.status?.conditions?.find((each) => each.type === type);
        const isCurrent = condition?.observedGeneration === object?.metadata.generation;
        return isCurrent && condition?.reason === reason ? condition.message : undefined;
      },
      { timeoutMs: 100_000, intervalMs: 300, explain: async () => JSON.stringify(await this.status()) },
    );
  }
}
