import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseRules, userOfPrincipal } from './auth-to-local.ts';

function userOf(principal: string, rules: string, removes = false): string | undefined {
  return userOfPrincipal(
    principal,
    { rules: parseRules(rules, 'rules'), removesHost: removes, removesRealm: removes },
    'HOME',
  );
}

test('DEFAULT admits the principals of the default realm that have one or two parts', () => {
  assert.equal(userOf('hbase/node1@HOME', 'DEFAULT'), 'hbase/node1@HOME');
  assert.equal(userOf('hbase/node1@HOME', 'DEFAULT', true), 'hbase');
  for (const principal of ['hbase@OTHER', 'a/b/c@HOME', String.raw`a\@HOME@OTHER`]) {
    assert.equal(userOf(principal, 'DEFAULT', true), undefined);
  }
});

test('the first rule that applies decides', () => {
  const rules = String.raw`RULE:[2:$1@$0](rs@OTHER)s/.*/hbase/ RULE:[1:$1](a.*)s/a/$0\$/g RULE:[1:$1@$0]DEFAULT`;
  assert.equal(userOf('rs/node1@OTHER', rules), 'hbase/node1@OTHER');
  assert.equal(userOf('xrs/node1@OTHER', rules), undefined);
  assert.equal(userOf('anna@OTHER', rules, true), 'a$nna$');
  assert.equal(userOf('bob@HOME', rules), undefined);
});

test('a replacement can name a group', () => {
  assert.equal(userOf('svc-hbase@HOME', 'RULE:[1:$1]s/svc-(?<user>.*)/${user}/', true), 'hbase');
});

test('a rule that cannot mean the same as in Java is an error', () => {
  for (const rules of ['DEFAULT RULE:[1:$1]/L', 'RULE:[1:$2]', String.raw`RULE:[1:$1](\Qa.b\E)`, 'RULE:[1:$1](a++)']) {
    assert.throws(() => parseRules(rules, 'rules'), { code: 'ZK_CONFIG_INVALID' }, rules);
  }
});
