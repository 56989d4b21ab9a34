import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { CodedError } from '../../common/errors.ts';
import { parseProperties } from './properties.ts';
import { parseZooCfg } from './zoo-cfg.ts';
import { assertWarning, ENSEMBLE, parse } from './testing/parsing.ts';

test('secrets are masked in the properties that administrators can read', () => {
  const text = 'dataDir=/data\nzookeeper.DigestAuthenticationProvider.superDigest=super:\\\n  hidden=\n';
  const { redactedProperties: written } = parseZooCfg(text, 'zoo.cfg', () => '').config;
  assert.deepEqual(written, [
    ['dataDir', '/data'],
    ['zookeeper.DigestAuthenticationProvider.superDigest', '***'],
  ]);
});

test('an unknown key is a warning with its line number and the most similar key', () => {
  assertWarning('dataDir=/data\nclientport=2181', 'zoo.cfg line 2', 'clientport', 'write clientPort');
  assertWarning('dataDir=/data\nticktme=2000', 'write tickTime');
  assertWarning('dataDir=/data\nsrver.1=a:1:2', 'write server.N');
  assertWarning('dataDir=/data\nfrobnicate=1', 'frobnicate', 'remove it');
});

test('the last value of a key counts, and a warning names both lines', () => {
  const { config, warnings } = parse(`${ENSEMBLE}tickTime=3000\nserver.03=new:2888:3888\ninitLimit=10`);
  assert.equal(config.tickTimeMs, 3000);
  assert.deepEqual(
    config.ensemble.servers.map(({ id, addresses }) => [id, addresses[0].host]),
    [
      [1, 'zk-0.zk'],
      [2, 'zk-1.zk'],
      [3, 'new'],
    ],
  );
  assert.deepEqual(warnings, [
    "zoo.cfg line 10: tickTime replaces the value '2000' of line 2",
    "zoo.cfg line 11: server.03 replaces the value 'zk-2.zk:2888:3888' of line 9",
  ]);
});

test('properties have comments, three separators, escapes and continued lines', () => {
  const text = '# c\n! c\n\na=1\n b : 2\nc 3\nd=x\\\n   y\ne\\=f=g\\u0041\\t\\\\\nh\ni=C:\\\\data # no comment';
  assert.deepEqual(
    parseProperties(text, 'zoo.cfg').map(({ key, value, line }) => [key, value, line]),
    [
      ['a', '1', 4],
      ['b', '2', 5],
      ['c', '3', 6],
      ['d', 'xy', 7],
      ['e=f', 'gA\t\\', 9],
      ['h', '', 10],
      ['i', 'C:\\data # no comment', 11],
    ],
  );
  assert.throws(() => parseProperties('a=\\u12', 'zoo.cfg'), /line 1 has \\u without/);
});

test('any text is either parsed or rejected with ZK_CONFIG_INVALID', async () => {
  const line = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 30 }),
    fc
      .tuple(fc.constantFrom('server.1', 'server.2', 'group.1', 'clientPort', 'dataDir', 'weight.1'), fc.string())
      .map((p) => p.join('=')),
    fc.constantFrom(...ENSEMBLE.split('\n')),
  );
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 12 }), (lines) => {
      try {
        parseZooCfg(lines.join('\n'), 'zoo.cfg', () => '');
      } catch (error) {
        assert.ok(error instanceof CodedError, String(error));
        assert.equal(error.code, 'ZK_CONFIG_INVALID');
      }
    }),
    { numRuns: 500 },
  );
});

test('no warning and no report has the value of a secret key, also if it is given twice', () => {
  const keys = ['ssl.keyStore.password', 'DigestAuthenticationProvider.superDigest', 'plugin.clientSecret'];
  const { config, warnings } = parse(ENSEMBLE + keys.map((key) => `${key}=a:hunter1\n${key}=a:hunter2\n`).join(''));
  assert.equal(warnings.filter((warning) => warning.includes("replaces the value '***'")).length, keys.length);
  assert.doesNotMatch(JSON.stringify([warnings, config.redactedProperties]), /hunter/);
});
