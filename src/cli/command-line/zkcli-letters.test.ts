import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProgram } from '../zabctl/program.ts';
import { resolveZkCliLetters } from './zkcli-letters.ts';

function resolve(line: string): [line: string, warnings: number] {
  let warnings = 0;
  return [resolveZkCliLetters(createProgram(), line.split(' '), () => warnings++).join(' '), warnings];
}

test('-s is the option of zkCli where no address follows it', () => {
  const lines = {
    'create -s /a': 'create --sequential /a',
    '-s zoo create -s -e /a -s zoo/app': '-s zoo create --sequential -e /a -s zoo/app',
    'ls -s /a': 'ls --stat /a',
    'get /a -s': 'get /a --stat',
    'set -s -v 0 /a b': 'set --stat -v 0 /a b',
    'getAcl -s /a': 'getAcl --stat /a',
    'set-acl -s /a world:anyone:r': 'set-acl --stat /a world:anyone:r',
    'config -s': 'config --stat',
    'reconfig -s -l 3': 'reconfig --stat -l 3',
  };
  for (const [line, expected] of Object.entries(lines)) assert.deepEqual(resolve(line), [expected, 0]);
});

test('-s and -t stay global options, with a warning only where a TTL may be meant', () => {
  const quiet = ['ls -s zoo /a', 'delete -s /a', 'set -- /a -s', 'get -t 5 /a', '-t 5 create /a', 'create -- /a -t'];
  for (const line of [...quiet, 'create -t 5 --ttl 9 /a']) assert.deepEqual(resolve(line), [line, 0]);
  for (const line of ['create -t 5 /a', 'create /a -t5']) assert.deepEqual(resolve(line), [line, 1]);
});
