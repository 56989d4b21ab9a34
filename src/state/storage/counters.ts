/** The metrics of the storage. */
export class StorageCounters {
  readonly #values = new Float64Array(VALUES);

  add(name: CounterName, amount: number): void {
    const at = COUNTER_NAMES.indexOf(name);
    this.#values[at] = (this.#values[at] ?? 0) + amount;
  }

  /** Sets the counter if the value is larger. */
  setMax(name: CounterName, value: number): void {
    const at = COUNTER_NAMES.indexOf(name);
    this.#values[at] = Math.max(this.#values[at] ?? 0, value);
  }

  set(name: CounterName, value: number): void {
    this.#values[COUNTER_NAMES.indexOf(name)] = value;
  }

  /** Adds a duration to the counters of a series, and to its latest {@link RECENT_MAX} durations. */
  recordDuration(series: Series, durationMs: number): void {
    const { count, sum, min, max } = SERIES_COUNTERS[series];
    const done = this.#get(count);
    this.#values[recentOffset(series) + (done % RECENT_MAX)] = durationMs;
    if (done === 0 || durationMs < this.#get(min)) this.set(min, durationMs);
    this.setMax(max, durationMs);
    this.add(sum, durationMs);
    this.add(count, 1);
  }

  read(): StorageMetrics {
    const counted = Object.fromEntries(COUNTER_NAMES.map((name, at) => [name, this.#values[at] ?? 0]));
    return {
      ...(counted as Readonly<Record<CounterName, number>>),
      syncMs: this.#durations('sync'),
      snapshotMs: this.#durations('snapshot'),
    };
  }

  #get(name: CounterName): number {
    return this.#values[COUNTER_NAMES.indexOf(name)] ?? 0;
  }

  #durations(series: Series): StorageDurations {
    const { count, sum, min, max } = SERIES_COUNTERS[series];
    const from = recentOffset(series);
    const recent = this.#values.slice(from, from + Math.min(this.#get(count), RECENT_MAX));
    return { count: this.#get(count), sum: this.#get(sum), min: this.#get(min), max: this.#get(max), recent };
  }
}

/** How many of the latest durations are stored of each series. */
const RECENT_MAX = 1024;

const COUNTER_NAMES = [
  'entriesAppended',
  'bytesAppended',
  'syncs',
  'syncTotalMs',
  'syncMinMs',
  'syncMaxMs',
  'slowSyncs',
  'snapshotsSaved',
  'snapshotTotalMs',
  'snapshotMinMs',
  'snapshotMaxMs',
  'snapshotsAborted',
  'snapshotLastBytes',
] as const;

type CounterName = (typeof COUNTER_NAMES)[number];

const SERIES = ['sync', 'snapshot'] as const;

type Series = (typeof SERIES)[number];

const SERIES_COUNTERS = {
  sync: { count: 'syncs', sum: 'syncTotalMs', min: 'syncMinMs', max: 'syncMaxMs' },
  snapshot: { count: 'snapshotsSaved', sum: 'snapshotTotalMs', min: 'snapshotMinMs', max: 'snapshotMaxMs' },
} as const satisfies Record<Series, Record<string, CounterName>>;

/** The index of the latest durations of a series. They follow the counters. */
function recentOffset(series: Series): number {
  return COUNTER_NAMES.length + SERIES.indexOf(series) * RECENT_MAX;
}

const VALUES = COUNTER_NAMES.length + SERIES.length * RECENT_MAX;

/** Durations in milliseconds. */
export interface StorageDurations {
  readonly count: number;
  readonly sum: number;
  readonly min: number;
  readonly max: number;
  /** The latest durations, in any order. */
  readonly recent: Float64Array;
}

/** The counters since the start of the server. `syncMs` are the times from a write to the log until the event loop learns of its sync. */
export type StorageMetrics = Readonly<Record<CounterName, number>> & {
  readonly syncMs: StorageDurations;
  readonly snapshotMs: StorageDurations;
};
