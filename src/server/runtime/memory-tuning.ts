import { HeapLimits } from './heap-limits.ts';
import { MemoryRelease } from './memory-release.ts';
import { flagsOfUser } from './v8-flags.ts';

const { constants } = process.getBuiltinModule('node:perf_hooks');

/** Limits the heap of this process, and returns unused memory from now on. Does not keep the process alive. */
export function tuneMemory(): Pick<MemoryRelease, 'watch'> {
  const nodeFlags = flagsOfUser();
  const limits = new HeapLimits(nodeFlags);
  const release = new MemoryRelease(nodeFlags);
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) {
      const { kind } = Reflect.get(entry, 'detail') as { readonly kind: number };
      if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) limits.afterFullCollection(entry.startTime);
    }
    limits.afterCollection();
    release.afterCollection();
  }).observe({ type: 'gc' });
  return release;
}
