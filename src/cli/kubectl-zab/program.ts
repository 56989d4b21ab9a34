import { Command, Option } from 'commander';
import { parseCount, parseTimeoutMs } from '../command-line/arguments.ts';
import { fixedPoint } from '../command-line/points.ts';
import { consoleCommand } from '../command-line/console-options.ts';
import { formatUsageError } from '../command-line/format-error.ts';
import { authOption } from '../command-line/global-options.ts';
import { examples } from '../command-line/help.ts';
import { print, printUnchanged } from '../command-line/output.ts';
import { VERSION } from '../../common/version.ts';
import { findCluster, findMember } from './clusters.ts';
import { admin } from './commands/admin.ts';
import { backup } from './commands/backup.ts';
import { connect } from './commands/connect.ts';
import { fence, findFence, unfence } from './commands/fence.ts';
import { DEFAULT_TAIL, logs } from './commands/logs.ts';
import { promote } from './commands/promote.ts';
import { recover } from './commands/recover.ts';
import { replace } from './commands/replace.ts';
import { report } from './commands/report.ts';
import { restart } from './commands/restart.ts';
import { restore } from './commands/restore.ts';
import { status } from './commands/status.ts';
import { COMPLETION_SCRIPT } from './completion.ts';
import { OUTPUT_FORMATS, render, type OutputFormat, type Result } from './format.ts';
import { addRecordCommands } from './incident-program.ts';
import { Kubectl, type KubectlOptions } from './kubectl.ts';
import { addLookBackCommands } from './look-back-program.ts';

const NOTES = `
You can leave out the name of the cluster if its namespace has only one cluster. Name a member by its pod.
`;

/** All commands of `kubectl zab` with their help. Has no effect until it is given arguments to parse. */
export function createPlugin(): Command {
  const program = new Command('kubectl zab')
    .description('Inspect and operate the ensembles that the zabkeeper operator runs.')
    .configureHelp({ showGlobalOptions: true, subcommandTerm: (command) => command.name() })
    .configureOutput({ outputError: (message, write) => write(formatUsageError(message)) })
    .option('-n, --namespace <name>', 'the namespace (default: that of the context)')
    .option('--context <name>', 'the context of the kubeconfig')
    .option('--kubeconfig <file>', 'the kubeconfig')
    .version(VERSION, '--version', 'print the version of the plugin')
    .addHelpText('after', NOTES + examples('kubectl zab status', 'kubectl zab -n kafka promote example-1'));
  addInspectionCommands(program.commandsGroup('Inspect:'));
  addRecordCommands(program);
  addLookBackCommands(program.commandsGroup('Look back:'));
  addOperationCommands(program.commandsGroup('Operate:'));
  program
    .commandsGroup('Shell:')
    .command('completion')
    .summary('print the completion program')
    .description(
      'Print the program with which kubectl completes the arguments of this plugin, in every shell. Save it as kubectl_complete-zab in a directory of PATH.',
    )
    .addHelpText(
      'after',
      examples(
        'kubectl zab completion > ~/.local/bin/kubectl_complete-zab',
        'chmod +x ~/.local/bin/kubectl_complete-zab',
      ),
    )
    .action(() => print(COMPLETION_SCRIPT));
  return program;
}

function addInspectionCommands(program: Command): void {
  program
    .command('status [cluster]')
    .summary('show members, conditions and Events')
    .description(
      'Show the members with their roles, lag, memory, data size and disks, the conditions, and the last Events.',
    )
    .addOption(outputOption())
    .action(action(findCluster, status));

  consoleCommand(program, 'console [cluster]')
    .addHelpText('after', examples('kubectl zab console', 'kubectl zab -n kafka console --port 8181 --no-open'))
    .action(
      action(findCluster, async (target, options) =>
        (await import('./console/deployment.ts')).runConsole(target, options),
      ),
    );

  program
    .command('logs [cluster]')
    .summary('print the logs of all members')
    .description('Print the logs of all members, merged by time.')
    .option('-f, --follow', 'keep printing new lines, also after a member has restarted')
    .addOption(new Option('-p, --previous', 'print the logs of containers that have crashed').conflicts('follow'))
    .option(
      '--since <duration|time>',
      'print only lines that are newer than this duration or time, such as 10m, 2h, or a time with its zone',
    )
    .option(
      '--tail <lines>',
      `how many lines to print of each member (default: ${DEFAULT_TAIL}; all with --since)`,
      (text) => parseCount('--tail', text),
    )
    .addOption(outputOption())
    .addHelpText(
      'after',
      examples('kubectl zab logs -f', `kubectl zab logs --since 1h -o json | jq 'select(.level == "warn")'`),
    )
    .action(action(findCluster, logs));

  program
    .command('connect [cluster]')
    .summary('open a shell on the znodes')
    .description(
      'Open the shell of zabctl through a port-forward. If stdin is not a terminal, its lines are run until one fails.',
    )
    .option('--member <name>', 'the member to connect to (default: a ready one)')
    .addOption(authOption())
    .option('--super-user', 'log in as the super user, to whom no ACL applies')
    .addOption(timeoutOption(10))
    .addHelpText('after', examples('kubectl zab connect', "echo 'tree /brokers' | kubectl zab connect"))
    .action(action(findCluster, connect));

  program
    .command('admin <member> <command>')
    .summary('run an admin command on a member')
    .description("Run one of ZooKeeper's admin commands on a member, as the super user, and print the answer.")
    .addOption(outputOption())
    .addHelpText('after', examples('kubectl zab admin example-0 connections'))
    .action((member: string, name: string, options: unknown, command: Command) =>
      action(findMember, (target) => admin(target, name))(member, options, command),
    );

  program
    .command('report [cluster]')
    .summary('write an archive for a support request')
    .description(
      'Write an archive with the manifests, Events and logs of a cluster and the logs of the operator. The archive contains no Secrets and no data of znodes.',
    )
    .option('--file <file>', 'the archive, which must not exist (default: CLUSTER-report-TIME.tar.gz)')
    .addOption(outputOption())
    .action(action(findCluster, report));
}

function addOperationCommands(program: Command): void {
  const operation = (usage: string, timeoutSeconds: number): Command =>
    program.command(usage).addOption(timeoutOption(timeoutSeconds)).addOption(outputOption());

  operation('restart [cluster]', 1800)
    .summary('restart all members, one at a time')
    .description('Make the operator restart all members, one at a time and the leader last.')
    .option('--no-wait', 'return when the restart is requested')
    .action(action(findCluster, restart));

  operation('promote <member>', 60)
    .summary('make a follower the leader')
    .description(
      'Transfer the leadership to a synchronized follower. Clients keep their sessions, and usually their connections.',
    )
    .action(action(findMember, promote));

  operation('fence <member>', 60)
    .summary('take the clients away from a member')
    .description(
      'Take a member out of the client Service, and move its clients and its leadership to other members. The member keeps running and voting.',
    )
    .action(action(findMember, fence));

  operation('unfence <member>', 60)
    .summary('undo fence')
    .description('Return a fenced member to the client Service.')
    .action(action(findFence, unfence));

  operation('replace <member>', 1800)
    .summary('replace a member and its volume')
    .description(
      'Make the operator put a stand-in in the place of a member. Once all voters are in sync, the volume of the member is deleted, and the member returns with a new one.',
    )
    .option('--no-wait', 'return when the replacement is requested')
    .option('--cancel', 'withdraw the request; this does not bring back a volume that is already deleted')
    .action(action(findMember, replace));

  operation('backup [cluster]', 3600)
    .summary('take a backup now')
    .description(
      "Create a CoordinationBackup and wait until it is complete. The default destination is that of the cluster's schedule, or else of its last complete backup, or else of its archive.",
    )
    .option('--name <name>', 'the name of the backup (default: CLUSTER-manual-SUFFIX)')
    .option('--schedule <name>', 'use the destination of this CoordinationBackupSchedule')
    .addOption(new Option('--volume <claim>', 'store the backup on this PersistentVolumeClaim').conflicts('schedule'))
    .option('--no-wait', 'return when the backup is requested')
    .addHelpText('after', examples('kubectl zab backup', 'kubectl zab backup --volume backups --name before-upgrade'))
    .action(action(findCluster, backup));

  operation('restore [cluster]', 3600)
    .summary('replace the data by a backup or a point in time')
    .description(
      'Replace all data of a cluster, which keeps its name, Services and CA. The source is checked first. Then all members stop, and all sessions expire.',
    )
    .option(
      '--to <point>',
      'the point of the archive to restore: a time with its zone, a relative time such as -10m, a zxid, or latest',
      fixedPoint,
    )
    .option('--timeline <id>', 'the timeline of the archive (default: the one that was archived last)')
    .addOption(new Option('--backup <name>', 'a complete CoordinationBackup').conflicts(['to', 'timeline']))
    .option(
      '--min-epoch <number>',
      'the lowest first epoch of the new timeline, if the source does not know of an earlier restore',
      (text) => parseCount('--min-epoch', text),
    )
    .option('-y, --yes', 'do not ask for confirmation')
    .option('--no-wait', 'return when the restore is requested')
    .addHelpText(
      'after',
      examples('kubectl zab restore --to 2026-05-04T14:02:00Z', 'kubectl zab restore --backup example-1'),
    )
    .action(action(findCluster, restore));

  operation('recover [cluster]', 3600)
    .summary('continue after a quorum is lost for good')
    .description(
      'Show what each volume and the archive have, and what may be lost. With --survivor and --zxid, form a new ensemble from that volume.',
    )
    .option('--survivor <member>', 'the voter with the newest data')
    .option('--zxid <zxid>', 'the last zxid of the survivor, as this command prints it without options')
    .option('--foreign-servers-are-off', 'confirm that all servers outside this cluster are stopped for good')
    .option('--no-wait', 'return when the recovery is requested')
    .addHelpText(
      'after',
      examples('kubectl zab recover', 'kubectl zab recover --survivor example-0 --zxid 0x400000008'),
    )
    .action(action(findCluster, recover));
}

/** The action of a command: finds what its argument names, runs it with its options, and prints the result if it has one. */
function action<Name, Found>(
  find: (kubectl: Kubectl, name: Name) => Promise<Found>,
  run: (found: Found, options: never) => Promise<Result | void>,
) {
  return async (name: Name, _: unknown, command: Command): Promise<void> => {
    const options = command.optsWithGlobals<KubectlOptions & { output: OutputFormat; timeout?: string }>();
    const timeoutMs = options.timeout === undefined ? undefined : parseTimeoutMs(options.timeout);
    const kubectl = await new Kubectl(options).pinContext();
    // The argument parser has no types for the options that a command declares.
    const result = await run(await find(kubectl, name), { ...options, timeoutMs } as never);
    if (result !== undefined) await printUnchanged(render(result, options.output));
  };
}

function outputOption(): Option {
  return new Option('-o, --output <format>', 'format of the result').choices(OUTPUT_FORMATS).default('text');
}

function timeoutOption(seconds: number): Option {
  return new Option('--timeout <seconds>', 'how long to wait').default(String(seconds));
}
