import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { Listener } from '../../../api/listeners.ts';
import type { KubeObject } from '../../../api/objects.ts';
import type { Service } from '../kubernetes.ts';
import { allMemberSlots, CLIENT_TRAFFIC_LABEL, forPod, joinHostPort, type MemberSlot } from '../names.ts';
import { exposedService, listenerPort } from '../services.ts';

/** One address of a listener for clients outside: that of a member, or that of the whole ensemble. */
export interface ExternalEndpoint {
  readonly listener: Listener;
  readonly advertisedHost: string | undefined;
  /** Undefined if a gateway forwards to the client Service. */
  readonly service: Service | undefined;
}

/** The endpoints of all listeners for these members. */
export function externalEndpoints(cluster: CoordinationCluster, slots: readonly MemberSlot[]): ExternalEndpoint[] {
  return cluster.spec.listeners.flatMap((listener): ExternalEndpoint[] => {
    const { perMember, type, advertisedHost } = listener;
    if (perMember) {
      return slots.map((slot) => ({
        listener,
        advertisedHost: advertisedHost && forPod(advertisedHost, slot.podName),
        service: externalService(cluster, listener, slot),
      }));
    }
    if (type !== 'ClusterIP') return [{ listener, advertisedHost, service: externalService(cluster, listener) }];
    return advertisedHost === undefined ? [] : [{ listener, advertisedHost, service: undefined }];
  });
}

/** The Services of {@link externalEndpoints}. */
export function externalServices(cluster: CoordinationCluster, slots: readonly MemberSlot[]): Service[] {
  return externalEndpoints(cluster, slots).flatMap(({ service }) => service ?? []);
}

/** The advertised hosts that the certificate must name. They include all possible members, so that scaling needs no new certificate. */
export function advertisedTlsHosts(cluster: CoordinationCluster): string[] {
  const endpoints = externalEndpoints(cluster, allMemberSlots(cluster)).filter(
    ({ listener }) => listener.tls !== 'Disabled',
  );
  return [...new Set(endpoints.flatMap(({ advertisedHost }) => advertisedHost ?? []))];
}

/** `host:port` of an endpoint; undefined until Kubernetes has assigned what is needed to reach it. */
export function externalAddress(
  { listener, advertisedHost, service }: ExternalEndpoint,
  existing: readonly KubeObject[],
): string | undefined {
  const observed = existing.find(
    ({ kind, metadata }) => kind === 'Service' && metadata.name === service?.metadata.name,
  ) as Service | undefined;
  const [ingress] = observed?.status?.loadBalancer?.ingress ?? [];
  if (listener.type === 'LoadBalancer' && ingress === undefined) return undefined;
  const host = advertisedHost ?? ingress?.hostname ?? ingress?.ip;
  const port =
    listener.advertisedPort ?? (listener.type === 'NodePort' ? observed?.spec.ports[0]?.nodePort : listener.port);
  return host === undefined || port === undefined ? undefined : joinHostPort(host, port);
}

function externalService(cluster: CoordinationCluster, listener: Listener, slot?: MemberSlot): Service {
  const { name, nodePort } = listener;
  const offset = slot === undefined ? 0 : slot.ordinal - cluster.spec.serverIdOffset;
  return exposedService(cluster, `${slot?.podName ?? `${cluster.metadata.name}-external`}-${name}`, listener, slot, {
    type: listener.type,
    selector: { [CLIENT_TRAFFIC_LABEL]: 'true' },
    ports: [{ ...listenerPort(listener), ...(nodePort !== undefined && { nodePort: nodePort + offset }) }],
  });
}
