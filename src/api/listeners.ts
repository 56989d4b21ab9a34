import { z } from 'zod';
import { celList, rule, validated, type ValidationRule } from './cel.ts';
import { objectName, uniqueItems } from './common-schemas.ts';
import { networkPeers } from './network-policy.ts';
import { DEFAULT_CLIENT_PORT, LOCAL_CLIENT_PORT, PORTS } from './ports.ts';
import { advertisedHost, serviceOptions } from './services.ts';

/** The Service of a member is called `<cluster>-observer-<3 digits>-<listener>`, which must fit into a DNS label. */
const NAME_LENGTH_MAX = 9;

const RESERVED_NAMES = [...Object.keys(PORTS), 'local'];
const RESERVED_PORTS = [LOCAL_CLIENT_PORT, ...Object.values(PORTS)].join(', ');

const name = z
  .string()
  .max(63)
  .describe('Names its port in Services, and its keys in the ConfigMap NAME-client.')
  .meta(
    validated(
      rule(
        `size(self) <= ${NAME_LENGTH_MAX} && self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')`,
        `the name of a listener must begin with a letter and have up to ${NAME_LENGTH_MAX} lower-case letters, digits and hyphens: it becomes part of the names of Services`,
      ),
      rule(
        `!(self in ${celList(RESERVED_NAMES)})`,
        `the names ${RESERVED_NAMES.join(', ')} belong to other ports of the members: choose another one`,
      ),
    ),
  );

const port = z
  .int()
  .describe('Its port in the pods and Services.')
  .meta(
    validated(
      rule(
        'self >= 1024 && self <= 65535',
        'the port of a listener must be between 1024 and 65535: members do not run as root',
      ),
      rule(
        `!(self in [${RESERVED_PORTS}])`,
        `the members use the ports ${RESERVED_PORTS} themselves: choose another one, such as 2281`,
      ),
    ),
  );

const listener = z
  .object({
    name,
    port,
    tls: z
      .enum(['Disabled', 'Optional', 'Required'])
      .default('Disabled')
      .describe(
        'Whether clients use TLS. Optional accepts both TLS and plaintext on the port, while clients move over.',
      ),
    authentication: z
      .array(z.enum(['x509', 'sasl', 'digest']))
      .max(3)
      .default([])
      .describe(
        'A client must authenticate with one of these schemes. x509: a certificate of clientAuthentication.caSecret. sasl (DIGEST-MD5) and digest: a user of clientAuthentication.usersSecret. sasl (GSSAPI): a principal of clientAuthentication.kerberos.',
      ),
    allowFrom: networkPeers
      .optional()
      .describe('The only peers that the NetworkPolicy admits to the port. Default: all.'),
    type: z
      .enum(['ClusterIP', 'NodePort', 'LoadBalancer'])
      .default('ClusterIP')
      .describe(
        'Every listener is a port of the Service NAME-client. NodePort and LoadBalancer add a Service NAME-external-LISTENER.',
      ),
    perMember: z
      .boolean()
      .default(false)
      .describe('Creates a Service POD-LISTENER for each member instead of NAME-external-LISTENER.'),
    advertisedHost: advertisedHost
      .optional()
      .describe(
        'The host that clients outside connect to, for the certificate and the connect string. With perMember, {pod} is replaced by the name of the pod. Default: the address of the load balancer.',
      ),
    advertisedPort: z
      .int()
      .min(1)
      .max(65535)
      .optional()
      .describe('The port that clients outside connect to, if a gateway or proxy changes it.'),
    nodePort: z
      .int()
      .min(1)
      .max(65535)
      .optional()
      .describe('The port on the nodes; with perMember, that of the first member. Default: a free one.'),
    ...serviceOptions.shape,
  })
  .meta(
    validated(
      rule(
        "!('x509' in self.authentication) || self.tls != 'Disabled'",
        'authentication x509 needs TLS: set tls to Required',
      ),
      rule(
        "self.type == 'LoadBalancer' || !has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges)",
        'loadBalancerClass and loadBalancerSourceRanges need type LoadBalancer: restrict other listeners with allowFrom',
      ),
      rule(
        "self.type != 'ClusterIP' || !has(self.nodePort) && !has(self.externalTrafficPolicy)",
        'nodePort and externalTrafficPolicy need type NodePort or LoadBalancer',
      ),
      rule(
        "self.type != 'ClusterIP' || self.perMember || !has(self.annotations) && !has(self.labels)",
        'this listener has no Service of its own: use spec.serviceAnnotations and spec.serviceLabels',
      ),
      rule(
        "self.type != 'NodePort' || has(self.advertisedHost)",
        'type NodePort needs advertisedHost: a name or address at which clients reach the nodes',
      ),
      rule(
        "self.type != 'LoadBalancer' || self.tls == 'Disabled' || has(self.advertisedHost)",
        'a LoadBalancer with TLS needs advertisedHost: clients compare it with the certificate',
      ),
      rule(
        "self.perMember || !has(self.advertisedHost) || !self.advertisedHost.contains('{pod}')",
        '{pod} in advertisedHost needs perMember: true',
      ),
    ),
  );

/** `spec.listeners`. */
export const listeners = z
  .array(listener)
  .max(8)
  .default([listener.parse({ name: 'client', port: DEFAULT_CLIENT_PORT })])
  .describe('The ports for clients. A change of name, port, tls or authentication restarts the members one at a time.')
  .meta(
    validated(
      rule(
        'size(self) > 0',
        `listeners must not be empty: leave the field out for plaintext on port ${DEFAULT_CLIENT_PORT}`,
      ),
      uniqueItems(['name'], 'two listeners have the same name: rename one'),
      uniqueItems(
        ['port'],
        'two listeners have the same port: for TLS and plaintext on one port, use one listener with tls: Optional',
      ),
    ),
  );

function secretReference(field: string) {
  return z.object({ name: objectName(`clientAuthentication.${field}.name`).describe('The name of the Secret.') });
}

const AUTH_TO_LOCAL_RULE = String.raw`^(DEFAULT|RULE:\[[12]:([^]$]|\$[0-2])*\](\([^)]*\))?(s/[^/]*/[^/]*/g?)?)$`;

const kerberos = z
  .object({
    secret: secretReference('kerberos.secret').describe(
      'A Secret with the keys keytab and krb5.conf. The keytab has SERVICE/HOST for each host name that clients connect to.',
    ),
    service: z
      .string()
      .max(64)
      .default('zookeeper')
      .describe('The first part of the principals in the keytab.')
      .meta(
        validated(
          rule("self.matches('^[-._a-zA-Z0-9]+$')", 'service must be a name without host and realm, such as zookeeper'),
        ),
      ),
    authToLocal: z
      .array(
        z
          .string()
          .max(256)
          .meta(
            validated(
              rule(
                `self.matches(r'${AUTH_TO_LOCAL_RULE}') && self.matches('^[ -~]*$')`,
                'a rule of authToLocal must be DEFAULT, or RULE:[n:format] with an optional (filter) and s/from/to/, in ASCII on one line',
              ),
            ),
          ),
      )
      .max(32)
      .default(['DEFAULT'])
      .describe(
        "ZooKeeper's rules for the short name of a principal. A principal to which none applies cannot log in. DEFAULT applies to the default realm of krb5.conf.",
      ),
    removeHost: z.boolean().default(false).describe('Leaves /host out of the name that ACLs refer to.'),
    removeRealm: z.boolean().default(false).describe('Leaves @REALM out of the name that ACLs refer to.'),
  })
  .optional()
  .describe(
    'Lets clients log in with Kerberos, as the scheme sasl. A change of these fields restarts the members one at a time.',
  );

/** `spec.clientAuthentication`. */
export const clientAuthentication = z
  .object({
    usersSecret: secretReference('usersSecret')
      .optional()
      .describe('A Secret in which each key is a user and its value the password.'),
    caSecret: secretReference('caSecret')
      .optional()
      .describe('A Secret whose key ca.crt has the CAs that issue the certificates of clients, in PEM.'),
    kerberos,
  })
  .prefault({})
  .describe('The credentials that listeners accept. Members load changes of these Secrets without a restart.');

/** The rules of a CoordinationCluster that relate its listeners to other fields. */
export const LISTENER_RULES: readonly ValidationRule[] = [
  rule(
    "has(self.spec.clientAuthentication.caSecret) || self.spec.?bootstrap.?takeOver.?clientTls.hasValue() || self.spec.listeners.all(one, !('x509' in one.authentication))",
    'authentication x509 needs clientAuthentication.caSecret: a Secret with the CA of the clients in ca.crt',
    '.spec.listeners',
  ),
  rule(
    "has(self.spec.clientAuthentication.usersSecret) || self.spec.listeners.all(one, one.authentication.all(scheme, scheme == 'x509' || scheme == 'sasl' && has(self.spec.clientAuthentication.kerberos)))",
    'authentication sasl and digest need clientAuthentication.usersSecret: a Secret with a password for each user. For sasl, clientAuthentication.kerberos is enough',
    '.spec.listeners',
  ),
  rule(
    'self.spec.networkPolicy.enabled || self.spec.listeners.all(one, !has(one.allowFrom))',
    'allowFrom has no effect without the NetworkPolicy: remove it, or set networkPolicy.enabled to true',
    '.spec.listeners',
  ),
];

/** One of {@link listeners}. */
export type Listener = z.output<typeof listener>;
