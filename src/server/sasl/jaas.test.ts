import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJaas, usersOf } from './jaas.ts';

test('sections, comments, quotes and escapes', () => {
  const text = String.raw`
    /* Clients
       of the ensemble */
    Server {
      org.apache.zookeeper.server.auth.DigestLoginModule required // user_old="gone"
      user_alice="a \"b\" // c;"
      user_bob = 'secret' debug=true;
    };
    QuorumLearner{Module REQUIRED username="member";};`;
  const sections = parseJaas(text, 'jaas.conf');
  const users = usersOf(sections.get('Server') ?? new Map<string, string>());
  assert.deepEqual(Object.fromEntries(users), { alice: 'a "b" // c;', bob: 'secret' });
  assert.equal(sections.get('QuorumLearner')?.get('username'), 'member');
});

test('an error names the line and never a password', () => {
  for (const rest of ['user_a="hunter2;};', 'user_a="hunter2"};', 'user_a hunter2;};', 'user_a="hunter2";', '']) {
    assert.throws(() => parseJaas(`Server { Module required\n${rest}`, 'jaas.conf'), {
      code: 'ZK_CONFIG_INVALID',
      message: /jaas\.conf line 2 (?!.*hunter2)/,
    });
  }
});
