import { setImmediate } from 'node:timers/promises';
import type { AnyDisks, StorageDisks } from '../types.ts';

interface Call {
  readonly method: string;
  readonly run: () => void;
  readonly reject: (error: Error) => void;
}

/** Stands for the thread pool. The test decides in which order the calls to the disks end. */
export class HeldCalls {
  readonly disks: AnyDisks;
  readonly #calls: Call[] = [];

  constructor({ snapshots, logs }: StorageDisks) {
    this.disks = { snapshots: this.#hold(snapshots), logs: this.#hold(logs) };
  }

  /** The methods of the calls that wait, oldest first. */
  get methods(): string[] {
    return this.#calls.map(({ method }) => method);
  }

  /** Runs a call or lets it fail, and waits until the caller has reacted. What the disk throws reaches the test. */
  async end(index: number, error?: Error): Promise<void> {
    const [call] = this.#calls.splice(index, 1);
    if (error === undefined) call?.run();
    else call?.reject(error);
    await setImmediate();
  }

  #hold<Target extends object>(target: Target): Target {
    return new Proxy(target, {
      get: (_, method: string) => {
        const call: unknown = Reflect.get(target, method);
        if (typeof call !== 'function') return undefined;
        return (...args: unknown[]) =>
          new Promise((resolve, reject) => {
            const run = (): void => {
              const result = Reflect.apply(call, target, args) as object;
              resolve(method === 'open' ? this.#hold(result) : result);
            };
            this.#calls.push({ method, run, reject });
          });
      },
    });
  }
}
