import type { LogRetention } from '../../common/admin-api.ts';

const WINDOW_MS = 3_600_000;

/** An idle ensemble has no limit, and a number is easier to use than that. */
const TOLERANCE_MS_MAX = 30 * 86_400_000;

interface Sample {
  /** By the monotonic clock. */
  readonly atMs: number;
  /** Committed so far. */
  readonly transactions: number;
  readonly bytes: number;
}

/** Estimates how long the members keep a transaction in their logs, which is how long an archiver may be away without a gap. */
export class OutageTolerance {
  readonly #samples: Sample[];
  #estimateMs: number | undefined;

  constructor(first: Sample) {
    this.#samples = [first];
  }

  get estimateMs(): number | undefined {
    return this.#estimateMs;
  }

  /** @param retention Undefined if it is unknown. */
  add(sample: Sample, retention: LogRetention | undefined): void {
    while (sample.atMs - (this.#samples[1]?.atMs ?? Infinity) >= WINDOW_MS) this.#samples.shift();
    const [first = sample] = this.#samples;
    this.#samples.push(sample);
    if (retention === undefined) return;
    const { transactions, bytes = Infinity } = retention;
    const windows = Math.min(
      transactions / (sample.transactions - first.transactions),
      bytes / (sample.bytes - first.bytes),
    );
    this.#estimateMs = Math.round(Math.min(windows * (sample.atMs - first.atMs), TOLERANCE_MS_MAX));
  }
}
