import { CodedError } from '../../common/errors.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import type { RestorableRange } from '../archive/ranges.ts';
import { Replay } from '../../state/replay/replay.ts';
import type { BaseSnapshot } from '../timeline/source.ts';
import { streamSnapshotFile } from '../../state/snapshots/snapshot-stream.ts';
import type { SnapshotSummary } from '../../state/snapshots/snapshot-verifier.ts';
import { continueReplay } from './replay-history.ts';
import { decodeSnapshot, inspectSnapshot } from '../streams/snapshot-file.ts';
import type { ArchiveHistory } from './archive-source.ts';

/** The result of {@link verifyArchive}. */
export interface Verification {
  bases: number;
  transactions: number;
  /** How often a replay was compared with the next base snapshot. */
  comparisons: number;
  /** Empty if everything in the ranges can be restored. */
  readonly problems: string[];
}

/** Errors of the archive's content. Any other error says nothing about it, and ends the verification. */
const DAMAGE: ReadonlySet<string> = new Set(['ZK_ARCHIVE_CORRUPT', 'ZK_SNAPSHOT_CORRUPT', 'ZK_FRAME_MALFORMED']);

/**
 * Replays from each base snapshot to the next one, or to the end of its range, and compares the digests of the two trees.
 *
 * @param onProgress Called after each batch of transactions.
 * @throws CodedError ZK_ARCHIVE_FAILED, ZK_BACKUP_FAILED
 */
export async function verifyArchive(
  archive: ArchiveHistory,
  onProgress?: (zxid: Zxid, transactions: number) => void,
): Promise<Verification> {
  const problems = archive.timelines.flatMap(({ damagedTails }) => damagedTails);
  problems.push(...(await archive.findDamagedDescriptions()));
  const result: Verification = { bases: 0, transactions: 0, comparisons: 0, problems };

  async function verifyFrom(range: RestorableRange, base: BaseSnapshot, next: BaseSnapshot | undefined): Promise<void> {
    const replay = new Replay();
    await decodeSnapshot(base.read(), base.name, (bytes) => replay.snapshotChunk(bytes));
    replay.snapshotEnd(base.zxid, undefined);
    result.bases++;
    const before = result.transactions;
    const end = { ...range.to, zxid: next?.zxid ?? range.to.zxid };
    const tree = await continueReplay(replay, archive, end, {
      onProgress(zxid, transactions) {
        result.transactions = before + transactions;
        onProgress?.(zxid, result.transactions);
      },
    });
    if (next === undefined) return;
    const stored = await inspectSnapshot(next.read(), next.name);
    const replayed = await inspectSnapshot(ReadableStream.from(streamSnapshotFile(tree.snapshot())), 'the replay');
    result.comparisons++;
    if (fingerprintOf(stored.summary) === fingerprintOf(replayed.summary)) return;
    problems.push(
      `the replay from ${formatZxid(base.zxid)} gives ${fingerprintOf(replayed.summary)}, ` +
        `but ${next.name} has ${fingerprintOf(stored.summary)}`,
    );
  }

  for (const range of archive.restorable) {
    const bases = range.bases.map((base) => archive.baseSnapshot(range, base));
    for (const [index, base] of bases.entries()) {
      await verifyFrom(range, base, bases[index + 1]).catch((error: unknown) => {
        if (!(error instanceof CodedError) || !DAMAGE.has(error.code)) throw error;
        if (!problems.includes(error.message)) problems.push(error.message);
      });
    }
  }
  return result;
}

function fingerprintOf({ digest, znodes, sessions }: SnapshotSummary): string {
  return `digest ${digest} with ${znodes} znodes and ${sessions} sessions`;
}
