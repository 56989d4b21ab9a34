import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HASHES } from '../../../common/digest-hashes.ts';
import { authenticate } from './authenticate.ts';

const DIGEST_AUTH = { hash: HASHES['SHA-1'], superDigest: undefined } as const;
const SETTINGS = { digestAuth: DIGEST_AUTH };
const ORIGIN = { address: '10.0.0.1', subject: undefined };

const packet = (scheme: string, auth: string | null) => ({
  type: 0,
  scheme,
  auth: auth === null ? null : Buffer.from(auth),
});

test('a digest identity is the user and the hash of user:password, as in ZooKeeper', () => {
  // From the documentation of ZooKeeper's DigestAuthenticationProvider.
  assert.deepEqual(authenticate(packet('digest', 'super:test'), ORIGIN, SETTINGS), [
    { scheme: 'digest', id: 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=' },
  ]);
});

test('the super password proves the super identity in addition', () => {
  const digestAuth = { ...DIGEST_AUTH, superDigest: 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=' };
  assert.deepEqual(authenticate(packet('digest', 'super:test'), ORIGIN, { digestAuth }), [
    { scheme: 'super', id: '' },
    { scheme: 'digest', id: 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=' },
  ]);
});

test('the ip scheme proves the address; unknown schemes and missing credentials prove nothing', () => {
  assert.deepEqual(authenticate(packet('ip', null), ORIGIN, SETTINGS), [{ scheme: 'ip', id: '10.0.0.1' }]);
  assert.equal(authenticate(packet('digest', null), ORIGIN, SETTINGS), undefined);
  for (const scheme of ['super', 'world', 'auth', 'sasl', 'x509', '']) {
    assert.equal(authenticate(packet(scheme, 'x:y'), ORIGIN, SETTINGS), undefined);
  }
});
