/** Clocks that differ by no more than this agree. It also bounds the error of a restore to a time. */
export const CLOCK_TOLERANCE_MS = 10_000;

/** For so long after the clocks last agreed, the monotonic clock shows which of them has jumped. Later it could have drifted itself. */
const MEMORY_MS = 15 * 60_000;

/** The archiver's own clocks at one moment. */
export interface LocalTime {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

export interface ClockReading {
  /** The best guess, unless `isAgreed`. */
  readonly timeMs: number;
  /** Two independent clocks show this time. Only then does the archive confirm a time, or delete by it. */
  readonly isAgreed: boolean;
  /** How far each is ahead of `timeMs`. */
  readonly memberAheadMs: number;
  readonly archiverAheadMs: number;
}

/**
 * The time of an archive, which no single clock decides. Three clocks vote: that of the member which answered, the archiver's, and the
 * last agreed time continued by the monotonic clock. A jump of the first two together counts only when it has lasted.
 */
export class ArchiveClock {
  #agreed: { readonly timeMs: number; readonly monotonicMs: number } | undefined;

  /** @param local When the member was asked. */
  read(memberMs: number, { wallMs, monotonicMs }: LocalTime): ClockReading {
    const reading = (timeMs: number, isAgreed: boolean): ClockReading => {
      return { timeMs, isAgreed, memberAheadMs: memberMs - timeMs, archiverAheadMs: wallMs - timeMs };
    };
    const elapsedMs = monotonicMs - (this.#agreed?.monotonicMs ?? -Infinity);
    const continuedMs = this.#agreed && elapsedMs < MEMORY_MS ? Math.floor(this.#agreed.timeMs + elapsedMs) : undefined;
    // The earlier one, because a confirmation must not claim too much.
    const bothMs = Math.min(memberMs, wallMs);
    if (agree(memberMs, wallMs) && agree(bothMs, continuedMs ?? bothMs)) {
      this.#agreed = { timeMs: bothMs, monotonicMs };
      return reading(bothMs, true);
    }
    if (continuedMs === undefined) return reading(memberMs, false);
    const witnessMs = [memberMs, wallMs].find((timeMs) => agree(timeMs, continuedMs));
    return reading(Math.min(witnessMs ?? continuedMs, continuedMs), witnessMs !== undefined);
  }
}

function agree(aMs: number, bMs: number): boolean {
  return Math.abs(aMs - bMs) <= CLOCK_TOLERANCE_MS;
}
