import { epochOf, formatZxid, type Zxid } from './zxid.ts';

/**
 * The history of an ensemble since a restore or a recovery. An ensemble that was bootstrapped empty has no timeline of its own; its first
 * epoch counts as 0.
 */
export interface Timeline {
  readonly id: string;
  /** The timeline that the data came from, if that had an id. */
  readonly parent: string | undefined;
  /** The last transaction of the parent that this timeline contains. */
  readonly branchZxid: Zxid;
  /** All zxids of this timeline have this epoch or a later one. All zxids of earlier timelines have an earlier one. */
  readonly firstEpoch: number;
}

/** A {@link Timeline} in JSON: in the tree, in `GET /status` and in the results of `zabctl`. */
export interface TimelineJson extends Omit<Timeline, 'parent' | 'branchZxid'> {
  readonly parent?: string | undefined;
  /** As `0x300000005`. */
  readonly branchZxid: string;
}

/** Ids become parts of object keys, file names and Kubernetes labels. */
export const TIMELINE_ID = /^[A-Za-z0-9][\w-]{0,62}$/;

/** How long data that was set aside is kept after the new timeline has served. It is the only copy of what a restore has undone. */
export const SET_ASIDE_KEPT_MS = 24 * 3_600_000;

export function timelineJson({ id, parent, branchZxid, firstEpoch }: Timeline): TimelineJson {
  return { id, parent, branchZxid: formatZxid(branchZxid), firstEpoch };
}

/**
 * What members tell each other of their timeline. The id alone is not enough, because a user can give one id to different restores.
 * Members of different releases compare this text, so its form must never change.
 */
export function timelineName({ id, parent, branchZxid, firstEpoch }: Timeline): string {
  return `${id} from ${parent === undefined ? '' : `${parent}:`}${formatZxid(branchZxid)} at epoch ${firstEpoch}`;
}

/** Whether an epoch is of an earlier timeline than the one that begins with `firstEpoch`. Epoch 0 is of none: it means an empty disk. */
export function isBeforeTimeline(epoch: number, firstEpoch: number): boolean {
  return epoch > 0 && epoch < firstEpoch;
}

/**
 * The newest epoch in a server's data: its current epoch, or that of its last zxid after an interrupted synchronization.
 * Apache ZooKeeper's standalone server writes in epoch 0. That counts as 1 here, because it is not empty.
 */
export function dataEpoch(currentEpoch: number, lastZxid: Zxid): number {
  return Math.max(currentEpoch, epochOf(lastZxid), lastZxid > 0 ? 1 : 0);
}
