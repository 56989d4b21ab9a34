import { readProjectFile } from '../generated-files.ts';

/** The version of Node in package.json. The image and the executables for Linux have it. */
export function projectNodeVersion(): string {
  return (JSON.parse(readProjectFile('package.json')) as { devDependencies: { node: string } }).devDependencies.node;
}

/** The versions of the same major as `version`, without prereleases, the oldest first. */
export function releaseLineOf(version: string, versions: readonly string[]): string[] {
  const ofLine = new RegExp(`^${Number.parseInt(version, 10)}\\.\\d+\\.\\d+$`);
  return versions.filter((each) => ofLine.test(each)).toSorted(new Intl.Collator('en', { numeric: true }).compare);
}

/** The packages of Node for macOS can lag. Returns the wanted version if it is published, otherwise the newest of its major. */
export function closestVersion(wanted: string, published: readonly string[]): string | undefined {
  return published.includes(wanted) ? wanted : releaseLineOf(wanted, published).at(-1);
}
