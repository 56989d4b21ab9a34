import { INITIALIZE_FILE, MEMBER_FILE } from './formats/file-names.ts';
import type { Disk } from './types.ts';

/** Durably permits the server of this data directory to bootstrap an ensemble. */
export function permitBootstrap(disk: Disk): void {
  createEmptyFile(disk, INITIALIZE_FILE);
}

/**
 * Durably records that the ensemble exists, and withdraws the permission of {@link permitBootstrap}. The record comes first: if a crash
 * left neither file, a server that loses its data later could be permitted to bootstrap again.
 *
 * @param remembersMembership Whether to write {@link MEMBER_FILE}. Servers that may vote without data do not need it.
 */
export function recordBootstrapped(disk: Disk, remembersMembership: boolean): void {
  if (remembersMembership) createEmptyFile(disk, MEMBER_FILE);
  if (!disk.exists(INITIALIZE_FILE)) return;
  disk.remove(INITIALIZE_FILE);
  disk.syncDirectory();
}

/** Creates an empty file durably. Syncs an existing one too, because a killed process may have created it without a sync. */
export function createEmptyFile(disk: Disk, name: string): void {
  if (!disk.exists(name)) disk.open(name).close();
  disk.syncDirectory();
}
