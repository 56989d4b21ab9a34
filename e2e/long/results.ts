import { renameSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { z } from 'zod';
import type { Part } from './parts.ts';

/** The suites mostly wait for Kubernetes. More of them would overload two cores. */
const SHARING_PARTS_MAX = 3;

const partResult = z.object({ hasPassed: z.boolean(), command: z.string(), durationS: z.number(), log: z.string() });
const results = z.object({ sources: z.string(), parts: z.record(z.string(), partResult) });

/** The last run of one part. */
export type PartResult = z.infer<typeof partResult>;

/** The results of the parts for one state of the sources. */
type Results = z.infer<typeof results>;

/** The saved results; none if they are about other sources, or unreadable. */
async function loadResults(file: string, sources: string): Promise<Results> {
  const saved = await readFile(file, 'utf8')
    .then((text) => results.parse(JSON.parse(text)))
    .catch(() => undefined);
  return saved?.sources === sources ? saved : { sources, parts: {} };
}

/**
 * Runs the parts that have not passed yet, also after one has failed, and saves each result at once. If all have passed, there is no run
 * to continue, and all run again.
 *
 * @returns The result of each part.
 */
export async function runRemaining(
  parts: readonly Part[],
  file: string,
  sources: string,
  run: (part: Part) => Promise<PartResult>,
): Promise<ReadonlyMap<string, PartResult>> {
  const saved = await loadResults(file, sources);
  if (parts.every(({ name }) => saved.parts[name]?.hasPassed)) for (const { name } of parts) delete saved.parts[name];
  const selected = new Map<string, PartResult>();
  const runAndSave = async (part: Part): Promise<void> => {
    const earlier = saved.parts[part.name];
    const result = earlier?.hasPassed ? earlier : await run(part);
    selected.set(part.name, result);
    saved.parts[part.name] = result;
    writeFileSync(`${file}.partial`, `${JSON.stringify(saved, null, 2)}\n`);
    renameSync(`${file}.partial`, file);
  };
  const running = new Set<Promise<void>>();
  for (const part of parts) {
    if (part.sharesCluster === true) {
      if (running.size === SHARING_PARTS_MAX) await Promise.race(running);
      const finished: Promise<void> = runAndSave(part).finally(() => running.delete(finished));
      running.add(finished);
    } else {
      await Promise.all(running);
      await runAndSave(part);
    }
  }
  await Promise.all(running);
  return selected;
}
