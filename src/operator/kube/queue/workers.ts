import { retryAfterMs } from '../client/errors.ts';
import type { WorkQueue } from './work-queue.ts';

/** How long a worker stays with a key before it checks whether the work only waits. */
const PATIENCE_MS = 100;

/** Above this utilization of the event loop, work is slow for lack of CPU, and more of it at once would only cause timeouts. */
const BUSY_UTILIZATION = 0.75;

/** The result of processing a key without an error. */
export interface WorkResult {
  /** Process the key again after this many milliseconds, even if its object does not change. */
  readonly requeueAfterMs?: number | undefined;
  /**
   * Process the key again soon, with exponential backoff: its object changed in the meantime, which is not an error.
   */
  readonly requeue?: boolean;
}

/** Options of {@link runWorkers}. */
export interface WorkerOptions {
  readonly queue: WorkQueue;
  readonly concurrency: number;
  /** How many further keys may be in progress without a worker, because their work waits for something. Default: none. */
  readonly waitingMax?: number;
  readonly work: (key: string) => Promise<WorkResult>;
  /** Receives each error of `work`, and the delay until the next attempt, in milliseconds. */
  readonly onFailure: (key: string, error: unknown, retryInMs: number) => void;
}

/**
 * Processes the keys of a queue until it is closed, and failed keys again. Resolves when all work has finished.
 */
export async function runWorkers(options: WorkerOptions): Promise<void> {
  const waiting = new Set<Promise<unknown>>();
  await Promise.all(Array.from({ length: options.concurrency }, () => runWorker(options, waiting)));
  await Promise.all(waiting);
}

async function runWorker(options: WorkerOptions, waiting: Set<Promise<unknown>>): Promise<void> {
  const { queue, waitingMax = 0 } = options;
  for (let key = await queue.take(); key !== undefined; key = await queue.take()) {
    const work = processKey(key, options);
    while (!(await endsSoon(work))) {
      if (waiting.size >= waitingMax) continue;
      const left: Promise<unknown> = work.then(() => waiting.delete(left));
      waiting.add(left);
      break;
    }
  }
}

/** Resolves with false if the work still lasts after a period in which the process had CPU time to spare. */
async function endsSoon(work: Promise<void>): Promise<boolean> {
  const { promise: isWaiting, resolve } = Promise.withResolvers<false>();
  let before = performance.eventLoopUtilization();
  const timer = setInterval(() => {
    if (performance.eventLoopUtilization(before).utilization < BUSY_UTILIZATION) resolve(false);
    before = performance.eventLoopUtilization();
  }, PATIENCE_MS);
  return await Promise.race([work.then(() => true), isWaiting]).finally(() => clearInterval(timer));
}

async function processKey(key: string, { queue, work, onFailure }: WorkerOptions): Promise<void> {
  try {
    const { requeueAfterMs, requeue = false } = await work(key);
    if (requeue) queue.retry(key);
    else queue.resetFailures(key);
    if (requeueAfterMs !== undefined) queue.addAfter(key, requeueAfterMs);
  } catch (error) {
    onFailure(key, error, queue.retry(key, retryAfterMs(error)));
  } finally {
    queue.done(key);
  }
}
