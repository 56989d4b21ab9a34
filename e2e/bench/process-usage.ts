import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

export const JAVA_COMPILER_THREAD = /^C[12] Compiler/;
/** These compile, but they also collect garbage. */
export const V8_THREAD = /V8Worker/;

/** Returns a function for the CPU time of the processes from now on, in milliseconds. A thread that ends meanwhile is not counted. */
export function startCpuClock(pids: readonly number[]): (threadName?: RegExp) => number {
  const before = threadTimes(pids);
  return (threadName) => {
    const changesNs = threadTimes(pids, threadName)
      .entries()
      .map(([thread, ns]) => ns - (before.get(thread) ?? 0));
    return changesNs.reduce((sum, ns) => sum + ns, 0) / 1e6;
  };
}

/** Shares of the time of all cores. */
export interface MachineWaits {
  /** Idle, while a thread waits for the disk. */
  readonly diskWaitShare: number;
  /** The hypervisor has run something else. */
  readonly stolenShare: number;
}

/** Returns a function for the waits from now on. See proc_stat(5). */
export function startMachineClock(): () => MachineWaits {
  const ticks = (): number[] => readFileSync('/proc/stat', 'latin1').split(/ +/, 9).slice(1).map(Number);
  const before = ticks();
  return () => {
    const changes = ticks().map((count, at) => count - (before[at] ?? 0));
    const all = changes.reduce((sum, change) => sum + change);
    return { diskWaitShare: (changes[4] ?? 0) / all, stolenShare: (changes[7] ?? 0) / all };
  };
}

const IDLE_SAMPLE_MS = 50;
const IDLE_SAMPLES_MAX = 60;

/** Waits until the processes use less than a fifth of a core, so that they do not slow the next measurement. Gives up after 3 s. */
export async function untilIdle(pids: readonly number[]): Promise<void> {
  for (let count = 0; count < IDLE_SAMPLES_MAX; count++) {
    const cpuMs = startCpuClock(pids);
    await delay(IDLE_SAMPLE_MS);
    if (cpuMs() < IDLE_SAMPLE_MS / 5) return;
  }
}

/** The time that each thread has run, in nanoseconds. /proc/PID/stat would count only in steps of 10 ms. */
function threadTimes(pids: readonly number[], name?: RegExp): Map<string, number> {
  const times = new Map<string, number>();
  for (const pid of pids) {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const read = (file: string): string => readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'latin1');
      try {
        if (name?.test(read('comm')) !== false) times.set(thread, Number.parseInt(read('schedstat'), 10));
      } catch {
        // The thread has ended since the listing.
      }
    }
  }
  return times;
}

/** The mean resident memory of the processes, in MiB. */
export function residentMib(pids: readonly number[]): number {
  const eachKib = pids.map((pid) =>
    Number(/^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]),
  );
  return eachKib.reduce((sum, kib) => sum + kib, 0) / 1024 / pids.length;
}
