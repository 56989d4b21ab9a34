import { hash } from 'node:crypto';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import type { Timeline } from '../../common/timeline.ts';
import { makeZxid } from '../../common/zxid.ts';
import { streamSnapshotFile } from '../../state/snapshots/snapshot-stream.ts';
import type { NamedTenant } from '../tenants/boundaries.ts';
import type { RestoredTenants } from '../tenants/restored-tenants.ts';
import { checkFirstEpoch } from '../../common/first-epoch.ts';
import type { HistoryPoint, HistorySource } from '../timeline/source.ts';
import { RestoredSnapshotWriter } from '../../state/snapshots/restored-snapshot-writer.ts';
import type { SnapshotSummary } from '../../state/snapshots/snapshot-verifier.ts';
import { encodeEpoch, type EpochFile } from '../../state/storage/formats/epoch-format.ts';
import { snapshotName } from '../../state/storage/formats/file-names.ts';
import { BufferedFile, createDataFile, DATA_FILE_MODE, inheritOwner } from '../../state/storage/node/durable-files.ts';
import { replayTo, snapshotAt, type ReplayOptions } from '../sources/replay-history.ts';
import { inspectSnapshot } from '../streams/snapshot-file.ts';

/** The beginning of a timeline, as it was written to a member. */
export interface StartedTimeline {
  readonly timeline: Timeline;
  /** The state at which it branches, with the sessions and ephemeral znodes that were left out. */
  readonly branch: SnapshotSummary;
  /** Digest (version 2) of its tree. */
  readonly digest: bigint;
}

/**
 * The timeline that branches at a point.
 * @param id Default: one that every member derives from the same inputs.
 * @param tenants They are part of that id, so that members with different tables do not form one ensemble.
 * @throws CodedError ZK_RESTORE_REJECTED for an epoch that is out of range.
 */
export function branchAt(
  { timeline: parent, zxid }: HistoryPoint,
  firstEpoch: number,
  id?: string,
  tenants: readonly NamedTenant[] = [],
): Timeline {
  checkFirstEpoch(firstEpoch, zxid);
  const inputs = [parent ?? '', zxid, ...tenants.map((tenant) => JSON.stringify(tenant))];
  const derived = `e${firstEpoch}-${hash('sha256', inputs.join(' ')).slice(0, 8)}`;
  return { id: id ?? derived, parent, branchZxid: zxid, firstEpoch };
}

interface FirstSnapshotOptions extends ReplayOptions {
  /** Undefined for a recovery, whose source has the current table. */
  readonly tenants?: RestoredTenants;
}

/** Writes the first snapshot of a timeline. The same inputs give the same bytes. */
export async function writeFirstSnapshot(
  directory: string,
  source: HistorySource,
  point: HistoryPoint,
  timeline: Timeline,
  options: FirstSnapshotOptions = {},
): Promise<StartedTimeline> {
  const partial = join(directory, 'restoring');
  const output = new BufferedFile(partial, DATA_FILE_MODE);
  let started: StartedTimeline;
  try {
    inheritOwner(partial);
    const writer = new RestoredSnapshotWriter(timeline, (bytes) => output.write(bytes), options.tenants);
    const { summary } = await inspectSnapshot(stateAt(source, point, options), source.location, writer);
    started = { timeline, branch: summary, digest: writer.end() };
    output.finish();
  } finally {
    output.close();
  }
  renameSync(partial, join(directory, snapshotName(makeZxid(timeline.firstEpoch, 0))));
  return started;
}

async function* stateAt(
  source: HistorySource,
  point: HistoryPoint,
  options: FirstSnapshotOptions,
): AsyncGenerator<Uint8Array> {
  const { tenants } = options;
  if (tenants === undefined || tenants.current.length === 0) return yield* snapshotAt(source, point, options);
  const replay = await replayTo(source, point, options);
  tenants.addNewerTo(replay);
  yield* streamSnapshotFile(replay.tree.snapshot());
}

/** `currentEpoch` marks the data as complete, so that the member may vote with `db.autocreate=false`. */
export function writeEpochs(directory: string, epochs: Readonly<Partial<Record<EpochFile, number>>>): void {
  for (const [name, epoch] of Object.entries(epochs)) createDataFile(join(directory, name), encodeEpoch(epoch));
}
