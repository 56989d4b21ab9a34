import type { InvalidManifest, InvalidManifests } from './cases.ts';

const CLIENT = { name: 'client', port: 2181 };

function listener(fields: object, message: RegExp, spec: object = {}): InvalidManifest {
  return { spec: { listeners: [{ ...CLIENT, ...fields }], ...spec }, message };
}

/** CoordinationClusters with invalid listeners, or invalid settings for other clusters. */
export const LISTENERS: InvalidManifests = {
  'no listener': { spec: { listeners: [] }, message: /listeners must not be empty/ },
  'two listeners on one port': {
    spec: { listeners: [CLIENT, { ...CLIENT, name: 'tls' }] },
    message: /use one listener with tls: Optional/,
  },
  'a listener on the admin port': listener({ port: 8080 }, /the members use the ports .* themselves/),
  'a listener with a reserved name': listener({ name: 'operator' }, /belong to other ports/),
  'x509 without TLS': listener({ authentication: ['x509'] }, /x509 needs TLS/),
  'x509 without a CA': listener({ tls: 'Required', authentication: ['x509'] }, /needs clientAuthentication\.caSecret/),
  'SASL without users': listener({ authentication: ['sasl'] }, /need clientAuthentication\.usersSecret/),
  'digest with only Kerberos': listener({ authentication: ['digest'] }, /need clientAuthentication\.usersSecret/, {
    clientAuthentication: { kerberos: { secret: { name: 'keys' } } },
  }),
  'a Kerberos rule with a second line': {
    spec: {
      clientAuthentication: { kerberos: { secret: { name: 'keys' }, authToLocal: ['RULE:[1:a\nskipACL=yes]'] } },
    },
    message: /a rule of authToLocal must be/,
  },
  'parts with separate CAs': {
    spec: { multiCluster: { domain: 'east', peerDomains: ['west'], sessionSecret: { name: 'sessions' } } },
    message: /multiCluster needs tls\.issuerRef/,
  },
  'parts without a common session secret': {
    spec: { multiCluster: { domain: 'east', peerDomains: ['west'] } },
    message: /peerDomains needs sessionSecret/,
  },
  'ids that the joined ensemble has': {
    spec: { bootstrap: { join: { servers: ['server.1=a:2888:3888'] } } },
    message: /choose another offset/,
  },
  'an empty peer': listener({ allowFrom: [{}] }, /a peer must have either ipBlock/),
  'peers without a policy': listener({ allowFrom: [] }, /allowFrom has no effect/, {
    networkPolicy: { enabled: false },
  }),
  'a node port without a host': listener({ type: 'NodePort' }, /type NodePort needs advertisedHost/),
  'source ranges without a load balancer': listener(
    { loadBalancerSourceRanges: ['10.0.0.0/8'] },
    /need type LoadBalancer/,
  ),
};
