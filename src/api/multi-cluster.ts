import { z } from 'zod';
import { immutable, rule, validated, type ValidationRule } from './cel.ts';
import { objectName } from './common-schemas.ts';
import { serviceOptions } from './services.ts';

/** Leaves room for the name of a pod in a host name of 253 characters. */
const DOMAIN_LENGTH_MAX = 189;

/** `spec.multiCluster`. */
export const multiCluster = z
  .object({
    domain: objectName('multiCluster.domain', DOMAIN_LENGTH_MAX).describe(
      'The members advertise POD.DOMAIN as their address. It must resolve in all clusters, and cannot be changed.',
    ),
    peerDomains: z
      .array(objectName('multiCluster.peerDomains[]', DOMAIN_LENGTH_MAX))
      .max(8)
      .default([])
      .describe(
        'The domains of the other clusters. A server with a certificate for a host in one of them may join the ensemble.',
      ),
    sessionSecret: z
      .object({ name: objectName('multiCluster.sessionSecret.name').describe('The name of the Secret.') })
      .optional()
      .describe(
        'Needed for peerDomains, and cannot be added later. A Secret whose key sessionSecret has the same 16 or more random characters in all clusters, so that sessions can move between them.',
      )
      .meta(
        validated(
          immutable('multiCluster.sessionSecret cannot be changed: the passwords of all sessions depend on it'),
        ),
      ),
    service: serviceOptions
      .extend({
        type: z
          .enum(['ClusterIP', 'LoadBalancer'])
          .describe('ClusterIP suits networks that export Services to other clusters.'),
      })
      .meta(
        validated(
          rule(
            "self.type == 'LoadBalancer' || !has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges)",
            'loadBalancerClass and loadBalancerSourceRanges need type LoadBalancer: restrict other Services with networkPolicy.members',
          ),
        ),
      )
      .optional()
      .describe(
        'A Service for each member with the name of its pod, and the quorum, election and admin ports; with bootstrap.takeOver, port 2181 too. Not needed if pods are reachable across the clusters.',
      ),
  })
  .optional()
  .describe(
    'Gives the members addresses for servers outside this Kubernetes cluster: those of a take-over, or the other parts of an ensemble that spans clusters. The first part forms that ensemble; the others set bootstrap.join.',
  );

const NO_PEERS = '!has(self.spec.multiCluster) || size(self.spec.multiCluster.peerDomains) == 0';

/** The rules of a CoordinationCluster that relate `multiCluster` to other fields. */
export const MULTI_CLUSTER_RULES: readonly ValidationRule[] = [
  rule(
    'has(self.spec.multiCluster) == has(oldSelf.spec.multiCluster) && (!has(self.spec.multiCluster) || self.spec.multiCluster.domain == oldSelf.spec.multiCluster.domain)',
    'multiCluster.domain cannot be added, changed or removed: it is part of the addresses of the members; create a new cluster',
    '.spec.multiCluster',
  ),
  rule(
    `${NO_PEERS} || has(self.spec.multiCluster.sessionSecret)`,
    'peerDomains needs sessionSecret: a session must be valid in all clusters',
    '.spec.multiCluster',
  ),
  rule(
    'self.spec.?multiCluster.?sessionSecret.hasValue() == oldSelf.spec.?multiCluster.?sessionSecret.hasValue()',
    'multiCluster.sessionSecret cannot be added or removed: the passwords of all sessions depend on it',
    '.spec.multiCluster',
  ),
  rule(
    `${NO_PEERS} || !self.spec.tls.enabled || has(self.spec.tls.issuerRef)`,
    'multiCluster needs tls.issuerRef: the members of all clusters must have certificates of the same root CA',
    '.spec.tls',
  ),
  rule(
    '!has(self.spec.multiCluster) || self.spec.tls.enabled == oldSelf.spec.tls.enabled',
    'tls.enabled cannot be changed with multiCluster: the members would lose contact with those of the other clusters',
    '.spec.tls',
  ),
  rule(
    '!has(self.spec.multiCluster) || !self.spec.networkPolicy.enabled || has(self.spec.networkPolicy.members)',
    'multiCluster needs networkPolicy.members: list the networks from which the members and operators of the clusters connect',
    '.spec.networkPolicy',
  ),
  rule(
    `!(${NO_PEERS}) || !has(self.spec.bootstrap) || !has(self.spec.bootstrap.join)`,
    'bootstrap.join needs multiCluster with peerDomains: the domains of the other parts of the ensemble',
    '.spec.bootstrap',
  ),
];
