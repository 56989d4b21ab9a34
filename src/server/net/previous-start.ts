import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import type { Logger } from '../../common/types.ts';
import { createEmptyFile } from '../../state/storage/bootstrap-files.ts';
import {
  IN_ENSEMBLE_FILE,
  LEFT_ENSEMBLE_FILE,
  LOG_ELSEWHERE_FILE,
  logFiles,
  VERSION_DIRECTORY,
} from '../../state/storage/formats/file-names.ts';
import { NodeDisk } from '../../state/storage/node/node-disk.ts';
import { resolveDirectories } from '../../state/storage/node/replacement.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';

// An edit of zoo.cfg can lose acknowledged writes without an error, so the server records how its data was served.

type Settings = Pick<ZooConfig, 'dataDir' | 'dataLogDir' | 'standalone'>;

/**
 * Compares zoo.cfg with what {@link recordStart} has recorded.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function checkPreviousStart(config: Settings, logger: Logger): void {
  const { dataDir, dataLogDir } = resolveDirectories(config.dataDir, config.dataLogDir);
  const directory = join(dataDir, VERSION_DIRECTORY);
  if (!existsSync(join(directory, 'currentEpoch'))) return;
  const names = readdirSync(directory);
  if (!config.standalone && names.includes(LEFT_ENSEMBLE_FILE)) {
    throw new CodedError(
      'ZK_CONFIG_INVALID',
      `the data in ${dataDir} has been served standalone since it was in an ensemble, and could replace newer data of the other members. ` +
        `Move ${VERSION_DIRECTORY} out of dataDir and dataLogDir, and the member synchronizes from the leader. ` +
        `If all other members are to begin empty and take this data, remove ${join(directory, LEFT_ENSEMBLE_FILE)} instead`,
    );
  }
  if (!names.includes(LOG_ELSEWHERE_FILE)) return;
  const logDirectory = join(dataLogDir, VERSION_DIRECTORY);
  if (hasLog(dataLogDir)) return;
  const marker = join(directory, LOG_ELSEWHERE_FILE);
  const previous = readMarker(marker);
  const isChanged = previous !== '' && previous !== resolve(dataLogDir);
  // The log is empty after a synchronization by snapshot, and may have been moved so.
  if (dataLogDir === dataDir || (isChanged && (!existsSync(logDirectory) || hasLog(previous)))) {
    throw new CodedError(
      'ZK_CONFIG_INVALID',
      `the log of ${dataDir} was in ${previous || 'another directory'}. Set dataLogDir again, or move the log files to ${logDirectory}. ` +
        `To start with the snapshots alone and lose newer transactions, remove ${marker}`,
    );
  }
  // No error: containers without a volume for the log start like this, as with Apache ZooKeeper. `db.autocreate=false` rejects it.
  if (!existsSync(logDirectory))
    logger.warn('the log is missing, and so are all transactions after the last snapshot', { dataLogDir });
}

function hasLog(parent: string): boolean {
  try {
    return logFiles(readdirSync(join(parent, VERSION_DIRECTORY))).length > 0;
  } catch {
    return false;
  }
}

/** Empty if the previous dataLogDir is unknown, also if a crash has cut its line off. */
function readMarker(path: string): string {
  try {
    return /^(.+)\n$/.exec(readFileSync(path, 'utf8'))?.[1] ?? '';
  } catch {
    return '';
  }
}

/** Call it whenever the server begins to serve. It writes only what has changed, and a full disk does not keep the server from serving. */
export function recordStart(config: Settings, logger: Logger): void {
  const { dataDir, dataLogDir } = resolveDirectories(config.dataDir, config.dataLogDir);
  const directory = join(dataDir, VERSION_DIRECTORY);
  const has = (name: string): boolean => existsSync(join(directory, name));
  const hasLeft = config.standalone && has(IN_ENSEMBLE_FILE);
  if (hasLeft) logger.warn('this data was in an ensemble, and cannot return to it after being served standalone');
  const wanted = {
    [IN_ENSEMBLE_FILE]: !config.standalone,
    [LEFT_ENSEMBLE_FILE]: hasLeft,
    [LOG_ELSEWHERE_FILE]: dataLogDir !== dataDir,
  };
  try {
    for (const [name, isWanted] of Object.entries(wanted))
      if (isWanted && !has(name)) createEmptyFile(new NodeDisk(directory), name);
    const marker = join(directory, LOG_ELSEWHERE_FILE);
    if (dataLogDir === dataDir) rmSync(marker, { force: true });
    else if (readMarker(marker) !== resolve(dataLogDir)) writeFileSync(marker, `${resolve(dataLogDir)}\n`);
  } catch (error) {
    logger.warn('cannot record the settings of this start', { directory, reason: String(error) });
  }
}
