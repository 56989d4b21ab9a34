import type { ServerId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import { throwInvalidConfig } from './invalid-config.ts';
import { whereOf, type Property } from './properties.ts';
import { formatHostPort, parseServer, parseServerId } from './servers.ts';
import type { ServerEntry } from './servers.ts';

/** The servers of an ensemble, and the groups and weights that define its quorums. */
export interface Ensemble {
  /** In ascending order of id; empty for a standalone server without `server.N` lines. */
  readonly servers: readonly ServerEntry[];
  /** The voters of each `group.N` line (hierarchical quorums). Without groups, a majority of all voters is a quorum. */
  readonly groups: readonly (readonly ServerId[])[];
  /** The `weight.N` lines; a server without one has weight 1. Used only with groups. */
  readonly weights: ReadonlyMap<ServerId, number>;
  /** The zxid of the reconfiguration that created this configuration; 0 for one written by hand. */
  readonly version: Zxid;
}

/** True for the keys that ZooKeeper keeps in the dynamic configuration file: `server.N`, `group.N` and `weight.N`. */
export function isEnsembleKey(key: string): boolean {
  return /^(server|group|weight)\./.test(key);
}

/**
 * Builds the ensemble from its `server.N`, `group.N` and `weight.N` lines, and ignores all other lines.
 * @param file The name of the file, for error messages.
 * @throws CodedError ZK_CONFIG_INVALID for malformed or contradictory lines.
 */
export function parseEnsemble(properties: readonly Property[], file: string, version: Zxid): Ensemble {
  const servers = properties
    .filter(({ key }) => key.startsWith('server.'))
    .map((property) => parseServer(property, file))
    .sort((a, b) => a.id - b.id);
  rejectDuplicateIds(servers, file);
  const voters = new Set(votersOf(servers).map(({ id }) => id));
  if (servers.length > 0 && voters.size === 0) {
    throwInvalidConfig(file, 'has observers but no participant: write at least one server.N line without :observer');
  }
  const groups = parseGroups(properties, file, servers, voters);
  return { servers, groups, weights: parseWeights(properties, file, servers, groups.length > 0), version };
}

/** The servers that vote: ZooKeeper calls them participants. */
export function votersOf(servers: readonly ServerEntry[]): readonly ServerEntry[] {
  return servers.filter(({ role }) => role === 'participant');
}

/** `server.1` and `server.01` are different keys for the same server. */
function rejectDuplicateIds(servers: readonly ServerEntry[], file: string): void {
  const duplicate = servers.find(({ id }, index) => index > 0 && servers[index - 1]?.id === id);
  if (duplicate !== undefined) throwInvalidConfig(file, `names server ${duplicate.id} twice: remove one of the lines`);
}

/**
 * Says which address belongs to two servers; undefined if there is none. ZooKeeper rejects it in a reconfiguration, but starts with such a
 * zoo.cfg.
 */
export function findDuplicateAddress(servers: readonly ServerEntry[]): string | undefined {
  const owners = new Map<string, ServerId>();
  for (const { id, addresses } of servers) {
    for (const { host, quorumPort, electionPort } of addresses) {
      for (const port of [quorumPort, electionPort]) {
        const address = formatHostPort({ host, port });
        const owner = owners.get(address);
        if (owner !== undefined) {
          return `gives ${address} to both server.${owner} and server.${id}: change one of the ports`;
        }
        owners.set(address, id);
      }
    }
  }
  return undefined;
}

function parseGroups(
  properties: readonly Property[],
  file: string,
  servers: readonly ServerEntry[],
  voters: ReadonlySet<ServerId>,
): ServerId[][] {
  const groupOf = new Map<ServerId, string>();
  const groups: ServerId[][] = [];
  for (const property of properties) {
    const { key, value } = property;
    if (!key.startsWith('group.')) continue;
    const where = whereOf(property, file);
    const group: ServerId[] = [];
    for (const text of value.split(':').map((part) => part.trim())) {
      const id = Number(text);
      if (!servers.some((server) => server.id === id)) {
        throwInvalidConfig(where, `names '${text}', which has no server.N line: write server ids separated by ':'`);
      }
      const other = groupOf.get(id);
      if (other !== undefined) {
        throwInvalidConfig(where, `names server ${id}, which is already in ${other}: remove it from one of them`);
      }
      groupOf.set(id, key);
      if (voters.has(id)) group.push(id);
    }
    groups.push(group);
  }
  const ungrouped = groups.length === 0 ? undefined : [...voters].find((id) => !groupOf.has(id));
  if (ungrouped !== undefined) {
    throwInvalidConfig(file, `has groups, but server ${ungrouped} is in none: add it to a group.N line`);
  }
  return groups;
}

function parseWeights(
  properties: readonly Property[],
  file: string,
  servers: readonly ServerEntry[],
  hasGroups: boolean,
): Map<ServerId, number> {
  const weights = new Map<ServerId, number>();
  for (const property of properties) {
    const { key, value } = property;
    if (!key.startsWith('weight.')) continue;
    const where = whereOf(property, file);
    if (!hasGroups) throwInvalidConfig(where, 'is set without groups: add group.N lines, or remove it');
    const id = parseServerId(property, 'weight.', file);
    if (!servers.some((server) => server.id === id)) {
      throwInvalidConfig(where, `has no matching server.${id} line: add that line, or remove the weight`);
    }
    if (!/^\d{1,9}$/.test(value)) {
      throwInvalidConfig(where, `is '${value}': write a whole number, or 0 for a server that no quorum needs`);
    }
    weights.set(id, Number(value));
  }
  return weights;
}
