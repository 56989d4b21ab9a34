import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HASHES } from '../../../common/digest-hashes.ts';
import { OPEN_ACL_UNSAFE } from '../../../state/database/tree/acl-table.ts';
import type { Acl } from '../../../protocol/records.ts';
import { checkAdminAccess } from './admin-access.ts';

// The digest of user:password, as DigestAuthenticationProvider.generateDigest creates it.
const USER = 'user:tpUq/4Pn5A64fVZyQ0gOJ8ZWqkY=';

function ask(authorization: string | undefined, acl: readonly Acl[] = [], superDigest?: string): string {
  const digestAuth = { hash: HASHES['SHA-1'], superDigest };
  return checkAdminAccess(authorization, { address: '10.0.0.7', subject: undefined }, { digestAuth }, acl);
}

test('administrative requests need the super user', () => {
  assert.equal(ask(undefined), 'missing');
  for (const nonsense of ['', 'digest', 'Basic dXNlcg==', 'digest user:password more', 'x509', 'super']) {
    assert.equal(ask(nonsense), 'notAuthenticated', nonsense);
  }
  assert.equal(ask('digest user:password'), 'notAuthorized');
  assert.equal(ask('digest user:other', [], USER), 'notAuthorized');
  assert.equal(ask('digest user:password', [], USER), 'allowed');
});

test('further administrators need every permission, and not through world:anyone', () => {
  const user = { perms: 31, scheme: 'digest', id: USER };
  assert.equal(ask('digest user:password', [user]), 'allowed');
  assert.equal(ask('digest user:password', OPEN_ACL_UNSAFE), 'notAuthorized');
  assert.equal(ask('digest user:password', [{ ...user, perms: 15 }, ...OPEN_ACL_UNSAFE]), 'notAuthorized');
  assert.equal(ask('ip', [{ perms: 31, scheme: 'ip', id: '10.0.0.9' }]), 'notAuthorized');
  assert.equal(ask('ip', [{ perms: 31, scheme: 'ip', id: '10.0.0.7' }]), 'allowed');
});
