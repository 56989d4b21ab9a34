/**
 * How many of the latest values are kept, to calculate quantiles: enough for 0.999. Sorting them takes some 30 µs for each metric,
 * while all clients wait. ZooKeeper keeps 4096.
 */
const RECENT_MAX = 1024;

/** The statistics of a series of values, such as durations or sizes. All are 0 for an empty series. */
export interface SummaryReading {
  readonly count: number;
  readonly sum: number;
  readonly min: number;
  readonly max: number;
  /** The latest values, in no particular order. */
  readonly recent: Float64Array;
}

/** Records a series of values. Recording is cheap enough for every request. */
export class Summary implements SummaryReading {
  #min = Infinity;
  #max = 0;
  #sum = 0;
  #count = 0;
  /** The count and the sum at the last {@link takeInterval}, and the maximum since. */
  #taken = { count: 0, sum: 0 };
  #intervalMax = 0;
  readonly #recent = new Float64Array(RECENT_MAX);

  record(value: number): void {
    this.#recent[this.#count % RECENT_MAX] = value;
    this.#min = Math.min(this.#min, value);
    this.#max = Math.max(this.#max, value);
    this.#intervalMax = Math.max(this.#intervalMax, value);
    this.#sum += value;
    this.#count++;
  }

  /** Discards all values (`srst`). */
  reset(): void {
    this.#min = Infinity;
    this.#max = 0;
    this.#sum = 0;
    this.#count = 0;
    this.takeInterval();
  }

  /** The statistics of the values since the last call. Only the recorder calls it. */
  takeInterval(): Pick<SummaryReading, 'count' | 'sum' | 'max'> {
    const interval = {
      count: this.#count - this.#taken.count,
      sum: this.#sum - this.#taken.sum,
      max: this.#intervalMax,
    };
    this.#taken = { count: this.#count, sum: this.#sum };
    this.#intervalMax = 0;
    return interval;
  }

  /** The latest value. */
  get last(): number {
    return this.#count === 0 ? 0 : (this.#recent[(this.#count - 1) % RECENT_MAX] ?? 0);
  }

  get min(): number {
    return this.#count === 0 ? 0 : this.#min;
  }

  get average(): number {
    return averageOf(this);
  }

  get max(): number {
    return this.#max;
  }

  get count(): number {
    return this.#count;
  }

  get sum(): number {
    return this.#sum;
  }

  get recent(): Float64Array {
    return this.#recent.subarray(0, this.#count);
  }
}

/** 0 for an empty series. */
export function averageOf({ count, sum }: SummaryReading): number {
  return count === 0 ? 0 : sum / count;
}

/**
 * Quantiles of the latest values.
 * @param quantiles Numbers from 0 to 1.
 * @returns one value per quantile; NaN for an empty series, as Prometheus requires
 */
export function quantilesOf({ recent }: SummaryReading, quantiles: readonly number[]): number[] {
  const sorted = recent.toSorted();
  return quantiles.map(
    (quantile) => sorted[Math.min(Math.floor(quantile * sorted.length), sorted.length - 1)] ?? Number.NaN,
  );
}
