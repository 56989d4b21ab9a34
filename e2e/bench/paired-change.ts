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
