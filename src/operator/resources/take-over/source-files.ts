import type { CoordinationCluster } from '../../../api/coordination-cluster.ts';
import type { SourceStores, TakeOver } from '../../../api/take-over.ts';
import type { TlsMode } from '../../../api/tls.ts';
import type { SecretMounts } from '../kubernetes.ts';
import { takeOverRecord } from './member-config.ts';

// The stores, the JAAS file and the keytab of a secured source: which of them are in use, and how pods mount them.

const SOURCE_DIRECTORY = '/etc/zabkeeper-source';
const POD = '{pod}';

/** The credentials of a source. */
export type SourceCredentials = Pick<TakeOver, 'quorumTls' | 'quorumJaas' | 'quorumKerberos' | 'clientTls'>;

/** Files as `SECRET/KEY`, by the key of zoo.cfg that names them. Undefined removes that key. */
export type SourceFiles = Readonly<Record<string, string | undefined>>;

/** The credentials that are still in use. Those for clients outlast the take-over: only their owner knows when clients trust another CA. */
export function sourceCredentials(cluster: CoordinationCluster): SourceCredentials {
  const request = cluster.spec.bootstrap?.takeOver;
  const record = takeOverRecord(cluster);
  if (request === undefined || (record === undefined && cluster.status?.bootstrap !== undefined)) return {};
  return record?.stage === 'Completed' ? { clientTls: request.clientTls } : request;
}

/** Whether a member in this mode presents a certificate of the source to its peers. Only servers of Apache ZooKeeper need that. */
export function presentsSourceKey(cluster: CoordinationCluster, mode: TlsMode): boolean {
  const isElsewhere = cluster.spec.bootstrap?.takeOver?.servers !== undefined;
  return mode === 'Off' && isElsewhere && sourceCredentials(cluster).quorumTls !== undefined;
}

/** The files of a key store, for `ssl` or `ssl.quorum`. */
export function keyStoreFiles(prefix: string, stores: SourceStores | undefined): SourceFiles {
  if (stores === undefined) return {};
  return {
    [`${prefix}.keyStore.location`]: stores.keyStore,
    [`${prefix}.keyStore.keyLocation`]: stores.privateKey,
    [`${prefix}.keyStore.passwordPath`]: stores.keyStorePassword,
  };
}

/** The same for a trust store. */
export function trustStoreFiles(prefix: string, stores: SourceStores | undefined): SourceFiles {
  if (stores === undefined) return {};
  return {
    [`${prefix}.trustStore.location`]: stores.trustStore,
    [`${prefix}.trustStore.passwordPath`]: stores.trustStorePassword,
  };
}

/** All files, as `SECRET/KEY`. */
export function allFiles({ quorumTls, quorumJaas, quorumKerberos, clientTls }: SourceCredentials): string[] {
  const stores = [quorumTls, clientTls].flatMap((one) => [keyStoreFiles('', one), trustStoreFiles('', one)]);
  return [...stores.flatMap((files) => Object.values(files)), quorumJaas, quorumKerberos?.keytab].filter(
    (file) => file !== undefined,
  );
}

/** The Secret and the key of a file. */
export function locate(file: string, pod = POD): { readonly secret: string; readonly key: string } {
  const [secret = '', key = ''] = file.replaceAll(POD, pod).split('/');
  return { secret, key };
}

/** The files of one pod. */
export function filesOfPod(files: SourceFiles, pod: string): SourceFiles {
  return Object.fromEntries(Object.entries(files).map(([key, file]) => [key, file?.replaceAll(POD, pod)]));
}

/** The keys of zoo.cfg with the paths in {@link mountFiles}. */
export function fileKeys(files: SourceFiles): Record<string, string | undefined> {
  const paths = Object.entries(filesOfPod(files, '{hostname}'));
  return Object.fromEntries(paths.map(([key, file]) => [key, file && `${SOURCE_DIRECTORY}/${file}`]));
}

/** One volume for each Secret. It has only the named keys if they are the same for all pods: the key of a CA may be beside them. */
export function mountFiles(files: SourceFiles): SecretMounts {
  const located = Object.values(files).flatMap((file) => (file === undefined ? [] : [locate(file)]));
  const secrets = [...Map.groupBy(located, ({ secret }) => secret)].map(([secretName, entries], index) => {
    const keys = [...new Set(entries.map(({ key }) => key))];
    const items = keys.some((key) => key.includes(POD)) ? {} : { items: keys.map((key) => ({ key, path: key })) };
    return { name: `zabkeeper-source-${index}`, secret: { secretName, ...items } };
  });
  return {
    volumes: secrets,
    volumeMounts: secrets.map(
      ({ name, secret }) => ({ name, mountPath: `${SOURCE_DIRECTORY}/${secret.secretName}`, readOnly: true }) as const,
    ),
  };
}
