import type { Command } from 'commander';
import { isFailure, ZooKeeperError } from '../../../client/errors.ts';
import type { ZooKeeper } from '../../../client/zookeeper.ts';
import { printableLine } from '../../../common/text.ts';
import { isSystemPath, SYSTEM_PATH } from '../../../history/changes/write-plan.ts';
import type { Stat } from '../../../protocol/records.ts';
import { ABOUT_ACLS, formatAcl, parseAcl } from '../../command-line/acl-text.ts';
import { parseZnodeVersion, versionOption } from '../../command-line/arguments.ts';
import { examples } from '../../command-line/help.ts';
import { asLines, outputOption, printLines, type OutputArguments } from '../../command-line/output.ts';
import { formatCount, withProgress } from '../../command-line/progress.ts';
import type { CommandContext, ZnodeReader } from './command-context.ts';
import { readCommand, runRead } from './read-commands.ts';
import { treeEntries } from './tree.ts';
import { addStatOption, statIfAsked, type ZkCliArguments } from './zkcli-options.ts';
import { jsonLine, statFields } from '../../command-line/znode-format.ts';

interface AclArguments extends ZkCliArguments, OutputArguments {
  readonly recursive?: boolean;
}

/** Requests that are sent at once. */
const BATCH_SIZE = 200;

/** Adds the commands for ACLs and identities. */
export function addAclCommands(program: Command, context: CommandContext): void {
  addStatOption(readCommand(program, context, 'get-acl <path>'), context)
    .alias('getAcl')
    .summary('print the ACL of a znode')
    .description(
      'Print the ACL of a znode in the form that set-acl accepts. If you lack the admin permission, the hash of each digest is printed as x.',
    )
    .option('-R, --recursive', 'print a line with path and ACL for each znode of the subtree')
    .addHelpText('after', examples('zabctl get-acl /app', 'zabctl get-acl -R /app -o json'))
    .action((path: string, options: AclArguments, command: Command) =>
      runRead(context, command, async (zk, signal) => {
        if (options.recursive === true) return printLines(aclLines(zk, path, options), signal);
        const { acl, stat } = await zk.getAcl(path);
        if (options.output === 'json') return jsonLine({ path, acl, stat: statFields(stat) });
        return `${printableLine(formatAcl(acl))}\n${statIfAsked(options, stat)}`;
      }),
    );

  addStatOption(program.command('set-acl <path> <acl>'), context)
    .alias('setAcl')
    .summary('replace the ACL of a znode')
    .description('Replace the ACL of a znode. The ACL of a znode does not apply to its children.')
    .option('-R, --recursive', `also replace the ACLs of all descendants, except for ${SYSTEM_PATH}`)
    .addOption(versionOption('aclVersion'))
    .addOption(outputOption())
    .addHelpText(
      'after',
      ABOUT_ACLS +
        examples(
          'zabctl --auth digest:shop:secret set-acl /shop auth::cdrwa,world:anyone:r',
          'zabctl set-acl -R /kafka sasl:kafka:cdrwa',
        ),
    )
    .action((path: string, text: string, options: AclArguments & { version: string }) =>
      context.run(async (zk, signal) => {
        const acl = parseAcl(text);
        const version = parseZnodeVersion(options.version);
        let changed = 0;
        const set = async (each: string): Promise<Stat> => {
          const stat = await zk.setAcl(each, acl, version);
          changed++;
          return stat;
        };
        const explain = (error: unknown): never => {
          const isPartial = error instanceof ZooKeeperError && changed > 0;
          throw isPartial
            ? error.after(`znodes below ${path} that already have the new ACL: ${formatCount(changed)}`)
            : error;
        };
        const skipped = options.recursive === true ? await setDescendants(zk, path, set, signal).catch(explain) : [];
        const stat = await set(path).catch(explain);
        if (skipped[0] === undefined)
          return options.output === 'json' ? jsonLine({ path, ...statFields(stat) }) : statIfAsked(options, stat);
        const details = `znodes with another aclVersion keep their ACL (${formatCount(skipped.length)}), and all others have the new one`;
        throw new ZooKeeperError('badVersion', skipped[0], details);
      }),
    );

  program
    .command('whoami')
    .summary('print the identities of this client')
    .description('Print the address and the logins of this client, as the server knows them.')
    .addOption(outputOption())
    .action(({ output }: OutputArguments) =>
      context.run(async (zk) => {
        const identities = await zk.whoAmI();
        if (output === 'json') return jsonLine({ identities });
        return asLines(identities.map(({ scheme, user }) => printableLine(`${scheme}:${user}`)));
      }),
    );
}

async function* aclLines(zk: ZnodeReader, root: string, { output }: OutputArguments): AsyncGenerator<string> {
  for await (const { path } of treeEntries(zk, root, Infinity)) {
    try {
      const { acl } = await zk.getAcl(path);
      yield output === 'json' ? JSON.stringify({ path, acl }) : printableLine(`${path}  ${formatAcl(acl)}`);
    } catch (error) {
      if (isFailure(error, 'noNode')) continue;
      if (!isFailure(error, 'noAuth')) throw error;
      yield output === 'json' ? JSON.stringify({ path, error: 'no permission' }) : `${path}  (no permission)`;
    }
  }
}

/**
 * All are listed first, and children are set before their parents, because the new ACL may forbid the listing.
 * Returns the paths that have another version, which are skipped as in zkCli.
 */
async function setDescendants(
  zk: ZooKeeper,
  root: string,
  set: (path: string) => Promise<unknown>,
  signal: AbortSignal,
): Promise<string[]> {
  const skipped: string[] = [];
  await withProgress(async (show) => {
    const paths: string[] = [];
    for await (const { path, stat, level } of treeEntries(zk, root, Infinity)) {
      signal.throwIfAborted();
      if (level === 0 || (root === '/' && isSystemPath(path, zk.chroot))) continue;
      if (stat === 'no permission') throw new ZooKeeperError('noAuth', path, 'cannot list it, so nothing was changed');
      show(`Listed ${formatCount(paths.push(path))} znodes`);
    }
    while (paths.length > 0) {
      signal.throwIfAborted();
      show(`${formatCount(paths.length)} ACLs remain`);
      const writes = paths.splice(-BATCH_SIZE).map((path) =>
        set(path).catch((error: unknown) => {
          if (isFailure(error, 'badVersion')) skipped.push(path);
          else if (!isFailure(error, 'noNode')) throw error;
        }),
      );
      // All replies first, so that an error can say how many were changed.
      await Promise.allSettled(writes);
      await Promise.all(writes);
    }
  });
  return skipped;
}
