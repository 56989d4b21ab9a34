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

function passwordOf(written: string): string | undefined {
  const properties = new Map(Object.entries({ 'zk.password': 's3$&', empty: '' }));
  const text = `Server {\nModule required user_bob="${written}"; };`;
  return parseJaas(text, 'jaas.conf', (name) => properties.get(name))
    .get('Server')
    ?.get('user_bob');
}

test('values are expanded and unescaped as in Java', () => {
  assert.equal(passwordOf('a${zk.password}${empty}b'), 'as3$&b');
  assert.equal(passwordOf('${{zk.password}} ${open $x'), '${{zk.password}} ${open $x');
  assert.equal(passwordOf(String.raw`\101\477\f\q`), "A'7\fq");
});

test('what stops Java is an error', () => {
  assert.throws(() => passwordOf('${hunter2}'), /line 2 has an option user_bob that refers to an unknown(?!.*hunter2)/);
  assert.throws(() => passwordOf('${empty}'), /line 2 .* expands to nothing/);
  assert.throws(() => parseJaas('Server { Module required\n#user_old="a"; };', 'jaas.conf'), /line 2 has a #/);
  assert.throws(() => parseJaas('Server {};\rServer {};', 'jaas.conf'), /line 2 repeats the section Server/);
});

test('what Java reads up to the end of the line is an error that names the character', () => {
  const parse = (option: string): unknown => parseJaas(`Server { Module required\n${option}\n; };`, 'jaas.conf');
  assert.throws(() => parse('user_a="hunter2'), /line 2 has a quote that is not closed/);
  assert.throws(() => parse('user_a=hunter/2'), /line 2 has a \/ outside quotes/);
  assert.throws(() => parse('/ user_old="a"'), /line 2 has a \/ outside quotes/);
});
