import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatAcl, parseAcl } from './acl-text.ts';

test('an ACL is read as it is printed, also with commas and colons in an id', () => {
  const text = 'x509:CN=a,O=b:rw,ip:::1:r,auth::cdrwa,digest:super:lK75jTNcA+U9vtVEw5vB51mj/w4=:a,world:anyone:';
  const acl = parseAcl(text);
  assert.deepEqual(acl.slice(0, 2), [
    { scheme: 'x509', id: 'CN=a,O=b', perms: 3 },
    { scheme: 'ip', id: '::1', perms: 1 },
  ]);
  assert.equal(formatAcl(acl), text);
  assert.equal(formatAcl(parseAcl('world:anyone:wr, x509:CN=a, O=b:r')), 'world:anyone:rw,x509:CN=a, O=b:r');
});

test('an entry that zkCli would skip is an error, and so is a password in place of a hash', () => {
  for (const text of ['', ',', 'world:anyone', 'world:anyone:rx', 'world:anyone:r,oops']) {
    assert.throws(() => parseAcl(text), /is not scheme:id:permissions/, text);
  }
  assert.throws(
    () => parseAcl('digest:alice:hunter2:r'),
    (error: Error) => /no hash/.test(error.message) && !/hunter2/.test(error.message),
  );
});
