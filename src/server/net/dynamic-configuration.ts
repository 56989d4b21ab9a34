import { closeSync, fsyncSync, openSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import type { ServerId } from '../../common/types.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { Ensemble } from '../config/ensemble.ts';
import { findOwnServer, withEnsembleEntry } from '../config/own-server.ts';
import type { OwnServer } from '../config/own-server.ts';
import { readEnsemble } from '../config/reconfiguration.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';
import { dynamicConfigurationFiles, dynamicConfigurationName } from '../../state/storage/formats/file-names.ts';

// After a reconfiguration, each server saves the new configuration as `zoo.cfg.dynamic.<version>`, in ZooKeeper's format. ZooKeeper
// writes this file beside zoo.cfg, and changes zoo.cfg to refer to it. In a container zoo.cfg is read-only, so this server writes the
// file into dataDir.

/**
 * Replaces the ensemble of zoo.cfg by the saved one if that is newer, and finds this server in it.
 * @param id See {@link findOwnServer}.
 * @param file The name of the zoo.cfg, for error messages.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function applyDynamicConfiguration(
  configured: ZooConfig,
  id: ServerId | undefined,
  file: string,
): { readonly config: ZooConfig; readonly own: OwnServer } {
  const saved = configured.standalone ? undefined : readDynamicConfiguration(configured.dataDir);
  const ensemble = saved !== undefined && saved.version > configured.ensemble.version ? saved : configured.ensemble;
  const config = { ...configured, ensemble };
  // Usually both list this server. zoo.cfg may not if it was written before the server joined, and the saved ensemble may not if the
  // server was removed.
  const isInZooCfg = configured.ensemble.servers.some((server) => server.id === id);
  const isInEnsemble = ensemble.servers.some((server) => server.id === id);
  const written = findOwnServer(isInEnsemble && !isInZooCfg ? config : configured, id, file);
  const own = withEnsembleEntry(written, ensemble, config);
  // Without a client port, the server only uses its first listener in that place.
  const hasClientPort = (written.entry?.client ?? config.clientAddress) !== undefined;
  return { config: hasClientPort ? withMovedListener(config, written.client.port, own.client.port) : config, own };
}

/** A client port that a reconfiguration has moved keeps its TLS and its required logins, as it did before the restart. */
function withMovedListener(config: ZooConfig, from: number, to: number): ZooConfig {
  const { listeners } = config.clientPorts;
  const main = listeners.find(({ port }) => port === from);
  if (main === undefined || listeners.some(({ port }) => port === to)) return config;
  const moved = listeners.with(listeners.indexOf(main), { ...main, port: to });
  return { ...config, clientPorts: { ...config.clientPorts, listeners: moved } };
}

/**
 * Reads the newest saved configuration. Returns undefined if there is none.
 * @throws CodedError ZK_CONFIG_INVALID for an invalid file.
 */
export function readDynamicConfiguration(dataDir: string): Ensemble | undefined {
  const [newest] = dynamicConfigurationFiles(readdirSync(dataDir));
  if (newest === undefined) return undefined;
  const text = readFileSync(join(dataDir, newest.name), 'utf8');
  return readEnsemble(`${text}\nversion=${newest.zxid.toString(16)}`);
}

/**
 * Saves a configuration and deletes older ones. Durable when this returns.
 * @throws CodedError ZK_STORAGE_FAILED
 */
export function writeDynamicConfiguration(dataDir: string, text: string, version: Zxid): void {
  const file = join(dataDir, dynamicConfigurationName(version));
  try {
    const lines = text.split('\n').filter((line) => !line.startsWith('version='));
    const temporary = `${file}.tmp`;
    withFile(temporary, 'w', (descriptor) => {
      // writeFileSync fails if only a part of the text fits on the disk. A truncated file would be a valid, smaller ensemble.
      writeFileSync(descriptor, `${lines.join('\n')}\n`);
      fsyncSync(descriptor);
    });
    renameSync(temporary, file);
    withFile(dataDir, 'r', (descriptor) => fsyncSync(descriptor));
    for (const { name, zxid } of dynamicConfigurationFiles(readdirSync(dataDir))) {
      if (zxid < version) rmSync(join(dataDir, name), { force: true });
    }
  } catch (error) {
    throw new CodedError(
      'ZK_STORAGE_FAILED',
      `cannot write ${file} (${String(error)}): free disk space, or make the directory writable for this user`,
      { cause: error },
    );
  }
}

function withFile(path: string, flags: string, use: (descriptor: number) => void): void {
  const descriptor = openSync(path, flags);
  try {
    use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
