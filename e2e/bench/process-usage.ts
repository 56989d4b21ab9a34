import { readdirSync, readFileSync } from 'node:fs';

/** The time that each thread of the processes has run, in nanoseconds. /proc/PID/stat would count only in steps of 10 ms. */
function threadTimesNs(pids: readonly number[]): Map<string, number> {
  const times = new Map<string, number>();
  for (const pid of pids) {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      try {
        times.set(thread, Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1'), 10));
      } catch {
        // The thread has ended since the listing.
      }
    }
  }
  return times;
}

/** Returns a function for the CPU time of the processes from now on, in milliseconds. A thread that ends meanwhile is not counted. */
export function startCpuClock(pids: readonly number[]): () => number {
  const before = threadTimesNs(pids);
  return () =>
    threadTimesNs(pids)
      .entries()
      .reduce((sum, [thread, ns]) => sum + ns - (before.get(thread) ?? 0), 0) / 1e6;
}

/** The mean resident memory of the processes, in MiB. */
export function residentMib(pids: readonly number[]): number {
  const eachKib = pids.map((pid) =>
    Number(/^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]),
  );
  return eachKib.reduce((sum, kib) => sum + kib, 0) / 1024 / pids.length;
}
