import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { killOnExit } from '../support/kill-on-exit.ts';

const TASKS_PER_CPU = 8;

/** Raises the load average with busy tasks of the lowest CPU weight. Each ends by itself when this process has. */
export function startNeighbour(): Disposable {
  const tasks = Array.from({ length: TASKS_PER_CPU * availableParallelism() }, () =>
    spawn('chrt', ['--idle', '0', 'sh', '-c', 'while kill -0 $PPID; do :; done'], { stdio: 'ignore' }),
  );
  for (const task of tasks) killOnExit(task);
  return { [Symbol.dispose]: () => tasks.forEach((task) => task.kill('SIGKILL')) };
}
