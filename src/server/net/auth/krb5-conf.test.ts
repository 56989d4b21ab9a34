import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { SILENT } from '../../../common/testing/silent-logger.ts';
import { directoryWith } from '../testing/secured-server.ts';
import { ReducedKrb5Conf } from './krb5-conf.ts';

test('the copy has the complete groups of capaths, and no line that loads a file', (t) => {
  const original = `[realms]
    A.TEST = {
      kdc = kdc.a.test
    }
  [capaths]
    # OLD.TEST = {
    #   A.TEST = HUB.TEST
    # }
    B.TEST = {
      A.TEST = HUB.TEST
      A.TEST = HUB-2.TEST
include /etc/other
include = other
      C.TEST = .
    }*
    UNCLOSED.TEST = {
      A.TEST = HUB.TEST`;
  for (const newline of ['\n', '\r\n']) {
    assert.equal(
      copyOf(t, original.replaceAll('\n', newline)),
      '[libdefaults]\n[capaths]\nB.TEST={\nA.TEST=HUB.TEST\nA.TEST=HUB-2.TEST\ninclude=other\nC.TEST=.\n}\n',
    );
  }
});

function copyOf(t: TestContext, original: string): string {
  const directory = directoryWith(t, { original });
  new ReducedKrb5Conf(join(directory, 'original'), join(directory, 'copy'), SILENT).update();
  return readFileSync(join(directory, 'copy'), 'utf8');
}

test('the copy has no line so long that the library would read its end as an include', (t) => {
  const lines = ['clockskew = 1'.padEnd(2047), 'default_realm = '.padEnd(693, '€')].map(
    (start) => `${start}include /a`,
  );
  const original = ['[libdefaults]', ...lines, 'clockskew = 2', '[capaths]', 'B = {', `A = ${'x'.repeat(3000)}`, '}'];
  assert.equal(copyOf(t, original.join('\n')), '[libdefaults]\nclockskew = 2\n[capaths]\nB={\n}\n');
});

test('a group of capaths may have comments, quotes, and its brace on the next line', (t) => {
  const original = '[capaths]\nB =\n{\n# C = { }\nA = "HUB"\n}\n';
  assert.equal(copyOf(t, original), '[libdefaults]\n[capaths]\nB={\nA=HUB\n}\n');
});

test('a long line is logged once, and not at each login', (t) => {
  const directory = directoryWith(t, { original: '[libdefaults]\n' });
  const original = join(directory, 'original');
  const warnings: string[] = [];
  const conf = new ReducedKrb5Conf(original, join(directory, 'copy'), { ...SILENT, warn: (one) => warnings.push(one) });
  conf.update();
  writeFileSync(original, `[libdefaults]\n${'default_realm = '.padEnd(1001, 'A')}\n`);
  conf.update();
  conf.update();
  assert.deepEqual(warnings, [`in ${original}, line 2 has more than 1000 bytes and is ignored: shorten the line`]);
});
