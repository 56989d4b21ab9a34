import { join } from 'node:path';
import { folderOf, sbomFile, type BuiltRelease } from './build-release.ts';
import { isMissingTag, REPOSITORIES, repositoryOf, type ArtifactName } from './release.ts';
import type { Signer } from './signer.ts';
import { attempt, fail, report, run } from './tools.ts';

const RETRY = 'Check the registry and your login (crane auth login), and run this again.';

/**
 * Pushes and signs every artifact by its digest, and only then sets the tags. So a tag never names something incomplete or
 * unsigned, and a second run continues where the first one ended.
 * @throws CodedError ZK_RELEASE_FAILED before any push if a tag exists with other content.
 */
export function publish(release: BuiltRelease, signer: Signer): void {
  const folder = folderOf(release.version);
  const referenceOf = (name: ArtifactName): string => `${repositoryOf(release, name)}@${release.digests[name]}`;
  const missing = (Object.keys(REPOSITORIES) as ArtifactName[]).filter(
    (name) => !isTagged(release, name, { isPushed: false }),
  );
  for (const name of missing) {
    const reference = referenceOf(name);
    report(`Pushing ${reference}`);
    run(`Cannot push ${reference}. ${RETRY}`, ['crane', 'push', join(folder, 'oci', name), reference]);
    signer.sign(reference);
    signer.attest(reference, 'slsaprovenance1', join(folder, 'provenance.json'));
    for (const { architecture, digest } of name === 'image' ? release.platforms : []) {
      const image = `${repositoryOf(release, name)}@${digest}`;
      signer.sign(image);
      signer.attest(image, 'spdxjson', join(folder, 'files', sbomFile(architecture)));
    }
  }
  for (const name of missing) {
    // Registries cannot set a tag conditionally, and another release may have set it during the push.
    if (isTagged(release, name, { isPushed: true })) continue;
    run(`Cannot tag ${referenceOf(name)}. ${RETRY}`, ['crane', 'tag', referenceOf(name), release.version]);
  }
}

function isTagged(release: BuiltRelease, name: ArtifactName, { isPushed }: { isPushed: boolean }): boolean {
  const tag = `${repositoryOf(release, name)}:${release.version}`;
  const { isSuccess, stdout, stderr } = attempt(['crane', 'digest', tag]);
  if (!isSuccess) {
    if (isMissingTag(stderr, isPushed)) return false;
    fail(`Cannot find out whether ${tag} exists. ${RETRY}\ncrane reports: ${stderr}`);
  }
  if (stdout.toString().trim() === release.digests[name]) return true;
  return fail(`${tag} exists with other content, and a tag is never overwritten. Release a new version.`);
}
