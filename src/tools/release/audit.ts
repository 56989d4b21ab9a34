import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ALL_PROGRAMS, bundle } from './bundle.ts';
import { attempt, fail, report, writeFile } from './tools.ts';

/**
 * Compares the libraries in all bundles, and SBOMs, with Grype's advisory database. package.json cannot tell which libraries users get:
 * all are `devDependencies`, like the tools.
 * @param sboms Paths of files.
 * @param isRequired Whether to fail if there is no current database. Otherwise that is only reported.
 * @throws CodedError ZK_RELEASE_FAILED if a package has a vulnerability of high severity for which a fix exists.
 */
export async function audit(sboms: readonly string[], isRequired: boolean): Promise<void> {
  // The update fails without a network. A database from `grype db import` may be current nevertheless.
  if (process.env['GRYPE_DB_AUTO_UPDATE'] !== 'false') attempt(['grype', 'db', 'update']);
  if (!attempt(['grype', 'db', 'status']).isSuccess) {
    const problem = 'NOT AUDITED: no advisory database can be reached. `grype db update` shows why.';
    if (isRequired) fail(problem);
    report(problem);
    return;
  }
  const work = mkdtempSync(join(tmpdir(), 'zabkeeper-audit-'));
  try {
    const libraries = await bundledLibraries(join(work, 'bundle'));
    writeFile(join(work, 'libraries'), libraries.join('\n'));
    scan(`${libraries.length} bundled libraries`, `purl:${join(work, 'libraries')}`);
  } finally {
    rmSync(work, { recursive: true });
  }
  for (const sbom of sboms) scan(basename(sbom), `sbom:${sbom}`);
}

/** As package URLs (https://github.com/package-url/purl-spec). */
async function bundledLibraries(folder: string): Promise<string[]> {
  await bundle(folder, '/usr/bin/env node', ALL_PROGRAMS);
  return globSync('third-party/**/package.json', { cwd: folder }).map((file) => {
    const { name, version } = JSON.parse(readFileSync(join(folder, file), 'utf8')) as Record<
      'name' | 'version',
      string
    >;
    return `pkg:npm/${name.replace('@', '%40')}@${version}`;
  });
}

function scan(label: string, source: string): void {
  const { isSuccess, stdout, stderr } = attempt(['grype', source, '--only-fixed', '--fail-on=high']);
  report(`Audit of ${label}:\n${stdout.toString()}`);
  if (!isSuccess)
    fail(`The audit failed. Update the packages above with npm or \`make release-pins\`.\ngrype reports: ${stderr}`);
}
