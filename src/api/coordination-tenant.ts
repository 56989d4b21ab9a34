import { z } from 'zod';
import { rule, validated } from './cel.ts';
import { conditionList, objectName } from './common-schemas.ts';
import { CLUSTER_NAME_LENGTH_MAX } from './coordination-cluster.ts';
import type { KubeObject, ResourceType } from './objects.ts';
import { namespaceName, tenantLimits, tenantRoot, tenantUser } from './tenancy.ts';

/** How the API server names the kind. */
export const COORDINATION_TENANT = {
  group: 'zabkeeper.dev',
  version: 'v1alpha1',
  plural: 'coordinationtenants',
  kind: 'CoordinationTenant',
} as const satisfies ResourceType;

const passwordVersions = z
  .array(z.int())
  .max(8)
  .default([1])
  .describe(
    'The valid passwords, by number. The Secret has the highest. To rotate, change [1] to [1, 2], restart the application, and then change it to [2].',
  )
  .meta(
    validated(
      rule(
        'size(self) == 1 || size(self) == 2 && self[0] != self[1]',
        'passwordVersions must have one number, or two different ones during a rotation: remove the lowest',
      ),
      rule('self.all(one, one >= 1 && one <= 1000000000)', 'passwordVersions must be between 1 and 1000000000'),
      rule(
        'self.all(one, one in oldSelf || oldSelf.all(old, one > old))',
        'a password that has ended cannot return: add a higher number to passwordVersions',
      ),
    ),
  );

/** The manifest of a tenant. */
export const coordinationTenantSpec = z
  .object({
    clusterRef: z
      .object({
        name: objectName('clusterRef.name', CLUSTER_NAME_LENGTH_MAX).describe('The name of the CoordinationCluster.'),
        namespace: namespaceName('clusterRef.namespace')
          .optional()
          .describe('Its namespace. Default: that of the tenant.'),
      })
      .describe('The ensemble. Cannot be changed.'),
    limits: tenantLimits
      .optional()
      .describe('The limits of the tenant. Default: the largest ones that the cluster allows this namespace.'),
    passwordVersions,
    root: tenantRoot
      .optional()
      .describe(
        'Another root than /tenants/NAMESPACE.NAME, such as an existing subtree. It needs an entry in spec.tenants.adoptions of the cluster. Cannot be changed.',
      ),
    user: tenantUser
      .optional()
      .describe(
        'Another user than NAMESPACE.NAME, such as the one in the sasl ACLs of an existing subtree. It needs the same entry. Cannot be changed.',
      ),
    deletionPolicy: z
      .enum(['Retain', 'Delete'])
      .default('Retain')
      .describe(
        'What happens to the znodes when this resource or its namespace is deleted. Retain: they stay, and only the super user reaches them. The login always ends.',
      ),
  })
  .meta(
    validated(
      ...['clusterRef', 'root', 'user'].map((field) =>
        rule(
          `has(self.${field}) ? has(oldSelf.${field}) && self.${field} == oldSelf.${field} : !has(oldSelf.${field})`,
          `${field} cannot be changed: create another CoordinationTenant`,
          `.${field}`,
        ),
      ),
    ),
  );

/** What a tenant uses of its limits. */
export const tenantUsage = z.object({
  znodes: z.int().describe('The root and all znodes below it.'),
  bytes: z.int().describe('Their paths, data and ACLs.'),
  connections: z.int().describe('The connections to the member that has the most.'),
  watches: z.int().describe('The watched paths on the member that has the most.'),
});

/** What the operator knows of a tenant. */
export const coordinationTenantStatus = z.object({
  observedGeneration: z.int().optional().describe('The generation of the manifest that this status is about.'),
  message: z.string().optional().describe('What is wrong and what to do about it. Not set while all is well.'),
  root: z.string().optional().describe('The root of the znodes. Set once the ensemble has the tenant.'),
  user: z.string().optional().describe('The user of the login, and the name of the tenant in zabctl and in metrics.'),
  binding: z
    .object({ name: z.string().describe('The name of the Secret.') })
    .optional()
    .describe('The Secret with the address and the login, as servicebinding.io specifies.'),
  limits: tenantUsage
    .extend({ requestsPerSecond: z.int().describe('The requests to each member.') })
    .partial()
    .optional()
    .describe('The limits in force.'),
  usage: tenantUsage.optional().describe('What the tenant uses. Updated about once a minute.'),
  conditions: conditionList.describe('For each condition, True is the normal state.'),
});

/** {@link coordinationTenantSpec} with its defaults filled in. */
type CoordinationTenantSpec = z.output<typeof coordinationTenantSpec>;
/** See {@link coordinationTenantStatus}. */
export type CoordinationTenantStatus = z.output<typeof coordinationTenantStatus>;

/** An application's root, login and limits in an ensemble. */
export interface CoordinationTenant extends KubeObject {
  readonly spec: CoordinationTenantSpec;
  readonly status?: CoordinationTenantStatus;
}

const validatedParts = z.object({ spec: coordinationTenantSpec, status: coordinationTenantStatus.optional() });

/**
 * Reads an object that the API server sent.
 *
 * @throws z.ZodError if the object does not match the schema. The API server rejects such objects, unless its CRDs have another version.
 */
export function parseCoordinationTenant(object: KubeObject & { readonly spec?: unknown }): CoordinationTenant {
  const { spec, status } = validatedParts.parse(object);
  const { apiVersion, kind, metadata } = object;
  return { apiVersion, kind, metadata, spec, ...(status === undefined ? {} : { status }) };
}

/** The CoordinationCluster of a tenant. */
export function clusterOfTenant({ spec, metadata }: CoordinationTenant): { namespace: string; name: string } {
  return { namespace: spec.clusterRef.namespace ?? metadata.namespace ?? 'default', name: spec.clusterRef.name };
}
