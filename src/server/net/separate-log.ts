import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';
import { SEPARATE_LOG_FILE, VERSION_DIRECTORY } from '../../state/storage/formats/file-names.ts';
import { moveLog } from '../../state/storage/log-move.ts';
import { lockDirectory } from '../../state/storage/node/instance-lock.ts';
import { NodeDisk } from '../../state/storage/node/node-disk.ts';

/**
 * Moves the log to dataLogDir for `--move-log`. Also rejects a start without dataLogDir after such a move: the server would vote with its
 * snapshots alone.
 *
 * @throws CodedError ZK_CONFIG_INVALID, ZK_DATA_IN_USE, and the errors of {@link moveLog}
 */
export async function prepareSeparateLog(
  { dataDir, dataLogDir }: Pick<ZooConfig, 'dataDir' | 'dataLogDir'>,
  mayMove: boolean,
): Promise<void> {
  if (!existsSync(dataDir)) return;
  const marker = join(dataDir, SEPARATE_LOG_FILE);
  const isMoved = existsSync(marker);
  if (existsSync(dataLogDir) && realpathSync(dataLogDir) === realpathSync(dataDir)) {
    if (!isMoved) return;
    throw new CodedError(
      'ZK_CONFIG_INVALID',
      `the log was moved out of ${dataDir}. Set dataLogDir (spec.storage.transactionLog) again, or move the log back and remove ${marker}`,
    );
  }
  const logDirectory = join(dataLogDir, VERSION_DIRECTORY);
  // Creating the directory again would hide that the volume with the log was lost.
  if (!mayMove || (isMoved && !existsSync(logDirectory))) return;
  const lock = await lockDirectory(realpathSync(dataDir));
  try {
    moveLog(new NodeDisk(dataDir), {
      snapshots: NodeDisk.create(join(dataDir, VERSION_DIRECTORY)),
      logs: NodeDisk.create(logDirectory),
    });
  } finally {
    lock.release();
  }
}
