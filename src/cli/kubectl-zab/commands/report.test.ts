import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { mergeEvents } from '../../../common/recorded-events.ts';
import type { RecorderResponse } from '../../../common/recorder.ts';
import { temporaryDirectory } from '../../../common/testing/temporary-directory.ts';
import { startSecuredServer } from '../../../server/net/testing/secured-server.ts';

const run = promisify(execFile);

/** A cluster whose only pod is a real server, which a port-forward reaches at `admin`. */
function kubectlScript(admin: string, password: string): string {
  const secret = { data: { username: btoa('super'), password: btoa(password) } };
  return `#!/bin/sh
case " $* " in
  *' port-forward '*) echo 'Forwarding from ${admin} -> 8080'; exec sleep 60 ;;
  *' get secret zoo-operator '*) echo '${JSON.stringify(secret)}' ;;
  *' get coordinationclusters'*) echo '{"metadata":{"name":"zoo","namespace":"kafka"},"spec":{}}' ;;
  *' get pods --selector'*) echo '{"items":[{"metadata":{"name":"zoo-0","namespace":"kafka"}}]}' ;;
  *) echo '{"items":[]}' ;;
esac
`;
}

/** Runs `kubectl zab report`. Returns a function that reads the files of the report that match a pattern. */
async function report(t: TestContext, admin: string, password: string): Promise<(pattern: string) => Promise<string>> {
  const directory = await temporaryDirectory(t);
  await writeFile(join(directory, 'kubectl'), kubectlScript(admin, password), { mode: 0o755 });
  const file = join(directory, 'report.tar.gz');
  await run(process.execPath, [join(import.meta.dirname, '../main.ts'), 'report', 'zoo', '--file', file], {
    env: { PATH: `${directory}:${process.env['PATH']}` },
  });
  return async (pattern) => (await run('tar', ['-xzOf', file, '--wildcards', pattern])).stdout;
}

test("the report has each member's record, and neither a password nor data", async (t) => {
  const { admin, connect } = await startSecuredServer(t);
  const client = connect();
  client.addAuth('digest', 'alice:hunter2');
  for (const path of ['/lock', '/token=abc'])
    await client.create(path, Buffer.from('confidential'), { mode: 'ephemeral' });
  await client.close();
  const read = await report(t, admin, 'secret');
  const record = JSON.parse(await read('*/members/zoo-0/recorder.json')) as RecorderResponse;
  assert.partialDeepStrictEqual(mergeEvents([record]), [
    { type: 'started' },
    { type: 'sessionEnded', client: { users: ['digest:alice'] }, ephemerals: ['/lock', '/token=REDACTED'] },
  ]);
  assert.doesNotMatch(await read('*'), new RegExp(`hunter2|confidential|super:secret|${btoa('secret')}`));
});

test('a record that the member denies is listed in errors.txt, and the rest is written', async (t) => {
  const { admin } = await startSecuredServer(t);
  const read = await report(t, admin, 'outdated');
  assert.match(await read('*/errors.txt'), /^members\/zoo-0\/recorder\.json: .*zoo-0 rejected /m);
  assert.match(await read('*/members/zoo-0/status.yaml'), /state: standalone/);
});
