import { open, readFile, rm } from 'node:fs/promises';
import type { Command } from 'commander';
import { isTenantsAcl, maskLogins } from '../../../common/tenants.ts';
import { isMasked } from '../../../history/look-back/live-tree.ts';
import { ZooKeeperError } from '../../../client/errors.ts';
import type { ZooKeeper } from '../../../client/zookeeper.ts';
import { CodedError } from '../../../common/errors.ts';
import { rebaseBoundaries, type TenantBoundary } from '../../../history/tenants/boundaries.ts';
import {
  isAtOrBelow,
  lifetimeOf,
  rebase,
  walkTree,
  type TreeView,
  type ZnodeContent,
} from '../../../state/replay/tree.ts';
import { isSystemPath, SYSTEM_PATH, type LiveZnode } from '../../../history/changes/write-plan.ts';
import { invalidArgument, parsePath } from '../../command-line/arguments.ts';
import { examples } from '../../command-line/help.ts';
import { planOptions, tenantOption } from '../../command-line/look-back-options.ts';
import { asLines, jsonOnlyOption, outputOption, print, printLines, printWarning } from '../../command-line/output.ts';
import type { CommandContext } from './command-context.ts';
import {
  loginSchemes,
  readBoundaries,
  readSubtree,
  writeSubtree,
  type PlanArguments,
  type SubtreeWrite,
} from './subtree-writes.ts';
import { livePath, pastPath, type TenantArguments } from './tenant-lookup.ts';

/** Loaded on demand, because its schemas would delay the start of every command. */
const exportFile = () => import('./export-file.ts');

const ABOUT_SOURCES =
  'Ephemeral znodes are left out. Containers and TTL znodes become persistent, unless they are read from the past.';
const ABOUT_PLANS =
  'Znodes that exist and differ are reported and kept, unless an option says otherwise. After an interruption, run the same command again, with an absolute time in place of a relative one.';

/** What is copied or exported. */
interface Source extends TreeView<LiveZnode> {
  readonly chroot: string;
  readonly tenants: readonly TenantBoundary[];
  /** Otherwise a digest with the hash `x` is stored like that, as by a tool that has copied a masked ACL. */
  readonly mayMaskHashes?: boolean;
}

/** Adds `copy`, `export` and `import`. */
export function addSubtreeCommands(program: Command, context: CommandContext): void {
  const withPast = (command: Command): Command => context.past?.addOptions(command) ?? command;
  const withPlan = (command: Command): Command => {
    for (const option of [...planOptions(), outputOption()]) command.addOption(option);
    return command;
  };

  withPast(withPlan(program.command('copy <path> <destination>')))
    .summary('copy a subtree to another path')
    .description(`Copy a subtree with its ACLs and sequence counters. ${ABOUT_SOURCES} ${ABOUT_PLANS}`)
    .addHelpText('after', examples('zabctl copy /app /app-test', 'zabctl copy /app /app-old --from backup.gz'))
    .action(async (path: string, destination: string, options: PlanArguments, command: Command) => {
      const [source, root] = [parsePath(path), parsePath(destination)];
      const past = await context.past?.open(command);
      if (past === undefined && (isAtOrBelow(root, source) || isAtOrBelow(source, root))) {
        throw invalidArgument(`${source} and ${root} overlap; choose a destination outside of the subtree`);
      }
      await context.run(async (zk, signal) => {
        const tree = past ?? (await readSource(zk, source, signal));
        const znodes = transferable(tree, source);
        const wanted = rebase({ znode: (each) => znodes.get(each) }, source, root);
        const tenants = rebaseBoundaries(tree.tenants, source, root);
        const write = { root, wanted, tenants, mayChangeTenant: true, mayHideLifetimes: past === undefined };
        return await writeCopy(zk, write, options, signal);
      });
    });

  withPast(program.command('export <path> [file]'))
    .summary('write a subtree to a file')
    .description(
      `Write a subtree with its ACLs and sequence counters as JSON lines, to a new file or to stdout. ${ABOUT_SOURCES}`,
    )
    .addOption(tenantOption())
    .addOption(jsonOnlyOption())
    .addHelpText(
      'after',
      examples(
        'zabctl export /app app.jsonl',
        'zabctl export /app --from backup.gz > app.jsonl',
        'zabctl export / --tenant shop shop.jsonl',
      ),
    )
    .action(async (path: string, file: string | undefined, options: TenantArguments, command: Command) => {
      parsePath(path);
      const write = async (tree: Source, root: string): Promise<''> => {
        const tenants = rebaseBoundaries(tree.tenants, root, root);
        const lines = (await exportFile()).exportLines(root, transferable(tree, root), tenants);
        if (file === undefined || file === '-') return await printLines(lines);
        await writeNewFile(file, lines);
        return '';
      };
      const past = await context.past?.open(command);
      if (past !== undefined) return await print(await write(past, pastPath(past, path, options)));
      await context.run(async (zk: ZooKeeper, signal) => {
        const root = await livePath(zk, path, options);
        return await write(await readSource(zk, root, signal), root);
      });
    });

  withPlan(program.command('import <file> [path]'))
    .summary('write an exported subtree to the ensemble')
    .description(
      `Write the znodes of an export, at its own path or at another one. With - as the file, it is read from stdin. ${ABOUT_PLANS}`,
    )
    .addHelpText(
      'after',
      examples('zabctl import app.jsonl', 'zabctl -s old:2181 export /app | zabctl -s new:2181 import - /shop'),
    )
    .action(async (file: string, path: string | undefined, options: PlanArguments) => {
      const bytes = file === '-' ? await context.readInput(file) : await readExport(file);
      const exported = (await exportFile()).parseExport(bytes, file === '-' ? 'stdin' : file);
      const root = parsePath(path ?? exported.root);
      const wanted = rebase(exported, exported.root, root);
      const tenants = rebaseBoundaries(exported.tenants, exported.root, root);
      const write = { root, wanted, tenants, mayChangeTenant: path !== undefined, mayHideLifetimes: true };
      await context.run((zk, signal) => writeCopy(zk, write, options, signal));
    });
}

async function readSource(zk: ZooKeeper, root: string, signal: AbortSignal): Promise<Source> {
  const tenants = await readBoundaries(zk);
  const tree = await readSubtree(zk, root, signal);
  return { ...tree, tenants, chroot: zk.chroot, mayMaskHashes: (await loginSchemes(zk))?.includes('super') !== true };
}

function writeCopy(zk: ZooKeeper, write: SubtreeWrite, options: PlanArguments, signal: AbortSignal): Promise<string> {
  if (write.root === '/' && isSystemPath(SYSTEM_PATH, zk.chroot) && write.wanted.znode(SYSTEM_PATH) !== undefined) {
    printWarning(
      `the child zookeeper is left out, because the servers maintain ${SYSTEM_PATH}; to keep it, name a destination other than /`,
    );
  }
  return writeSubtree(zk, write, options, signal);
}

/** The znodes of a subtree that can be written elsewhere, parents first. @throws ZooKeeperError if one is not completely known. */
function transferable(tree: Source, root: string): Map<string, ZnodeContent> {
  if (tree.znode(root) === undefined) throw new ZooKeeperError('noNode', root);
  const znodes = new Map<string, ZnodeContent>();
  for (const [path, znode] of walkTree(tree, root)) {
    if (lifetimeOf(znode).mode === 'ephemeral' || (root === '/' && isSystemPath(path, tree.chroot))) continue;
    if (znode.isHidden === true || (tree.mayMaskHashes === true && znode.acl.some(isMasked))) {
      throw new ZooKeeperError('noAuth', path, 'its data and its whole ACL need the permissions read and admin');
    }
    znodes.set(path, isTenantsAcl(znode.acl) ? withoutLogins(tree.chroot + path, znode) : znode);
  }
  if (znodes.size === 0) throw invalidArgument(`${root} is ephemeral; name a znode that belongs to no session`);
  return znodes;
}

function withoutLogins(path: string, znode: ZnodeContent): ZnodeContent {
  const { data, acl, children, storedCversion, storedEphemeralOwner } = znode;
  return { data: maskLogins(path, data), acl, children, storedCversion, storedEphemeralOwner };
}

/** Only its owner may read it, because it has all data without the protection of the ACLs. */
async function writeNewFile(file: string, lines: Iterable<string>): Promise<void> {
  const failed = (error: unknown): CodedError =>
    new CodedError('ZK_OUTPUT_FAILED', `cannot write ${file}: ${String(error)}; name a new file on a disk with space`);
  const handle = await open(file, 'wx', 0o600).catch((error: unknown) => Promise.reject(failed(error)));
  try {
    await handle.writeFile(inChunks(lines));
    await handle.sync();
  } catch (error) {
    await rm(file, { force: true });
    throw failed(error);
  } finally {
    await handle.close();
  }
}

function* inChunks(lines: Iterable<string>): Generator<string> {
  const chunk: string[] = [];
  for (const line of lines) if (chunk.push(line) === 100) yield asLines(chunk.splice(0));
  yield asLines(chunk);
}

async function readExport(file: string): Promise<Uint8Array> {
  try {
    return await readFile(file);
  } catch (error) {
    throw invalidArgument(`cannot read ${file} (${String(error)}); name a file that zabctl export has written`);
  }
}
