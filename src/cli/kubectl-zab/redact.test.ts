import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redactedYaml, redactText } from './redact.ts';

test('objects lose what may be secret, and keep the rest', () => {
  const object = {
    metadata: { annotations: { 'example.com/token': 'hunter2', 'zabkeeper.dev/template': 'kept' } },
    podAnnotations: { token: 'hunter2' },
    containers: [{ env: [{ name: 'kept', value: 'hunter2' }] }],
    sidecars: [{ args: ['--api-token=hunter2', '-Dssl.keyStore.password=hunter2'] }],
    endpoint: 'https://user:hunter2@kept',
    data: { 'zoo.cfg': 'DigestAuthenticationProvider.superDigest=super:a/hunter2=\nkey=kept\n' },
  };
  const text = redactText(redactedYaml([object]));
  assert.doesNotMatch(text, /hunter2/);
  assert.equal(text.match(/kept/g)?.length, 4);
});

test('a log loses its audit lines', () => {
  assert.equal(redactText('one\n{"log":"audit","user":"a"}\ntwo\n'), 'one\ntwo\n');
});
