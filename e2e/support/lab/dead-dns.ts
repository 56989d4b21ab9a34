import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Builds `dead-dns.c` in this directory, and returns the variables with which a member loads it. */
export function buildDeadDns(directory: string): Record<'LD_PRELOAD' | 'DEAD_DNS_FILE', string> {
  const library = join(directory, 'dead-dns.so');
  execFileSync('gcc', ['-std=gnu23', '-shared', '-fPIC', '-o', library, join(import.meta.dirname, 'dead-dns.c')]);
  return { LD_PRELOAD: library, DEAD_DNS_FILE: join(directory, 'dead-dns') };
}
