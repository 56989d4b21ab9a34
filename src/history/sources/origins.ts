import type { OriginFields } from '../../common/admin-api.ts';
import { decodeOrigin, type SessionOrigin } from '../../common/change-stream.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { OriginsObject } from '../archive/json-objects.ts';
import { directoryOf, originsHour, parseOriginsName } from '../archive/layout.ts';
import { parseFields } from '../archive/segment.ts';
import type { TxnHeader } from '../../protocol/transactions.ts';
import type { ArchiveStore } from './archive-store.ts';

/** Origins are filed under the archive's time, and looked up by the leader's. */
export const CLOCK_SKEW_MS_MAX = 600_000;

/** The recorded origins of transactions, by zxid. A damaged object only leaves them unknown. */
export async function readOrigins(
  store: ArchiveStore,
  timeline: string,
  transactions: readonly TxnHeader[],
): Promise<ReadonlyMap<Zxid, SessionOrigin>> {
  const found = new Map<Zxid, SessionOrigin>();
  // The leader's own transactions, such as the removal of a container, have no session.
  let wanted = transactions.filter(({ sessionId }) => sessionId !== 0n).sort((a, b) => a.zxid - b.zxid);
  const directory = directoryOf(timeline, 'origins');
  for (const { name: hour } of await store.list(directory)) {
    if (wanted[0] === undefined) break;
    if (hour < originsHour(wanted[0].timeMs - CLOCK_SKEW_MS_MAX)) continue;
    for (const { key, first, last } of await store.listParsed(`${directory}${hour}`, parseOriginsName)) {
      const covered = wanted.slice(indexFrom(wanted, first), indexFrom(wanted, last + 1));
      if (covered.every(({ zxid }) => found.has(zxid))) continue;
      const bySession = Map.groupBy(
        (await readOriginsObject(store, key)).map(decodeOrigin),
        ({ sessionId }) => sessionId,
      );
      for (const { zxid, sessionId } of covered) {
        const origin = bySession
          .get(sessionId)
          ?.find(({ firstZxid, lastZxid }) => firstZxid <= zxid && zxid <= lastZxid);
        if (origin !== undefined) found.set(zxid, origin);
      }
    }
    wanted = wanted.filter(({ zxid }) => !found.has(zxid));
  }
  return found;
}

/** Nothing if the object is missing or damaged. */
export async function readOriginsObject(store: ArchiveStore, key: string): Promise<readonly OriginFields[]> {
  const stored = await store.read(key);
  const content = stored && store.decompress(stored);
  const origins = content && parseFields<OriginsObject>(content).origins;
  return Array.isArray(origins) ? (origins as OriginFields[]) : [];
}

/** The index of the first transaction with this zxid or a later one. */
function indexFrom(sorted: readonly TxnHeader[], zxid: Zxid): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle]?.zxid ?? zxid) < zxid) low = middle + 1;
    else high = middle;
  }
  return low;
}
