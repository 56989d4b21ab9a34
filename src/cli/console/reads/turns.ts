import type { Contender } from './recipe-layouts.ts';

/** After a longer pause between two observations, the time of a change between them is unknown. */
const PAUSE_MS_MAX = 10_000;

/** When the contenders that were seen waiting have got their lock or their leadership. */
export class Turns {
  #observedAtMs = -Infinity;
  #waiting = new Set<string>();
  #sinceMs = new Map<string, number>();

  observe(contenders: readonly Pick<Contender, 'path' | 'isActive'>[], nowMs: number): void {
    const isRecent = nowMs - this.#observedAtMs <= PAUSE_MS_MAX;
    const [waiting, sinceMs] = [new Set<string>(), new Map<string, number>()];
    for (const { path, isActive } of contenders) {
      const known = this.#sinceMs.get(path) ?? (isRecent && this.#waiting.has(path) ? nowMs : undefined);
      if (!isActive) waiting.add(path);
      else if (known !== undefined) sinceMs.set(path, known);
    }
    [this.#observedAtMs, this.#waiting, this.#sinceMs] = [nowMs, waiting, sinceMs];
  }

  sinceMs(path: string): number | undefined {
    return this.#sinceMs.get(path);
  }
}
