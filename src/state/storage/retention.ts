import { resultOf, resultsOf, type DiskWork } from './disk-work.ts';
import { corruptSnapshotFiles, snapshotFiles, type ZxidFileName } from './formats/file-names.ts';
import { filesAfter, listLogs } from './log-repeats.ts';
import type { AnyDisk, AnyDisks, StorageDisks } from './types.ts';

// The bounds of a member's disk use, which docs/guide/sizing.md states. They depend on the files alone, and not on what
// this process has written: a purge follows the start and every new snapshot, be it the member's own or a leader's.

/** Preallocation writes real zeros while writes wait. Apache ZooKeeper's 64 MiB are sparse, and cost nothing. */
export const PREALLOCATION_BYTES_MAX = 1024 * 1024;

/** The most log between two snapshots: a share of its volume, and ZooKeeper's default of `snapSizeLimitInKb`. */
const INTERVAL_SHARE = 1 / 16;
const INTERVAL_BYTES_MAX = 4 * 1024 ** 3;

/** The newest snapshots replace one that turns out to be corrupt. They go only if their log endangers the volume. */
const FALLBACK_SNAPSHOTS = 3;
const FALLBACK_SHARES = { snapshots: Infinity, logs: 1 / 2 };

/** Older snapshots only keep history. They stay while the snapshots and the log each fit this share of their volume. */
const HISTORY_SHARES = { snapshots: 1 / 4, logs: 1 / 4 };

/** The sizes of the volumes of the two directories. */
export type VolumeBytes = Readonly<Record<keyof StorageDisks, number>>;

export const UNLIMITED_VOLUMES: VolumeBytes = { snapshots: Infinity, logs: Infinity };

/** Which old files stay. */
export interface Retention {
  /** Without it, all files stay (`autopurge.purgeInterval=0`). */
  readonly purge: boolean;
  /** The most snapshots, with the log after the oldest of them (`autopurge.snapRetainCount`). */
  readonly snapshotsRetained: number;
  readonly volumeBytes: VolumeBytes;
}

/** How much log may follow a snapshot before the next one is due. */
export function intervalBytesMax({ logs }: VolumeBytes): number {
  return Math.min(INTERVAL_BYTES_MAX, logs * INTERVAL_SHARE);
}

/** How much log stays at least, in intervals between snapshots and in bytes, whichever is less. */
export function retainedLog({ snapshotsRetained, volumeBytes }: Retention, snapshotBytes: number) {
  const fitting = Math.floor((volumeBytes.snapshots * HISTORY_SHARES.snapshots) / snapshotBytes);
  const intervals = Math.min(snapshotsRetained, Math.max(FALLBACK_SNAPSHOTS, fitting)) - 1;
  // Files go as a whole, and the oldest one can begin an interval before its snapshot.
  return { intervals, bytes: volumeBytes.logs * (HISTORY_SHARES.logs - 2 * INTERVAL_SHARE) };
}

/**
 * Purges what the settings and the volumes do not retain. The newest snapshot must be valid and durable.
 * @returns A warning if the volumes retain less than the settings ask for.
 */
export function* applyRetention(disks: AnyDisks, retention: Retention): DiskWork<string | undefined> {
  if (!retention.purge) return undefined;
  const { snapshotsRetained, volumeBytes } = retention;
  const wanted = snapshotFiles(yield* resultOf(disks.snapshots.list())).slice(0, snapshotsRetained);
  const logs = yield* listLogs(disks.logs);
  const snapshotBytes = yield* usedBytes(disks.snapshots, wanted);
  const logBytes = yield* usedBytes(disks.logs, logs);
  const used = { snapshots: 0, logs: 0 };
  let countedFrom = Infinity;
  const fitting = wanted.findIndex((snapshot, index) => {
    used.snapshots += snapshotBytes[index] ?? 0;
    for (let log = logs.at(-1); log !== undefined && countedFrom > snapshot.zxid + 1; log = logs.at(-1)) {
      used.logs += logBytes[logs.length - 1] ?? 0;
      countedFrom = log.zxid;
      logs.pop();
    }
    const shares = index < FALLBACK_SNAPSHOTS ? FALLBACK_SHARES : HISTORY_SHARES;
    const exceeds = (kind: keyof VolumeBytes): boolean => used[kind] > shares[kind] * volumeBytes[kind];
    return index > 0 && (exceeds('snapshots') || exceeds('logs'));
  });
  yield* purge(disks, fitting < 0 ? snapshotsRetained : fitting);
  if (fitting < 0) return undefined;
  return (
    `the volume has room for only ${fitting} snapshots with their log, and autopurge.snapRetainCount is ` +
    `${snapshotsRetained}: to keep more history, enlarge the volume and restart this member`
  );
}

/**
 * Removes all snapshots but the newest `retained`, the log files that none of those needs, and all corrupt snapshots
 * but the newest. The oldest files are removed first, so that a crash leaves no gap in the log.
 *
 * @returns The names of the removed files.
 */
export function* purge(disks: AnyDisks, retained: number): DiskWork<string[]> {
  const names = yield* resultOf(disks.snapshots.list());
  const snapshots = snapshotFiles(names);
  const oldest = snapshots.slice(0, retained).at(-1);
  if (oldest === undefined) return [];
  const logs = yield* listLogs(disks.logs);
  const { overlapping, following } = yield* filesAfter(logs, oldest.zxid);
  const needed = new Set([overlapping, ...following]);
  const oldLogs = logs.filter((log) => !needed.has(log));
  const oldSnapshots = [...snapshots.slice(retained), ...corruptSnapshotFiles(names).slice(1)].reverse();
  for (const { name } of oldSnapshots) yield disks.snapshots.remove(name);
  for (const { name } of oldLogs) yield disks.logs.remove(name);
  return [...oldSnapshots, ...oldLogs].map(({ name }) => name);
}

function usedBytes(disk: AnyDisk, files: readonly ZxidFileName[]): DiskWork<readonly number[]> {
  return resultsOf(files.map(({ name }) => disk.allocatedBytes?.(name) ?? disk.size(name)));
}
