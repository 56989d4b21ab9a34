import { CodedError } from '../../common/errors.ts';
import type { SeededRandom } from '../../common/testing/seeded-random.ts';
import type { Timeline } from '../../common/timeline.ts';
import { makeZxid, type Zxid } from '../../common/zxid.ts';
import { LogHistory } from '../../history/timeline/log-history.ts';
import { Replay } from '../../state/replay/replay.ts';
import { RestoredSnapshotWriter } from '../../state/snapshots/restored-snapshot-writer.ts';
import { streamSnapshotFile } from '../../state/snapshots/snapshot-stream.ts';
import { SnapshotVerifier } from '../../state/snapshots/snapshot-verifier.ts';
import { runBlocking } from '../../state/storage/disk-work.ts';
import { writeEpoch } from '../../state/storage/epoch-files.ts';
import { snapshotFiles, snapshotName, type SnapshotFileName } from '../../state/storage/formats/file-names.ts';
import { NO_GUNZIP, readSnapshot } from '../../state/storage/snapshot-files.ts';
import type { Disk } from '../../state/storage/types.ts';
import { SimulatedDisk } from '../cluster/storage.ts';

/** The zxids that a replay from this snapshot of a disk reaches, its own first. */
export function reachableZxids(disk: Disk, base: SnapshotFileName): Zxid[] {
  const zxids = [base.zxid];
  try {
    for (const batch of logOf(disk).entries(base.zxid)) zxids.push(...batch.map(({ zxid }) => zxid));
  } catch (error) {
    // A leader's snapshot has left a hole.
    if (!(error instanceof CodedError) || error.code !== 'ZK_LOG_CORRUPT') throw error;
  }
  return zxids;
}

/** The snapshot file with which a timeline begins. */
export function firstSnapshotOf(timeline: Timeline, disk: Disk, base: SnapshotFileName): Uint8Array[] {
  const replay = new Replay();
  readSnapshot(disk, base, NO_GUNZIP, (bytes) => replay.snapshotChunk(bytes));
  replay.snapshotEnd(base.zxid, undefined);
  for (const batch of logOf(disk).entries(base.zxid, timeline.branchZxid)) {
    for (const entry of batch) replay.entry(entry);
  }
  const parts: Uint8Array[] = [];
  const writer = new RestoredSnapshotWriter(timeline, (bytes) => parts.push(Uint8Array.from(bytes)));
  const verifier = new SnapshotVerifier(base.name, undefined, writer);
  for (const chunk of streamSnapshotFile(replay.tree.snapshot())) verifier.push(chunk);
  verifier.end();
  writer.end();
  return parts;
}

/** The disk of a restored member, or of the survivor of a recovery. */
export function restoredDisk(
  { firstEpoch }: Timeline,
  snapshot: readonly Uint8Array[],
  random: SeededRandom,
): SimulatedDisk {
  const disk = diskWithEpoch(firstEpoch, random);
  const file = disk.files.open(snapshotName(makeZxid(firstEpoch, 0)));
  file.write(0, snapshot);
  file.sync();
  file.close();
  disk.files.syncDirectory();
  return disk;
}

/** The disk of another member of a recovery than the survivor. */
export function emptiedDisk(random: SeededRandom): SimulatedDisk {
  return diskWithEpoch(0, random);
}

function diskWithEpoch(epoch: number, random: SeededRandom): SimulatedDisk {
  const disk = new SimulatedDisk(random);
  runBlocking(writeEpoch(disk.files, 'acceptedEpoch', epoch));
  runBlocking(writeEpoch(disk.files, 'currentEpoch', epoch));
  return disk;
}

function logOf(disk: Disk): LogHistory {
  return new LogHistory(
    [disk],
    snapshotFiles(disk.list()).map(({ zxid }) => zxid),
  );
}
