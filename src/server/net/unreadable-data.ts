import { existsSync, lstatSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { INITIALIZE_FILE, VERSION_DIRECTORY } from '../../state/storage/formats/file-names.ts';
import { fsyncPath } from '../../state/storage/node/durable-files.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';

/** A server that would vote with an empty disk could lose acknowledged writes. */
export function mayRebuild({ mayVoteWithoutData, standalone }: ZooConfig): boolean {
  return !mayVoteWithoutData && !standalone;
}

/**
 * Renames the snapshots and logs of a member that cannot read them, so that it synchronizes from the leader. Its id and its
 * configuration stay, because Apache ZooKeeper may run in this directory again.
 *
 * @returns the new directories.
 */
export function setUnreadableDataAside({ dataDir, dataLogDir }: ZooConfig): string[] {
  rmSync(join(dataDir, INITIALIZE_FILE), { force: true });
  const name = `unreadable.${Date.now()}`;
  // dataDir is first: once its epoch files are gone, the member does not vote, whatever a crash leaves of the rest.
  return [dataDir, dataLogDir].flatMap((directory) => {
    if (!existsSync(join(directory, VERSION_DIRECTORY))) return [];
    renameSync(join(directory, VERSION_DIRECTORY), join(directory, name));
    fsyncPath(directory);
    return [join(directory, name)];
  });
}

/** A `version-2` that is a link or on another device. Renaming a link would put the new files on another volume, and a mount point cannot be renamed. */
export function findImmovable({ dataDir, dataLogDir }: ZooConfig): string | undefined {
  return [dataDir, dataLogDir]
    .map((directory) => join(directory, VERSION_DIRECTORY))
    .find((path) => {
      const entry = lstatSync(path, { throwIfNoEntry: false });
      return entry !== undefined && (entry.isSymbolicLink() || entry.dev !== statSync(dirname(path)).dev);
    });
}
