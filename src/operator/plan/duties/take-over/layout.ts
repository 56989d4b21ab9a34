import { DEFAULT_CLIENT_PORT } from '../../../../api/ports.ts';
import type { SourceLayout, TakeOver } from '../../../../api/take-over.ts';
import { BITNAMI_VOLUME, keyOfVariable } from '../../../../client/take-over/image-variables.ts';
import { parseSettings } from '../../../../client/take-over/source-ensemble.ts';
import { SASL_PROVIDER } from '../../../../client/take-over/source-settings.ts';
import type { Pod } from '../../../resources/kubernetes.ts';
import {
  persistentMounts,
  type SourceContainer,
  type SourcePodSpec,
  type SourceSet,
} from '../../../resources/take-over/source-objects.ts';
import type { ObservedSource } from '../../model/observed.ts';

type Settings = Readonly<Record<string, string>>;

/** In Bitnami's image and in Strimzi's. */
const IMAGE_USER = 1001;

const BITNAMI_TLS_PORT = '3181';

/** What the start script of Strimzi 0.45 sets. */
const STRIMZI_SETTINGS: Settings = {
  dataDir: '/var/lib/zookeeper/data',
  secureClientPort: String(DEFAULT_CLIENT_PORT),
  skipACL: 'yes',
  sslQuorum: 'true',
};

/** What the switches of Bitnami's image cause it to write. */
const SETTINGS_BY_SWITCH: Readonly<Record<string, Settings>> = {
  ZOO_ENABLE_AUTH: { 'authProvider.1': SASL_PROVIDER },
  ZOO_ENABLE_QUORUM_AUTH: { 'quorum.auth.enableSasl': 'true', 'quorum.auth.learnerRequireSasl': 'true' },
  ZOO_TLS_QUORUM_ENABLE: { sslQuorum: 'true' },
};

/** The variables of Confluent's image whose keys decide how a take-over runs. */
const CONFLUENT_KEYS: Settings = {
  ZOOKEEPER_4LW_COMMANDS_WHITELIST: '4lw.commands.whitelist',
  ZOOKEEPER_AUTH_PROVIDER_SASL: 'authProvider.sasl',
  ZOOKEEPER_AUTH_PROVIDER_X509: 'authProvider.x509',
  ZOOKEEPER_CLIENT_PORT_UNIFICATION: 'client.portUnification',
  ZOOKEEPER_INIT_LIMIT: 'initLimit',
  ZOOKEEPER_MAX_CLIENT_CNXNS: 'maxClientCnxns',
  ZOOKEEPER_MAX_SESSION_TIMEOUT: 'maxSessionTimeout',
  ZOOKEEPER_MIN_SESSION_TIMEOUT: 'minSessionTimeout',
  ZOOKEEPER_SECURE_CLIENT_PORT: 'secureClientPort',
  ZOOKEEPER_SKIP_ACL: 'skipACL',
  ZOOKEEPER_SSL_CRL: 'ssl.crl',
  // The image spells it so.
  ZOOKEEPER_SSL_OCPS: 'ssl.ocsp',
  ZOOKEEPER_SSL_QUORUM: 'sslQuorum',
  ZOOKEEPER_SSL_QUORUM_CRL: 'ssl.quorum.crl',
  ZOOKEEPER_SSL_QUORUM_HOSTNAME_VERIFICATION: 'ssl.quorum.hostnameVerification',
  ZOOKEEPER_SSL_QUORUM_OCPS: 'ssl.quorum.ocsp',
  ZOOKEEPER_SYNC_LIMIT: 'syncLimit',
  ZOOKEEPER_TICK_TIME: 'tickTime',
};

/** The container that runs ZooKeeper, and its client port. */
export function findServer({
  containers,
}: SourcePodSpec): { container: SourceContainer; clientPort: number } | undefined {
  const candidates = containers.flatMap((container) =>
    (container.ports ?? [])
      .filter(({ name = '', containerPort }) => /client(-tls)?$/.test(name) || containerPort === DEFAULT_CLIENT_PORT)
      .map(({ name = '', containerPort }) => ({
        container,
        clientPort: containerPort,
        isTls: /tls|ssl|secure/.test(name),
      })),
  );
  return candidates.find(({ isTls }) => !isTls) ?? candidates[0];
}

/** The keys of zoo.cfg as far as the manifest shows them: the defaults of the image, variables, JVM flags, and a mounted zoo.cfg. */
export function declaredSettings(container: SourceContainer, files: ObservedSource['files']): Settings {
  const settings: Record<string, string> = isBitnami(container) ? { dataDir: `${BITNAMI_VOLUME}/data` } : {};
  if (isStrimzi(container)) Object.assign(settings, STRIMZI_SETTINGS);
  const variables = (container.env ?? []).map(({ name, value = '' }) => [name, value] as const);
  const entries = new Map([...Object.entries(files), ...variables]);
  if (isSwitchedOn(entries.get('ZOO_TLS_CLIENT_ENABLE'))) {
    settings['secureClientPort'] = entries.get('ZOO_TLS_PORT_NUMBER') ?? BITNAMI_TLS_PORT;
  }
  for (const [name, value] of entries) {
    if (isSwitchedOn(value)) Object.assign(settings, SETTINGS_BY_SWITCH[name]);
    const key = CONFLUENT_KEYS[name] ?? keyOfVariable(name);
    if (key !== undefined && value !== '') settings[key] = value;
    if (name === 'ZOO_CFG_EXTRA') Object.assign(settings, parseSettings(value.replaceAll(/\s+/g, '\n')));
    if (name === 'ZOOKEEPER_CONFIGURATION') Object.assign(settings, parseSettings(value));
    if (/^[A-Z_\d]+$|^(java\.env|zookeeper-env\.sh)$/.test(name)) Object.assign(settings, systemProperties(value));
  }
  const { 'zoo.cfg': zooCfg } = files;
  // An image may set a dataLogDir that the manifest does not show, as the official one does. Then only `conf` is reliable.
  if (zooCfg === undefined && !isKnownImage(container) && !('dataLogDir' in settings)) delete settings['dataDir'];
  return { ...settings, ...parseSettings(zooCfg ?? '') };
}

function isSwitchedOn(value = ''): boolean {
  return /^(yes|true|1)$/i.test(value);
}

/** The flags `-Dkey=value` of a variable or a shell script, by their keys in zoo.cfg. */
function systemProperties(text: string): Settings {
  const flags = text.replaceAll(/^[ \t]*#.*/gm, '').matchAll(/(?<![\w-])-D(?:zookeeper\.)?([\w.]+)=["']?([^\s"']+)/g);
  return Object.fromEntries([...flags].map(([, key = '', value = '']) => [key, value]));
}

type Directories = Pick<SourceLayout, 'dataDir' | 'dataLogDir'>;

/** What is known about the directories of the source. */
interface DirectoryEvidence {
  /** See {@link declaredSettings}. */
  readonly declared: Settings;
  /** The answer of a server to `conf`. */
  readonly reported: Settings;
  readonly given: TakeOver['directories'];
}

const NAME_DIRECTORIES = 'Copy dataDir and dataLogDir from the zoo.cfg of a running pod to takeOver.directories';

/**
 * Where the servers keep their data and which user owns it, or why that is not certain.
 *
 * @param running A pod. Admission may have given it a user that the template lacks, as OpenShift does.
 */
export function detectStorage(
  set: SourceSet,
  running: Pod,
  container: SourceContainer,
  evidence: DirectoryEvidence,
): (Directories & Pick<SourceLayout, 'runAsUser' | 'fsGroup'>) | { readonly problems: readonly string[] } {
  const directories = detectDirectories(set, container, evidence);
  const runAsUser = userOf(running, container);
  const noUser = 'does not show the user of its servers. Set securityContext.runAsUser in its pod template';
  if ('problem' in directories)
    return { problems: [directories.problem, ...(runAsUser === undefined ? [noUser] : [])] };
  if (runAsUser === undefined) return { problems: [noUser] };
  return { ...directories, runAsUser, fsGroup: (running.spec as SourcePodSpec).securityContext?.fsGroup };
}

function detectDirectories(
  set: SourceSet,
  container: SourceContainer,
  { declared, reported, given }: DirectoryEvidence,
): Directories | { readonly problem: string } {
  const { dataDir: knownData, dataLogDir: knownLog }: Partial<Directories> = { ...declared, ...given, ...reported };
  if (knownData === undefined) return { problem: `does not show its dataDir and dataLogDir. ${NAME_DIRECTORIES}` };
  const dataDir = baseDirectory(knownData);
  const dataLogDir = baseDirectory(knownLog ?? knownData);
  if (given && (baseDirectory(given.dataDir) !== dataDir || baseDirectory(given.dataLogDir) !== dataLogDir)) {
    return {
      problem: `reports dataDir ${dataDir} and dataLogDir ${dataLogDir}. Correct or remove takeOver.directories`,
    };
  }
  const mounts = persistentMounts(set, container);
  const used = [dataDir, dataLogDir].map((directory) => mountOf(directory, container));
  if (!used.every((mount) => mount !== undefined && mounts.includes(mount))) {
    return {
      problem: `does not keep ${dataDir === dataLogDir ? dataDir : `both ${dataDir} and ${dataLogDir}`} on volumeClaimTemplates. Use takeOver.servers instead. If these directories are wrong, name the right ones in takeOver.directories`,
    };
  }
  // A server that starts without its log would vote without transactions that it has acknowledged.
  const unexplained = knownLog === undefined ? mounts.find((mount) => !used.includes(mount)) : undefined;
  if (unexplained === undefined) return { dataDir, dataLogDir };
  return { problem: `may keep its transaction log in ${unexplained.mountPath}. ${NAME_DIRECTORIES}` };
}

/** It is never guessed: on the way back, the old server could not read the files of another user. */
function userOf({ spec, status }: Pod, container: SourceContainer): number | undefined {
  const { containers, securityContext } = spec as SourcePodSpec;
  return (
    containers.find(({ name }) => name === container.name)?.securityContext?.runAsUser ??
    securityContext?.runAsUser ??
    status?.containerStatuses?.find(({ name }) => name === container.name)?.user?.linux?.uid ??
    (isKnownImage(container) ? IMAGE_USER : undefined)
  );
}

/** `conf` reports the subdirectory that ZooKeeper creates. */
function baseDirectory(path: string): string {
  return path.replace(/(\/version-2)?\/*$/, '');
}

function mountOf(directory: string, { volumeMounts = [] }: SourceContainer) {
  return volumeMounts
    .filter(({ mountPath }) => `${directory}/`.startsWith(`${mountPath.replace(/\/$/, '')}/`))
    .toSorted((a, b) => b.mountPath.length - a.mountPath.length)[0];
}

function isKnownImage(container: SourceContainer): boolean {
  return isBitnami(container) || isStrimzi(container);
}

function isStrimzi({ volumeMounts = [] }: SourceContainer): boolean {
  return volumeMounts.some(({ mountPath }) => mountPath.startsWith('/opt/kafka/zookeeper-node-certs'));
}

function isBitnami({ volumeMounts = [] }: SourceContainer): boolean {
  return volumeMounts.some(({ mountPath }) => mountPath === BITNAMI_VOLUME);
}
