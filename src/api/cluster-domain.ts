import { z } from 'zod';
import { rule, validated } from './cel.ts';

/** The domain of a cluster for which none is set, detected or recorded. Releases before 0.4 stored it in every manifest without one. */
export const DEFAULT_CLUSTER_DOMAIN = 'cluster.local';

/** A member's address is `<cluster>-observer-<3 digits>.<cluster>-peers.<namespace>.svc.<domain>`, with up to 63 characters of namespace. */
const CLUSTER_DOMAIN_LENGTH_MAX = 84;

const CLUSTER_DOMAIN_PATTERN = '^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)*$';

/** Whether `spec.clusterDomain` may have this value. */
export function isClusterDomain(text: string): boolean {
  return text.length <= CLUSTER_DOMAIN_LENGTH_MAX && new RegExp(CLUSTER_DOMAIN_PATTERN).test(text);
}

/** `spec.clusterDomain`. */
export const clusterDomain = z
  .string()
  .max(200)
  .optional()
  .describe(
    'The DNS domain of the Kubernetes cluster. It is part of the addresses of the members, and cannot be changed once the ensemble is formed. Default: that of the pod of the operator, which status.clusterDomain shows.',
  )
  .meta(
    validated(
      rule(`self.matches('${CLUSTER_DOMAIN_PATTERN}')`, 'clusterDomain must be a DNS domain such as cluster.local'),
      rule(
        `size(self) <= ${CLUSTER_DOMAIN_LENGTH_MAX}`,
        `clusterDomain must have ${CLUSTER_DOMAIN_LENGTH_MAX} characters or fewer: the addresses of members end with it, and DNS has no names of more than 253`,
      ),
    ),
  );

const inUse = (object: string): string =>
  `(has(${object}.spec.clusterDomain) ? ${object}.spec.clusterDomain : has(self.status.clusterDomain) ? self.status.clusterDomain : '${DEFAULT_CLUSTER_DOMAIN}')`;

/**
 * In CEL, for a cluster with a status: an update keeps the domain in use. So the field may be set to the recorded value, or be removed.
 * Both sides read the new status, so that no write of the status is rejected.
 */
export const KEEPS_CLUSTER_DOMAIN = `${inUse('self')} == ${inUse('oldSelf')}`;
