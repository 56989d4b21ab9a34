import { COORDINATION_CLUSTER } from '../../api/coordination-cluster.ts';
import type { KubeObject } from '../../api/objects.ts';
import { allMemberSlots, statefulSetName } from '../../operator/resources/names.ts';
import { nameOf, type Target } from './clusters.ts';

/** An Event of core/v1. Which of its times is set depends on the API that created it. */
interface KubeEvent extends KubeObject {
  readonly involvedObject: { readonly kind: string; readonly name: string };
  readonly type: string;
  readonly reason: string;
  readonly message?: string;
  readonly lastTimestamp?: string | null;
  readonly eventTime?: string | null;
  readonly series?: { readonly lastObservedTime: string };
}

/** An Event about the object with this kind and name. */
export type ClusterEvent = Readonly<Record<'time' | 'type' | 'reason' | 'kind' | 'name' | 'message', string>>;

/** The Events of a cluster, its StatefulSets, pods and volumes, the oldest first. */
export async function listEvents({ kubectl, cluster }: Target): Promise<ClusterEvent[]> {
  const objects = new Set([
    `${COORDINATION_CLUSTER.kind}/${nameOf(cluster)}`,
    ...allMemberSlots(cluster).flatMap(({ role, podName, claimName }) => [
      `StatefulSet/${statefulSetName(cluster, role)}`,
      `Pod/${podName}`,
      `PersistentVolumeClaim/${claimName}`,
    ]),
  ]);
  return (await kubectl.list<KubeEvent>('events'))
    .map(summarize)
    .filter(({ kind, name }) => objects.has(`${kind}/${name}`))
    .toSorted((a, b) => Date.parse(a.time) - Date.parse(b.time));
}

function summarize(event: KubeEvent): ClusterEvent {
  const { involvedObject, type, reason, message = '', series, metadata } = event;
  const time = series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime ?? metadata.creationTimestamp ?? '';
  return { time, type, reason, kind: involvedObject.kind, name: involvedObject.name, message };
}
