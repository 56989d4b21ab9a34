import type { Step } from './step.ts';

/** A limit that acts on many clients or requests is logged at most this often. */
const LOG_INTERVAL_MS = 60_000;

interface LimitRecord {
  loggedMs: number;
  /** How often the limit has acted since it was logged. */
  unlogged: number;
}

/** Logs that a limit delays or rejects clients, without a line for each of them. */
export class LimitLog {
  readonly #step: Step;
  readonly #records = new Map<string, LimitRecord>();

  constructor(step: Step) {
    this.#step = step;
  }

  /** @param key The key of zoo.cfg that sets the limit, or the cause for which a client is greedy. */
  report(key: string, message: string, fields: Readonly<Record<string, unknown>>): void {
    const { nowMs } = this.#step;
    const record = this.#records.get(key);
    if (record !== undefined && nowMs - record.loggedMs < LOG_INTERVAL_MS) {
      record.unlogged++;
      return;
    }
    this.#records.set(key, { loggedMs: nowMs, unlogged: 0 });
    this.#step.log('warn', message, { key, ...fields, timesSinceLastLine: record?.unlogged ?? 0 });
  }
}
