import { createInterface } from 'node:readline';
import { Option, type Command } from 'commander';
import { pathHistory } from '../../../history/look-back/path-history.ts';
import { ZooKeeperError } from '../../../client/errors.ts';
import { CodedError } from '../../../common/errors.ts';
import { formatZxid } from '../../../common/zxid.ts';
import { formatPoint, type HistoryPoint, type HistoryRange } from '../../../history/timeline/source.ts';
import { diffTrees } from '../../../history/changes/tree-diff.ts';
import { rebasePath, type TreeView } from '../../../state/replay/tree.ts';
import type { LiveZnode } from '../../../history/changes/write-plan.ts';
import { invalidArgument, parsePath } from '../../command-line/arguments.ts';
import { readGlobalOptions, type GlobalOptions } from '../../command-line/global-options.ts';
import { examples } from '../../command-line/help.ts';
import { parseSecretLine } from '../../command-line/input.ts';
import { DIFF, HISTORY, LOGIN_ON_STDIN, UNDO, type LookBackCommand } from '../../command-line/look-back-options.ts';
import { asLines, outputOption, print, printLines, printProgress, printWarning } from '../../command-line/output.ts';
import type { OutputArguments } from '../../command-line/output.ts';
import { formatCount, withProgress } from '../../command-line/progress.ts';
import { changeLine, differenceLine } from './change-report.ts';
import { singleCommandContext } from './command-context.ts';
import { addSourceOptions, Past, type SourceArguments } from './past.ts';
import { readSubtree, writeSubtree, type PlanArguments } from './subtree-writes.ts';
import { livePath, type TenantArguments } from './tenant-lookup.ts';

interface Arguments extends SourceArguments, OutputArguments {
  readonly until?: string;
  readonly loginOnStdin?: boolean;
}

/** Adds `diff`, `history` and `undo`. */
export function addLookBackCommands(program: Command): void {
  const add = (usage: string, { summary, description, options }: LookBackCommand, ...lines: string[]): Command => {
    const command = program.command(usage).summary(summary).description(description);
    for (const option of [...options(), outputOption(), new Option(LOGIN_ON_STDIN).hideHelp()])
      command.addOption(option);
    return addSourceOptions(command).addHelpText('after', examples(...lines));
  };
  const action =
    <Options extends Arguments>(run: (path: string, options: Options, caller: Caller) => Promise<void>) =>
    async (path: string | undefined, options: Options): Promise<void> => {
      const caller = new Caller(readGlobalOptions(program));
      try {
        if (options.loginOnStdin === true) await caller.readLogin();
        await run(parsePath(path ?? '/'), options, caller);
      } finally {
        caller.close();
      }
    };
  add(
    'diff [path]',
    DIFF,
    'zabctl diff /app --from s3://backups/archive/ --since 2026-03-01T14:02:00Z',
    'zabctl diff --from /data --since 0x300000005 --until latest',
  ).action(action(diff));
  add('history <path>', HISTORY, 'zabctl history /app --recursive --from s3://backups/archive/').action(
    action(history),
  );
  add(
    'undo <path>',
    UNDO,
    'zabctl undo /app --from s3://backups/archive/ --to 2026-03-01T14:02:00Z',
    'zabctl undo /app/config --from /data --to 0x300000005 --overwrite --yes',
    'zabctl undo / --tenant shop --from s3://backups/archive/ --to -10m',
    'zabctl undo /app --from backup.gz --to latest --dry-run',
  ).action(action(undo));
}

/** Who runs the command: a user, or `kubectl zab`, which sends a login and then the user's answer to stdin. */
class Caller {
  options: GlobalOptions;
  #lines: AsyncIterator<string, undefined> | undefined;

  constructor(options: GlobalOptions) {
    this.options = options;
  }

  async readLogin(): Promise<void> {
    const line = await this.#readLine();
    this.options = { ...this.options, auth: line && parseSecretLine(line) };
  }

  /** @throws CodedError ZK_NOT_CONFIRMED */
  async confirm(): Promise<void> {
    if (process.stdin.isTTY || this.#lines !== undefined) {
      process.stderr.write('Carry out this plan? [y/N] ');
      if (/^\s*y(es)?\s*$/i.test((await this.#readLine()) ?? '')) return;
    }
    throw new CodedError('ZK_NOT_CONFIRMED', 'nothing was changed; answer yes on a terminal, or add --yes');
  }

  close(): void {
    if (this.#lines !== undefined) process.stdin.destroy();
  }

  async #readLine(): Promise<string | undefined> {
    this.#lines ??= createInterface({ input: process.stdin })[Symbol.asyncIterator]();
    return (await this.#lines.next()).value;
  }
}

async function diff(path: string, options: Arguments & { since: string }, caller: Caller): Promise<void> {
  const past = await Past.open(options, caller.options);
  const since = (await past.resolveBound(options.since)).point;
  const until = options.until === undefined ? undefined : (await past.resolveBound(options.until)).point;
  const older = await past.treeAt(since);
  const printDifferences = (newer: TreeView<LiveZnode>, signal?: AbortSignal): Promise<''> => {
    if ((older.znode(path) ?? newer.znode(path)) === undefined)
      throw new ZooKeeperError('noNode', path, 'at both points');
    const lines = diffTrees(older, newer, path).flatMap((difference) => {
      if (newer.znode(difference.path)?.isHidden !== true)
        return [differenceLine(difference, older.chroot, options.output)];
      printWarning(`${difference.path} is not compared, because this login may not read it`);
      return [];
    });
    return printLines(lines, signal);
  };
  if (until !== undefined) await printDifferences(await past.treeAt(until));
  else {
    const context = singleCommandContext(() => caller.options);
    await context.run(async (zk, signal) => printDifferences(await readSubtree(zk, path, signal, older), signal));
  }
}

async function history(
  path: string,
  options: Arguments & { since?: string; recursive?: boolean },
  caller: Caller,
): Promise<void> {
  const past = await Past.open(options, caller.options);
  const { source, chroot } = past;
  if (source.kind === 'backup') {
    // A location that does not exist is taken for a backup, and fails here.
    await source.ranges();
    throw invalidArgument(
      `${source.location} is a backup, which has no transactions; use an archive or a data directory`,
    );
  }
  const start = options.since === undefined ? undefined : await past.resolveBound(options.since);
  // The oldest point may be of an earlier timeline than the one that matters.
  const since = start?.isBeforeSource === false ? start.point : undefined;
  const until = (await past.resolveBound(options.until ?? 'latest', since?.timeline)).point;
  let count = 0;
  await withProgress(async (show, clear) => {
    let previous: HistoryPoint | undefined;
    const batches = pathHistory(source, {
      path: rebasePath(path, '/', chroot),
      isRecursive: options.recursive === true,
      since,
      until,
      onPeriod({ from, to }) {
        clear();
        if (previous) printWarning(`the changes from ${formatPoint(previous)} to ${formatPoint(from)} are missing`);
        printProgress(`Reading ${source.location} from ${formatPoint(from)} to ${formatPoint(to)}`);
        previous = to;
      },
      onProgress: (transactions) => show(`Searched ${formatCount(transactions)} transactions`),
    });
    for await (const changes of batches) {
      clear();
      count += changes.length;
      await print(
        asLines(changes.map((change) => changeLine(change, rebasePath(change.path, chroot, '/'), options.output))),
      );
    }
  });
  if (count === 0) printProgress(`No change of ${path}${options.recursive === true ? ' or below' : ' itself'}`);
  if (source.kind !== 'archive' || options.timeline !== undefined) return;
  const ranges = await source.ranges();
  const isOwn = ({ to }: HistoryRange): boolean => to.timeline === until.timeline;
  const earlier = since === undefined ? ranges.slice(0, ranges.findIndex(isOwn)) : [];
  const later = options.until === undefined ? ranges.slice(ranges.findLastIndex(isOwn) + 1) : [];
  for (const { from, to } of [...earlier, ...later]) {
    const period = `the changes from ${formatPoint(from)} to ${formatPoint(to)}`;
    printWarning(
      `${period} are in another timeline; --timeline ${to.timeline} shows them, without --since and --until`,
    );
  }
}

async function undo(
  path: string,
  options: Arguments & PlanArguments & TenantArguments & { to: string; yes?: boolean },
  caller: Caller,
): Promise<void> {
  const context = singleCommandContext(() => caller.options);
  let root = path;
  if (options.tenant !== undefined) {
    await context.run(async (zk) => {
      root = await livePath(zk, path, options);
      return '';
    });
  }
  const past = await Past.open(options, caller.options);
  const to = await past.resolve(options.to);
  const until = options.until === undefined ? undefined : await past.resolve(options.until, to.timeline);
  if (until !== undefined && until.zxid < to.zxid) {
    throw invalidArgument(`--until ${formatPoint(until)} is before --to ${formatPoint(to)}; exchange them`);
  }
  const wanted = await past.treeAt(to);
  if (wanted.znode(root) === undefined) {
    const absence = `${root} did not exist at ${formatPoint(to)}`;
    if (options.prune === true) printWarning(absence);
    else throw invalidArgument(`${absence}; zabctl history shows when it did, and --prune deletes it`);
  }
  const mistake = until && (await past.treeAt(until));
  const fields = { zxid: formatZxid(to.zxid), timeline: to.timeline };
  const confirm = options.yes === true ? undefined : () => caller.confirm();
  const write = {
    root,
    wanted,
    tenants: wanted.tenants,
    mayChangeTenant: options.tenant !== undefined,
    mistake,
    fields,
    fixedPoints: [
      `--to ${fields.zxid}`,
      ...(until === undefined ? [] : [`--until ${formatZxid(until.zxid)}`]),
      // An ensemble that began empty in the same archive has the same zxids.
      ...(past.source.kind === 'archive' ? [`--timeline ${to.timeline}`] : []),
    ].join(' '),
    confirm,
  };
  await context.run((zk, signal) => writeSubtree(zk, write, options, signal));
}
