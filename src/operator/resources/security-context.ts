import type { CoordinationCluster } from '../../api/coordination-cluster.ts';

/** The default user and group. The image works with any. */
const USER_ID = 65532;

/** What the security context of a pod depends on. */
export interface PodIdentity {
  readonly cluster?: CoordinationCluster | undefined;
  /** The namespace assigns user and group ids, as on OpenShift, so the pod must not ask for any. */
  readonly hasAssignedIds?: boolean | undefined;
}

/** For members and Jobs. Satisfies the Pod Security Standard `restricted`, together with {@link CONTAINER_SECURITY_CONTEXT}. */
export function podSecurityContext({ cluster, hasAssignedIds = false }: PodIdentity): Record<string, unknown> {
  const overrides = cluster?.spec.podSecurityContext;
  return {
    runAsNonRoot: true,
    ...(hasAssignedIds ? {} : { runAsUser: USER_ID, runAsGroup: USER_ID, fsGroup: USER_ID }),
    // Files of a former user become writable only if Kubernetes visits all of them.
    fsGroupChangePolicy: overrides?.runAsUser === undefined ? 'OnRootMismatch' : 'Always',
    seccompProfile: { type: 'RuntimeDefault' },
    ...overrides,
  };
}

/** For every container of the operator's pods. */
export const CONTAINER_SECURITY_CONTEXT = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ['ALL'] },
} as const;
