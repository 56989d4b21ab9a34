import { UnsupportedConfigError } from '../../common/errors.ts';
import type { ServerId } from '../../common/types.ts';
import { throwInvalidConfig } from './invalid-config.ts';
import { whereOf, type Property } from './properties.ts';

/** A host name or IP address and a port. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** An address at which the other servers of the ensemble reach this one. */
export interface PeerAddress {
  readonly host: string;
  /** A leader accepts its learners on this port. */
  readonly quorumPort: number;
  readonly electionPort: number;
}

/** One `server.N` line. */
export interface ServerEntry {
  readonly id: ServerId;
  readonly role: 'participant' | 'observer';
  /** Several addresses are separated by `|`, and need multiAddress.enabled. */
  readonly addresses: readonly [PeerAddress, ...PeerAddress[]];
  /** The address for clients; undefined if the line has no `;` part. */
  readonly client: HostPort | undefined;
  /**
   * The address for clients with TLS, after a second `;`. This server never listens there, but a leader of ZooKeeper 3.10 can commit
   * such a line, and every member must then know the same voters.
   */
  readonly secureClient?: HostPort;
}

/** The largest server id: session ids have one byte for it. */
export const SERVER_ID_MAX = 255;

const SYNTAX = 'write server.N=host:2888:3888[:participant|observer][;[host:]2181], with an IPv6 address in brackets';

/**
 * Parses a `server.N` line.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function parseServer(property: Property, file: string): ServerEntry {
  const where = whereOf(property, file);
  // Java's split, which ZooKeeper uses, drops empty parts at the end.
  const [quorumPart = '', clientPart = '', securePart, ...more] = property.value.replace(/;+$/, '').split(';');
  if (more.length > 0) throwInvalidConfig(where, `has too many ';': ${SYNTAX}`);
  const parsed = quorumPart
    .replace(/\|+$/, '')
    .split('|')
    .map((text) => parsePeerAddress(text.trim(), where));
  const [first, ...others] = parsed;
  if (first === undefined) throwInvalidConfig(where, `has no address: ${SYNTAX}`);
  const roles = new Set(parsed.flatMap(({ role }) => role ?? []));
  if (roles.size > 1) throwInvalidConfig(where, 'is both participant and observer: write only one of them');
  const [role = 'participant'] = roles;
  return {
    id: parseServerId(property, 'server.', file),
    role,
    addresses: [first.address, ...others.map(({ address }) => address)],
    client: clientPart === '' ? undefined : parseClientPart(clientPart.trim(), where),
    ...(securePart !== undefined && { secureClient: parseClientPart(securePart.trim(), where) }),
  };
}

/** @throws CodedError ZK_CONFIG_INVALID if one of the servers has a {@link ServerEntry.secureClient}. */
export function rejectSecureAddresses(servers: readonly ServerEntry[], file: string): void {
  const secure = servers.find(({ secureClient }) => secureClient !== undefined);
  if (secure === undefined) return;
  throwInvalidConfig(
    `${file}: server.${secure.id}`,
    "has a secure client address after a second ';', which this server does not listen on: remove it, and write secureClientPort into zoo.cfg",
  );
}

/**
 * The N of `server.N` or `weight.N`.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function parseServerId(property: Property, prefix: string, file: string): ServerId {
  const id = Number(property.key.slice(prefix.length));
  const where = whereOf(property, file);
  const problem = `has no valid server id: write ${prefix}N with N from 0 to ${SERVER_ID_MAX}`;
  if (!Number.isInteger(id) || id < 0 || !/\d$/.test(property.key)) throwInvalidConfig(where, problem);
  if (id > SERVER_ID_MAX) throw new UnsupportedConfigError(`${where} ${problem}`);
  return id;
}

/** Splits `host:a:b` at the colons. The host may be an IPv6 address in brackets. */
function splitHost(text: string): string[] {
  const bracketed = /^\[([^\]]+)\](?::(.*))?$/.exec(text);
  if (bracketed === null) return text.split(':');
  const [, host = '', rest] = bracketed;
  return rest === undefined ? [host] : [host, ...rest.split(':')];
}

function parsePeerAddress(text: string, where: string) {
  const parts = splitHost(text.replace(/:+$/, '')).map((part) => part.trim());
  const [host = '', quorumPort = '', electionPort = '', role] = parts;
  if (host === '' || parts.length < 3 || parts.length > 4) {
    throwInvalidConfig(where, `has the invalid address '${text}': ${SYNTAX}`);
  }
  const address: PeerAddress = {
    host,
    quorumPort: parsePort(quorumPort, where, 'quorum port'),
    electionPort: parsePort(electionPort, where, 'election port'),
  };
  if (address.quorumPort === address.electionPort) {
    throwInvalidConfig(where, `has ${quorumPort} as both quorum port and election port: write two different ports`);
  }
  return { address, role: role === undefined ? undefined : parseRole(role, where) };
}

/** @throws CodedError ZK_CONFIG_INVALID */
export function parseRole(text: string, where: string): 'participant' | 'observer' {
  const role = text.toLowerCase();
  if (role === 'participant' || role === 'observer') return role;
  return throwInvalidConfig(where, `has the role '${text}': write participant or observer`);
}

function parseClientPart(text: string, where: string): HostPort {
  const parts = splitHost(text).map((part) => part.trim());
  if (parts.length > 2) throwInvalidConfig(where, `has '${text}' after the ';': write [host:]port`);
  const port = parsePort(parts.at(-1) ?? '', where, 'client port');
  return { host: parts.length === 2 ? (parts[0] ?? '') : '0.0.0.0', port };
}

/** @throws CodedError ZK_CONFIG_INVALID */
export function parsePort(text: string, where: string, purpose: string): number {
  const port = Number(text);
  if (!/^\d{1,5}$/.test(text) || port < 1 || port > 65535) {
    throwInvalidConfig(where, `has '${text}' as ${purpose}: write a number from 1 to 65535`);
  }
  return port;
}

/** Java resolves an empty host name to the loopback address. */
export const EMPTY_HOST_PROBLEM =
  'has an empty host, which is all addresses here, but 127.0.0.1 in Apache ZooKeeper: write 0.0.0.0 or 127.0.0.1';

/** True if a server that listens on this host accepts connections on all addresses of its machine. */
export function isWildcard(host: string): boolean {
  // Apache ZooKeeper writes the long form into its dynamic configuration files.
  return host === '0.0.0.0' || host === '::' || host === '0:0:0:0:0:0:0:0';
}

/** The address at which a process on the same machine reaches a port that listens on this address. */
export function localAddress({ host, port }: HostPort): HostPort {
  return { host: isWildcard(host) ? '127.0.0.1' : host, port };
}

/** `host:port`, with brackets around an IPv6 address. */
export function formatHostPort({ host, port }: HostPort): string {
  return `${bracketed(host)}:${port}`;
}

/** The value of a `server.N` line as ZooKeeper writes it into NEWLEADER packets, election messages and `/zookeeper/config`. */
export function formatServer(server: ServerEntry): string {
  const addresses = server.addresses
    .map(({ host, quorumPort, electionPort }) => `${bracketed(host)}:${quorumPort}:${electionPort}`)
    .sort();
  const clients = [server.client, server.secureClient].map((each) => (each === undefined ? '' : formatHostPort(each)));
  return [`${addresses.join('|')}:${server.role}`, ...clients].join(';').replace(/;+$/, '');
}

function bracketed(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}
