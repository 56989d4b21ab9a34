import assert from 'node:assert/strict';
import { join } from 'node:path';
import { runProgram } from '../../support/run-program.ts';

/** Runs a script of e2e/kind, which may have to compile programs first. */
export async function runKindScript(name: string, ...args: string[]): Promise<void> {
  const program = join(import.meta.dirname, '../../kind', name);
  const { exitCode, output } = await runProgram({ program, args, timeoutMs: 1_200_000 });
  assert.equal(exitCode, 0, output);
}
