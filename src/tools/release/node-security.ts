import { z } from 'zod';
import { projectNodeVersion, releaseLineOf } from './node-versions.ts';
import { ARCHITECTURE_NAMES, pinnedNodeVersion } from './runtime.ts';
import { fail, report } from './tools.ts';

const TIMEOUT_MS = 60_000;

/** Node's list of its releases. Without the flag in every entry, a change of the format would look like good news. */
const nodeIndex = z.array(z.object({ version: z.string().startsWith('v'), security: z.boolean() }));

/** For each version, whether it is a security release. */
type Releases = ReadonlyMap<string, boolean>;

/**
 * Compares the pinned versions of Node with its releases. A pin for macOS that lags is only reported, because no newer package may exist.
 * @param indexUrl Of `index.json` in Node's folder of downloads.
 * @throws CodedError ZK_RELEASE_FAILED if the project's Node lacks a security release, or if that cannot be found out.
 */
export async function checkNodeSecurity(indexUrl: string): Promise<void> {
  const releases = await readReleases(indexUrl);
  const version = projectNodeVersion();
  if (!releases.has(version)) fail(`NOT CHECKED: ${indexUrl} does not list Node ${version}. Use a current index.`);
  for (const architecture of ARCHITECTURE_NAMES) {
    const pinned = pinnedNodeVersion('darwin', architecture);
    if (pinned === version) continue;
    report(
      `The executables for macOS on ${architecture} have Node ${pinned} instead of ${version}. ` +
        `Security releases that they lack: ${securityReleasesAfter(pinned, releases).join(', ') || 'none'}. ` +
        '`make release-pins` selects a newer version once it is published.',
    );
  }
  const lacking = securityReleasesAfter(version, releases);
  if (lacking.length > 0) {
    fail(
      `Node ${version} lacks these security releases: ${lacking.join(', ')}. ` +
        'Update the package `node` in package.json, and run `make release-pins`.',
    );
  }
  report(`Node ${version} has all security releases.`);
}

function securityReleasesAfter(version: string, releases: Releases): string[] {
  const line = releaseLineOf(version, [version, ...releases.keys()]);
  return line.slice(line.lastIndexOf(version) + 1).filter((each) => releases.get(each));
}

async function readReleases(url: string): Promise<Releases> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (!response.ok) throw new Error(`the answer has the HTTP status ${response.status}`);
    const { data } = nodeIndex.safeParse(await response.json());
    if (data === undefined) throw new Error('the answer is not a list of versions with the flag `security`');
    return new Map(data.map(({ version, security }) => [version.slice(1), security]));
  } catch (error) {
    // The message of fetch is always the same.
    const cause = error instanceof Error ? (error.cause ?? error) : error;
    return fail(
      `NOT CHECKED: cannot read ${url} (${String(cause)}). Check the network, or set NODE_INDEX to a mirror.`,
    );
  }
}
