import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keytabPrincipals } from './keytab.ts';
import { testKeytab } from './testing/keytabs.ts';

test('each principal is listed once, in the order of the file', () => {
  assert.deepEqual(keytabPrincipals(testKeytab('zk/b@R', 20, 'alice@R', 'zk/b@R')), ['zk/b@R', 'alice@R']);
});

test('a name that could add a line to a krb5.conf is left out', () => {
  assert.deepEqual(keytabPrincipals(testKeytab('zk/a@R\ninclude x', 'zk/b@R')), ['zk/b@R']);
});

test('other files have no principals', () => {
  for (const file of [Buffer.alloc(0), Buffer.from('text'), testKeytab('zk/a@R').subarray(0, 9)]) {
    assert.deepEqual(keytabPrincipals(file), []);
  }
});
