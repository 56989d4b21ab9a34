import { formatZxid, type Zxid } from '../../common/zxid.ts';
import { formatMs } from '../cluster/scheduler.ts';
import { checksumOf } from '../history/commit-recorder.ts';
import type { CommittedLog } from '../history/committed-log.ts';
import type { History } from '../history/history.ts';
import type { StreamPart } from '../history/streams.ts';

/**
 * A resumed stream has no gap and no duplicate, and the archive equals the committed log, except for the gaps that they report. What the
 * archive confirms as complete is complete, and both catch up when the faults have ended.
 *
 * @param quietSinceMs When the clients stopped writing; Infinity if the run did not get that far.
 */
export function checkStreams({ streams, committedLog }: History, quietSinceMs: number): readonly string[] {
  const { received, archived, confirmations, committedAt, lostCursors, errors } = streams;
  const violations = [...errors];
  const mustReach = Math.max(0, ...[...committedAt].filter(([atMs]) => atMs <= quietSinceMs).map(([, zxid]) => zxid));
  for (const [name, parts] of [
    ['the stream', received],
    ['the archive', archived],
  ] as const) {
    violations.push(...checkParts(name, parts, committedLog).slice(0, 3));
    const beforeGaps = parts.filter((_, index) => parts[index + 1]?.startsRange === true);
    for (const { last } of beforeGaps.filter((part) => !lostCursors.has(part.last))) {
      violations.push(`${name} has a gap after ${formatZxid(last)}, although no server rejected that cursor`);
    }
    const last = parts.at(-1)?.last ?? 0;
    if (quietSinceMs !== Infinity && last < mustReach) {
      violations.push(`${name} ends at ${formatZxid(last)}, long after ${formatZxid(mustReach)} was committed`);
    }
  }
  for (const { zxid, atMs } of confirmations) {
    const committed = committedAt.get(atMs) ?? 0;
    if (committed <= zxid) continue;
    const claim = `the archive up to ${formatZxid(zxid)} is confirmed as complete until ${formatMs(atMs)}`;
    return [...violations, `${claim}, but ${formatZxid(committed)} was committed by then`];
  }
  return violations;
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
