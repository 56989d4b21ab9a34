import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProgram } from '../program.ts';
import { readWords } from './shell-words.ts';

const { raw } = String;
const program = createProgram();

function check(lines: readonly (readonly [line: string, ...words: string[]])[]): void {
  for (const [line, ...words] of lines) assert.deepEqual(readWords(program, line).slice(1), words, line);
}

test('a word that does not begin with a quote is taken as it is', () => {
  for (const data of ['{"a":"b"}', raw`a\b\\c`, "it's", 'a="b"', 'end\\', 'a\u00a0b', '$x']) {
    check([
      [`set /a ${data}`, '/a', data],
      [`create /it's ${data} world:anyone:r`, "/it's", data, 'world:anyone:r'],
    ]);
  }
});

test('the quoting of a POSIX shell works at the start of a word, and where it joins surplus words', () => {
  check([
    [`set '/a b' ""`, '/a b', ''],
    [raw`set /a "say \"x\" \\ \n"`, '/a', raw`say "x" \ \n`],
    [raw`set /a 'it'\''s'`, '/a', "it's"],
    [raw`set /a $'a\nb'`, '/a', 'a\nb'],
    ['set /a "C:\\my data\\"', '/a', 'C:\\my data\\'],
    [`create /a --acl='world:anyone:r'`, '/a', '--acl=world:anyone:r'],
    [raw`ls /my\ node`, '/my node'],
    ['create /a key="two words"', '/a', 'key=two words'],
  ]);
  assert.throws(() => readWords(program, 'set /a "open'), { code: 'ZK_CLI_ARGUMENTS' });
});

test('quotes that are data are not removed to join words', () => {
  check([
    ['set /a {"a":"b c"}', '/a', '{"a":"b', 'c"}'],
    ["set /a it's Bob's", '/a', "it's", "Bob's"],
  ]);
});

test('a last argument is a watch or a version', () => {
  check([
    ['ls /a true', '-w', '/a'],
    ['get -o json /a true', '-w', '-o', 'json', '/a'],
    ['stat /a true', '-w', '/a'],
    ['delete /a -1', '-v', '-1', '/a'],
    ['set /a 1 2', '-v', '2', '/a', '1'],
    ['set -v 2 /a 1', '-v', '2', '/a', '1'],
    ['ls /a /b', '/a', '/b'],
    ['delete /a b', '/a', 'b'],
  ]);
});
