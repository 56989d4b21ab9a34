import { join } from 'node:path';
import { CodedError } from '../../common/errors.ts';
import { audit } from './audit.ts';
import { buildRelease, folderOf, sbomFile } from './build-release.ts';
import { checkNodeSecurity } from './node-security.ts';
import { publish } from './publish.ts';
import { readRelease } from './release.ts';
import { updatePins } from './runtime.ts';
import { Signer } from './signer.ts';
import { fail, report } from './tools.ts';

// The program behind `make release`, `make release-pins` and `make audit`. Make passes its variables in the environment.

const NODE_INDEX = 'https://nodejs.org/dist/index.json';

const variable = (name: string): string | undefined => process.env[name] || undefined;

async function makeRelease(): Promise<void> {
  const release = readRelease(variable('VERSION') ?? '', variable('REGISTRY'));
  const key = variable('COSIGN_KEY');
  if (release.registry !== undefined && key === undefined) {
    fail('A published release must be signed. Set COSIGN_KEY to a key from `cosign generate-key-pair`.');
  }
  const signer = key === undefined ? undefined : new Signer(key);
  const built = await buildRelease(release);
  const folder = folderOf(release.version);
  const sboms = built.platforms.map(({ architecture }) => join(folder, 'files', sbomFile(architecture)));
  await audit(sboms, variable('AUDIT') === 'required');
  signer?.signChecksums(join(folder, 'files'));
  report(
    `Version ${release.version} is in ${folder}${signer === undefined ? '. It is not signed: COSIGN_KEY is not set.' : ''}`,
  );
  if (release.registry === undefined || signer === undefined) return;
  publish(built, signer);
  report(`Version ${release.version} is published in ${release.registry}`);
}

// The modes of folders are part of the digests.
process.umask(0o022);
try {
  if (process.argv[2] === 'pins') updatePins();
  else if (process.argv[2] === 'node-security') await checkNodeSecurity(variable('NODE_INDEX') ?? NODE_INDEX);
  else if (process.argv[2] === 'audit') await audit([], true);
  else await makeRelease();
} catch (error) {
  if (!(error instanceof CodedError)) throw error;
  process.stderr.write(`${String(error)}\n`);
  process.exitCode = 1;
}
