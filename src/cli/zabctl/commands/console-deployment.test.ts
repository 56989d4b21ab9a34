import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseConnectString } from '../../../client/connect-string.ts';
import { parseAdminAddresses } from './console-deployment.ts';

test('each member has an admin address of its own', () => {
  const parse = (server: string, admin: string) => parseAdminAddresses(admin, parseConnectString(server).servers);
  assert.deepEqual(parse('a,b', '8080'), ['a:8080', 'b:8080']);
  assert.deepEqual(parse('a:1,a:2', '8080,8081'), ['a:8080', 'a:8081']);
  for (const admin of ['8080', '8080,8080', '8080,A:8080']) {
    assert.throws(() => parse('a:1,a:2', admin), { code: 'ZK_CLI_ARGUMENTS', message: /a:8080 .* one port for each/ });
  }
});
