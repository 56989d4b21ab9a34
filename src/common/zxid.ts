import { assert } from './errors.ts';

/**
 * A ZooKeeper transaction id: the epoch in the high 32 bits, and a counter in the low 32 bits.
 *
 * It is a number because BigInt is slow on the hot path. Numbers are exact up to 2^53, which limits the epoch to {@link EPOCH_MAX}. An
 * ensemble that held an election every second would need 24 days to get there.
 */
export type Zxid = number;

/** The largest epoch for which a number represents every zxid exactly, about two million. */
export const EPOCH_MAX = 2 ** 21 - 1;

/** The largest counter of an epoch. The leader must start a new epoch when it reaches it (ZOOKEEPER-1277). */
export const COUNTER_MAX = 0xffff_ffff;

const EPOCH_UNIT = 0x1_0000_0000;

/**
 * Combines an epoch and a counter.
 * @throws CodedError ZK_ASSERTION if one of them is out of range.
 */
export function makeZxid(epoch: number, counter: number): Zxid {
  const isInRange = epoch >= 0 && epoch <= EPOCH_MAX && counter >= 0 && counter <= COUNTER_MAX;
  // Hot path: format the message only if the check fails.
  if (!isInRange) assert(false, `epoch ${epoch} or zxid counter ${counter} is out of range`);
  return epoch * EPOCH_UNIT + counter;
}

/** The epoch of a zxid: its high 32 bits. */
export function epochOf(zxid: Zxid): number {
  return Math.floor(zxid / EPOCH_UNIT);
}

/** The counter of a zxid: its low 32 bits. */
export function counterOf(zxid: Zxid): number {
  // Not `%`, which calls the C library for numbers of this size.
  return zxid - Math.trunc(zxid / EPOCH_UNIT) * EPOCH_UNIT;
}

/** Formats a zxid as ZooKeeper does, for example `0x300000005`. */
export function formatZxid(zxid: Zxid): string {
  return `0x${zxid.toString(16)}`;
}
