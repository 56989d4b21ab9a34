import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import type { KeytabFiles, StepAnswer, StepRequest } from './keytab-client.ts';

test('without node:ffi, a login fails with that cause', async (t) => {
  const program = new URL('./keytab-client-main.ts', import.meta.url);
  const child = fork(program, { execArgv: ['--no-experimental-ffi'], serialization: 'advanced' });
  t.after(() => child.kill());
  child.send({ keytab: new Uint8Array(0), krb5Conf: '' } satisfies KeytabFiles);
  child.send({ login: 0, servers: ['zookeeper/localhost@EXAMPLE.COM'] } satisfies StepRequest);
  const [{ step }] = (await once(child, 'message')) as [StepAnswer];
  assert.match(step.state === 'failed' ? step.reason : step.state, /^Kerberos needs node:ffi/);
});
