import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RESULTS_FOLDER } from './figures.ts';

const REPOSITORY = join(import.meta.dirname, '../..');

const run = (cwd: string, program: string, ...args: string[]): string =>
  execFileSync(program, args, { cwd, encoding: 'utf8' }).trim();

/** Builds a commit with the installed packages, unless .cache has its bundle. Returns the path of the server's bundle. */
export async function bundleOf(revision: string): Promise<string> {
  const commit = run(REPOSITORY, 'git', 'rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`);
  const dist = join(RESULTS_FOLDER, commit);
  const bundle = join(dist, 'server.mjs');
  if (existsSync(bundle)) return bundle;
  const folder = await mkdtemp(join(tmpdir(), 'zabkeeper-base-'));
  try {
    run(REPOSITORY, 'git', 'archive', `--output=${join(folder, 'sources.tar')}`, commit);
    run(folder, 'tar', '-xf', 'sources.tar');
    await symlink(join(REPOSITORY, 'node_modules'), join(folder, 'node_modules'));
    run(folder, process.execPath, 'src/tools/build.ts');
    await cp(join(folder, 'dist'), dist, { recursive: true });
    return bundle;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
