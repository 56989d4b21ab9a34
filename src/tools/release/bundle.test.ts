import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { VERSION } from '../../common/version.ts';
import { bundleImagePrograms } from './bundle.ts';

const folder = mkdtempSync(join(tmpdir(), 'zabkeeper-bundle-'));
before(() => bundleImagePrograms(folder));
after(() => rmSync(folder, { recursive: true, force: true }));

test('the entry point starts the server, whose libraries have their licenses', () => {
  const args = [join(folder, 'zabkeeper.mjs'), 'server', '--version'];
  assert.equal(execFileSync(process.execPath, args, { encoding: 'utf8' }), `${VERSION}\n`);
  const { devDependencies } = JSON.parse(readFileSync(join(import.meta.dirname, '../../../package.json'), 'utf8'));
  assert.ok(existsSync(join(folder, `third-party/snappyjs@${devDependencies.snappyjs}/LICENSE`)));
});

test("V8 can compile the server's classes and constants as constants", () => {
  const code = readFileSync(join(folder, 'server.mjs'), 'utf8');
  assert.ok(code.trimEnd().endsWith('})();'), 'the server must be in one function');
  // esbuild initializes a module on demand if a dynamic import reaches it, and so assigns its constants after their declaration.
  assert.ok(
    !code.includes('__esm('),
    'the server has a dynamic import of its own sources: make it static, or add the file to IMAGE_PROGRAMS',
  );
});
