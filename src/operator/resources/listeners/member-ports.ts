import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { Listener } from '../../../api/listeners.ts';
import { LOCAL_CLIENT_PORT, PORTS } from '../../../api/ports.ts';
import type { Ensemble } from '../ensemble.ts';
import type { Container, PodTemplate } from '../kubernetes.ts';
import { containerPortName } from '../names.ts';
import { sourceCredentials } from '../take-over/source-files.ts';
import { mountsCertificates } from '../tls/mode.ts';
import { TLS_DIRECTORY } from '../tls/mounts.ts';

/** The key of `spec.clientAuthentication.caSecret` with the certificates. */
export const CLIENT_CA_KEY = 'ca.crt';

/** The keys of `spec.clientAuthentication.kerberos.secret`. */
export const KERBEROS_KEYS = ['keytab', 'krb5.conf'] as const;

const KERBEROS = { name: 'zabkeeper-kerberos', mountPath: '/etc/zabkeeper-kerberos', readOnly: true } as const;
const USERS = { name: 'zabkeeper-client-users', mountPath: '/etc/zabkeeper-client-users', readOnly: true } as const;
const CLIENT_CA = { name: 'zabkeeper-client-ca', mountPath: '/etc/zabkeeper-client-ca', readOnly: true } as const;

const TLS_VALUES = { Disabled: 'off', Optional: 'optional', Required: 'required' } as const;

type Keys = Record<string, string | number | undefined>;

/** The keys of zoo.cfg for all client ports. */
export function listenerKeys({ cluster, tlsMode }: Ensemble): Keys {
  const {
    listeners,
    clientAuthentication: { usersSecret, kerberos },
  } = cluster.spec;
  const operatorTls = {
    tls: 'required',
    clientAuth: 'none',
    // The operator and backup Jobs do not trust the certificate that the source of a take-over has for its clients.
    stores: sourceCredentials(cluster).clientTls && 'quorum',
  };
  return {
    clientPort: listeners[0]?.port,
    // Otherwise a port that the manifest has closed would stay open as long as the dynamic configuration names it.
    clientPortFromServerLine: 'false',
    ...keysOf('local', { port: LOCAL_CLIENT_PORT, address: '127.0.0.1' }),
    ...keysOf('operator', { port: PORTS.operator, requireAuth: 'super', ...(tlsMode !== 'Off' && operatorTls) }),
    ...Object.fromEntries(listeners.flatMap((listener) => Object.entries(listenerSettings(cluster, listener)))),
    'sasl.usersDirectory': usersSecret && USERS.mountPath,
    ...(kerberos && {
      'kerberos.keytab': `${KERBEROS.mountPath}/keytab`,
      'kerberos.libdefaultsFile': `${KERBEROS.mountPath}/krb5.conf`,
      'kerberos.service': kerberos.service,
      'kerberos.removeHostFromPrincipal': String(kerberos.removeHost),
      'kerberos.removeRealmFromPrincipal': String(kerberos.removeRealm),
      'security.auth_to_local': kerberos.authToLocal.join(' ').replaceAll('\\', '\\\\'),
    }),
    ...(mountsCertificates(cluster, tlsMode) && {
      'ssl.keyStore.location': `${TLS_DIRECTORY}/server.crt`,
      'ssl.keyStore.keyLocation': `${TLS_DIRECTORY}/server.key`,
      'ssl.trustStore.location': clientCaFile(cluster),
    }),
  };
}

/** The path of the CAs of `spec.clientAuthentication.caSecret`. */
export function clientCaFile({ spec }: CoordinationCluster): string | undefined {
  return spec.clientAuthentication.caSecret && `${CLIENT_CA.mountPath}/${CLIENT_CA_KEY}`;
}

/** The keys of zoo.cfg for one listener. */
export function listenerSettings(cluster: CoordinationCluster, { name, port, tls, authentication }: Listener): Keys {
  const hasClientCa = (clientCaFile(cluster) ?? sourceCredentials(cluster).clientTls) !== undefined;
  const needsCertificate = authentication.length > 0 && authentication.every((scheme) => scheme === 'x509');
  const clientAuth = needsCertificate ? 'need' : hasClientCa ? 'want' : 'none';
  return keysOf(name, {
    port,
    ...(tls !== 'Disabled' && { tls: TLS_VALUES[tls], clientAuth }),
    ...(authentication.length > 0 && { requireAuth: authentication.toSorted().join(',') }),
  });
}

function keysOf(listener: string, fields: Keys): Keys {
  return Object.fromEntries(Object.entries(fields).map(([field, value]) => [`listener.${listener}.${field}`, value]));
}

/** The ports of the server's container. */
export function containerPorts({ spec }: CoordinationCluster): Container['ports'] {
  return [
    ...spec.listeners.map((listener) => ({ name: containerPortName(listener), containerPort: listener.port })),
    ...Object.entries(PORTS).map(([name, containerPort]) => ({ name, containerPort })),
  ];
}

/** The volumes with the Secrets of `spec.clientAuthentication`. */
export function credentialVolumes({ spec }: CoordinationCluster): PodTemplate['spec']['volumes'] {
  const { usersSecret, caSecret, kerberos } = spec.clientAuthentication;
  // The Secret may hold the private key of the CA too, which members must not have.
  const items = [{ key: CLIENT_CA_KEY, path: CLIENT_CA_KEY }];
  return [
    usersSecret && { name: USERS.name, secret: { secretName: usersSecret.name } },
    caSecret && { name: CLIENT_CA.name, secret: { secretName: caSecret.name, items } },
    kerberos && {
      name: KERBEROS.name,
      secret: { secretName: kerberos.secret.name, items: KERBEROS_KEYS.map((key) => ({ key, path: key })) },
    },
  ].filter((volume) => volume !== undefined);
}

/** The mounts of {@link credentialVolumes}. */
export function credentialMounts({ spec }: CoordinationCluster): Container['volumeMounts'] {
  const { usersSecret, caSecret, kerberos } = spec.clientAuthentication;
  return [usersSecret && USERS, caSecret && CLIENT_CA, kerberos && KERBEROS].filter((mount) => mount !== undefined);
}
