import type { CoordinationCluster } from '../../api/coordination-cluster.ts';
import type { Listener } from '../../api/listeners.ts';
import type { ObjectMeta } from '../../api/objects.ts';
import { DEFAULT_CLIENT_PORT } from '../../api/ports.ts';
import type { ServiceOptions } from '../../api/services.ts';
import { ownedMetadata } from './ensemble.ts';
import type { Service } from './kubernetes.ts';
import {
  CLIENT_TRAFFIC_LABEL,
  clientServiceName,
  containerPortName,
  forPod,
  peerServiceName,
  PORTS,
  selectorLabels,
  type MemberSlot,
} from './names.ts';

/**
 * The headless Service that gives each member a DNS name. It publishes members that are not ready too, because they
 * must find each other before any of them can become ready.
 */
export function peerService(cluster: CoordinationCluster): Service {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: serviceMetadata(cluster, peerServiceName(cluster)),
    spec: {
      type: 'ClusterIP',
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      selector: selectorLabels(cluster),
      ports: [
        ...cluster.spec.listeners.map(listenerPort),
        ...Object.entries(PORTS).map(([name, port]) => ({ name, port, targetPort: name })),
      ],
    },
  };
}

/**
 * The Service for clients. It forwards to ready members, which are those that serve within a quorum.
 *
 * @param selectByTraffic Excludes pods that the operator has taken out with {@link CLIENT_TRAFFIC_LABEL}. Pods without the label are
 *   excluded too.
 */
export function clientService(cluster: CoordinationCluster, selectByTraffic: boolean): Service {
  const traffic = selectByTraffic ? { [CLIENT_TRAFFIC_LABEL]: 'true' } : {};
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: serviceMetadata(cluster, clientServiceName(cluster)),
    spec: {
      type: 'ClusterIP',
      selector: { ...selectorLabels(cluster), ...traffic },
      // Its newer name, PreferSameZone, is on by default only from Kubernetes 1.34.
      ...(cluster.spec.placement?.keepClientsInZone === true && { trafficDistribution: 'PreferClose' }),
      ports: cluster.spec.listeners.map(listenerPort),
    },
  };
}

/** The Services through which other clusters reach these members. Like {@link peerService}, they include members that are not ready. */
export function multiClusterServices(cluster: CoordinationCluster, slots: readonly MemberSlot[]): Service[] {
  const options = cluster.spec.multiCluster?.service;
  if (options === undefined) return [];
  const ports = (['quorum', 'election', 'admin'] as const).map((name) => ({
    name,
    port: PORTS[name],
    targetPort: name,
  }));
  // During a take-over, Curator replaces its connect string with POD.DOMAIN:2181 from /zookeeper/config, and keeps that until it restarts.
  const { bootstrap, listeners } = cluster.spec;
  const clientPorts =
    bootstrap?.takeOver === undefined
      ? []
      : listeners.filter(({ port }) => port === DEFAULT_CLIENT_PORT).map(listenerPort);
  const spec = { type: options.type, publishNotReadyAddresses: true, selector: {}, ports: [...ports, ...clientPorts] };
  return slots.map((slot) => exposedService(cluster, slot.podName, options, slot, spec));
}

/** A listener as a port of a Service. */
export function listenerPort(listener: Listener): Service['spec']['ports'][number] {
  return { name: listener.name, port: listener.port, targetPort: containerPortName(listener) };
}

/** A Service with options from the manifest. @param slot The only member that it selects; undefined for all. */
export function exposedService(
  cluster: CoordinationCluster,
  name: string,
  options: ServiceOptions,
  slot: MemberSlot | undefined,
  spec: Service['spec'],
): Service {
  const { loadBalancerClass, loadBalancerSourceRanges, labels } = options;
  const { externalTrafficPolicy = spec.type === 'LoadBalancer' ? 'Local' : 'Cluster' } = options;
  const annotations = Object.fromEntries(
    Object.entries(options.annotations ?? {}).map(([key, value]) => [
      key,
      slot === undefined ? value : forPod(value, slot.podName),
    ]),
  );
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: serviceMetadata(cluster, name, { labels, annotations }),
    spec: {
      ...spec,
      selector: {
        ...selectorLabels(cluster),
        ...spec.selector,
        ...(slot && { 'statefulset.kubernetes.io/pod-name': slot.podName }),
      },
      ...(spec.type !== 'ClusterIP' && { externalTrafficPolicy }),
      ...(loadBalancerClass !== undefined && { loadBalancerClass }),
      ...(loadBalancerSourceRanges && { loadBalancerSourceRanges }),
    },
  };
}

function serviceMetadata(cluster: CoordinationCluster, name: string, own: ServiceOptions = {}): ObjectMeta {
  const metadata = ownedMetadata(cluster, name);
  const annotations = { ...cluster.spec.serviceAnnotations, ...own.annotations };
  return {
    ...metadata,
    labels: { ...cluster.spec.serviceLabels, ...own.labels, ...metadata.labels },
    ...(Object.keys(annotations).length > 0 && { annotations }),
  };
}
