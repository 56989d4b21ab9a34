import { cpus, loadavg } from 'node:os';
import { OVERLOADED_TASKS_PER_CPU } from '../zab/health/health.ts';

/** Linux computes the load average this often. */
const INTERVAL_MS = 5000;

/**
 * Reports the load of the host while it is overloaded. A member that is idle cannot tell that from its own timers, because the scheduler
 * prefers processes that have slept. In a container, both figures are those of the host. Windows has no load average.
 */
export function watchHostLoad(report: (tasksPerCpu: number) => void): NodeJS.Timeout {
  const cpuCount = Math.max(1, cpus().length);
  const check = (): void => {
    const tasksPerCpu = (loadavg()[0] ?? 0) / cpuCount;
    if (tasksPerCpu >= OVERLOADED_TASKS_PER_CPU) report(tasksPerCpu);
  };
  check();
  return setInterval(check, INTERVAL_MS).unref();
}
