import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Outcome } from './fault-report.ts';
import { machineName } from './figures.ts';
import { loadResults, saveResults } from './scenario.ts';

const NAME = 'faults';
const BUNDLE = join(import.meta.dirname, '../../dist/server.mjs');

interface Saved {
  /** Rounds belong together only if this is the same. */
  readonly conditions: string;
  /** By row and server. A round that has failed is null, and counts like any other. */
  readonly rounds: Record<string, (Outcome | null)[]>;
}

/** The rounds of the fault benchmark, saved after each, so that a run of several hours can be done in pieces. */
export class SavedRounds {
  readonly #saved: Saved;

  private constructor(saved: Saved) {
    this.#saved = saved;
  }

  /** @throws Error if the saved rounds are missing, or are of another server, machine or timing */
  static async open(resumes: boolean, timing: readonly string[]): Promise<SavedRounds> {
    const conditions = [hash('sha256', await readFile(BUNDLE)), machineName(), ...timing].join(' ');
    if (!resumes) return new SavedRounds({ conditions, rounds: {} });
    const saved = (await loadResults(NAME).catch(() => undefined)) as Saved | undefined;
    if (saved?.conditions === conditions) return new SavedRounds(saved);
    throw new Error('no rounds are saved for this server, machine and timing; begin again without --resume');
  }

  of(row: string, column: string): (Outcome | undefined)[] {
    return (this.#saved.rounds[`${row}, ${column}`] ?? []).map((outcome) => outcome ?? undefined);
  }

  async add(row: string, column: string, outcome: Outcome | undefined): Promise<void> {
    (this.#saved.rounds[`${row}, ${column}`] ??= []).push(outcome ?? null);
    await saveResults(NAME, this.#saved);
  }
}
