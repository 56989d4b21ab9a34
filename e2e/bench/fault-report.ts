import type { FaultRow } from './fault-rows.ts';
import { median } from './figures.ts';

/** What the sessions have experienced in one round. */
export interface Outcome {
  readonly share: number;
  readonly pauseMs: number;
  readonly othersPauseMs: number;
  readonly reconnects: number;
  readonly expirations: number;
}

/** Undefined for a round that has failed. */
export type Rounds = readonly (Outcome | undefined)[];

const NEIGHBOUR_LOSS_MAX = 0.05;

const points = (share: number): number => Math.floor(100 * share + 1e-9);
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** The worst value of each figure. */
export function worstOf(rounds: Rounds): Outcome | undefined {
  if (!rounds.every((round) => round !== undefined)) return undefined;
  const max = (key: keyof Outcome): number => Math.max(...rounds.map((round) => round[key]));
  return {
    share: Math.min(...rounds.map(({ share }) => share)),
    pauseMs: max('pauseMs'),
    othersPauseMs: max('othersPauseMs'),
    reconnects: max('reconnects'),
    expirations: max('expirations'),
  };
}

export function cell({ target }: FaultRow, rounds: Rounds): string {
  const worst = worstOf(rounds);
  if (worst === undefined) return 'failed';
  const middle = rounds.length > 1 ? ` (${points(median(rounds.map((round) => round?.share ?? 0)))})` : '';
  return [
    `${points(worst.share)} %${middle}`,
    seconds(worst.pauseMs),
    ...(target.othersPauseMs === undefined ? [] : [`others ${seconds(worst.othersPauseMs)}`]),
    `${worst.reconnects} reconnects`,
    ...(worst.expirations === 0 ? [] : [`${worst.expirations} expired`]),
  ].join(', ');
}

/** The targets that the worst round misses. */
export function missesOf({ target }: FaultRow, own: Rounds, neighbour?: Rounds, apache?: Rounds): string[] {
  const got = worstOf(own);
  if (got === undefined) return ['a round has failed'];
  const { share, pauseMs = Infinity, othersPauseMs = Infinity, reconnects = Infinity } = target;
  const apacheShare = target.matchesApache && apache ? (worstOf(apache)?.share ?? 0) : 0;
  const neighbourLoss = neighbour ? got.share - (worstOf(neighbour)?.share ?? 0) : 0;
  return [
    got.share < share && `the share is below ${points(share)} %`,
    points(got.share) < points(apacheShare) && "the share is below Apache's",
    got.pauseMs > pauseMs && `a pause is longer than ${seconds(pauseMs)}`,
    got.othersPauseMs > othersPauseMs && `a pause of the others is longer than ${seconds(othersPauseMs)}`,
    got.reconnects > reconnects && `there are more than ${reconnects} reconnects`,
    got.expirations > 0 && 'a session has expired',
    neighbourLoss > NEIGHBOUR_LOSS_MAX && `the neighbour costs more than ${points(NEIGHBOUR_LOSS_MAX)} points`,
  ].filter((miss) => miss !== false);
}
