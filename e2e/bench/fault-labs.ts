import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import type { Outcome } from './fault-report.ts';
import { startNeighbour } from './neighbour.ts';
import type { ScenarioOptions } from './scenario.ts';

/** The argument of `fault-lab.ts`. */
export interface LabSpec extends Pick<ScenarioOptions, 'kind' | 'warmUpMs' | 'measureMs'> {
  readonly row: string;
}

/** The writers of two labs begin this far apart, and so do the faults. */
const OFFSET_MS = 1530;

/** A lab that fails ends its output, and has no outcome. */
class LabProcess implements AsyncDisposable {
  readonly #child;
  readonly #closed: Promise<unknown>;
  readonly #lines: AsyncIterator<string, undefined>;
  readonly built: Promise<unknown>;

  constructor(spec: LabSpec) {
    const args = [join(import.meta.dirname, 'fault-lab.ts'), JSON.stringify(spec)];
    this.#child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#child.stdin.on('error', () => undefined);
    this.#closed = once(this.#child, 'close');
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
    this.built = this.#lines.next();
  }

  async advance(): Promise<string | undefined> {
    this.#child.stdin.write('\n');
    return (await this.#lines.next()).value;
  }

  async measure(afterMs: number): Promise<Outcome | undefined> {
    await delay(afterMs);
    const value = await this.advance();
    return value === undefined ? undefined : (JSON.parse(value) as Outcome);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.stdin.end();
    await this.#closed;
  }
}

/** Measures rounds at the same time, each in a lab of its own. */
export async function measureTogether(
  specs: readonly LabSpec[],
  hasNeighbour: boolean,
): Promise<(Outcome | undefined)[]> {
  // All machines of the labs share one disk, which would stall them all while it writes the gigabytes of an earlier row.
  execFileSync('sync');
  const labs = specs.map((spec) => new LabProcess(spec));
  let neighbour: Disposable | undefined;
  try {
    await Promise.all(labs.map(({ built }) => built));
    // Servers that start together starve each other, and then stay patient for a minute.
    for (const lab of labs) await lab.advance();
    if (hasNeighbour) neighbour = startNeighbour();
    return await Promise.all(labs.map((lab, index) => lab.measure(index * OFFSET_MS)));
  } finally {
    neighbour?.[Symbol.dispose]();
    await Promise.all(labs.map((lab) => lab[Symbol.asyncDispose]()));
  }
}
