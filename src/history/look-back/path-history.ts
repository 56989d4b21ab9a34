import type { SessionOrigin } from '../../common/change-stream.ts';
import { CodedError } from '../../common/errors.ts';
import { changesOf, type PathChange } from '../changes/path-changes.ts';
import type { ReplayObserver } from '../../state/replay/replay.ts';
import { formatPoint, type HistoryPoint, type HistoryRange, type HistorySource } from '../timeline/source.ts';
import { replayTo } from '../sources/replay-history.ts';

/** A change, and who made it if that was recorded. */
export interface AttributedChange extends PathChange {
  readonly origin: SessionOrigin | undefined;
}

export interface HistoryQuery {
  readonly path: string;
  readonly isRecursive: boolean;
  /** Changes after this point. Default: all of the timeline that the source has. */
  readonly since: HistoryPoint | undefined;
  readonly until: HistoryPoint;
  /** Called for each period that is read. Between two of them, changes are unknown. */
  onPeriod(period: HistoryRange): void;
  onProgress(transactions: number): void;
}

/** Each look-up of origins lists objects of the archive, so it is made for many changes at once. */
const PENDING_BYTES_MAX = 16 * 1024 * 1024;
const CHANGE_BYTES = 1024;

/**
 * The changes of a znode or a subtree, oldest first, in batches.
 * @throws CodedError ZK_CLI_ARGUMENTS, and the errors of the source
 */
export async function* pathHistory(source: HistorySource, query: HistoryQuery): AsyncGenerator<AttributedChange[]> {
  const pending: PathChange[] = [];
  let [pendingBytes, transactions] = [0, 0];
  const observer: ReplayObserver = {
    before(transaction, tree) {
      for (const change of changesOf(transaction, tree, query.path, query.isRecursive)) {
        pending.push(change);
        pendingBytes += CHANGE_BYTES + (change.before?.data?.length ?? 0) + (change.after?.data?.length ?? 0);
      }
    },
  };
  for (const period of await periodsOf(source, query)) {
    query.onPeriod(period);
    const replay = await replayTo(source, period.from);
    for await (const batch of source.transactions(period.from.zxid, period.to)) {
      for (const entry of batch) replay.entry(entry, observer);
      query.onProgress((transactions += batch.length));
      if (pendingBytes < PENDING_BYTES_MAX) continue;
      pendingBytes = 0;
      yield await withOrigins(source, period.to, pending.splice(0));
    }
    yield await withOrigins(source, period.to, pending.splice(0));
  }
}

async function periodsOf(source: HistorySource, { since, until }: HistoryQuery): Promise<HistoryRange[]> {
  if (since !== undefined && since.zxid > until.zxid) {
    const message = `--since ${formatPoint(since)} is later than --until ${formatPoint(until)}; exchange them`;
    throw new CodedError('ZK_CLI_ARGUMENTS', message);
  }
  const start = since?.zxid ?? -1;
  return (await source.ranges())
    .filter(({ from, to }) => to.timeline === until.timeline && from.zxid <= until.zxid && to.zxid >= start)
    .map(({ from, to }) => ({
      from: since !== undefined && start > from.zxid ? since : from,
      to: until.zxid <= to.zxid ? until : to,
    }));
}

async function withOrigins(
  source: HistorySource,
  point: HistoryPoint,
  changes: readonly PathChange[],
): Promise<AttributedChange[]> {
  const origins = await source.origins?.(point, [...new Set(changes.map(({ header }) => header))]);
  return changes.map((change) => ({ ...change, origin: origins?.get(change.header.zxid) }));
}
