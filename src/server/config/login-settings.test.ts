import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DIGEST_ALGORITHMS } from '../../common/digest-auth.ts';
import { digestIdentity } from '../../common/digest-hashes.ts';
import { parseZooCfg } from './zoo-cfg.ts';

const PROVIDER = 'DigestAuthenticationProvider';

function warningsOf(...lines: readonly string[]): string {
  return parseZooCfg(['dataDir=/data', ...lines].join('\n'), 'zoo.cfg', () => '').warnings.join('\n');
}

test('enforce.auth.schemes gets a warning where it has no effect', () => {
  const schemes = 'enforce.auth.schemes=sasl';
  assert.match(warningsOf(schemes), /line 2: enforce.auth.schemes has no effect.*enforce.auth.enabled=true/);
  assert.match(warningsOf(`${schemes},x509`, 'sessionRequireClientSASLAuth=true'), /accepts only sasl/);
  assert.equal(warningsOf(schemes, 'enforce.auth.enabled=true'), '');
  assert.equal(warningsOf(schemes, 'sessionRequireClientSASLAuth=true'), '');
});

test('a superDigest that matches no password gets a warning without its value', () => {
  for (const value of ['super:hunter2', 'hunter2', digestIdentity('hunter:2', 'SHA-256')]) {
    const warnings = warningsOf(`${PROVIDER}.superDigest=${value}`);
    assert.match(warnings, /line 2: .*superDigest is not a user with a SHA-1 digest/);
    assert.doesNotMatch(warnings, /hunter/);
  }
  for (const algorithm of DIGEST_ALGORITHMS) {
    const lines = [
      `${PROVIDER}.superDigest=${digestIdentity('root:pw', algorithm)}`,
      `${PROVIDER}.digestAlg=${algorithm}`,
    ];
    assert.equal(warningsOf(...lines), '');
    assert.match(warningsOf(...lines, `${PROVIDER}.enabled=false`), /superDigest has no effect/);
  }
});
