import { z } from 'zod';
import { rule, validated } from './cel.ts';
import { objectName, timestamp } from './common-schemas.ts';

/** How members use TLS, in the order of the passes that turn it on. Only members in the same or adjacent modes can always connect. */
export const TLS_MODES = ['Off', 'Accepted', 'Preferred', 'Required'] as const;

/** One of {@link TLS_MODES}. */
export type TlsMode = (typeof TLS_MODES)[number];

const issuerRef = z.object({
  name: objectName('tls.issuerRef.name').describe('The name of the issuer.'),
  kind: z
    .string()
    .min(1)
    .max(63)
    .default('Issuer')
    .describe('Issuer, ClusterIssuer, or the kind of an external issuer.'),
  group: z.string().min(1).max(253).default('cert-manager.io').describe('The API group of the issuer.'),
});

/** An issuer of cert-manager. */
export type IssuerRef = z.output<typeof issuerRef>;

/** `spec.tls` of a CoordinationCluster. */
export const tlsSpec = z
  .object({
    enabled: z
      .boolean()
      .default(true)
      .describe(
        'Mutual TLS on the quorum, election and admin ports. A change restarts every member three times, one at a time.',
      ),
    issuerRef: issuerRef
      .optional()
      .describe('The issuer of cert-manager that signs the certificates. Default: a CA that the operator creates.'),
    certificateLifetimeDays: z
      .int()
      .default(90)
      .describe('How long a certificate is valid. It is renewed after two thirds of this time.')
      .meta(validated(rule('self >= 1 && self <= 3650', 'tls.certificateLifetimeDays must be between 1 and 3650'))),
    caLifetimeDays: z
      .int()
      .default(3650)
      .describe("How long the operator's CA is valid. It is rotated after two thirds of this time, or if this changes.")
      .meta(validated(rule('self <= 36500', 'tls.caLifetimeDays must be 36500 or fewer'))),
    clientGracePeriodHours: z
      .int()
      .default(24)
      .describe('How long a new CA is published to clients before members use it. Only if a listener has TLS.')
      .meta(validated(rule('self >= 0 && self <= 8760', 'tls.clientGracePeriodHours must be between 0 and 8760'))),
  })
  .meta(
    validated(
      rule(
        'self.caLifetimeDays >= 3 * self.certificateLifetimeDays',
        'tls.caLifetimeDays must be at least three times certificateLifetimeDays: no certificate may outlive its CA',
      ),
    ),
  )
  .default({ enabled: true, certificateLifetimeDays: 90, caLifetimeDays: 3650, clientGracePeriodHours: 24 })
  .describe('TLS between the members, and the source of all certificates of the ensemble.');

/** `status.tls` of a CoordinationCluster. */
export const tlsStatus = z.object({
  mode: z
    .enum(TLS_MODES)
    .describe(
      'The mode of new pods. Accepted: members accept TLS and connect without it. Preferred: they connect with TLS and accept plaintext. Required: they reject plaintext.',
    ),
  issuer: z.string().optional().describe("The issuer of cert-manager, as KIND/NAME. Not set with the operator's CA."),
  expiresAt: timestamp.optional().describe('When the first of the certificates in use expires.'),
  renewalDeadline: timestamp.optional().describe('From this time on, their renewal is overdue.'),
  caActivationAt: timestamp.optional().describe('When members begin to use a new CA. Clients must trust it by then.'),
  authorities: z
    .array(
      z.object({
        fingerprint: z.string().describe('The SHA-256 fingerprint of its certificate.'),
        expiresAt: timestamp.describe('When it expires.'),
      }),
    )
    .optional()
    .describe('The trusted CAs. There are two during a rotation.'),
});

/** See {@link tlsStatus}. */
export type ClusterTlsStatus = z.output<typeof tlsStatus>;
