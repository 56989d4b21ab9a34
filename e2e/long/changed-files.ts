import { spawnSync } from 'node:child_process';

/**
 * The files that differ between the working tree and the commit from which it and `since` both descend. A moved file counts under both names.
 * @throws Error if `since` is no commit with a common history
 */
export function changedFiles(repository: string, since: string): string[] {
  const git = (...args: string[]): string => {
    const { status, stdout, stderr } = spawnSync('git', args, {
      cwd: repository,
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
    if (status === 0) return stdout;
    throw new Error(
      `cannot list the changes since '${since}' (${stderr.trim() || 'no common history'}). Name a commit with SINCE=, such as SINCE=HEAD~3.`,
    );
  };
  const base = git('merge-base', '--end-of-options', since, 'HEAD').trim();
  const changed = git('diff', '--name-only', '--no-renames', '-z', base);
  return (changed + git('ls-files', '-z', '--others', '--exclude-standard')).split('\0').filter(Boolean);
}
