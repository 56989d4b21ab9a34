import { TIMELINE_ID, timelineJson, type Timeline, type TimelineJson } from '../../common/timeline.ts';
import type { Unchecked } from '../../common/types.ts';
import { decodeUtf8, encodeUtf8 } from '../../common/utf8.ts';
import { counterOf, epochOf, type Zxid } from '../../common/zxid.ts';
import type { Database } from './types.ts';

/**
 * The znode with the ensemble's timeline, as JSON. In the tree, the timeline reaches every member and every backup, and Apache ZooKeeper
 * keeps it. Below `/zookeeper` it does not change the digest.
 */
export const TIMELINE_PATH = '/zookeeper/timeline';

/** The data of {@link TIMELINE_PATH}. */
export function encodeTimeline(timeline: Timeline): Uint8Array {
  return encodeUtf8(JSON.stringify(timelineJson(timeline)));
}

/**
 * Reads {@link TIMELINE_PATH}. A restore gives it the zxid with counter 0 in the first epoch. No transaction has such a zxid, so a znode
 * that a client wrote is no timeline.
 */
export function decodeTimeline(data: Uint8Array, mzxid: Zxid): Timeline | undefined {
  if (counterOf(mzxid) !== 0) return undefined;
  const { id, parent, branchZxid } = parseObject(decodeUtf8(data));
  if (!isId(id) || !Number.isSafeInteger(Number(branchZxid))) return undefined;
  return { id, parent: isId(parent) ? parent : undefined, branchZxid: Number(branchZxid), firstEpoch: epochOf(mzxid) };
}

/** Undefined for an ensemble that was never restored or recovered. */
export function readTimeline(database: Pick<Database, 'znode'>): Timeline | undefined {
  const znode = database.znode(TIMELINE_PATH);
  return znode?.data ? decodeTimeline(znode.data, znode.mzxid) : undefined;
}

function isId(value: unknown): value is string {
  return typeof value === 'string' && TIMELINE_ID.test(value);
}

function parseObject(text: string): Unchecked<TimelineJson> {
  try {
    return { ...(JSON.parse(text) as object) };
  } catch {
    return {};
  }
}
