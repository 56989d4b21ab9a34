/** The answers of one server. A server without a quorum reports none of the fields. */
export interface ServerProbe {
  /** As `3.9.5`, without the build. */
  readonly version?: string | undefined;
  readonly isZabkeeper?: boolean | undefined;
  readonly mode?: 'leader' | 'follower' | 'observer' | 'standalone' | undefined;
  readonly zxid?: number | undefined;
  readonly znodes?: number | undefined;
  readonly connections?: number | undefined;
  /** Read in a new session after a `sync`. So the server is part of a working quorum, and up to date. */
  readonly configuration?: SourceConfiguration | undefined;
  /** The lowest byte of its id, which a server puts into the highest byte of the id of that session. */
  readonly serverId?: number | undefined;
  /** Whether it accepts the credentials of the probe for a reconfiguration. */
  readonly acceptsCredentials?: boolean | undefined;
  /** The answer to `conf`; empty if the server does not allow that command. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
  /** From `mntr`, if the server allows that command. */
  readonly dataBytes?: number | undefined;
  /** It answers only clients with a certificate. */
  readonly requiresCertificate?: boolean | undefined;
  /** It opens sessions only for clients that log in. */
  readonly requiresLogin?: boolean | undefined;
  /** The port at which it answered with TLS also accepts plaintext. */
  readonly hasUnifiedPort?: boolean | undefined;
  /** The SASL login of the probe has failed. */
  readonly isLoginRejected?: boolean | undefined;
  /** Why TLS with it fails. No other field is set then. */
  readonly tlsError?: string | undefined;
}

/** A `server.N` line. */
export interface SourceServer {
  readonly id: number;
  readonly host: string;
  readonly quorumPort: number;
  readonly electionPort: number;
  readonly role: 'participant' | 'observer';
  readonly clientPort?: number | undefined;
}

/** The content of `/zookeeper/config`. */
export interface SourceConfiguration {
  /** In hexadecimal. */
  readonly version: string;
  /** In ascending order of id. */
  readonly servers: readonly SourceServer[];
  /** Groups, weights, and servers with several addresses. */
  readonly otherLines: readonly string[];
  /** Some lines end in an address for clients with TLS, which ZooKeeper 3.10 allows after a second `;`. */
  readonly hasSecureAddresses?: boolean;
}

/** Why an ensemble cannot be taken over as it is. */
export interface SourceProblem {
  readonly reason: 'SourceUnavailable' | 'SourceUnsupported' | 'SourceInconsistent' | 'SourceClaimed';
  readonly message: string;
}

/** With fewer voters, an ensemble stops while one of them is replaced. */
export const SOURCE_VOTERS_MIN = 3;

/** Leaves higher ids for nine new members. */
const SOURCE_ID_MAX = 240;

const WILDCARD = '0.0.0.0';

const SERVER_LINE =
  /^server\.(\d+)=([\w.-]+|\[[\da-fA-F:.]+\]):(\d+):(\d+):(participant|observer)(?:;(?:[^\s;]+:)?(\d+)?(;[^\s;]+)?)?$/;

/** Parses `/zookeeper/config`, in which every server writes the lines in the same normal form. */
export function parseSourceConfiguration(text: string): SourceConfiguration {
  const servers: SourceServer[] = [];
  const otherLines: string[] = [];
  let hasSecureAddresses = false;
  for (const line of text.split('\n').filter((each) => each !== '' && !each.startsWith('version='))) {
    const [, id, host, quorumPort, electionPort, role, clientPort, secureAddress] = SERVER_LINE.exec(line) ?? [];
    if (host === undefined) {
      otherLines.push(line);
      continue;
    }
    hasSecureAddresses ||= secureAddress !== undefined;
    servers.push({
      id: Number(id),
      host,
      quorumPort: Number(quorumPort),
      electionPort: Number(electionPort),
      role: role === 'observer' ? 'observer' : 'participant',
      ...(clientPort === undefined ? {} : { clientPort: Number(clientPort) }),
    });
  }
  const version = /^version=([\da-f]+)$/m.exec(text)?.[1] ?? '0';
  return {
    version,
    servers: servers.toSorted((a, b) => a.id - b.id),
    otherLines,
    ...(hasSecureAddresses && { hasSecureAddresses }),
  };
}

/** The line of a server without its client port, which may differ between the files of a static ensemble. */
export function peerLine({ id, host, quorumPort, electionPort, role }: SourceServer): string {
  return `server.${id}=${host}:${quorumPort}:${electionPort}:${role}`;
}

/** Whether two configurations have the same servers in the same roles. */
export function hasSameServers(a: SourceConfiguration, b: SourceConfiguration): boolean {
  return a.servers.map(peerLine).join() === b.servers.map(peerLine).join();
}

/**
 * Fills in the host of each server that lists itself as 0.0.0.0, which is common in containers and behind NAT. Such a source can be
 * replaced in place or observed. It must not be reconfigured: its leader would send that address to all servers.
 *
 * @param recorded Servers that are known already; others are looked up in the answers of their peers.
 */
export function resolveWildcards<Probe extends ServerProbe | undefined>(
  probes: ReadonlyMap<string, Probe>,
  recorded: readonly SourceServer[] = [],
): ReadonlyMap<string, Probe> {
  const known = [...recorded, ...[...probes.values()].flatMap((probe) => probe?.configuration?.servers ?? [])];
  const withHost = (server: SourceServer): SourceServer => {
    const named = known.find(({ id, host }) => id === server.id && host !== WILDCARD);
    return server.host === WILDCARD && named !== undefined ? { ...server, host: named.host } : server;
  };
  const resolve = (probe: Probe): Probe =>
    probe?.configuration === undefined || isDynamic(probe.configuration)
      ? probe
      : { ...probe, configuration: { ...probe.configuration, servers: probe.configuration.servers.map(withHost) } };
  return new Map([...probes].map(([name, probe]) => [name, resolve(probe)]));
}

/** The smallest number of voters that survives as many failures as these servers. */
export function equivalentVoters(servers: readonly SourceServer[]): number {
  const voters = servers.filter(({ role }) => role === 'participant').length;
  return voters % 2 === 0 ? voters - 1 : voters;
}

/** Only a leader with `reconfigEnabled=true` gives the configuration a version (ZOOKEEPER-1783). */
export function isDynamic({ version }: SourceConfiguration): boolean {
  return version !== '0';
}

/** The `key=value` lines of a zoo.cfg, or of the answer to `conf`. */
export function parseSettings(text: string): Record<string, string> {
  const lines = [...text.matchAll(/^[ \t]*([\w.]+)[ \t]*=(.*)$/gm)];
  return Object.fromEntries(lines.map(([, key = '', value = '']) => [key, value.trim()]));
}

/** A value of `spec.serverIdOffset` above all ids of the source: ZooKeeper accepts election connections only from higher ids. */
export function freeIdOffset(servers: readonly SourceServer[]): number {
  return Math.ceil(Math.max(1, ...servers.map(({ id }) => id)) / 10) * 10;
}

const MEBIBYTES_MIN = 128;
const BYTES_PER_ZNODE = 200;

/** A member rejects writes when its data takes a quarter of its memory. This leaves room for twice the present data. */
export const MEMORY_PER_DATA = 8;

/** How much memory a member should have for the tree of this server, in MiB. Without `dataBytes`, it covers only the znodes. */
export function requiredMebibytes({ znodes = 0, dataBytes = 0 }: ServerProbe): number {
  return Math.max(MEBIBYTES_MIN, Math.ceil(((znodes * BYTES_PER_ZNODE + dataBytes) * MEMORY_PER_DATA) / 2 ** 20));
}

/** The schemes that a client of this server needs, all of them. */
export function requiredSchemes({
  requiresLogin = false,
  requiresCertificate = false,
}: ServerProbe): ('sasl' | 'x509')[] {
  return [...(requiresLogin ? (['sasl'] as const) : []), ...(requiresCertificate ? (['x509'] as const) : [])];
}

/** All reasons against a take-over. @param probes All servers of the ensemble by name; undefined for one that did not answer. */
export function findSourceProblems(probes: ReadonlyMap<string, ServerProbe | undefined>): SourceProblem[] {
  if (probes.size === 0)
    return [{ reason: 'SourceUnavailable', message: 'The source has no servers. Start its servers' }];
  const problems = [...serverProblems(probes), ...ensembleProblems(probes)];
  const hasLeader = [...probes.values()].some((probe) => probe?.mode === 'leader');
  // Any other problem may be the cause of it.
  if (problems.length > 0 || hasLeader) return problems;
  return [{ reason: 'SourceUnavailable', message: 'The source is electing a leader' }];
}

/** One message for several obstacles, so that all of them can be removed before the next attempt. */
export function listObstacles(messages: readonly string[]): string {
  if (messages.length < 2) return messages.join();
  return [`${messages.length} obstacles`, ...messages.map((message, index) => `(${index + 1}) ${message}`)].join('. ');
}

/** The answers that describe the ensemble: those of the leader, or of another server while the leader is unknown. */
export function representative(probes: Iterable<ServerProbe | undefined>): ServerProbe {
  const serving = [...probes].filter((probe) => probe?.configuration !== undefined);
  return serving.find((probe) => probe?.mode === 'leader') ?? serving[0] ?? {};
}

/** Servers with the same problem share one message. */
function serverProblems(probes: ReadonlyMap<string, ServerProbe | undefined>): SourceProblem[] {
  const found = [...probes].flatMap(([name, probe]): (SourceProblem & { name: string })[] => {
    const unsupported = probe === undefined ? [] : unsupportedFeatures(probe);
    if (unsupported.length > 0) return unsupported.map((message) => ({ name, reason: 'SourceUnsupported', message }));
    return probe?.configuration === undefined
      ? [{ name, reason: 'SourceUnavailable', message: notServing(probe) }]
      : [];
  });
  return [...Map.groupBy(found, ({ message }) => message).values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const like = others.length === 0 ? '' : ` (and also ${others.map(({ name }) => name).join(', ')})`;
    return [{ reason: first.reason, message: `${first.name}${like} ${first.message}` }];
  });
}

function ensembleProblems(probes: ReadonlyMap<string, ServerProbe | undefined>): SourceProblem[] {
  const serving = [...probes].flatMap(([name, probe]) =>
    probe?.configuration === undefined ? [] : [{ ...probe, name, configuration: probe.configuration }],
  );
  const [first] = serving;
  if (first === undefined) return [];
  const duplicates = duplicateProblems(serving, first.configuration);
  // A leader with two names is not two leaders.
  if (duplicates.length > 0 && serving.every((each) => hasSameServers(each.configuration, first.configuration)))
    return duplicates;
  const leaders = serving.filter(({ mode }) => mode === 'leader');
  const stranger = serving.find((each) => !hasSameServers(each.configuration, first.configuration)) ?? leaders[1];
  // The other checks assume one ensemble.
  if (stranger !== undefined) {
    const message = `${first.name} and ${stranger.name} report different servers or leaders. Name the servers of one ensemble only, and give all of them the same server.N lines`;
    return [{ reason: 'SourceInconsistent', message }];
  }
  const problems: SourceProblem[] = [];
  if (serving.some(({ isZabkeeper }) => isZabkeeper !== first.isZabkeeper)) {
    const message =
      'Some servers run zabkeeper already, so another take-over is in progress. Complete or revert that take-over first';
    problems.push({ reason: 'SourceClaimed', message });
  }
  const { servers, otherLines } = first.configuration;
  // A standalone server lists none, and a line that was not understood may be that of a server.
  if (servers.length > 0 && otherLines.length === 0 && servers.length !== probes.size) {
    const message = `The ensemble has ${servers.length} servers (${servers.map(({ host }) => host).join(', ')}), but ${probes.size} are named. Name each server exactly once. If some servers belong to another take-over, complete or revert that take-over first`;
    problems.push({ reason: 'SourceInconsistent', message });
  }
  return problems;
}

/** With two names for one server, the number of names can be right although another server was never examined. */
function duplicateProblems(
  serving: readonly (ServerProbe & { readonly name: string })[],
  { servers }: SourceConfiguration,
): SourceProblem[] {
  // Larger ids can share their lowest byte, and are an obstacle anyway.
  if (servers.some(({ id }) => id > SOURCE_ID_MAX)) return [];
  return servers.flatMap(({ id }): SourceProblem[] => {
    const names = serving.filter(({ serverId }) => serverId === id).map(({ name }) => name);
    const message = `${names.join(' and ')} reach the same server, server.${id}. Name each server exactly once, by an address that reaches only that server`;
    return names.length > 1 ? [{ reason: 'SourceInconsistent', message }] : [];
  });
}

/** What is wrong with a server whose probe has no configuration, and what to do. */
export function whyNotServing(name: string, probe: ServerProbe | undefined): string {
  return `${name} ${notServing(probe)}`;
}

function notServing(probe: ServerProbe | undefined): string {
  if (probe === undefined)
    return 'does not answer on its client port. Check that the server runs, and that its name resolves and is reachable from other namespaces too. If the port has TLS, set takeOver.clientTls and a listener with TLS, or give zabctl the options --tls-*';
  if (probe.tlsError !== undefined)
    return `cannot be reached with TLS (${probe.tlsError}). The port must have TLS, and both ends must trust the certificate of the other`;
  if (probe.isLoginRejected === true)
    return 'does not accept the SASL login. The server must accept the first user of usersSecret. If the manifest has no usersSecret, the keytab of clientAuthentication.kerberos must have the principal of the server, with its current key';
  return probe.mode === undefined
    ? 'has no leader. The server must reach the quorum and election ports of the other servers, also through NetworkPolicies'
    : 'opens no session. Check that the server has a quorum. If the server requires SASL, set authentication of the listener on port 2181 to [sasl] alone, or give zabctl the option --auth';
}

function unsupportedFeatures({ version, mode, configuration }: ServerProbe): string[] {
  const found: string[] = [];
  if (version !== undefined && !/^3\.([5-9]|10)\./.test(version)) {
    found.push(`runs ZooKeeper ${version}. Change the server to a version from 3.5 to 3.10 first`);
  }
  const [otherLine] = configuration?.otherLines ?? [];
  if (otherLine !== undefined) {
    found.push(`has the line ${otherLine}. Remove groups, weights and multiple addresses first`);
  }
  if (configuration?.hasSecureAddresses === true) {
    found.push(
      "has secure client addresses in its server.N lines. Remove each from the second ';' on, and set secureClientPort in zoo.cfg instead",
    );
  }
  // A line that was not understood may be that of a voter.
  const voters =
    otherLine === undefined ? configuration?.servers.filter(({ role }) => role === 'participant') : undefined;
  if (mode === 'standalone' || (voters !== undefined && voters.length < SOURCE_VOTERS_MIN)) {
    found.push(
      `has fewer than ${SOURCE_VOTERS_MIN} voters. Add servers first, or stop the source and restore its snapshot`,
    );
  }
  if (configuration?.servers.some(({ host }) => host === WILDCARD) === true) {
    found.push(
      `lists itself as ${WILDCARD}. Write its host name into its server.N line, and set quorumListenOnAllIPs=true`,
    );
  }
  const unusable = configuration?.servers.find(({ id }) => id < 1 || id > SOURCE_ID_MAX);
  if (unusable !== undefined) {
    found.push(
      `lists server.${unusable.id}, but a take-over needs ids from 1 to ${SOURCE_ID_MAX}. Change the ids first, or stop the clients and move a copy of the data`,
    );
  }
  return found;
}

/** What the headless Service of a StatefulSet needs for a take-over. */
export function explainNotReadyAddresses(service: string): string {
  return `A new pod needs its DNS name before it is ready. Run: kubectl patch service ${service} -p '{"spec":{"publishNotReadyAddresses":true}}'`;
}

/** How long a server may resolve the name of a pod to its former address: 30 seconds in CoreDNS, and 30 more in a JVM. */
export const DNS_CACHE_MS = 60_000;
