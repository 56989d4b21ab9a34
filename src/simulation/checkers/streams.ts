import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { formatMs } from '../cluster/scheduler.ts';
import { checksumOf } from '../history/commit-recorder.ts';
import type { CommittedLog } from '../history/committed-log.ts';
import type { History } from '../history/history.ts';
import type { RestoredPart, StreamPart, Streams } from '../history/streams.ts';

/** Twice what the archive promises: the clocks that agree may be wrong by as much. */
const TIME_ERROR_MS_MAX = 20_000;

/**
 * A resumed stream has no gap and no duplicate, and the archive equals the committed log, except for the gaps that they report. What the
 * archive confirms as complete is complete, and both catch up when the faults have ended. The archive reports exactly the segments that
 * it has lost, and no wrong clock gets a time into it.
 *
 * @param quietSinceMs When the clients stopped writing; Infinity if the run did not get that far.
 */
export function checkStreams({ streams, committedLog }: History, quietSinceMs: number): readonly string[] {
  const { received, written, restores, committedAt, lostCursors, errors } = streams;
  const violations = [...errors];
  const readers = [['the stream', received] as const, ...written.map((parts) => ['an archiver', parts] as const)];
  for (const [name, parts] of readers) {
    violations.push(...checkParts(name, parts, committedLog).slice(0, 3));
    const beforeGaps = parts.filter((_, index) => parts[index + 1]?.startsRange === true);
    for (const { last } of beforeGaps.filter((part) => !lostCursors.has(part.last))) {
      violations.push(`${name} has a gap after ${formatZxid(last)}, although no server rejected that cursor`);
    }
  }
  const restored = restores.flatMap((parts) => [
    ...checkParts('the archive', parts, committedLog),
    ...checkHoles(parts, streams),
  ]);
  violations.push(...restored.slice(0, 3), ...checkTimes(streams).slice(0, 3));
  if (quietSinceMs === Infinity) return violations;

  const mustReach = Math.max(0, ...[...committedAt].filter(([atMs]) => atMs <= quietSinceMs).map(([, zxid]) => zxid));
  const end = restores.at(-1)?.at(-1);
  for (const [name, last] of [
    ['the stream', received.at(-1)?.last ?? 0],
    ['the archive', end?.last ?? 0],
  ] as const) {
    if (last < mustReach)
      violations.push(`${name} ends at ${formatZxid(last)}, long after ${formatZxid(mustReach)} was committed`);
  }
  if (end?.hasBase === false) violations.push(`the archive has no base snapshot after ${formatZxid(end.after)}`);
  return violations;
}

/** A hole after a base snapshot is a recorded gap, or is reported as a loss. A reported loss is real. */
function checkHoles(parts: readonly RestoredPart[], { recordedGaps, lostSegments }: Streams): string[] {
  return parts.flatMap(({ after, followsLoss }, index) => {
    const reached = parts[index - 1]?.last;
    if (reached === undefined || !parts.slice(0, index).some(({ hasBase }) => hasBase)) return [];
    const hole = `the hole between ${formatZxid(reached)} and ${formatZxid(after)}`;
    const isLost = lostSegments.some((lost) => lost.after <= after && lost.last >= reached);
    if (followsLoss) return isLost ? [] : `the archive reports ${hole} as a loss, but has lost nothing there`;
    const isRecorded = recordedGaps.some((gap) => gap.after <= reached && gap.last >= after);
    return isRecorded ? [] : `the archive does not report ${hole}`;
  });
}

function checkTimes({ confirmations, committedAt, datings }: Streams): string[] {
  const claims = confirmations.flatMap(({ zxid, atMs, claimedMs }) => {
    const claim = `the archive up to ${formatZxid(zxid)} is confirmed as complete until ${formatMs(claimedMs)}`;
    if (claimedMs > atMs) return `${claim}, by an answer from ${formatMs(atMs)}`;
    const committed = committedAt.get(atMs) ?? 0;
    return committed <= zxid ? [] : `${claim}, but ${formatZxid(committed)} was committed before the answer`;
  });
  const misdated = datings.filter(
    ({ timeMs, storedAtMs }) => timeMs < -TIME_ERROR_MS_MAX || timeMs > storedAtMs + TIME_ERROR_MS_MAX,
  );
  return [
    ...claims,
    ...misdated.map(({ zxid, timeMs }) => `the archive dates ${formatZxid(zxid)} at ${formatMs(timeMs)}`),
  ];
}

function checkParts(name: string, parts: readonly StreamPart[], log: CommittedLog): readonly string[] {
  const violations: string[] = [];
  const committed = log.zxids();
  let next = 0;
  let position: Zxid = 0;
  /** Moves over the committed entries before a zxid, which the reader must not have left out. */
  const passUntil = (zxid: Zxid, isGap: boolean): void => {
    for (; (committed[next] ?? Infinity) < zxid; next++) {
      const skipped = committed[next] ?? 0;
      if (!isGap && skipped > position) violations.push(`${name} lacks ${formatZxid(skipped)}, and reports no gap`);
    }
  };
  for (const { after, last, entries, startsRange } of parts) {
    if (startsRange ? after < position : after !== position) {
      violations.push(`${name} continues after ${formatZxid(after)}, but had reached ${formatZxid(position)}`);
    }
    passUntil(after + 1, startsRange);
    position = after;
    for (const { zxid, bytes } of entries) {
      if (zxid <= position) violations.push(`${name} has ${formatZxid(zxid)} after ${formatZxid(position)}`);
      if (!log.mayContain(zxid, checksumOf(bytes))) {
        violations.push(`${name} has a transaction at ${formatZxid(zxid)} that was not committed`);
      }
      passUntil(zxid, false);
      position = zxid;
    }
    if (position !== last) violations.push(`${name} claims ${formatZxid(last)}, but has only ${formatZxid(position)}`);
  }
  return violations;
}
