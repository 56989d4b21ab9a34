import { setTimeout as delay } from 'node:timers/promises';
import { liveRivalsOf } from '../archive/rivals.ts';
import { readSegment, type ListedSegment } from '../archive/stored-objects.ts';
import { askCursor } from './open-timeline.ts';
import type { ArchiverContext, TimelineRun } from './timeline-run.ts';

/** Two ensembles most likely meet when one of them starts, so the first checks follow each other sooner. */
const FIRST_INTERVAL_MS = 2000;

/** Listing a very large archive takes at most a tenth of the time. */
const PAUSE_FACTOR = 10;

/**
 * Lists the archive regularly. That shows lost objects, which shorten the ranges and make a base snapshot due, and other ensembles.
 * @param afterCheck Called after each one.
 */
export async function keepWatching(
  context: ArchiverContext,
  run: TimelineRun,
  intervalMsMax: number,
  signal: AbortSignal,
  afterCheck: () => Promise<void>,
): Promise<never> {
  const { store, health } = context;
  /** The last segment of each other archiver. */
  const foreign = (): ListedSegment[] => {
    const byWriter = new Map<string, ListedSegment>();
    for (const { segments } of run.catalog.stretches) for (const each of segments) byWriter.set(each.writer, each);
    byWriter.delete(run.writer);
    return [...byWriter.values()];
  };
  /** For each other archiver, the key of the last segment that is known to be of this ensemble. */
  const accepted = new Map(foreign().map(({ writer, key }) => [writer, key]));

  const check = async (): Promise<void> => {
    await run.reload();
    for (const listed of foreign()) {
      if (accepted.get(listed.writer) === listed.key) continue;
      const segment = await readSegment(store, run.catalog.id, listed);
      if ('damage' in segment) continue;
      if ((await askCursor(context, run.ensembleTimeline, segment.header.last, signal)) === 'diverged')
        run.end ??= 'shared';
      accepted.set(listed.writer, listed.key);
    }
    const rivals = liveRivalsOf(run.catalog, run.timelines).map(({ id }) => id);
    const conflict =
      `another ensemble writes the timeline ${rivals.join(' and ')} of ${store.location}, and this one writes ${run.catalog.id}; ` +
      'give each ensemble an archive location of its own, and name the timeline in a restore';
    health.warn('ZK_ARCHIVE_CONFLICT', rivals.length === 0 ? undefined : conflict);
  };

  for (
    let intervalMs = Math.min(FIRST_INTERVAL_MS, intervalMsMax);
    ;
    intervalMs = Math.min(intervalMs * 2, intervalMsMax)
  ) {
    await delay(Math.max(intervalMs, run.listingMs * PAUSE_FACTOR), undefined, { signal });
    await health.retry('check', signal, check, intervalMsMax);
    await afterCheck();
  }
}
