import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { CodedError } from '../../../common/errors.ts';
import { checkSnapshot } from '../../../history/sources/directory-snapshots.ts';
import { runBlocking } from '../../../state/storage/disk-work.ts';
import { logFiles, snapshotFiles, VERSION_DIRECTORY } from '../../../state/storage/formats/file-names.ts';
import { NodeDisk } from '../../../state/storage/node/node-disk.ts';
import { purge } from '../../../state/storage/retention.ts';
import { invalidArgument, parseCount } from '../../command-line/arguments.ts';
import { examples } from '../../command-line/help.ts';
import { asLines, print, printWarning, type OutputArguments } from '../../command-line/output.ts';
import { jsonLine } from '../../command-line/znode-format.ts';
import { dataLogDirOption, localCommand } from './store-options.ts';

interface PurgeArguments extends OutputArguments {
  readonly dataLogDir?: string;
  readonly keep: string;
}

export function addPurgeCommand(program: Command): void {
  const description =
    'Delete all but the newest valid snapshots, and the logs that only older snapshots need, as zkCleanup.sh does. ' +
    'The server may be running.';
  localCommand(program, 'purge <dataDir>', 'delete old snapshots and logs', description)
    .option('-n, --keep <count>', 'how many snapshots to keep', '3')
    .addOption(dataLogDirOption())
    .addHelpText('after', examples('zabctl purge /data', 'zabctl purge /data --data-log-dir /datalog -n 10'))
    .action(async (dataDir: string, { dataLogDir = dataDir, keep, output }: PurgeArguments) => {
      const count = parseCount('--keep', keep);
      if (count === 0) throw invalidArgument('--keep 0 would delete all data; keep at least one snapshot');
      const directory = versionDirectory(dataDir);
      const disks = { snapshots: new NodeDisk(directory), logs: new NodeDisk(versionDirectory(dataLogDir)) };
      if (!isSame(dataDir, dataLogDir)) {
        if (logFiles(disks.snapshots.list()).length > 0)
          throw invalidArgument(`${dataDir} has a log of its own; check --data-log-dir`);
        if (snapshotFiles(disks.logs.list()).length > 0)
          throw invalidArgument(`${dataLogDir} has snapshots of its own, which may need its log; check --data-log-dir`);
      }
      if (logFiles(disks.logs.list()).length === 0) printWarning(`${dataLogDir} has no log; check --data-log-dir`);
      const oldestZxid = await findOldestKept(directory, count);
      // Counted only now, because the server may have added a snapshot.
      const retained = snapshotFiles(disks.snapshots.list()).filter(({ zxid }) => zxid >= oldestZxid).length;
      const deleted = oldestZxid < 0 ? [] : runBlocking(purge(disks, retained));
      const lines = deleted.length === 0 ? ['Nothing to delete'] : deleted.map((name) => `Deleted ${name}`);
      await print(output === 'json' ? jsonLine({ dataDir, deleted }) : asLines(lines));
    });
}

/** -1 if there are fewer valid snapshots. A full volume leaves incomplete ones of Apache ZooKeeper. */
async function findOldestKept(directory: string, count: number): Promise<number> {
  let valid = 0;
  for (const file of snapshotFiles(new NodeDisk(directory).list())) {
    try {
      await checkSnapshot(directory, file, undefined);
      if (++valid === count) return file.zxid;
    } catch (error) {
      if (!(error instanceof CodedError) || error.code !== 'ZK_SNAPSHOT_CORRUPT') throw error;
      printWarning(`${file.name} does not count: ${error.message}`);
    }
  }
  return -1;
}

function isSame(one: string, other: string): boolean {
  return realpathSync(one) === realpathSync(other);
}

function versionDirectory(parent: string): string {
  const path = join(parent, VERSION_DIRECTORY);
  if (existsSync(path)) return path;
  throw new CodedError('ZK_STORAGE_MISSING', `${path} does not exist; check dataDir and dataLogDir in zoo.cfg`);
}
