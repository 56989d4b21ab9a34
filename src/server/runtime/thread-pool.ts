/*
 * The log is written in Node's thread pool, so one thread must always be free for it. libuv gives DNS at most half of the threads. Snapshots,
 * the recorder and stdout each make one call at a time. Calls that a timer or a client can repeat while a volume hangs need a lane.
 */

/** Node's default is 4. */
const THREADS_MIN = 16;

/** Call this before the first use of the pool, when libuv reads the variable. */
export function sizeThreadPool(): void {
  process.env['UV_THREADPOOL_SIZE'] = String(Math.max(Number(process.env['UV_THREADPOOL_SIZE']) || 0, THREADS_MIN));
}

/** Returns a function that runs calls one after the other, so that together they hold one thread. */
export function createLane(): <Result>(call: () => Promise<Result>) => Promise<Result> {
  let last = Promise.resolve();
  const forget = (): void => undefined;
  return (call) => {
    const result = last.then(call);
    last = result.then(forget, forget);
    return result;
  };
}

/** For the short calls of admin commands in the data directories. */
export const inDataLane = createLane();
