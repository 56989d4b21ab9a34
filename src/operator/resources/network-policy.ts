import type { CoordinationCluster } from '../../api/coordination-cluster.ts';
import type { NetworkPeer } from '../../api/network-policy.ts';
import { DEFAULT_CLIENT_PORT } from '../../api/ports.ts';
import { ownedMetadata } from './ensemble.ts';
import type { NetworkPolicy } from './kubernetes.ts';
import { networkPolicyName, PORTS, selectorLabels } from './names.ts';
import { activeRecord } from './take-over/member-config.ts';

/** Where Prometheus runs with kube-prometheus, with its Helm charts, and on OpenShift. */
const PROMETHEUS: readonly NetworkPeer[] = [
  inNamespace('monitoring'),
  inNamespace('openshift-user-workload-monitoring'),
  { namespaceSelector: {}, podSelector: { matchLabels: { 'app.kubernetes.io/name': 'prometheus' } } },
];

/**
 * Opens each port of the members to the pods that need it. Probes need no rule: Kubernetes always admits the node of a pod. Outgoing
 * connections are not restricted.
 */
export function networkPolicy(cluster: CoordinationCluster, operatorNamespace: string): NetworkPolicy {
  const {
    listeners,
    networkPolicy: { members = [], metrics = PROMETHEUS },
  } = cluster.spec;
  const operator = { ...inNamespace(operatorNamespace), ...component('operator') };
  const podSelector = { matchLabels: selectorLabels(cluster) };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: ownedMetadata(cluster, networkPolicyName(cluster)),
    spec: {
      podSelector,
      policyTypes: ['Ingress'],
      ingress: [
        ...admit([{ podSelector }, ...members], PORTS.quorum, PORTS.election, PORTS.admin),
        ...admit([operator], PORTS.admin, PORTS.operator),
        ...admit([component('backup')], PORTS.admin),
        ...admit(metrics, PORTS.metrics),
        ...listeners.flatMap(({ allowFrom, port }) => admit(allowFrom, port)),
        ...admitForTakeOver(cluster, operator),
      ],
    },
  };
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
function admit(from: readonly NetworkPeer[] | undefined, ...ports: number[]): NetworkPolicy['spec']['ingress'] {
  // In Kubernetes, a rule with an empty list admits all peers.
  if (from?.length === 0) return [];
  return [{ ...(from === undefined ? {} : { from }), ports: ports.map((port) => ({ protocol: 'TCP', port })) }];
}

function inNamespace(name: string): NetworkPeer {
  return { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } } };
}

function component(name: string): NetworkPeer {
  return {
    podSelector: { matchLabels: { 'app.kubernetes.io/name': 'zabkeeper', 'app.kubernetes.io/component': name } },
  };
}
