import type { CoordinationCluster } from '../../api/coordination-cluster.ts';
import type { NetworkPeer } from '../../api/network-policy.ts';
import { ARCHIVER_PORT, DEFAULT_CLIENT_PORT } from '../../api/ports.ts';
import { ownedMetadata } from './ensemble.ts';
import type { NetworkPolicy, Pod } from './kubernetes.ts';
import { archiverLabels, archiverName, networkPolicyName, PORTS, selectorLabels } from './names.ts';
import { activeRecord } from './take-over/member-config.ts';
import { tenantListener } from './tenants.ts';

/** Where Prometheus runs: with kube-prometheus, on OpenShift, on GKE and its Autopilot, and with its Helm charts. */
const PROMETHEUS: readonly NetworkPeer[] = [
  inNamespace('monitoring'),
  inNamespace('openshift-user-workload-monitoring'),
  inNamespace('gmp-system'),
  inNamespace('gke-gmp-system'),
  { namespaceSelector: {}, podSelector: { matchLabels: { 'app.kubernetes.io/name': 'prometheus' } } },
];

/** Istio's ambient mode marks its pods, tunnels all connections to one port, and gives probes one of these source addresses. */
const AMBIENT = {
  annotation: 'ambient.istio.io/redirection',
  port: 15008,
  probes: [
    { ipBlock: { cidr: '169.254.7.127/32' } },
    { ipBlock: { cidr: 'fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128' } },
  ],
};

/**
 * Opens each port of the members to the pods that need it. Probes need no rule: Kubernetes always admits the node of a pod. Outgoing
 * connections are not restricted.
 *
 * @param kept Rules that stay in place of those that the manifest has for their port.
 */
export function networkPolicy(
  cluster: CoordinationCluster,
  operatorNamespace: string,
  pods: readonly Pod[] = [],
  kept: ReadonlyMap<Port, NetworkPolicy['spec']['ingress']> = new Map(),
): NetworkPolicy {
  const {
    listeners,
    networkPolicy: { members = [], metrics = PROMETHEUS },
  } = cluster.spec;
  const operator = { ...inNamespace(operatorNamespace), ...component('operator') };
  const podSelector = { matchLabels: selectorLabels(cluster) };
  const ingress = [
    ...admit([{ podSelector }, ...members], PORTS.quorum, PORTS.election, PORTS.admin),
    ...admit([operator], PORTS.admin, PORTS.operator),
    ...admit([component('backup')], PORTS.admin, PORTS.operator),
    ...admit(
      cluster.spec.archive ? [{ podSelector: { matchLabels: archiverLabels(cluster) } }] : [],
      PORTS.admin,
      PORTS.operator,
    ),
    ...admit(metrics, PORTS.metrics),
    ...listeners.flatMap(({ allowFrom, port }) => admit(allowFrom, port)),
    ...admitTenants(cluster),
    ...admitForTakeOver(cluster, operator),
  ].filter(({ ports }) => !ports.some(({ port }) => kept.has(port)));
  ingress.push(...[...kept.values()].flat());
  const target = { podSelector, isInMesh: pods.some(isInAmbientMesh), probedPort: PORTS.admin };
  return buildPolicy(ownedMetadata(cluster, networkPolicyName(cluster)), ingress, target);
}

/** Opens the status port of the archiver to the operator and to Prometheus. */
export function archiverNetworkPolicy(
  cluster: CoordinationCluster,
  operatorNamespace: string,
  pods: readonly Pod[],
): NetworkPolicy {
  const { metrics = PROMETHEUS } = cluster.spec.networkPolicy;
  const operator = { ...inNamespace(operatorNamespace), ...component('operator') };
  const target = {
    podSelector: { matchLabels: archiverLabels(cluster) },
    isInMesh: pods.some(isInAmbientMesh),
    probedPort: ARCHIVER_PORT,
  };
  return buildPolicy(
    ownedMetadata(cluster, archiverName(cluster)),
    admit([operator, ...metrics], ARCHIVER_PORT),
    target,
  );
}

/**
 * Opens only the port of the operator's probes and metrics. This policy is installed before any pod exists, so it always has the rules
 * for a mesh. The operator has no other port to which the tunnel could lead.
 */
export function operatorNetworkPolicy(metadata: NetworkPolicy['metadata']): NetworkPolicy {
  return buildPolicy(metadata, admit(undefined, 'http'), {
    ...component('operator'),
    isInMesh: true,
    probedPort: 'http',
  });
}

function isInAmbientMesh({ metadata }: Pod): boolean {
  return metadata.annotations?.[AMBIENT.annotation] === 'enabled';
}

/** A number, or the name of a container's port. */
type Port = number | string;

/** The pods that a policy protects. */
interface Target extends Pick<NetworkPolicy['spec'], 'podSelector'> {
  readonly isInMesh: boolean;
  readonly probedPort: Port;
}

/** Every policy is built here, so that each has the rules that a mesh needs. */
function buildPolicy(
  metadata: NetworkPolicy['metadata'],
  rules: NetworkPolicy['spec']['ingress'],
  { podSelector, isInMesh, probedPort }: Target,
): NetworkPolicy {
  const ingress = isInMesh ? [...rules, ...admitForAmbientMesh(rules, probedPort)] : rules;
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata,
    spec: { podSelector, policyTypes: ['Ingress'], ingress },
  };
}

/** Only a listener with `allowFrom` needs this rule: any other admits all peers. */
function admitTenants(cluster: CoordinationCluster): NetworkPolicy['spec']['ingress'] {
  const listener = tenantListener(cluster);
  const namespaces = (cluster.spec.tenants?.namespaces ?? []).map(({ name }) => inNamespace(name));
  return listener?.allowFrom === undefined ? [] : admit(namespaces, listener.port);
}

/** The tunnel leads to every port, so it is open only in such a mesh, and only to peers that may reach some port. */
function admitForAmbientMesh(
  rules: NetworkPolicy['spec']['ingress'],
  probedPort: Port,
): NetworkPolicy['spec']['ingress'] {
  return [...rules.flatMap(({ from }) => admit(from, AMBIENT.port)), ...admit(AMBIENT.probes, probedPort)];
}

/** The servers of the source follow a member that leads, which an attached observer never does. The operator probes like a client. */
function admitForTakeOver(cluster: CoordinationCluster, operator: NetworkPeer): NetworkPolicy['spec']['ingress'] {
  const record = activeRecord(cluster);
  if (record === undefined) return [];
  const values = record.servers.map(({ name }) => name);
  const pods: NetworkPeer = {
    podSelector: { matchExpressions: [{ key: 'statefulset.kubernetes.io/pod-name', operator: 'In', values }] },
  };
  const source = record.statefulSet === undefined ? cluster.spec.networkPolicy.members : [pods];
  return [
    ...admit([operator], DEFAULT_CLIENT_PORT),
    ...admit(record.attachOnly ? [] : source, PORTS.quorum, PORTS.election),
  ];
}

/** @param from Undefined for all peers. */
function admit(from: readonly NetworkPeer[] | undefined, ...ports: Port[]): NetworkPolicy['spec']['ingress'] {
  // In Kubernetes, a rule with an empty list admits all peers.
  if (from?.length === 0) return [];
  return [{ ...(from === undefined ? {} : { from }), ports: ports.map((port) => ({ protocol: 'TCP', port })) }];
}

function inNamespace(name: string): NetworkPeer {
  return { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } } };
}

function component(name: string): { podSelector: { matchLabels: Record<string, string> } } {
  return {
    podSelector: { matchLabels: { 'app.kubernetes.io/name': 'zabkeeper', 'app.kubernetes.io/component': name } },
  };
}
