import type { Command } from 'commander';
import { BOOTSTRAPPED_VARIABLE, isMarkedBootstrapped } from '../../common/environment-variables.ts';
import { parseSha256, parseWaitMs } from '../command-line/arguments.ts';
import { backupFields, fileFields, inspectFields, render, restoreFields } from './backup-report.ts';
import { takeBackup } from '../../backup/backup.ts';
import { readGlobalOptions } from '../command-line/global-options.ts';
import { examples } from '../command-line/help.ts';
import { print, printProgress } from '../command-line/output.ts';
import { restore } from '../../backup/restore.ts';
import { abortOnSignal } from './signals.ts';
import { inspectSnapshot } from '../../backup/snapshot-file.ts';
import { openStore } from '../../backup/stores/open-store.ts';
import {
  resultFileOption,
  s3Options,
  storeCommand,
  writeResultFile,
  type OutputArguments,
  type ResultFileArguments,
  type S3Arguments,
} from './store-options.ts';

type InspectArguments = OutputArguments & S3Arguments & ResultFileArguments;

interface BackupArguments extends InspectArguments {
  readonly resume?: boolean;
  readonly wait: string;
}

interface RestoreArguments extends OutputArguments, S3Arguments {
  readonly dataLogDir?: string;
  readonly ifEmpty?: boolean;
  readonly sha256?: string;
}

/** Adds the commands that take, verify, delete and restore backups. */
export function addBackupCommands(program: Command): void {
  addBackupCommand(program);
  addInspectCommand(program);
  addRemoveCommand(program);
  addRestoreCommand(program);
}

function addBackupCommand(program: Command): void {
  const summary = 'take a backup';
  const description =
    'Take a backup: stream a snapshot from a member, store and verify it. An existing backup is never replaced.';
  storeCommand(program, 'backup <location>', summary, description)
    .configureHelp({ showGlobalOptions: true })
    .option('--resume', 'accept a complete backup of an earlier attempt, and remove what a killed attempt left')
    .option(
      '--wait <seconds>',
      'how long to wait for the rate limit: by default, a member returns one snapshot in five minutes',
      '0',
    )
    .addOption(resultFileOption())
    .addHelpText(
      'after',
      `
The backup is compressed if the location ends in .gz.
--server needs the admin port of the members, which is 8080 by default.
--auth needs the super user. For Apache ZooKeeper, all permissions on / are enough.
${examples(
  'export ZABCTL_AUTH=digest:super:password',
  'zabctl backup --server zoo1:8080,zoo2:8080,zoo3:8080 today.gz',
  'zabctl backup --server zoo1:8080 --s3-endpoint https://minio:9000 --s3-path-style s3://backups/today.gz',
)}`,
    )
    .action(async (location: string, options: BackupArguments) => {
      const { server: servers = '127.0.0.1:8080', auth, tls, timeoutMs: idleTimeoutMs } = readGlobalOptions(program);
      const { resume = false } = options;
      const waitTimeoutMs = parseWaitMs(options.wait);
      await abortOnSignal(async (signal) => {
        const store = await openStore(location, s3Options(options), signal);
        const backupOptions = { servers, auth, tls, idleTimeoutMs, resume, waitTimeoutMs, onWait: printWait, signal };
        const fields = backupFields(store.location, await takeBackup(store, backupOptions));
        await store.writeMetadata(fields);
        writeResultFile(options, fields);
        await print(render(fields, options.output));
      });
    });
}

function addInspectCommand(program: Command): void {
  const summary = 'verify a backup and print its contents';
  const description =
    'Verify a snapshot of zabkeeper or Apache ZooKeeper, and print its zxid, checksum, size and largest subtrees.';
  storeCommand(program, 'inspect <location>', summary, description)
    .addOption(resultFileOption())
    .addHelpText('after', examples('zabctl inspect today.gz', 'zabctl inspect /data/version-2/snapshot.100000a3f'))
    .action(async (location: string, options: InspectArguments) => {
      const store = await openStore(location, s3Options(options));
      const inspected = await inspectSnapshot(store.read(), store.location);
      writeResultFile(options, fileFields(store.location, inspected));
      await print(render(inspectFields(store.location, inspected), options.output));
    });
}

function addRemoveCommand(program: Command): void {
  const description = 'Delete a backup, and its incomplete files or uploads. Succeeds if there is none.';
  storeCommand(program, 'remove-backup <location>', 'delete a backup', description)
    .addHelpText('after', examples('zabctl remove-backup s3://backups/monday.gz'))
    .action(async (location: string, options: OutputArguments & S3Arguments) => {
      const store = await openStore(location, s3Options(options));
      await store.remove();
      await print(render({ removed: store.location }, options.output));
    });
}

function addRestoreCommand(program: Command): void {
  const summary = 'prepare a data directory from a backup';
  const description =
    'Prepare an empty data directory from a backup. Run it for every member of a new ensemble, and start the members afterwards.';
  storeCommand(program, 'restore <location> <dataDir>', summary, description)
    .option('--data-log-dir <directory>', 'dataLogDir of zoo.cfg, if it is set')
    .option(
      '--if-empty',
      `do nothing, and succeed, if this member has or had data, or if ${BOOTSTRAPPED_VARIABLE}=true`,
    )
    .option('--sha256 <checksum>', 'fail if the stored file has another checksum')
    .addHelpText(
      'after',
      `
A restore never overwrites data. It leaves out sessions and ephemeral znodes.
${examples(
  'zabctl restore today.gz /data         # on every member',
  'zabctl restore s3://backups/today.gz /data --data-log-dir /datalog',
)}`,
    )
    .action(async (location: string, dataDir: string, options: RestoreArguments) => {
      const { dataLogDir, ifEmpty } = options;
      if (ifEmpty === true && isMarkedBootstrapped(process.env)) {
        process.stderr.write(NOTHING_RESTORED);
        return;
      }
      const sha256 = options.sha256 === undefined ? undefined : parseSha256(options.sha256);
      const restored = await abortOnSignal(async (signal) => {
        const store = await openStore(location, s3Options(options), signal);
        return await restore(store, dataDir, { dataLogDir, onlyIfEmpty: ifEmpty, sha256, signal });
      });
      if (restored !== undefined) await print(render(restoreFields(dataDir, restored), options.output));
    });
}

/** A member that lost its disk must not start from the backup: the other members have newer data. */
const NOTHING_RESTORED = `nothing restored: the ensemble is already bootstrapped (${BOOTSTRAPPED_VARIABLE}=true), and this member synchronizes from the leader\n`;

function printWait(waitMs: number, reason: string): void {
  printProgress(`waiting ${Math.ceil(waitMs / 1000)} s: ${reason}`);
}
