import { accessSync, constants, existsSync, readdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';
import { readServerId } from '../net/data-directory.ts';
import { VERSION_DIRECTORY } from '../../state/storage/formats/file-names.ts';
import type { ImageConfiguration } from './configuration.ts';

/**
 * The official image starts as root and takes over its volumes. This one never runs as root, so it can only say what to do.
 * @throws CodedError ZK_STORAGE_FAILED
 */
export function rejectForeignVolumes({ dataDir, dataLogDir }: ZooConfig): void {
  for (const directory of [dataDir, dataLogDir]) {
    const data = join(directory, VERSION_DIRECTORY);
    let nearest = directory;
    while (!existsSync(nearest)) nearest = dirname(nearest);
    rejectForeign(nearest, directory);
    if (!existsSync(data)) continue;
    rejectForeign(data, directory);
    for (const name of readdirSync(data)) rejectForeign(join(data, name), directory);
  }
}

function rejectForeign(path: string, directory: string): void {
  try {
    accessSync(path, constants.R_OK | constants.W_OK);
  } catch (error) {
    const { uid, gid } = statSync(path);
    if (uid === process.getuid?.()) return;
    const own = `${process.getuid?.()}:${process.getgid?.()}`;
    const asOwner =
      uid === 0 ? '' : `run the container with --user ${uid}:${gid} (user: in a compose file, runAsUser in a pod), or `;
    throw new CodedError(
      'ZK_STORAGE_FAILED',
      `${path} belongs to user ${uid}, and this server runs as ${own}: ${asOwner}run chown -R ${own} on the volume of ${directory}`,
      { cause: error },
    );
  }
}

/** Exists from the first start of a new ensemble until `/` has its ACL. */
export function rootAclMarker({ dataDir }: ZooConfig): string {
  return join(dataDir, 'root-acl.pending');
}

/**
 * Writes `myid` unless it exists, as both images do.
 * @returns A warning if the file contradicts the variable.
 */
export function initializeVolume({ config, myId, rootUsers }: ImageConfiguration): string | undefined {
  const file = join(config.dataDir, 'myid');
  const stored = readServerId(config.dataDir, false);
  if (stored !== undefined) {
    return myId === undefined || myId === stored
      ? undefined
      : `the id ${myId} of the environment has no effect: ${file} says ${stored}`;
  }
  const id = myId ?? 1;
  const isNew = !existsSync(join(config.dataDir, VERSION_DIRECTORY));
  if (isNew && (id === 1 || config.standalone) && rootUsers.size > 0) writeFileSync(rootAclMarker(config), '');
  writeFileSync(`${file}.tmp`, `${id}\n`, { flush: true });
  renameSync(`${file}.tmp`, file);
  return undefined;
}
