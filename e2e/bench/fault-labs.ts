import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Outcome } from './fault-report.ts';
import type { ScenarioOptions } from './scenario.ts';

/** The argument of `fault-lab.ts`. */
export interface LabSpec extends Pick<ScenarioOptions, 'kind' | 'warmUpMs' | 'measureMs'> {
  readonly row: string;
}

/** Returns undefined if the lab fails. */
async function runLab(spec: LabSpec, onWarm: () => void): Promise<Outcome | undefined> {
  const args = [join(import.meta.dirname, 'fault-lab.ts'), JSON.stringify(spec)];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  const lines: AsyncIterator<string, undefined> = createInterface(child.stdout)[Symbol.asyncIterator]();
  await lines.next();
  onWarm();
  const { value } = await lines.next();
  await closed;
  return value === undefined ? undefined : (JSON.parse(value) as Outcome);
}

/**
 * Measures up to `atOnce` rounds at the same time, each in a lab of its own. Only one lab at a time starts and warms
 * up: that takes most of a core, and servers that have waited for a CPU stay patient for a minute.
 */
export async function measureInLabs(
  specs: readonly LabSpec[],
  atOnce: number,
  record: (spec: LabSpec, outcome: Outcome | undefined) => Promise<void>,
): Promise<void> {
  const running = new Set<Promise<void>>();
  let recorded = Promise.resolve();
  const measure = async (spec: LabSpec, onWarm: () => void): Promise<void> => {
    const outcome = await runLab(spec, onWarm);
    recorded = recorded.then(() => record(spec, outcome));
    await recorded;
  };
  for (const spec of specs) {
    if (running.size >= atOnce) await Promise.race(running);
    await new Promise<void>((onWarm) => {
      const round: Promise<void> = measure(spec, onWarm).finally(() => running.delete(round));
      running.add(round);
    });
  }
  await Promise.all(running);
}
