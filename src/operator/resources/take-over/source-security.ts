import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { Listener } from '../../../api/listeners.ts';
import { DEFAULT_CLIENT_PORT } from '../../../api/ports.ts';
import type { SourceLayout } from '../../../api/take-over.ts';
import type { TlsMode } from '../../../api/tls.ts';
import { JAAS_KEY } from '../../../client/take-over/source-settings.ts';
import type { Ensemble } from '../ensemble.ts';
import { clientCaFile, listenerSettings } from '../listeners/member-ports.ts';
import { hasTlsListener } from '../tls/mode.ts';
import { joiningHosts, MEMBER_CA_FILE, memberKeyStore } from '../tls/mounts.ts';
import { takeOverRecord } from './member-config.ts';
import {
  fileKeys,
  filesOfPod,
  keyStoreFiles,
  presentsSourceKey,
  sourceCredentials,
  trustStoreFiles,
  type SourceFiles,
} from './source-files.ts';
import { kerberosKeys, type PodKind } from './source-principals.ts';

// How servers run beside a secured source. Members then change to their own certificates in the passes that turn TLS on in any cluster,
// and never accept plaintext if the source did not:
//
//   mode       quorumTls                                           quorumJaas, quorumKerberos
//   Off        trust both CAs; beside Apache, the source's key     log in, and require logins
//   Accepted   trust both CAs; own key                             the same
//   Preferred  trust only the own CA                               log in
//   Required                                                       accept logins, until the stage Completed

/** What a pod needs for a secured source: files to mount, and keys of zoo.cfg. Empty for other sources. */
export interface SourceSecurity {
  readonly files: SourceFiles;
  readonly keys: Readonly<Record<string, string | number | boolean | undefined>>;
}

const NONE: SourceSecurity = { files: {}, keys: {} };

/** For the members of the cluster. */
export function memberSecurity({ cluster, tlsMode }: Ensemble): SourceSecurity {
  const record = takeOverRecord(cluster);
  const clients = clientTls(cluster);
  // The source has no certificates for new pods. Clients know only the name of a Service, which each of the old ones has.
  const [first] = record?.statefulSet === undefined ? [] : record.servers;
  return merge(
    memberQuorumTls(cluster, tlsMode),
    quorumSasl(cluster, tlsMode, 'member'),
    first === undefined ? clients : { ...clients, files: filesOfPod(clients.files, first.name) },
  );
}

/** For zabkeeper in the pods of the source. */
export function replacementSecurity(cluster: CoordinationCluster, { clientPort }: SourceLayout): SourceSecurity {
  const main = cluster.spec.listeners.filter(
    ({ port, tls, authentication }) =>
      port === DEFAULT_CLIENT_PORT && (tls !== 'Disabled' || authentication.length > 0),
  );
  const listeners = [...main.map((one) => Object.assign({}, one, { port: clientPort })), ...otherTlsListeners(cluster)];
  const keys = Object.fromEntries(listeners.flatMap((one) => Object.entries(listenerSettings(cluster, one))));
  return merge(sharedQuorumTls(cluster, true), quorumSasl(cluster, 'Off', 'replacement'), clientTls(cluster), {
    files: {},
    keys,
  });
}

/** The listeners that stand for the `secureClientPort` of a source which has a plaintext port too. They have the same number. */
export function otherTlsListeners(cluster: CoordinationCluster): Listener[] {
  if (sourceCredentials(cluster).clientTls === undefined) return [];
  return cluster.spec.listeners.filter(({ port, tls }) => port !== DEFAULT_CLIENT_PORT && tls !== 'Disabled');
}

/** All keys of zoo.cfg, with those for the files. */
export function securityKeys({ files, keys }: SourceSecurity): SourceSecurity['keys'] {
  return { ...keys, ...fileKeys(files) };
}

function memberQuorumTls(cluster: CoordinationCluster, mode: TlsMode): SourceSecurity {
  if (sourceCredentials(cluster).quorumTls === undefined) return NONE;
  if (mode === 'Preferred' || mode === 'Required') return { files: {}, keys: { portUnification: false } };
  return sharedQuorumTls(cluster, presentsSourceKey(cluster, mode));
}

function sharedQuorumTls(cluster: CoordinationCluster, withSourceKey: boolean): SourceSecurity {
  const { quorumTls: stores } = sourceCredentials(cluster);
  if (stores === undefined) return NONE;
  return {
    files: { ...(withSourceKey && keyStoreFiles('ssl.quorum', stores)), ...trustStoreFiles('ssl.quorum', stores) },
    keys: {
      sslQuorum: true,
      portUnification: false,
      ...(!withSourceKey && memberKeyStore()),
      'ssl.quorum.trustStore.extraLocation': MEMBER_CA_FILE,
      'ssl.quorum.hostnameVerification': stores.hostnameVerification,
      'ssl.quorum.joiningHosts': joiningHosts(cluster),
    },
  };
}

function quorumSasl(cluster: CoordinationCluster, mode: TlsMode, pod: PodKind): SourceSecurity {
  const { quorumJaas, quorumKerberos } = sourceCredentials(cluster);
  const switches = {
    'quorum.auth.enableSasl': true,
    'quorum.auth.learnerRequireSasl': mode !== 'Required',
    'quorum.auth.serverRequireSasl': mode === 'Off' || mode === 'Accepted',
  };
  if (quorumKerberos !== undefined) {
    return {
      files: { 'quorum.auth.kerberos.keytab': quorumKerberos.keytab },
      keys: { ...switches, ...kerberosKeys(quorumKerberos, takeOverRecord(cluster)?.servers ?? [], pod) },
    };
  }
  if (quorumJaas === undefined) return NONE;
  return {
    files: { [JAAS_KEY]: quorumJaas },
    keys: {
      ...switches,
      // Users from the section Server would stop working at the end of the take-over, when there is no way back.
      'sasl.serverconfig': 'NotInThisFile',
    },
  };
}

function clientTls(cluster: CoordinationCluster): SourceSecurity {
  const { clientTls: stores } = sourceCredentials(cluster);
  if (stores === undefined || !hasTlsListener(cluster)) return NONE;
  return {
    files: { ...keyStoreFiles('ssl', stores), ...trustStoreFiles('ssl', stores) },
    keys: {
      'ssl.trustStore.extraLocation': clientCaFile(cluster),
      // The line of such a server names no client port, or a plaintext one on its loopback interface.
      clientPortFromServerLine: false,
    },
  };
}

function merge(...parts: readonly SourceSecurity[]): SourceSecurity {
  return {
    files: Object.fromEntries(parts.flatMap(({ files }) => Object.entries(files))),
    keys: Object.fromEntries(parts.flatMap(({ keys }) => Object.entries(keys))),
  };
}
