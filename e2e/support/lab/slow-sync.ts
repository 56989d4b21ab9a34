import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Builds `slow-sync.c` in this directory, and returns the variables with which a member loads it. */
export function buildSlowSync(directory: string): Record<'LD_PRELOAD' | 'SLOW_SYNC_FILE', string> {
  const library = join(directory, 'slow-sync.so');
  execFileSync('gcc', ['-std=gnu23', '-shared', '-fPIC', '-o', library, join(import.meta.dirname, 'slow-sync.c')]);
  return { LD_PRELOAD: library, SLOW_SYNC_FILE: join(directory, 'slow') };
}
