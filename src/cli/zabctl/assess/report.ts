import { DEFAULT_CLIENT_PORT } from '../../../api/ports.ts';
import { restrictionIn } from '../../../client/probe.ts';
import {
  DNS_CACHE_MS,
  equivalentVoters,
  explainNotReadyAddresses,
  freeIdOffset,
  isDynamic,
  MEMORY_PER_DATA,
  requiredMebibytes,
  requiredSchemes,
  SOURCE_VOTERS_MIN,
  type ServerProbe,
  type SourceProblem,
  type SourceServer,
} from '../../../client/take-over/source-ensemble.ts';
import {
  DEFAULT_TICK_TIME_MS,
  DEFAULT_WHITELIST,
  limitsToRaise,
  settingsToKeep,
  WHITELIST_KEY,
} from '../../../client/take-over/source-settings.ts';
import type { AclSample } from './acl-sample.ts';

// For the estimate: starting a pod whose image is on the node, and loading or transferring the tree.
const START_SECONDS = 15;
const ZNODES_PER_SECOND = 100_000;
const BYTES_PER_SECOND = 50e6;

/** Completing starts each member this often: for reconfiguration, under its new name, in three passes to TLS, and for session passwords. */
const STARTS_TO_COMPLETE = 6;

/** What was learned about an ensemble of which some servers serve. */
export interface AssessedEnsemble {
  readonly leader: ServerProbe;
  /** It was examined through a port with TLS. */
  readonly usesTls: boolean;
  /** The answers to `cons`. */
  readonly connections: string;
  readonly acls: AclSample;
}

/** One line for each server. */
export function describeServers(probes: ReadonlyMap<string, ServerProbe | undefined>): string[] {
  const lines = [...probes].map(([address, probe]) => {
    if (probe?.mode === undefined) return `  ${address}  ${probe === undefined ? 'no answer' : 'not serving'}`;
    const product = probe.isZabkeeper === true ? 'zabkeeper' : `ZooKeeper ${probe.version}`;
    return `  ${address}  ${probe.mode}, ${product}, connections: ${probe.connections}`;
  });
  return ['Servers:', ...lines];
}

/** Size, clients and features. */
export function describeEnsemble({ leader, connections, acls }: AssessedEnsemble): string[] {
  const { znodes, dataBytes, settings = {}, configuration } = leader;
  const hosts = [...connections.matchAll(/^ \/(\S+):\d+\[.*sid=/gm)].map(([, host = '']) => host);
  const clients = [...Map.groupBy(hosts, (host) => host)].map(([host, { length }]) => `${host} (${length})`);
  const unknown = (word: string): string => `unknown (the servers do not allow ${word})`;
  const restriction = restrictionIn(connections);
  const unknownClients =
    restriction === undefined ? unknown('cons') : `unknown (${restriction}; run zabctl sessions as the super user)`;
  const unreadable = acls.unreadable === 0 ? '' : `; ${acls.unreadable} are not readable without --auth`;
  return [
    `Znodes: ${znodes}`,
    `Data: ${dataBytes === undefined ? 'unknown (mntr is not allowed, or has not answered)' : `${dataBytes} bytes`}`,
    `Clients: ${allowsCons(connections) ? clients.join(', ') || 'none' : unknownClients}`,
    `Data directory: ${settings['dataDir'] ?? unknown('conf')}`,
    `Reconfiguration: ${configuration !== undefined && isDynamic(configuration) ? 'enabled' : 'disabled'}`,
    `ACL schemes: ${[...acls.schemes.keys()].join(', ')} (in ${acls.znodes} znodes${unreadable})`,
  ];
}

/** What will happen, and how long it takes. @param elsewhere What prevents only a reconfiguration. */
export function describeTakeOver(leader: ServerProbe, elsewhere: readonly SourceProblem[]): string[] {
  const { znodes = 0, dataBytes = 0, configuration } = leader;
  const servers = configuration?.servers ?? [];
  const startSeconds = START_SECONDS + znodes / ZNODES_PER_SECOND + dataBytes / BYTES_PER_SECOND;
  const duration = (starts: number): string =>
    `about ${Math.ceil((starts * startSeconds + DNS_CACHE_MS / 1000) / 60)} minutes`;
  const isReconfigurable = configuration !== undefined && isDynamic(configuration);
  return [
    '',
    'No obstacle was found at the client ports. A take-over has these steps:',
    `  Trial of a StatefulSet: its ${servers.length} pods restart with zabkeeper, the leader last; ${duration(servers.length)}.`,
    `  Trial from elsewhere: ${isReconfigurable ? '' : 'you restart each server with two more lines in zoo.cfg, then '}new members join as observers; ${duration(1)}.`,
    ...elsewhere.map(({ message }) => `    Before that: ${message}.`),
    `  Complete: the new members get votes, the old servers leave, TLS is switched on; ${duration(STARTS_TO_COMPLETE * servers.length)}.`,
  ];
}

/** What the manifest needs, and what a person has to check. */
export function describeManifest(ensemble: AssessedEnsemble): string[] {
  const { leader, connections, acls } = ensemble;
  const { settings = {}, configuration } = leader;
  const servers = configuration?.servers ?? [];
  const voters = equivalentVoters(servers);
  const observers = servers.filter(({ role }) => role === 'observer').length;
  const tickTimeMs = Number(settings['tickTime'] ?? DEFAULT_TICK_TIME_MS);
  const allowsConf = 'dataDir' in settings;
  const config = Object.entries(settingsToKeep(settings)).map(([key, value]) => `    ${key}: "${value}"`);
  // `conf` does not report the whitelist, but the answers show a part of it.
  const words = [...(allowsConf ? ['conf'] : []), ...(allowsCons(connections) ? ['cons'] : [])];
  if (words.length > 0)
    config.push(
      `    ${WHITELIST_KEY}: "${[...DEFAULT_WHITELIST, ...words].join(', ')}" # and what else the source allows`,
    );
  return [
    '',
    ...describeMemory(leader),
    'The spec of the CoordinationCluster needs:',
    `  serverIdOffset: ${freeIdOffset(servers)}`,
    ...(voters > SOURCE_VOTERS_MIN ? [`  replicas: ${voters}`] : []),
    ...(observers > 0 ? [`  observers: { replicas: ${observers} }`] : []),
    ...limitsToRaise(settings).map(([field, ticks]) => `  ${field}: ${ticks}`),
    ...(tickTimeMs === DEFAULT_TICK_TIME_MS ? [] : [`  tickTimeMs: ${tickTimeMs}`]),
    ...(config.length === 0 ? [] : ['  config:', ...config]),
    ...(acls.schemes.has('sasl') || leader.requiresLogin === true
      ? ['  clientAuthentication: { usersSecret: { name: a Secret with the SASL users } }']
      : []),
    ...describeListeners(ensemble),
    '',
    'The client port does not show the following; check zoo.cfg and the JVM flags.',
    '  Not supported during a take-over: plugins in authProvider.*, oraclePath, CRLs and OCSP,',
    '    and from 3.10 on ssl.server.trustStore, ssl.quorum.server.trustStore and ssl.quorum.client.keyStore.',
    '  To name in bootstrap.takeOver: the stores for sslQuorum as quorumTls, the JAAS file for quorum.auth.* as quorumJaas,',
    '    or with Kerberos between the servers their keytab and KDCs as quorumKerberos.',
    ...(allowsConf
      ? []
      : [
          '  Unknown without conf: secureClientPort, observerMasterPort (not supported either), timeouts, maxClientCnxns.',
        ]),
    '  To repeat in spec.clientAuthentication: the users of the JAAS file as usersSecret, its keytab as kerberos.',
    '  Replaced by the super user of the operator: superDigest, superUser.',
    '  To repeat in spec.config: 4lw.commands.whitelist, jute.maxbuffer, skipACL, extendedTypesEnabled, enforceQuota, localSessionsEnabled.',
    '',
    'For a StatefulSet, check its objects too. The operator does, and lists all that is missing.',
    `  ${explainNotReadyAddresses(headlessService(servers))}`,
    '  Its data must be on volumeClaimTemplates, and its pods must show their user (securityContext.runAsUser).',
    ...(allowsConf
      ? []
      : [
          '  Unless it shows them, set bootstrap.takeOver.directories to dataDir and dataLogDir of zoo.cfg. That needs no restart.',
        ]),
  ];
}

function describeMemory(leader: ServerProbe): string[] {
  const required = `Each member needs ${requiredMebibytes(leader)} MiB of memory`;
  if (leader.dataBytes !== undefined) return [`${required} or more for this tree.`];
  return [
    `${required} for the znodes alone. This figure leaves out their data, whose size is unknown.`,
    `  Add ${MEMORY_PER_DATA} MiB for each MiB that zabctl du reports, or allow mntr in ${WHITELIST_KEY} and assess again.`,
  ];
}

function describeListeners({ leader, usesTls, acls }: AssessedEnsemble): string[] {
  const [scheme, second] = requiredSchemes(leader);
  const authentication = scheme === undefined ? '' : `, authentication: [${scheme}]`;
  const plaintext = `{ name: client, port: ${DEFAULT_CLIENT_PORT}${authentication} }`;
  const securePort = Number(leader.settings?.['secureClientPort']);
  if (!usesTls && !(securePort > 0) && !acls.schemes.has('x509')) {
    return scheme === undefined ? [] : [`  listeners: [${plaintext}]`];
  }
  const port = securePort > 0 && !usesTls ? securePort : DEFAULT_CLIENT_PORT;
  const others = port === DEFAULT_CLIENT_PORT ? '' : `${plaintext}, `;
  const isUnified = leader.hasUnifiedPort === true || (!usesTls && port === DEFAULT_CLIENT_PORT);
  const both = second === undefined ? '' : ' # and allowFrom: a listener cannot require a certificate too';
  return [
    `  listeners: [${others}{ name: tls, port: ${port}, tls: ${isUnified ? 'Optional' : 'Required'}${authentication} }]${both}`,
    '  bootstrap: { takeOver: { clientTls: { keyStore: SECRET/KEY, trustStore: SECRET/KEY } } } # ssl.* of the source',
  ];
}

function allowsCons(answers: string): boolean {
  return answers.includes('queued=');
}

/** The servers of a StatefulSet are named POD.SERVICE. The result goes into a command, so it is a DNS label or a placeholder. */
function headlessService(servers: readonly SourceServer[]): string {
  const names = servers.map(({ host }) => /^[a-z][a-z\d-]*-\d+\.([a-z][a-z\d-]*)(?:\.|$)/.exec(host)?.[1]);
  return names.find((name) => name !== undefined) ?? 'HEADLESS_SERVICE';
}
