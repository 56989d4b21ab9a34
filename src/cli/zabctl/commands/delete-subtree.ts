import { writeSteps } from '../../../history/look-back/plan-writer.ts';
import { ZooKeeperError } from '../../../client/errors.ts';
import type { ZooKeeper } from '../../../client/zookeeper.ts';
import type { WriteStep } from '../../../history/changes/write-plan.ts';
import { invalidArgument } from '../../command-line/arguments.ts';
import { printProgress, printWarning, type OutputArguments } from '../../command-line/output.ts';
import { formatCount, withProgress } from '../../command-line/progress.ts';
import { parseWritablePath } from './subtree-writes.ts';
import { treeEntries } from './tree.ts';

/** Other clients can add children meanwhile. The subtree is then listed again. */
const ROUNDS = 3;

/**
 * Deletes a znode and its descendants, children first, in many transactions.
 * @param batchSteps The most deletions in one of them.
 */
export async function deleteSubtree(
  zk: ZooKeeper,
  root: string,
  signal: AbortSignal,
  batchSteps?: number,
): Promise<void> {
  checkRoot(zk, root);
  let hasDeleted = false;
  await withProgress(async (show) => {
    for (let round = 1; ; round++) {
      const steps: WriteStep[] = [];
      for await (const { path } of treeEntries(zk, root, Infinity)) {
        signal.throwIfAborted();
        show(`Listed ${formatCount(steps.push({ type: 'delete', path, seen: undefined }))} znodes`);
      }
      const onProgress = (count: number): void => {
        hasDeleted ||= count > 0;
        show(`Deleted ${formatCount(count)} of ${formatCount(steps.length)}`);
      };
      const [kept] = await writeSteps(zk, steps.reverse(), { signal, batchSteps, onProgress });
      if (kept === undefined) return;
      if (round < ROUNDS) continue;
      throw new ZooKeeperError('notEmpty', kept.path, 'this login may not list it, or a client keeps adding to it');
    }
  }).catch((error: unknown) => {
    const isPartial = error instanceof ZooKeeperError && hasDeleted;
    throw isPartial ? error.after(`other znodes below ${root} are already deleted`) : error;
  });
}

/** A line for each znode that {@link deleteSubtree} would try to delete. */
export async function* listDeletions(
  zk: ZooKeeper,
  root: string,
  output: OutputArguments['output'],
): AsyncGenerator<string> {
  checkRoot(zk, root);
  let [count, ephemerals] = [0, 0];
  for await (const { path, stat } of treeEntries(zk, root, Infinity)) {
    if (stat === 'deleted') continue;
    if (stat === 'no permission') printWarning(`this login may not list ${path}, so its descendants would stay`);
    else if (stat.ephemeralOwner !== 0n) ephemerals++;
    count++;
    yield output === 'json' ? JSON.stringify({ path, deleted: false }) : path;
  }
  printProgress(
    `Nothing was deleted. Znodes in the subtree: ${formatCount(count)}, of which ephemeral: ${formatCount(ephemerals)}`,
  );
}

function checkRoot(zk: ZooKeeper, root: string): void {
  if (parseWritablePath(root, zk) === '/') throw invalidArgument('/ cannot be deleted; name each of its children');
}
