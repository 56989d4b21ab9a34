import { findDuplicateAddress, isEnsembleKey, parseEnsemble, votersOf } from './ensemble.ts';
import type { Ensemble } from './ensemble.ts';
import { throwInvalidConfig } from './invalid-config.ts';
import { parseProperties, whereOf, withoutDuplicates } from './properties.ts';
import type { Property } from './properties.ts';
import { EMPTY_HOST_PROBLEM, rejectSecureAddresses } from './servers.ts';
import type { Settings } from './settings.ts';
import { USED_KEYS } from './used-keys.ts';

/** The largest server id that can be combined with extendedTypesEnabled. */
const EXTENDED_SERVER_ID_MAX = 254;

/** The ensemble of a zoo.cfg. */
export interface EnsembleSettings {
  readonly ensemble: Ensemble;
  /** True for a server that is not part of an ensemble. */
  readonly standalone: boolean;
}

/**
 * Reads the ensemble from zoo.cfg or from its dynamic configuration file, and checks the keys that depend on it.
 * @param readFile Reads the file that `dynamicConfigFile` names.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readEnsembleSettings(
  properties: readonly Property[],
  file: string,
  settings: Settings,
  readFile: (file: string) => string,
): EnsembleSettings {
  const ensemble = loadEnsemble(properties, file, settings, readFile);
  const duplicate = findDuplicateAddress(ensemble.servers);
  if (duplicate !== undefined) settings.warnings.push(`${file} ${duplicate}`);
  const voters = votersOf(ensemble.servers).length;
  const standalone = isStandalone(ensemble, voters, settings);
  checkServers(ensemble, file, settings);
  if (!standalone) checkQuorumSettings(voters, file, settings);
  return { ensemble, standalone };
}

function loadEnsemble(
  properties: readonly Property[],
  file: string,
  settings: Settings,
  readFile: (file: string) => string,
): Ensemble {
  const dynamicFile = settings.text('dynamicConfigFile');
  if (dynamicFile === undefined) return parseEnsemble(properties, file, 0);
  const misplaced = properties.find(({ key }) => isEnsembleKey(key));
  if (misplaced !== undefined) {
    throwInvalidConfig(
      whereOf(misplaced, file),
      `cannot be combined with dynamicConfigFile: move it to ${dynamicFile}`,
    );
  }
  const dynamic = withoutDuplicates(
    parseProperties(readFile(dynamicFile), dynamicFile, settings.warnings),
    dynamicFile,
    settings.warnings,
  );
  const unexpected = dynamic.find(({ key }) => !isEnsembleKey(key));
  if (unexpected !== undefined) {
    throwInvalidConfig(
      whereOf(unexpected, dynamicFile),
      `does not belong in a dynamic configuration file: move it to ${file}, or remove it`,
    );
  }
  return parseEnsemble(dynamic, dynamicFile, versionFromName(dynamicFile));
}

/** `zoo.cfg.dynamic.100000000` has version 0x100000000. A name without a hexadecimal suffix has version 0. */
function versionFromName(file: string): number {
  const version = /\.([0-9a-fA-F]{1,13})$/.exec(file)?.[1];
  return version === undefined ? 0 : Number.parseInt(version, 16);
}

function isStandalone(ensemble: Ensemble, voters: number, settings: Settings): boolean {
  const enabled = settings.boolean('standaloneEnabled');
  const where = settings.where('standaloneEnabled');
  if (voters === 0 && !enabled) {
    throwInvalidConfig(where, 'is false, but there is no server.N line: write one for each server');
  }
  if (voters === 1 && enabled && ensemble.servers.length > 1) {
    throwInvalidConfig(
      where,
      'makes the only participant a standalone server, which cannot have observers: write standaloneEnabled=false',
    );
  }
  return enabled && voters <= 1;
}

function checkServers({ servers }: Ensemble, file: string, settings: Settings): void {
  rejectSecureAddresses(servers, settings.text('dynamicConfigFile') ?? file);
  for (const { id, client } of servers) {
    if (client?.host === '')
      settings.warnings.push(`${file}: the client address of server.${id} ${EMPTY_HOST_PROBLEM}`);
  }
  const multiple = servers.find(({ addresses }) => addresses.length > 1);
  if (multiple !== undefined && !settings.boolean('multiAddress.enabled')) {
    throwInvalidConfig(
      `${file}: server.${multiple.id}`,
      "has several addresses: write multiAddress.enabled=true, or remove the '|'",
    );
  }
  // The server id is the first byte of a session id, and ZooKeeper marks the owner of a TTL znode with 0xff there.
  if (settings.boolean('extendedTypesEnabled') && servers.some(({ id }) => id > EXTENDED_SERVER_ID_MAX)) {
    throwInvalidConfig(
      settings.where('extendedTypesEnabled'),
      `cannot be combined with server.255: give that server an id up to ${EXTENDED_SERVER_ID_MAX}, or remove extendedTypesEnabled`,
    );
  }
}

function checkQuorumSettings(voters: number, file: string, settings: Settings): void {
  for (const key of ['initLimit', 'syncLimit'] as const) {
    if (!settings.has(key) || settings.isZero(key)) {
      throwInvalidConfig(settings.where(key), `is missing or 0: write ${key}=${USED_KEYS[key].default}`);
    }
  }
  if (voters === 2) {
    settings.warnings.push(`${file}: an ensemble of two participants stops when one fails; use at least three`);
  } else if (voters > 2 && voters % 2 === 0) {
    settings.warnings.push(`${file}: ${voters} participants survive no more failures than ${voters - 1}`);
  }
}
