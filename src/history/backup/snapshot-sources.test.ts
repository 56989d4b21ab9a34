import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAdminAddresses } from './snapshot-sources.ts';

test('an admin address consists of a host and a port', () => {
  assert.deepEqual(parseAdminAddresses('zoo1:8080, 10.0.0.1:8080,[::1]:8080'), [
    'zoo1:8080',
    '10.0.0.1:8080',
    '[::1]:8080',
  ]);
  for (const invalid of [
    'zoo1',
    'zoo1:8080/chroot',
    'user:password@zoo1:8080',
    'zoo1:8080,',
    '',
    'zoo1:99999',
    '::1:8080',
  ]) {
    assert.throws(() => parseAdminAddresses(invalid), {
      code: 'ZK_CLI_ARGUMENTS',
      message: /is not the address of an admin server; write --server/,
    });
  }
});
