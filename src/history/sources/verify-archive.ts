import { CodedError } from '../../common/errors.ts';
import { formatZxid, type Zxid } from '../../common/zxid.ts';
import type { RangeEnd, RestorableRange } from '../archive/ranges.ts';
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

type IntactBase = BaseSnapshot & { readonly summary: SnapshotSummary };

/** Errors of the archive's content. Any other error says nothing about it, and ends the verification. */
const DAMAGE: ReadonlySet<string> = new Set(['ZK_ARCHIVE_CORRUPT', 'ZK_SNAPSHOT_CORRUPT', 'ZK_FRAME_MALFORMED']);

export interface VerifyOptions {
  /** Called after each batch of transactions. */
  readonly onProgress?: (zxid: Zxid, transactions: number) => void;
  /** Whether this much more memory may be used. If not, transactions are read and checked, but not applied. */
  readonly hasMemory?: (bytes: number) => boolean;
}

/** A tree needs less than twice the size of its snapshot. */
const MEMORY_FACTOR = 4;

/** Ends a replay whose tree has grown too large. */
class MemoryExhausted extends Error {}

/**
 * Reports what is lost, and verifies the ranges that are left.
 * @throws CodedError ZK_ARCHIVE_FAILED, ZK_BACKUP_FAILED
 */
export async function verifyArchive(archive: ArchiveHistory, options: VerifyOptions = {}): Promise<Verification> {
  const result = await verifyRanges(archive, options);
  const known = [...archive.timelines.flatMap(({ damage }) => damage), ...archive.damagedDescriptions];
  return { ...result, problems: [...known, ...result.problems] };
}

/**
 * Replays from each base snapshot to the next one, or to the end of its range, and compares the digests of the two trees.
 * @throws CodedError ZK_ARCHIVE_FAILED, ZK_BACKUP_FAILED
 */
export async function verifyRanges(
  archive: ArchiveHistory,
  { onProgress, hasMemory = () => true }: VerifyOptions,
): Promise<Verification> {
  const problems: string[] = [];
  const result: Verification = { bases: 0, transactions: 0, comparisons: 0, problems };
  const noteDamage = (error: unknown): undefined => {
    if (!(error instanceof CodedError) || !DAMAGE.has(error.code)) throw error;
    if (!problems.includes(error.message)) problems.push(error.message);
  };

  async function verifyFrom(range: RestorableRange, base: IntactBase, next: IntactBase | undefined): Promise<void> {
    const end = { ...range.to, zxid: next?.zxid ?? range.to.zxid };
    const before = result.transactions;
    try {
      const fileBytes = Math.max(base.summary.fileBytes, next?.summary.fileBytes ?? 0);
      if (hasMemory(fileBytes * MEMORY_FACTOR)) return await replayFrom(base, end, next);
    } catch (error) {
      if (!(error instanceof MemoryExhausted)) throw error;
    }
    result.transactions = before;
    for await (const batch of archive.transactions(base.zxid, end)) result.transactions += batch.length;
  }

  async function replayFrom(base: IntactBase, end: RangeEnd, next: IntactBase | undefined): Promise<void> {
    const replay = new Replay();
    await decodeSnapshot(base.read(), base.name, (bytes) => replay.snapshotChunk(bytes));
    replay.snapshotEnd(base.zxid, undefined);
    const before = result.transactions;
    const tree = await continueReplay(replay, archive, end, {
      onProgress(zxid, transactions) {
        result.transactions = before + transactions;
        onProgress?.(zxid, result.transactions);
        // No base shows how large the tree was between two bases, or is after the last one.
        if (!hasMemory(0)) throw new MemoryExhausted();
      },
    });
    if (next === undefined) return;
    const replayed = await inspectSnapshot(ReadableStream.from(streamSnapshotFile(tree.snapshot())), 'the replay');
    result.comparisons++;
    if (fingerprintOf(next.summary) === fingerprintOf(replayed.summary)) return;
    problems.push(
      `the replay from ${formatZxid(base.zxid)} gives ${fingerprintOf(replayed.summary)}, ` +
        `but ${next.name} has ${fingerprintOf(next.summary)}`,
    );
  }

  for (const range of archive.restorable) {
    const bases: IntactBase[] = [];
    for (const base of range.bases.map((each) => archive.baseSnapshot(range, each))) {
      const inspected = await inspectSnapshot(base.read(), base.name).catch(noteDamage);
      if (inspected !== undefined) bases.push({ ...base, summary: inspected.summary });
    }
    result.bases += bases.length;
    for (const [index, base] of bases.entries()) await verifyFrom(range, base, bases[index + 1]).catch(noteDamage);
  }
  return result;
}

function fingerprintOf({ digest, znodes, sessions }: SnapshotSummary): string {
  return `digest ${digest} with ${znodes} znodes and ${sessions} sessions`;
}
