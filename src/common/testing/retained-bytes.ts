import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** How much more memory is reachable after an action than before it. The caller must keep using what it measures. */
export function retainedBytes(action: () => void): number {
  const before = reachableBytes();
  action();
  return reachableBytes() - before;
}

/** For an action that is asynchronous. */
export function reachableBytes(): number {
  setFlagsFromString('--expose-gc');
  // The second collection waits until the array buffers of the first are freed.
  runInNewContext('gc(); gc();');
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}
