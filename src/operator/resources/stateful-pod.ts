import type { KubeObject } from '../../api/objects.ts';
import type { StatefulSet } from './kubernetes.ts';
import { namespaceOf } from './names.ts';

/** The claims of one pod, as the StatefulSet controller creates them. */
export function statefulClaims(set: StatefulSet, podName: string): KubeObject[] {
  return set.spec.volumeClaimTemplates.map(({ metadata: { name, labels = {} }, spec }) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: `${name}-${podName}`, namespace: namespaceOf(set), labels },
    spec,
  }));
}

/** One pod, as the StatefulSet controller creates it. */
export function statefulPod(set: StatefulSet, podName: string): KubeObject & { readonly spec: object } {
  const { apiVersion, kind, metadata } = set;
  const { template, serviceName, volumeClaimTemplates } = set.spec;
  const claims = volumeClaimTemplates.map(({ metadata: { name } }) => ({
    name,
    persistentVolumeClaim: { claimName: `${name}-${podName}` },
  }));
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: podName,
      namespace: namespaceOf(set),
      labels: {
        ...template.metadata.labels,
        'statefulset.kubernetes.io/pod-name': podName,
        'apps.kubernetes.io/pod-index': podName.slice(metadata.name.length + 1),
        'controller-revision-hash': set.status?.updateRevision ?? '',
      },
      annotations: template.metadata.annotations ?? {},
      ownerReferences: [{ apiVersion, kind, name: metadata.name, uid: metadata.uid ?? '', controller: true }],
    },
    spec: {
      ...template.spec,
      hostname: podName,
      subdomain: serviceName,
      volumes: [...claims, ...template.spec.volumes],
    },
  };
}
