import { z } from 'zod';
import { rule, validated, type ValidationRule } from './cel.ts';
import { objectName, uniqueItems } from './common-schemas.ts';

// What a CoordinationCluster allows its tenants, and the fields that a CoordinationTenant shares with that.

/** With its namespace, the name becomes the user of the login, which has at most 128 characters. */
export const TENANT_NAME_LENGTH_MAX = 63;

/** The name of a namespace. @param field The name of the field for the message. */
export function namespaceName(field: string): z.ZodString {
  return z
    .string()
    .max(63)
    .meta(
      validated(
        rule(
          "self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",
          `${field} must be the name of one namespace: lower-case letters, digits and '-', without patterns`,
        ),
      ),
    );
}

/** The root of a tenant. The servers accept more characters, but these need no quoting in a connect string. */
export const tenantRoot = z
  .string()
  .max(512)
  .meta(
    validated(
      rule(
        "self.matches('^(/[.]*[-_a-zA-Z0-9][-_.a-zA-Z0-9]*)+$')",
        "root must be a path such as /kafka, of letters, digits, '-', '_' and '.', without a slash at its end",
      ),
      rule(
        "!self.matches('^/(zoo)?keeper(/|$)')",
        'root cannot be in /zookeeper or /keeper, which belong to the servers: choose another path',
      ),
    ),
  );

/** The user of a tenant's login. */
export const tenantUser = z
  .string()
  .max(128)
  .meta(
    validated(
      rule(
        "self.matches('^[a-z0-9][-_.a-z0-9]*$')",
        "user must have only lower-case letters, digits, '-', '_' and '.', and begin with a letter or digit",
      ),
    ),
  );

function count(description: string): z.ZodOptional<z.ZodInt> {
  return z
    .int()
    .meta(validated(rule('self >= 1 && self <= 1000000000', 'must be between 1 and 1000000000, or left out')))
    .optional()
    .describe(description);
}

/** The limits of a tenant in a manifest. */
export const tenantLimits = z.object({
  znodes: count('The most znodes, with the root.'),
  bytes: z
    .string()
    .max(32)
    .meta(
      validated(
        rule(
          "isQuantity(self) && quantity(self).compareTo(quantity('1k')) >= 0 && quantity(self).compareTo(quantity('1Ti')) <= 0",
          'must be an amount between 1k and 1Ti, such as 50Mi',
        ),
      ),
    )
    .optional()
    .describe('The most bytes of paths, data and ACLs, such as 50Mi.'),
  connections: count('The most connections to each member.'),
  watches: count('The most watched paths on each member.'),
  requestsPerSecond: count('Further requests to a member wait.'),
});

const allowedNamespace = z.object({
  name: namespaceName('tenants.namespaces[].name').describe('The name of the namespace.'),
  maxLimits: tenantLimits
    .optional()
    .describe('The largest limits of each of its tenants. A tenant that sets no limit gets these.'),
});

const adoption = z.object({
  namespace: namespaceName('tenants.adoptions[].namespace').describe('The namespace of the CoordinationTenant.'),
  name: objectName('tenants.adoptions[].name', TENANT_NAME_LENGTH_MAX).describe('The name of the CoordinationTenant.'),
  root: tenantRoot.describe('The root that the tenant may have, with all znodes that exist there.'),
  user: tenantUser.optional().describe('The value that spec.user of the tenant may have.'),
});

/** `spec.tenants` of a CoordinationCluster. */
export const tenancy = z
  .object({
    namespaces: z
      .array(allowedNamespace)
      .max(128)
      .optional()
      .meta(validated(uniqueItems(['name'], 'tenants.namespaces names a namespace twice: remove one of the two')))
      .describe(
        'The namespaces that may have tenants, and that the NetworkPolicy admits to their listener. The namespace of the cluster may always have tenants. Removing another one ends the logins of its tenants, and keeps their znodes.',
      ),
    listener: z
      .string()
      .max(63)
      .optional()
      .describe(
        'The listener in the Secrets of tenants. Default: the first one with the authentication sasl or digest, or else the first one without authentication.',
      ),
    adoptions: z
      .array(adoption)
      .max(32)
      .optional()
      .describe(
        'Permissions for tenants to choose their root, or to get znodes that exist already. Remove each one when its tenant is ready.',
      ),
  })
  .optional()
  .describe('Which CoordinationTenants may use the ensemble. A change restarts no member.');

/** The rules of a CoordinationCluster that relate `spec.tenants` to other fields. */
export const TENANCY_RULES: readonly ValidationRule[] = [
  rule(
    "!self.spec.?tenants.?listener.hasValue() || self.spec.listeners.exists(one, one.name == self.spec.tenants.listener && (size(one.authentication) == 0 || one.authentication.exists(scheme, scheme != 'x509')))",
    'tenants.listener must name one of spec.listeners that accepts passwords: one without authentication, or with sasl or digest',
    '.spec.tenants.listener',
  ),
];

/** See {@link tenantLimits}. */
export type DeclaredLimits = z.output<typeof tenantLimits>;
