import { changeV8Flag, flagsOfUser } from './v8-flags.ts';

/** The largest integer that V8 stores without a heap object on every platform. */
const COLLECTIONS_MAX = 2 ** 30 - 1;

/**
 * Between two requests, no object of a request is alive. V8 then collects their hidden classes ("maps"), and with them all optimized code
 * that uses one. The next thousands of requests would run slowly, beside the compiler. A flag of the user for the same purpose wins.
 * V8 still drops a map now and then, if it has not marked the class before the last pause of a collection.
 *
 * Call this before the program waits for anything: V8 aborts if its memory reducer has begun more collections than the flag allows.
 */
export function keepOptimizedCode(): void {
  const nodeFlags = flagsOfUser();
  if (!/retain[-_]maps/.test(nodeFlags)) changeV8Flag('retain-maps-for-n-gc', COLLECTIONS_MAX);
  // The collections of the reducer retain no maps. `MemoryRelease` decides when one is worth that.
  if (!/memory[-_]reducer[-_]gc[-_]count/.test(nodeFlags)) changeV8Flag('memory-reducer-gc-count', 0);
}
