import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { Ensemble } from '../ensemble.ts';
import type { SecretMounts } from '../kubernetes.ts';
import { memberAddress } from '../names.ts';
import { adminName, DEFAULT_FILE } from './identities.ts';
import { mountsCertificates, usesAdminTls } from './mode.ts';
import { adminSecretName, CA_FILE, memberSecretName } from './secrets.ts';

/** Mount path of the certificates, in members and in backup Jobs. */
export const TLS_DIRECTORY = '/etc/zabkeeper-tls';

/** The CAs of the members, in their pods. */
export const MEMBER_CA_FILE = `${TLS_DIRECTORY}/${CA_FILE}.crt`;

const VOLUME = 'zabkeeper-tls';

const NO_MOUNT: SecretMounts = { volumes: [], volumeMounts: [] };

/** The certificates of a member's pod. */
export function memberTlsMount({ cluster, tlsMode }: Ensemble): SecretMounts {
  return mountsCertificates(cluster, tlsMode) ? mount(memberSecretName(cluster)) : NO_MOUNT;
}

/** The keys of zoo.cfg for the quorum, election and admin ports. The modes are ZooKeeper's steps for an upgrade without downtime. */
export function memberTlsKeys({ cluster, tlsMode }: Ensemble): Record<string, string | boolean> {
  if (tlsMode === 'Off') return {};
  return {
    sslQuorum: tlsMode !== 'Accepted',
    portUnification: tlsMode !== 'Required',
    'ssl.quorum.keyStore.type': 'PEM',
    ...memberKeyStore(),
    'ssl.quorum.trustStore.type': 'PEM',
    'ssl.quorum.trustStore.location': MEMBER_CA_FILE,
    'ssl.quorum.joiningHosts': joiningHosts(cluster),
    [tlsMode === 'Required' ? 'admin.forceHttps' : 'admin.portUnification']: true,
    'admin.allowedClientNames': adminName(cluster),
  };
}

/** The keys of zoo.cfg for the certificate of a member. */
export function memberKeyStore(): Record<string, string> {
  return {
    'ssl.quorum.keyStore.location': `${TLS_DIRECTORY}/{hostname}.crt`,
    'ssl.quorum.keyStore.keyLocation': `${TLS_DIRECTORY}/{hostname}.key`,
  };
}

/** Only {@link MEMBER_CA_FILE}, for a pod that must also start after the cluster is deleted by force. */
export function memberCaMount(cluster: CoordinationCluster): SecretMounts {
  const file = `${CA_FILE}.crt`;
  return mount(memberSecretName(cluster), { items: [{ key: file, path: file }], optional: true });
}

/** How `zabctl` uses the mounted certificates: as options, or as the variables that stand for them. */
interface ZabctlTls {
  readonly zabctlOptions: readonly string[];
  readonly zabctlVariables: Readonly<Record<string, string>>;
}

/** How `zabctl` in a Job or in the archiver gets access to the admin ports. */
export function adminTlsMount(cluster: CoordinationCluster): SecretMounts & ZabctlTls {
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

/** The value of `ssl.quorum.joiningHosts`. */
export function joiningHosts(cluster: CoordinationCluster): string {
  const { multiCluster } = cluster.spec;
  if (multiCluster === undefined) return memberAddress(cluster, '*');
  return [multiCluster.domain, ...multiCluster.peerDomains].map((domain) => `*.${domain}`).join(',');
}

function mount(secretName: string, options: object = {}): SecretMounts {
  return {
    volumes: [{ name: VOLUME, secret: { secretName, ...options } }],
    volumeMounts: [{ name: VOLUME, mountPath: TLS_DIRECTORY, readOnly: true }],
  };
}
