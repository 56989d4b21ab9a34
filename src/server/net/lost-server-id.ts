import { readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import type { ServerId } from '../../common/types.ts';
import { fsyncPath } from '../../state/storage/node/durable-files.ts';
import { throwInvalidConfig } from '../config/invalid-config.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';

const ID_FILE = 'myid';

/**
 * Gives a member whose volume was replaced its id again: writes `myid` with the id of the `server.N` line that names this host. Apache
 * ZooKeeper needs the file too, if it returns to this volume.
 *
 * @param volumes The mount paths of all volumes of the member. A `myid` elsewhere on them means that `dataDir` is wrong and no data was
 *   lost. The member must not start then, because the files in the right directory would become outdated.
 * @returns undefined if no single line names this host, or if the member would vote with an empty disk.
 * @throws CodedError ZK_CONFIG_INVALID if `dataDir` is wrong, ZK_STORAGE_FAILED if a volume cannot be read or written.
 */
export function restoreServerId(config: ZooConfig, volumes: readonly string[], hostName: string): ServerId | undefined {
  const { dataDir, ensemble, mayVoteWithoutData, standalone } = config;
  const [own, ...others] = ensemble.servers.filter(({ addresses }) =>
    addresses.some(({ host }) => `${host}.`.startsWith(`${hostName}.`)),
  );
  if (mayVoteWithoutData || standalone || own === undefined || others.length > 0) return undefined;
  const file = join(dataDir, ID_FILE);
  const elsewhere = onVolumes(file, () => volumes.flatMap(findIdFiles)).find((found) => found !== file);
  if (elsewhere !== undefined) throwInvalidConfig(file, `is missing, but ${elsewhere} exists: correct dataDir`);
  onVolumes(file, () => {
    writeFileSync(`${file}.tmp`, `${own.id}\n`, { flush: true });
    renameSync(`${file}.tmp`, file);
    fsyncPath(dataDir);
  });
  return own.id;
}

function findIdFiles(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.name === ID_FILE) return [path];
    // Only root can read lost+found.
    return entry.isDirectory() && entry.name !== 'lost+found' ? findIdFiles(path) : [];
  });
}

function onVolumes<Result>(file: string, access: () => Result): Result {
  try {
    return access();
  } catch (error) {
    throw new CodedError(
      'ZK_STORAGE_FAILED',
      `cannot restore the missing file ${file} (${String(error)}): make the volumes readable and writable for this user`,
      { cause: error },
    );
  }
}
