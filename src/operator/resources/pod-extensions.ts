import type { CoordinationCluster } from '../../api/coordination-cluster.ts';
import type { ExtraContainer, ExtraMount } from '../../api/pod-extensions.ts';
import { fingerprint } from './fingerprint.ts';
import type { AddedContainer, PodTemplate } from './kubernetes.ts';
import { DATA_CLAIM, SERVER_CONTAINER } from './names.ts';
import { CONTAINER_SECURITY_CONTEXT } from './security-context.ts';
import { serviceAccountName } from './service-account.ts';

/** Cloud identities are injected when a pod is created, so new annotations of the ServiceAccount need new pods. */
const SERVICE_ACCOUNT_HASH_ANNOTATION = 'zabkeeper.dev/service-account';

/** Adds the manifest's variables, volumes, containers and ServiceAccount to the operator's template. */
export function withExtensions({ metadata, spec }: PodTemplate, cluster: CoordinationCluster): PodTemplate {
  const { env = [], volumes = [], volumeMounts = [], sidecars = [], initContainers, serviceAccount } = cluster.spec;
  const [server] = spec.containers;
  const annotations = {
    'kubectl.kubernetes.io/default-container': SERVER_CONTAINER,
    ...metadata.annotations,
    ...(serviceAccount?.annotations && { [SERVICE_ACCOUNT_HASH_ANNOTATION]: fingerprint(serviceAccount.annotations) }),
  };
  return {
    metadata: { ...metadata, annotations },
    spec: {
      ...spec,
      serviceAccountName: serviceAccountName(cluster),
      automountServiceAccountToken: serviceAccount?.automountToken ?? false,
      ...(initContainers && { initContainers: initContainers.map(container) }),
      containers: [
        {
          ...server,
          env: [...server.env, ...env],
          volumeMounts: [...server.volumeMounts, ...volumeMounts.map(withPodVolumeName)],
        },
        ...sidecars.map(container),
      ],
      volumes: [...spec.volumes, ...volumes.map(withPodVolumeName)],
    },
  };
}

function container(extra: ExtraContainer): AddedContainer {
  return {
    ...extra,
    args: extra.args ?? [],
    env: extra.env ?? [],
    securityContext: { ...CONTAINER_SECURITY_CONTEXT, ...extra.securityContext },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: extra.volumeMounts?.map(withPodVolumeName),
  };
}

/** With the prefix, a manifest can neither replace nor mount the operator's volumes, some of which hold keys. */
function withPodVolumeName<T extends Pick<ExtraMount, 'name'>>(named: T): T {
  return named.name === DATA_CLAIM ? named : { ...named, name: `extra-${named.name}` };
}
