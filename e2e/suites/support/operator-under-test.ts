import { readFile } from 'node:fs/promises';
import { waitFor } from '../../support/wait-for.ts';
import type { PodObject } from './cluster.ts';
import { apply, get, kubectl } from './kubectl.ts';
import { recreateNamespace } from './namespaces.ts';

const NAME = 'operator-under-test';
const PROXY_PORT = 6443;
/** Kubernetes ends the pod after this time, in seconds, in case the tests were killed. No suite takes longer. */
const POD_DEADLINE_S = 3600;

const readProgram = (name: string): Promise<string> =>
  readFile(new URL(`../in-pod/${name}.ts`, import.meta.url), 'utf8');

/** Faults of the API server that the proxy injects; see `in-pod/fault-proxy.ts`. */
export interface Faults {
  readonly rejectRequest?: number;
  readonly dropResponse?: number;
  readonly truncateResponse?: number;
  readonly interruptWatch?: number;
  readonly rejectDeletions?: boolean;
  readonly holdPodDeletions?: boolean;
  readonly staleReads?: boolean;
}

/** What the proxy has done so far. */
export interface FaultReport {
  /** How often each fault was injected. */
  readonly injected: Readonly<Record<string, number>>;
  /** Paths of the deletions that were rejected because of `rejectDeletions`. */
  readonly rejectedDeletions: readonly string[];
  /** Deletions of pods that reached the API server, with the HTTP status of its response. */
  readonly podDeletions: readonly { readonly path: string; readonly status: number }[];
  /** The requests that wait because of `holdPodDeletions`. */
  readonly held: readonly { readonly path: string }[];
}

export interface OperatorOptions {
  /** The only namespace that the operator watches. */
  readonly watchNamespace: string;
  /** The value of `ZABKEEPER_FAILPOINTS`. Files in `/state` outlive the process. */
  readonly failpoints?: string;
  /** Connects the operator to the API server through the fault proxy, with this seed of its random numbers. */
  readonly proxySeed?: number;
}

/**
 * An operator that belongs to one suite, in its own namespace. Its pod restarts it at once whenever it exits. The deployed operator must
 * ignore the watched namespace; see `OWN_OPERATOR` in the Makefile.
 */
export class OperatorUnderTest {
  private readonly namespace: string;

  private constructor(watchNamespace: string) {
    this.namespace = `${watchNamespace}-operator`;
  }

  static async start(options: OperatorOptions): Promise<OperatorUnderTest> {
    const operator = new OperatorUnderTest(options.watchNamespace);
    const { namespace } = operator;
    await assertIgnored(options.watchNamespace);
    await recreateNamespace(namespace);
    await Promise.all(permissions(namespace).map((object) => apply(object)));
    await apply({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: NAME, namespace },
      data: {
        'supervise.mts': await readProgram('supervise'),
        'fault-proxy.mts': await readProgram('fault-proxy'),
        kubeconfig: JSON.stringify(kubeconfig()),
      },
    });
    await apply(podOf(namespace, options));
    const isRunning = async (): Promise<boolean> =>
      (await get<PodObject>(namespace, 'pod', NAME))?.status.phase === 'Running';
    await waitFor(`pod ${NAME} is running`, isRunning, { timeoutMs: 60_000, intervalMs: 300 });
    return operator;
  }

  async stop(): Promise<void> {
    await kubectl(['delete', 'clusterrolebinding', this.namespace, '--ignore-not-found']);
    await kubectl(['delete', 'namespace', this.namespace, '--ignore-not-found', '--wait=false']);
  }

  /** The log of a container. That of the operator includes the lines of its supervisor. */
  async log(container = 'operator'): Promise<string> {
    return kubectl(['-n', this.namespace, 'logs', NAME, '-c', container]);
  }

  /** How often the operator has exited. */
  async exitCount(): Promise<number> {
    return (await this.log()).split('\n').filter((line) => line.startsWith('{"supervisor"')).length;
  }

  /** Sets faults. Those that are not given stay as they are. */
  async inject(faults: Faults): Promise<void> {
    await this.proxy('PUT', faults);
  }

  async faultReport(): Promise<FaultReport> {
    return JSON.parse(await this.proxy('GET')) as FaultReport;
  }

  private async proxy(method: 'GET' | 'PUT', body?: object): Promise<string> {
    const options = JSON.stringify({ method, ...(body === undefined ? {} : { body: JSON.stringify(body) }) });
    const script = `process.stdout.write(await (await fetch('http://127.0.0.1:${PROXY_PORT}/faults', ${options})).text())`;
    const node = ['node', '--input-type=module', '-e', script];
    return kubectl(['-n', this.namespace, 'exec', NAME, '-c', 'api', '--', ...node]);
  }
}

/** @throws Error if the deployed operator watches the namespace too */
async function assertIgnored(namespace: string): Promise<void> {
  const variable = '{.spec.template.spec.containers[0].env[?(@.name=="IGNORE_NAMESPACES")].value}';
  const deployment = ['-n', 'zabkeeper-system', 'get', 'deployment', 'zabkeeper-operator'];
  const ignored = await kubectl([...deployment, '-o', `jsonpath=${variable}`]);
  if (!ignored.split(',').includes(namespace)) {
    throw new Error(
      `the deployed operator watches ${namespace} too (IGNORE_NAMESPACES=${ignored}): add it to OWN_OPERATOR in the Makefile`,
    );
  }
}

/** The permissions of the deployed operator, and those for a Lease and a key in its own namespace. */
function permissions(namespace: string): object[] {
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const subjects = [{ kind: 'ServiceAccount', name: NAME, namespace }];
  const roleRef = (kind: string, name: string): object => ({ apiGroup: 'rbac.authorization.k8s.io', kind, name });
  const metadata = { name: NAME, namespace };
  const leases = { apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['create', 'get', 'update'] };
  const key = { apiGroups: [''], resources: ['secrets'], verbs: ['create', 'get'] };
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { apiVersion, kind: 'Role', metadata, rules: [leases, key] },
    { apiVersion, kind: 'RoleBinding', metadata, roleRef: roleRef('Role', NAME), subjects },
    {
      apiVersion,
      kind: 'ClusterRoleBinding',
      metadata: { name: namespace },
      roleRef: roleRef('ClusterRole', 'zabkeeper-operator'),
      subjects,
    },
  ];
}

function podOf(namespace: string, { watchNamespace, failpoints, proxySeed }: OperatorOptions): object {
  const volumeMounts = [
    { name: 'programs', mountPath: '/programs' },
    { name: 'state', mountPath: '/state' },
  ];
  const image = {
    image: 'zabkeeper:dev',
    imagePullPolicy: 'Never',
    // Without a request, a pod gets almost no CPU on a busy machine, and this one starts a process after each write.
    resources: { requests: { cpu: '200m' } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  };
  const environment = {
    POD_NAME: NAME,
    POD_NAMESPACE: namespace,
    SERVER_IMAGE: 'zabkeeper:dev',
    WATCH_NAMESPACE: watchNamespace,
    NODE_COMPILE_CACHE: '/state/compiled',
    ...(failpoints === undefined ? {} : { ZABKEEPER_FAILPOINTS: failpoints }),
    ...(proxySeed === undefined ? {} : { KUBECONFIG: '/programs/kubeconfig' }),
  };
  const operator = {
    name: 'operator',
    ...image,
    command: ['node', '/programs/supervise.mts', '/app/operator.mjs'],
    env: Object.entries(environment).map(([name, value]) => ({ name, value })),
    volumeMounts,
  };
  const api = {
    name: 'api',
    ...image,
    command: ['node', '/programs/fault-proxy.mts'],
    env: [
      { name: 'PORT', value: String(PROXY_PORT) },
      { name: 'SEED', value: String(proxySeed) },
    ],
    volumeMounts,
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    // The NetworkPolicies of ensembles admit the operator by these labels.
    metadata: {
      name: NAME,
      namespace,
      labels: { 'app.kubernetes.io/name': 'zabkeeper', 'app.kubernetes.io/component': 'operator' },
    },
    spec: {
      serviceAccountName: NAME,
      restartPolicy: 'Never',
      activeDeadlineSeconds: POD_DEADLINE_S,
      securityContext: { runAsNonRoot: true, fsGroup: 65532, seccompProfile: { type: 'RuntimeDefault' } },
      containers: proxySeed === undefined ? [operator] : [api, operator],
      volumes: [
        { name: 'programs', configMap: { name: NAME } },
        { name: 'state', emptyDir: {} },
      ],
    },
  };
}

function kubeconfig(): object {
  const server = `http://127.0.0.1:${PROXY_PORT}`;
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'faulty', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'operator', user: {} }],
    contexts: [{ name: 'faulty', context: { cluster: 'faulty', user: 'operator' } }],
    'current-context': 'faulty',
  };
}
