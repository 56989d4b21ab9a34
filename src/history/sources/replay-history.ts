import { assert, CodedError } from '../../common/errors.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { Replay, type ReplayObserver } from '../../state/replay/replay.ts';
import type { HistoryPoint, HistorySource } from '../timeline/source.ts';
import type { Tree } from '../../state/replay/tree.ts';
import { streamSnapshotFile } from '../../state/snapshots/snapshot-stream.ts';
import { decodeSnapshot } from '../streams/snapshot-file.ts';

export interface ReplayOptions extends ReplayObserver {
  /** Called after each batch, with the number of transactions that this call has replayed so far. */
  onProgress?(zxid: Zxid, transactions: number): void;
}

/**
 * Loads the tree at a point. The observer sees only the transactions after the base snapshot; to see all of a period, replay to its
 * start, and {@link continueReplay} to its end.
 *
 * @throws CodedError ZK_SNAPSHOT_CORRUPT, ZK_LOG_CORRUPT, and the errors of the source
 */
export async function replayTo(
  source: HistorySource,
  point: HistoryPoint,
  options: ReplayOptions = {},
): Promise<Replay> {
  const base = await source.base(point);
  const replay = new Replay();
  await decodeSnapshot(base.read(), base.name, (bytes) => replay.snapshotChunk(bytes));
  replay.snapshotEnd(base.zxid, undefined);
  await continueReplay(replay, source, point, options);
  return replay;
}

/** Advances a replay to a later point of the same range. Its tree changes in place, and is returned. */
export async function continueReplay(
  replay: Replay,
  source: HistorySource,
  point: HistoryPoint,
  options: ReplayOptions = {},
): Promise<Tree> {
  const { tree } = replay;
  assert(tree.lastZxid <= point.zxid, `a replay cannot go back to ${formatZxid(point.zxid)}`);
  if (tree.lastZxid === point.zxid) return tree;
  let transactions = 0;
  for await (const batch of source.transactions(tree.lastZxid, point)) {
    for (const entry of batch) replay.entry(entry, options);
    transactions += batch.length;
    options.onProgress?.(tree.lastZxid, transactions);
  }
  if (tree.lastZxid === point.zxid) return tree;
  throw new CodedError(
    'ZK_LOG_CORRUPT',
    `the transactions of ${source.location} end at ${formatZxid(tree.lastZxid)} instead of ${formatZxid(point.zxid)}; choose an earlier point`,
  );
}

/** A snapshot file of the state at a point. A base snapshot that is this state is passed through, and needs no memory for the tree. */
export async function* snapshotAt(
  source: HistorySource,
  point: HistoryPoint,
  options: ReplayOptions = {},
): AsyncGenerator<Uint8Array> {
  const base = await source.base(point);
  if (base.zxid === point.zxid && !base.mayBeFuzzy) yield* base.read();
  else yield* streamSnapshotFile((await replayTo(source, point, options)).tree.snapshot());
}
