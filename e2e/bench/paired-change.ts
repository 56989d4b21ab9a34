import { median } from './figures.ts';

/** A relative change, such as 0.05, with its 95 % confidence interval. */
export interface Change {
  readonly mean: number;
  readonly low: number;
  readonly high: number;
}

/** The geometric mean of the ratios within pairs of measurements, with Student's interval for the mean of their logarithms. */
export function pairedChange(ratios: readonly number[]): Change {
  const logs = ratios.map(Math.log);
  const freedom = logs.length - 1;
  const mean = logs.reduce((sum, value) => sum + value, 0) / logs.length;
  const variance = logs.reduce((sum, value) => sum + (value - mean) ** 2, 0) / freedom;
  // The Cornish-Fisher expansion of the 97.5 % quantile of t. From five pairs on, its error is below 2 %.
  const quantile = 1.96 + 2.372 / freedom + 2.823 / freedom ** 2;
  const margin = quantile * Math.sqrt(variance / logs.length);
  return { mean: Math.expm1(mean), low: Math.expm1(mean - margin), high: Math.expm1(mean + margin) };
}

/**
 * The median of the ratios, with the interval of the sign test. For short windows, in which one stall of the disk would decide a mean.
 * With fewer than six pairs, the interval is their whole range, and less certain.
 */
export function medianChange(ratios: readonly number[]): Omit<Change, 'mean'> & { readonly median: number } {
  const sorted = ratios.toSorted((a, b) => a - b);
  // The number of ratios below the true median is binomial, here in its normal approximation.
  const rank = Math.max(1, Math.floor((sorted.length + 1 - 1.96 * Math.sqrt(sorted.length)) / 2));
  const changeAt = (index: number): number => (sorted.at(index) ?? Number.NaN) - 1;
  return { median: median(sorted) - 1, low: changeAt(rank - 1), high: changeAt(-rank) };
}
