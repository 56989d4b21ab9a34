import { HeapLimits } from './heap-limits.ts';
import { MemoryRelease } from './memory-release.ts';

/** Limits the heap of this process, and returns unused memory from now on. Does not keep the process alive. */
export function tuneMemory(): Pick<MemoryRelease, 'watch'> {
  const nodeFlags = [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''].join(' ');
  const limits = new HeapLimits(nodeFlags);
  const release = new MemoryRelease(nodeFlags);
  new PerformanceObserver(() => {
    limits.afterCollection();
    release.afterCollection();
  }).observe({ type: 'gc' });
  return release;
}
