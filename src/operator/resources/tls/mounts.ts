import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { Ensemble } from '../ensemble.ts';
import { memberAddress } from '../names.ts';
import { adminName, DEFAULT_FILE } from './identities.ts';
import { mountsCertificates, usesAdminTls } from './mode.ts';
import { adminSecretName, CA_FILE, memberSecretName } from './secrets.ts';

/** Mount path of the certificates, in members and in backup Jobs. */
export const TLS_DIRECTORY = '/etc/zabkeeper-tls';

const VOLUME = 'zabkeeper-tls';

/** What a pod and its container need to mount a Secret; empty without TLS. */
export interface TlsMount {
  readonly volumes: readonly { readonly name: string; readonly secret: { readonly secretName: string } }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string; readonly readOnly: true }[];
}

const NO_MOUNT: TlsMount = { volumes: [], volumeMounts: [] };

/** The certificates of a member's pod. */
export function memberTlsMount({ cluster, tlsMode }: Ensemble): TlsMount {
  return mountsCertificates(cluster, tlsMode) ? mount(memberSecretName(cluster)) : NO_MOUNT;
}

/** The keys of zoo.cfg for the quorum, election and admin ports. The modes are ZooKeeper's steps for an upgrade without downtime. */
export function memberTlsKeys({ cluster, tlsMode }: Ensemble): Record<string, string | boolean> {
  if (tlsMode === 'Off') return {};
  return {
    sslQuorum: tlsMode !== 'Accepted',
    portUnification: tlsMode !== 'Required',
    'ssl.quorum.keyStore.type': 'PEM',
    'ssl.quorum.keyStore.location': `${TLS_DIRECTORY}/{hostname}.crt`,
    'ssl.quorum.keyStore.keyLocation': `${TLS_DIRECTORY}/{hostname}.key`,
    'ssl.quorum.trustStore.type': 'PEM',
    'ssl.quorum.trustStore.location': `${TLS_DIRECTORY}/${CA_FILE}.crt`,
    'ssl.quorum.joiningHosts': joiningHosts(cluster),
    [tlsMode === 'Required' ? 'admin.forceHttps' : 'admin.portUnification']: true,
    'admin.allowedClientNames': adminName(cluster),
  };
}

/** How `zabctl` uses the mounted certificates: as options, or as the variables that stand for them. */
interface ZabctlTls {
  readonly zabctlOptions: readonly string[];
  readonly zabctlVariables: Readonly<Record<string, string>>;
}

/** How `zabctl` in a Job or in the archiver gets access to the admin ports. */
export function adminTlsMount(cluster: CoordinationCluster): TlsMount & ZabctlTls {
  if (!usesAdminTls(cluster)) return { ...NO_MOUNT, zabctlOptions: [], zabctlVariables: {} };
  const files = Object.entries({ ca: `${CA_FILE}.crt`, cert: `${DEFAULT_FILE}.crt`, key: `${DEFAULT_FILE}.key` });
  return {
    ...mount(adminSecretName(cluster)),
    zabctlOptions: files.map(([name, file]) => `--tls-${name}=${TLS_DIRECTORY}/${file}`),
    zabctlVariables: Object.fromEntries(
      files.map(([name, file]) => [`ZABCTL_TLS_${name.toUpperCase()}`, `${TLS_DIRECTORY}/${file}`]),
    ),
  };
}

function joiningHosts(cluster: CoordinationCluster): string {
  const { multiCluster } = cluster.spec;
  if (multiCluster === undefined) return memberAddress(cluster, '*');
  return [multiCluster.domain, ...multiCluster.peerDomains].map((domain) => `*.${domain}`).join(',');
}

function mount(secretName: string): TlsMount {
  return {
    volumes: [{ name: VOLUME, secret: { secretName } }],
    volumeMounts: [{ name: VOLUME, mountPath: TLS_DIRECTORY, readOnly: true }],
  };
}
