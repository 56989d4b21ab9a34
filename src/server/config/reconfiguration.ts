import { UnsupportedConfigError } from '../../common/errors.ts';
import type { ServerId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { Membership } from '../zab/types.ts';
import { findDuplicateAddress, isEnsembleKey, parseEnsemble, votersOf } from './ensemble.ts';
import type { Ensemble } from './ensemble.ts';
import { throwInvalidConfig } from './invalid-config.ts';
import { membershipOf } from './membership.ts';
import { parseProperties } from './properties.ts';
import type { Property } from './properties.ts';
import { formatHostPort, formatServer, isWildcard, rejectSecureAddresses } from './servers.ts';

/**
 * The change that a client requests with `reconfig`: incremental with `joiningServers` and `leavingServers`, or a whole new
 * configuration with `newMembers`. What the client left out is null.
 */
export interface MembershipChange {
  /** `server.N=...` lines, separated by commas. */
  readonly joiningServers: string | null;
  /** Server ids, separated by commas. */
  readonly leavingServers: string | null;
  /** `server.N=...`, `group.N=...` and `weight.N=...` lines, separated by commas or line ends. */
  readonly newMembers: string | null;
}

/** The limits that zoo.cfg sets to reconfigurations. */
export interface MembershipRules {
  /** The smallest number of participants: 2 with standaloneEnabled, as in ZooKeeper. */
  readonly votersMin: number;
  /** Whether a server may have several addresses (multiAddress.enabled). */
  readonly allowsMultipleAddresses: boolean;
  /** Whether a joining server's line may lack the client address (clientPortFromServerLine=false). */
  readonly allowsNoClientAddress?: boolean;
}

/** The subject of error messages. */
const WHERE = 'the configuration';

/**
 * The longest text of a configuration, in characters. An election message carries up to two of them, at up to three bytes per
 * character, and must stay below its limit of 512 KiB.
 */
const TEXT_LENGTH_MAX = 64 * 1024;

const LOOPBACK = /^(localhost|127(\.\d+){3}|::1|(0:){7}1)$/;

/** {@link membershipOf} only needs an id for an ensemble without servers, which no reconfiguration can create. */
const NO_SERVER: ServerId = -1;

/**
 * Parses a configuration in the form of {@link Membership.text}.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readEnsemble(text: string): Ensemble {
  const properties = parseProperties(text, WHERE);
  const version = properties.find(({ key }) => key === 'version')?.value ?? '0';
  if (!/^[0-9a-f]{1,14}$/.test(version)) {
    throwInvalidConfig(WHERE, `has the version '${version}': write a hexadecimal number`);
  }
  return parseServerLines(withoutVersion(properties), Number.parseInt(version, 16));
}

/**
 * Like {@link readEnsemble}, in the form that ZAB uses.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readMembership(text: string): Membership {
  return membershipOf(readEnsemble(text), NO_SERVER);
}

/**
 * Applies a `reconfig` request to the current configuration, by the rules of ZooKeeper's PrepRequestProcessor.
 * @param current The text of the current configuration.
 * @param version The version of the new configuration: the zxid of the reconfiguration's transaction.
 * @throws CodedError ZK_CONFIG_INVALID where ZooKeeper answers BadArguments.
 */
export function changeMembership(
  current: string,
  change: MembershipChange,
  version: Zxid,
  { votersMin, allowsMultipleAddresses, allowsNoClientAddress = false }: MembershipRules,
): Membership {
  const ensemble =
    change.newMembers === null
      ? applyIncremental(current, change, version, allowsNoClientAddress)
      : parseNewMembers(change.newMembers, version);
  // Committed lines may stay, so that the servers of ZooKeeper 3.10 can leave one at a time.
  const committed = new Set(current.split('\n'));
  const changed = ensemble.servers.filter((server) => !committed.has(`server.${server.id}=${formatServer(server)}`));
  rejectSecureAddresses(changed, WHERE);
  const voters = votersOf(ensemble.servers).length;
  if (voters === 0) throwInvalidConfig(WHERE, 'would have no participant: keep at least one');
  if (voters < votersMin) {
    throwInvalidConfig(
      WHERE,
      `would have fewer than ${votersMin} participants: to allow that, write standaloneEnabled=false into every zoo.cfg`,
    );
  }
  if (!allowsMultipleAddresses && ensemble.servers.some(({ addresses }) => addresses.length > 1)) {
    throwInvalidConfig(
      WHERE,
      'has a server with several addresses: write multiAddress.enabled=true into every zoo.cfg',
    );
  }
  const { text } = membershipOf(ensemble, NO_SERVER);
  if (text.length > TEXT_LENGTH_MAX) {
    throw new UnsupportedConfigError(`${WHERE} is longer than ${TEXT_LENGTH_MAX} characters: use shorter host names`);
  }
  // Every server will parse this text from its log. An escaped line end in a host name would become a line of its own there.
  const membership = readMembership(text);
  if (membership.text !== text) throwInvalidConfig(WHERE, 'has a host name with special characters: correct it');
  return membership;
}

function parseNewMembers(newMembers: string, version: Zxid): Ensemble {
  return parseServerLines(withoutVersion(parseProperties(newMembers.replaceAll(',', '\n'), WHERE)), version);
}

function applyIncremental(
  current: string,
  { joiningServers, leavingServers }: MembershipChange,
  version: Zxid,
  allowsNoClientAddress: boolean,
): Ensemble {
  const lines = withoutVersion(parseProperties(current, WHERE));
  if (lines.some(({ key }) => !key.startsWith('server.'))) {
    throwInvalidConfig(
      WHERE,
      'has groups, which joining and leaving servers cannot change: send a whole new configuration',
    );
  }
  const servers = new Map(lines.map((line): [ServerId, Property] => [serverIdOf(line), line]));
  for (const id of splitList(leavingServers)) servers.delete(parseId(id));
  for (const line of parseProperties(splitList(joiningServers).join('\n'), WHERE)) {
    if (!line.key.startsWith('server.')) {
      throwInvalidConfig(WHERE, `cannot be joined by '${line.key}': write server.N=...`);
    }
    if (!allowsNoClientAddress && !/;.*[^;]/.test(line.value)) {
      throwInvalidConfig(WHERE, `has no client port for ${line.key}: append ;2181 to the line`);
    }
    servers.set(serverIdOf(line), line);
  }
  const ensemble = parseServerLines([...servers.values()], version);
  rejectDuplicateClientAddresses(ensemble);
  return ensemble;
}

/**
 * Compares client addresses with each other and with peer addresses, as ZooKeeper's QuorumServer.checkAddressDuplicate does.
 * Only a change is checked: a server must accept a configuration that is already committed, whatever it says.
 */
function rejectDuplicateClientAddresses({ servers }: Ensemble): void {
  const owners = new Map<string, ServerId>();
  for (const { id, addresses } of servers) {
    for (const { host, quorumPort, electionPort } of addresses) {
      for (const port of [quorumPort, electionPort]) owners.set(formatHostPort({ host, port }), id);
    }
  }
  for (const { id, client, addresses } of servers) {
    if (client === undefined || isWildcard(client.host)) continue;
    // Each machine has its own loopback interface. Under Strimzi, all servers have the same client address there.
    if (LOOPBACK.test(client.host) && !addresses.some(({ host }) => LOOPBACK.test(host))) continue;
    const address = formatHostPort(client);
    const owner = owners.get(address);
    if (owner !== undefined) {
      throwInvalidConfig(
        WHERE,
        `gives ${address} to both server.${owner} and the clients of server.${id}: change one of the ports`,
      );
    }
    owners.set(address, id);
  }
}

function parseServerLines(lines: readonly Property[], version: Zxid): Ensemble {
  const unexpected = lines.find(({ key }) => !isEnsembleKey(key));
  if (unexpected !== undefined) {
    throwInvalidConfig(WHERE, `has a line '${unexpected.key}': write only server.N, group.N and weight.N lines`);
  }
  const ensemble = parseEnsemble(lines, WHERE, version);
  const duplicate = findDuplicateAddress(ensemble.servers);
  if (duplicate !== undefined) throwInvalidConfig(WHERE, duplicate);
  return ensemble;
}

function withoutVersion(lines: readonly Property[]): readonly Property[] {
  return lines.filter(({ key }) => key !== 'version');
}

function splitList(list: string | null): string[] {
  if (list === null) return [];
  return list
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

function serverIdOf({ key }: Property): ServerId {
  return parseId(key.slice('server.'.length));
}

function parseId(text: string): ServerId {
  if (!/^\d+$/.test(text)) throwInvalidConfig(WHERE, `has the server id '${text}': write a number`);
  return Number(text);
}
