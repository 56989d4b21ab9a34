import { writeSteps } from '../../../history/look-back/plan-writer.ts';
import { ZooKeeperError } from '../../../client/errors.ts';
import type { ZooKeeper } from '../../../client/zookeeper.ts';
import type { WriteStep } from '../../../history/changes/write-plan.ts';
import { invalidArgument } from '../../command-line/arguments.ts';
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
): Promise<''> {
  if (parseWritablePath(root, zk) === '/') throw invalidArgument('/ cannot be deleted; name each of its children');
  await withProgress(async (show) => {
    for (let round = 1; ; round++) {
      const steps: WriteStep[] = [];
      for await (const { path } of treeEntries(zk, root, Infinity)) {
        signal.throwIfAborted();
        show(`Listed ${formatCount(steps.push({ type: 'delete', path, seen: undefined }))} znodes`);
      }
      const onProgress = (count: number): void => show(`Deleted ${formatCount(count)} of ${formatCount(steps.length)}`);
      const [kept] = await writeSteps(zk, steps.reverse(), { signal, batchSteps, onProgress });
      if (kept === undefined) return;
      if (round < ROUNDS) continue;
      throw new ZooKeeperError('notEmpty', kept.path, 'this login may not list it, or a client keeps adding to it');
    }
  });
  return '';
}
