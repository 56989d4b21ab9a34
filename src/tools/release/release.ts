import { posix } from 'node:path';
import { VERSION } from '../../common/version.ts';
import { readProjectFile } from '../generated-files.ts';
import { fail, run } from './tools.ts';

/** Everything that the artifacts of a release depend on. */
export interface Release {
  readonly version: string;
  /** `host/path`; undefined for a release that is only written to a folder. */
  readonly registry: string | undefined;
  readonly commit: string;
  /** The time of the commit (RFC 3339). Artifacts contain no other time. */
  readonly createdAt: string;
  /** The section of CHANGELOG.md. */
  readonly notes: string;
}

/** The repositories below the registry, in the order in which they get the tag. The others refer to the image. */
export const REPOSITORIES = {
  image: 'zabkeeper',
  downloads: 'downloads',
  olmBundle: 'zabkeeper-bundle',
  chart: 'charts/zabkeeper-operator',
} as const;

export type ArtifactName = keyof typeof REPOSITORIES;

/** Its repositories are named ACCOUNT/NAME, without further levels. */
const DOCKER_HUB = /^((index|registry-1)\.)?docker\.io(\/|$)/;

/** The full name of a repository, without tag or digest. */
export function repositoryOf({ registry }: Pick<Release, 'registry'>, artifact: ArtifactName): string {
  const path = REPOSITORIES[artifact];
  if (registry === undefined) return path;
  return `${registry}/${DOCKER_HUB.test(registry) ? posix.basename(path) : path}`;
}

/**
 * Whether an error of `crane digest` means that the tag does not exist. After any other error it may.
 *
 * @param isPushed The repository exists. Until then, Quay and Docker Hub answer as if the login were wrong; if it is, the push fails.
 */
export function isMissingTag(error: string, isPushed: boolean): boolean {
  // The error codes of the OCI distribution specification, and that of Harbor.
  return /\b(MANIFEST_UNKNOWN|NAME_UNKNOWN|NOT_FOUND)\b/.test(error) || (!isPushed && /\bUNAUTHORIZED\b/.test(error));
}

/**
 * Describes the release of the current commit.
 * @throws CodedError ZK_RELEASE_FAILED if an argument is invalid, or the sources are not ready for this version.
 */
export function readRelease(version: string, registry: string | undefined): Release {
  checkVersion(version);
  if (registry !== undefined) checkRegistry(registry);
  const changes = git('status', '--porcelain');
  if (changes !== '') fail(`The working tree has uncommitted changes. Commit or remove them:\n${changes}`);
  if (version !== VERSION) {
    fail(
      `The sources have version ${VERSION}. Write ${version} into package.json and src/common/version.ts, and commit.`,
    );
  }
  const createdAt = new Date(git('log', '-1', '--format=%cI')).toISOString().replace('.000', '');
  const notes = releaseNotes(readProjectFile('CHANGELOG.md'), version);
  return { version, registry, commit: git('rev-parse', 'HEAD'), createdAt, notes };
}

/** Runs git in the project and returns its output. */
export function git(...args: readonly string[]): string {
  return run('A release must be made from a git clone.', ['git', ...args])
    .toString()
    .trimEnd();
}

const NUMBER = '(0|[1-9]\\d*)';
const IDENTIFIER = `(${NUMBER}|\\d*[a-z][a-z\\d]*)`;

/** Accepts the semantic versions that are also valid in image tags and in the names of Kubernetes objects. */
export function checkVersion(version: string): void {
  if (new RegExp(`^${NUMBER}(\\.${NUMBER}){2}(-${IDENTIFIER}(\\.${IDENTIFIER})*)?$`).test(version)) return;
  fail(
    `VERSION is '${version}'. Write a semantic version such as 1.2.3 or 1.2.3-rc.1, without v, + or capital letters.`,
  );
}

/** Requires a host, because the tools would take a name without one for a repository on a public registry. */
export function checkRegistry(registry: string): void {
  if (DOCKER_HUB.test(registry) && registry.split('/').length !== 2) {
    fail(`REGISTRY is '${registry}', but Docker Hub has no other paths than accounts. Write docker.io/ACCOUNT.`);
  }
  if (/^([a-z\d-]+(\.[a-z\d-]+)+|[a-z\d.-]+:\d+)(\/[a-z\d]+([._-]+[a-z\d]+)*)*$/.test(registry)) return;
  fail(`REGISTRY is '${registry}'. Write host/path in lower case, such as registry.example/zabkeeper.`);
}

/** The text below the heading `## VERSION` or `## [VERSION] - DATE`. */
export function releaseNotes(changelog: string, version: string): string {
  for (const section of changelog.split(/^## /m).slice(1)) {
    const [heading = '', ...lines] = section.split('\n');
    const text = lines.join('\n').trim();
    if (/[^\s[\]]+/.exec(heading)?.[0] === version && text !== '') return `${text}\n`;
  }
  return fail(
    `CHANGELOG.md says nothing about ${version}. Add a section with the heading '## ${version}', and commit.`,
  );
}
