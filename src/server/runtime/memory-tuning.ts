import { HeapLimits } from './heap-limits.ts';
import { MemoryGuard, type MemoryUsage } from './memory-guard.ts';
import { MemoryRelease } from './memory-release.ts';
import { flagsOfUser } from './v8-flags.ts';

const { constants } = process.getBuiltinModule('node:perf_hooks');

export interface TunedMemory {
  readonly release: Pick<MemoryRelease, 'watch'>;
  readonly guard: Pick<MemoryGuard, 'check'>;
}

/** Limits the heap of this process, and returns unused memory from now on. Does not keep the process alive. */
export function tuneMemory(usage: () => MemoryUsage | undefined): TunedMemory {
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
  const guard = new MemoryGuard(usage, () => release.releaseNow());
  guard.watch();
  return { release, guard };
}
