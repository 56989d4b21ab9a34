import type { OriginFields } from '../../common/admin-api.ts';
import type { Zxid } from '../../common/zxid.ts';
import type { OriginsObject } from '../archive/json-objects.ts';
import { originsKey } from '../archive/layout.ts';
import type { ArchiverContext, TimelineRun } from './timeline-run.ts';
import { pause, withTimeout } from './timers.ts';

const COLLECT_INTERVAL_MS = 2000;

/**
 * Stores who sent the transactions. Each member knows that of its own clients, and forgets it when it stops, so this is best effort.
 * @param finish Ends it after one more round.
 */
export async function keepCollectingOrigins(
  context: ArchiverContext,
  run: TimelineRun,
  signal: AbortSignal,
  finish: AbortSignal,
): Promise<void> {
  const { store, members, health } = context;
  const collectedZxids = members.addresses.map((): Zxid => 0);
  const collect = async (member: number, after: Zxid): Promise<readonly OriginFields[]> => {
    const response = await withTimeout(COLLECT_INTERVAL_MS, signal, (limited) =>
      members.client(member, limited).sessionOrigins(after),
    ).catch(() => undefined);
    return response?.timeline === run.ensembleTimeline ? response.origins : [];
  };
  for (let isLastRound = false; !isLastRound;) {
    await pause(COLLECT_INTERVAL_MS, finish);
    // Only a round that begins after the request to finish has the last transactions.
    isLastRound = finish.aborted;
    // Rejected credentials would get this address locked out sooner.
    if (members.isRejectedByAll) continue;
    const byMember = await Promise.all(collectedZxids.map((after, member) => collect(member, after)));
    const origins = byMember.flat();
    if (origins.length === 0) continue;
    const first = origins.reduce((zxid, { firstZxid }) => Math.min(zxid, Number(firstZxid)), Infinity);
    const key = originsKey(run.catalog.id, run.archiver.reading?.timeMs ?? Date.now(), {
      first,
      last: lastZxidOf(origins, 0),
    });
    const bytes = await store.compress([Buffer.from(JSON.stringify({ origins } satisfies OriginsObject))]);
    await health.retry('origins', signal, () => store.objects.create(key, bytes));
    for (const [member, own] of byMember.entries()) collectedZxids[member] = lastZxidOf(own, collectedZxids[member]);
  }
}

function lastZxidOf(origins: readonly OriginFields[], least: Zxid = 0): Zxid {
  return origins.reduce((zxid, { lastZxid }) => Math.max(zxid, Number(lastZxid)), least);
}
