import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { readyCluster } from '../../operator/plan/testing/fake-cluster.ts';
import { Kubectl } from './kubectl.ts';
import { createPlugin } from './program.ts';

// e2e/suites/look-back.test.ts runs these commands. This test is about what reaches the pod.

/** Returns the arguments of `Kubectl.exec` for a command line. */
async function execOf(t: TestContext, spec: object, ...words: readonly string[]) {
  const { resource } = readyCluster();
  const items = [{ ...resource, spec: { ...resource.spec, ...spec } }];
  const data = { username: btoa('super'), password: btoa('secret') };
  t.mock.method(Kubectl.prototype, 'run', async () => JSON.stringify({ items, data }));
  const exec = t.mock.method(Kubectl.prototype, 'exec', async () => undefined);
  await createPlugin().parseAsync(words, { from: 'user' });
  return exec.mock.calls[0]?.arguments;
}

test('the archiver gets the options that were given, and no text of the user as an option', async (t) => {
  const archive = { destination: { volume: { claimName: 'backups' } } };
  assert.deepEqual(await execOf(t, { archive }, 'get', '--at', '--auth=x', '-o', 'json', '--', '--server=$(id)'), [
    ['deployment/test-archiver', '--container=archiver'],
    ['zabctl', 'get', '--at=--auth=x', '--output=json', '--from=/backups/test/archive/', '--', '--server=$(id)'],
    undefined,
  ]);
});

test('a member gets the password on stdin, and not as an argument', async (t) => {
  assert.deepEqual(await execOf(t, {}, 'undo', '/app', '--to', '0x5', '-y', '--member', 'test-1'), [
    ['pod/test-1', '--container=server'],
    ['zabctl', 'undo', '--to=0x5', '--yes', '--from=/data', '--login-on-stdin', '--', '/app'],
    'digest:super:secret',
  ]);
});

test('a source that does not exist is reported', async (t) => {
  await assert.rejects(execOf(t, {}, 'ls', '/'), /has no spec.archive; name a source with --backup/);
  await assert.rejects(execOf(t, {}, 'ls', '/', '--backup', 'daily'), /has no complete backup daily/);
});
