import { copyFileSync, globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ALL_PROGRAMS, bundle } from './release/bundle.ts';

// Writes bundle/, which bin/zabkeeper runs in the npm package. Node does not run TypeScript below node_modules, so the programs are bundled.
//
// The package contains its Node, because the machine's may be too old. A dependency could not provide it: npm may skip the install script of
// the package `node`, and a global installation from git deletes the dependencies that it has already unpacked (see prepare-package.sh).

const checkout = join(import.meta.dirname, '../..');
const folder = join(checkout, 'bundle');

await bundle(folder, '/usr/bin/env node', ALL_PROGRAMS);
copyFileSync(process.execPath, join(folder, 'node'));
writeFileSync(join(folder, 'node-major'), `${parseInt(process.versions.node, 10)}\n`);
for (const license of globSync(`node_modules/node/node_modules/node-*-${process.arch}/LICENSE`, { cwd: checkout })) {
  copyFileSync(join(checkout, license), join(folder, 'third-party/node.LICENSE'));
}
