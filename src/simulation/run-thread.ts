import { once } from 'node:events';
import { setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import type { RunResult } from './run.ts';

// All objects of a run die with it. By default, V8 would copy them often, and then discard their shapes together with
// the code that it has optimized for those. The flags apply to the threads that start later.
setFlagsFromString('--min-semi-space-size=32 --retain-maps-for-n-gc=100 --no-parallel-scavenge');

/** A run takes seconds. */
const RUN_TIMEOUT_MS = 600_000;

/** A thread that simulates one run at a time. */
export class RunThread {
  readonly #worker: Worker;

  /** @param script `run-worker.ts` of this or another copy of the sources. */
  constructor(script = new URL('./run-worker.ts', import.meta.url)) {
    this.#worker = new Worker(script);
  }

  /** Rejects if the run does not end, or throws an error: a bug of the simulator, as errors of servers are violations. */
  async run(seed: number): Promise<RunResult> {
    const result = once(this.#worker, 'message');
    this.#worker.postMessage(seed);
    const endless = new Error('it does not end, so look for an endless loop');
    const timer = setTimeout(() => this.#worker.emit('error', endless), RUN_TIMEOUT_MS);
    try {
      const [message] = (await result) as [RunResult];
      return message;
    } catch (cause) {
      throw new Error(`A run has no result: ${String(cause)}. Repeat it with: make sim SEED=${seed}`, { cause });
    } finally {
      clearTimeout(timer);
    }
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }
}
