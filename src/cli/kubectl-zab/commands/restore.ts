import { isDeepStrictEqual } from 'node:util';
import { createInterface } from 'node:readline/promises';
import { invalidArgument } from '../../command-line/arguments.ts';
import { findCluster, nameOf, rejected, type Target } from '../clusters.ts';
import type { Result } from '../format.ts';
import { requestsOf, requireToken, submitRequest } from '../recovery-request.ts';
import type { WaitOptions } from '../wait.ts';

/** The options of `kubectl zab restore`. */
export interface RestoreOptions extends WaitOptions {
  readonly to?: string;
  readonly timeline?: string;
  readonly backup?: string;
  readonly minEpoch?: number;
  readonly yes?: boolean;
}

/** `kubectl zab restore`. */
export async function restore(target: Target, options: RestoreOptions): Promise<Result> {
  const { to, timeline, backup, minEpoch, yes = false } = options;
  const name = nameOf(target.cluster);
  if (backup === undefined && to === undefined) {
    throw invalidArgument('name the source with --to TIME, --to ZXID, --to latest or --backup NAME');
  }
  if (backup === undefined && target.cluster.spec.archive === undefined) {
    throw invalidArgument(`${name} has no spec.archive; use --backup NAME, or name another archive in spec.restore`);
  }
  const token = requireToken(target);
  if (!yes) {
    await confirmByName(name);
    const current = await findCluster(target.kubectl, name);
    if (requireToken(current) !== token || !isDeepStrictEqual(requestsOf(current.cluster), requestsOf(target.cluster)))
      throw rejected(`nothing was changed: ${name} got another request meanwhile; see kubectl zab status ${name}`);
  }
  const source = backup === undefined ? { archive: { to, timeline } } : { backup: { name: backup } };
  return await submitRequest(target, { restore: { ...source, minEpoch } }, options);
}

async function confirmByName(name: string): Promise<void> {
  const consequence = `This replaces all data of ${name}, and all sessions expire`;
  if (!process.stdin.isTTY) throw invalidArgument(`${consequence}; confirm that with --yes`);
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await terminal.question(`${consequence}. Type its name to continue: `);
    if (answer.trim() !== name) throw rejected(`the answer is not ${name}; nothing was changed`);
  } finally {
    terminal.close();
  }
}
