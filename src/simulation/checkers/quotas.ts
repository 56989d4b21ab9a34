import { formatZxid } from '../../common/zxid.ts';
import type { Zxid } from '../../common/zxid.ts';
import { ReplyCode } from '../../protocol/opcodes.ts';
import type { FinalState, History } from '../history/history.ts';
import { isLimitedAppend, LIMITED_CHILDREN_MAX, LIMITED_PATH, parentOf, QUOTA_USAGE_PATH } from '../workload/znodes.ts';
import { newestZxidBefore, sequentialZnodes } from './history-queries.ts';

/**
 * A znode with a quota never has more children than the hard limit allows. The leader rejects a create only if they may be that
 * many, and the servers count them correctly.
 */
export function checkQuota(history: History, finalState: FinalState | undefined): readonly string[] {
  return [
    ...checkLimit(history),
    ...checkRejections(history),
    ...(finalState === undefined ? [] : checkUsage(finalState)),
  ];
}

function checkLimit({ operations }: History): readonly string[] {
  return operations.flatMap(({ operation, outcome, client }) => {
    if (operation.type !== 'getChildren' || operation.path !== LIMITED_PATH || outcome.type !== 'ok') return [];
    const count = outcome.children?.length ?? 0;
    if (count <= LIMITED_CHILDREN_MAX) return [];
    const limit = `the quota allows ${LIMITED_CHILDREN_MAX}`;
    return [`${client} found ${count} children of ${LIMITED_PATH} at ${formatZxid(outcome.zxid)}, but ${limit}`];
  });
}

function checkRejections(history: History): readonly string[] {
  const countAt = childrenMax(history);
  return history.operations.flatMap(({ operation, outcome, client }) => {
    if (!isLimitedAppend(operation) || outcome.type !== 'error' || outcome.code !== ReplyCode.quotaExceeded) return [];
    const count = countAt(outcome.zxid);
    if (count >= LIMITED_CHILDREN_MAX) return [];
    const reason = `${LIMITED_PATH} had at most ${count} of ${LIMITED_CHILDREN_MAX} children`;
    return [`the quota rejected a create of ${client} at ${formatZxid(outcome.zxid)}, but ${reason}`];
  });
}

/** Finds how many children the znode with the quota can have had before a zxid. */
function childrenMax(history: History): (zxid: Zxid) => number {
  const newestBefore = newestZxidBefore(history);
  const ranges = sequentialZnodes(history)
    .filter(({ path }) => parentOf(path) === LIMITED_PATH)
    .map(({ czxid, deletedFrom }) => ({ from: czxid, to: deletedFrom }));
  for (const { operation, outcome, invokedMs } of history.operations) {
    if (!isLimitedAppend(operation) || outcome.type !== 'unknown') continue;
    ranges.push({ from: newestBefore(invokedMs) + 1, to: Infinity });
  }
  return (zxid) => ranges.filter(({ from, to }) => from < zxid && zxid <= to).length;
}

function checkUsage({ server, znodes }: FinalState): readonly string[] {
  const counted = [...znodes].filter(([path]) => path === LIMITED_PATH || parentOf(path) === LIMITED_PATH);
  const bytes = counted.reduce((sum, [, { dataLength }]) => sum + dataLength, 0);
  const expected = `count=${counted.length},bytes=${bytes}`;
  const usage = znodes.get(QUOTA_USAGE_PATH)?.value;
  if (usage === expected) return [];
  return [`server ${server} counts the usage of the quota as '${usage}', but it is '${expected}'`];
}
