import { z } from 'zod';
import { rule, validated } from './cel.ts';
import { KEYS_ARE_QUALIFIED, labelMap, stringMap } from './common-schemas.ts';
import { cidr } from './network-policy.ts';

/** Stands for the name of a member's pod in host names and in the values of annotations. */
export const POD_PLACEHOLDER = '{pod}';

/** `spec.serviceLabels`. */
export const serviceLabels = labelMap('serviceLabels')
  .optional()
  .describe('Additional labels of every Service. They do not replace the labels of the operator.');

/** `spec.serviceAnnotations`. */
export const serviceAnnotations = stringMap
  .optional()
  .describe('Annotations of every Service.')
  .meta(
    validated(
      rule(
        KEYS_ARE_QUALIFIED,
        'serviceAnnotations: a key must be a name of 63 characters or fewer, such as example.com/team',
      ),
    ),
  );

/** A host name or IPv4 address that may contain {@link POD_PLACEHOLDER}. */
export const advertisedHost = z
  .string()
  .max(200)
  .meta(
    validated(
      rule(
        "self.matches('^([a-z0-9]|[{]pod[}])((-*|[.])([a-z0-9]|[{]pod[}]))*$')",
        'advertisedHost must be a host name in lower case or an IPv4 address, without a port, such as zk.example.com or {pod}.example.com',
      ),
    ),
  );

/** The settings of Services that are reachable from outside the Kubernetes cluster. */
export const serviceOptions = z.object({
  annotations: stringMap
    .optional()
    .describe(
      'Annotations of its Services. In those of a member, {pod} in a value is replaced by the name of the pod.',
    ),
  labels: stringMap.optional().describe('Additional labels of its Services.'),
  loadBalancerClass: z
    .string()
    .max(317)
    .optional()
    .describe('The implementation of the load balancer. Kubernetes does not allow changing it.'),
  loadBalancerSourceRanges: z
    .array(cidr)
    .max(32)
    .optional()
    .describe('The only networks that the load balancer admits.'),
  externalTrafficPolicy: z
    .enum(['Local', 'Cluster'])
    .optional()
    .describe(
      'Local keeps the source addresses, which ipBlock and maxClientCnxns need, but only nodes with a member answer. Default: Local for LoadBalancer, Cluster for NodePort.',
    ),
});

/** See {@link serviceOptions}. */
export type ServiceOptions = z.output<typeof serviceOptions>;
