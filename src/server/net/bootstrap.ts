import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { BOOTSTRAPPED_VARIABLES } from '../../common/environment-variables.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';
import { hasRightToVote } from '../zab/right-to-vote.ts';
import {
  DIVERGENCE_FILE,
  INITIALIZE_FILE,
  MEMBER_FILE,
  VERSION_DIRECTORY,
} from '../../state/storage/formats/file-names.ts';
import * as bootstrapFiles from '../../state/storage/bootstrap-files.ts';
import { NodeDisk } from '../../state/storage/node/node-disk.ts';

// With db.autocreate=false, a server with an empty disk may only vote while the ensemble is bootstrapped. Later, an empty disk means
// that data was lost: a quorum of such servers would elect a leader without the acknowledged writes.

/** Whether this server may vote from its start. */
export function mayVoteAtStart({
  dataDir,
  mayVoteWithoutData,
}: Pick<ZooConfig, 'dataDir' | 'mayVoteWithoutData'>): boolean {
  return hasRightToVote({
    hasCurrentEpoch: existsSync(join(dataDir, VERSION_DIRECTORY, 'currentEpoch')),
    hasDiverged: existsSync(join(dataDir, DIVERGENCE_FILE)),
    mayVoteWithoutData,
    mayBootstrap: existsSync(join(dataDir, INITIALIZE_FILE)),
  });
}

/**
 * Writes the `initialize` file for `--initialize`, unless this server has or had data. If its directory was cleared, the member file
 * shows that it had data. If its whole disk was replaced, only the environment can tell.
 * @param isBootstrapped Whether the ensemble has been bootstrapped, so that every member had data.
 * @returns the warning to log if the permission is denied because data was lost
 * @throws CodedError ZK_STORAGE_FAILED
 */
export function permitBootstrap({ dataDir, dataLogDir }: ZooConfig, isBootstrapped: boolean): string | undefined {
  const memberFile = join(dataDir, MEMBER_FILE);
  const directories = [dataDir, dataLogDir].map((directory) => join(directory, VERSION_DIRECTORY));
  const isEmpty = directories.every((directory) => !existsSync(directory) || readdirSync(directory).length === 0);
  if (!isEmpty) return undefined;
  const consequence = 'its data was lost, and it cannot vote until it has synchronized with a leader';
  if (isBootstrapped) {
    return (
      `ignoring --initialize: this server is a member of a bootstrapped ensemble, so ${consequence}. ` +
      `To bootstrap a new ensemble anyway, unset ${BOOTSTRAPPED_VARIABLES.join(' and ')}`
    );
  }
  if (existsSync(memberFile)) {
    return (
      `ignoring --initialize: this server has been a member before, so ${consequence}. ` +
      `To bootstrap a new ensemble anyway, remove ${memberFile}`
    );
  }
  bootstrapFiles.permitBootstrap(new NodeDisk(dataDir));
  return undefined;
}

/**
 * Records that the ensemble exists, so that this server never bootstraps another one. Durable when this returns.
 * @throws CodedError ZK_STORAGE_FAILED
 */
export function recordBootstrapped({ dataDir, mayVoteWithoutData }: ZooConfig): void {
  // Opening the storage has synced what an earlier process left here. Another sync would block the member after every election.
  if (existsSync(join(dataDir, MEMBER_FILE)) && !existsSync(join(dataDir, INITIALIZE_FILE))) return;
  bootstrapFiles.recordBootstrapped(new NodeDisk(dataDir), !mayVoteWithoutData);
}
