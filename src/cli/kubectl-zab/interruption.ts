import { constants } from 'node:os';
import { printProgress } from '../command-line/output.ts';
import type { Kubectl } from './kubectl.ts';

/** Says what becomes of a command's request when a signal ends the plugin. It is synchronous, so that the command does not go on meanwhile. */
export type Farewell = (signal: NodeJS.Signals) => string;

let pending: Farewell | undefined;

/** Makes a signal end the process in order. Its default effect skips the 'exit' event, and would leave port-forwards running. */
export function exitOnSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      if (pending !== undefined) printProgress(`Interrupted: ${pending(signal)}`);
      process.exit(128 + constants.signals[signal]);
    });
  }
}

/** Runs the part of a command whose effect outlasts the plugin. Where such parts are nested, the outermost one has the last word. */
export async function explainInterruption<T>(kubectl: Kubectl, farewell: Farewell, work: () => Promise<T>): Promise<T> {
  if (pending !== undefined) return await work();
  pending = (signal) => kubectl.withOptions(farewell(signal));
  try {
    return await work();
  } finally {
    pending = undefined;
  }
}
