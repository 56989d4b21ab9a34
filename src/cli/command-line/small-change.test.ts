import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeSmallChange } from './small-change.ts';

const [LONG, DEEP] = ['x'.repeat(100), `${'['.repeat(20_000)}${']'.repeat(20_000)}`];

const CASES: readonly (readonly [name: string, before: string, after: string, expected: string | undefined])[] = [
  ['a field', '{"pool":{"size":10},"a":[1]}', '{"a":[1], "pool":{"size":200}}', '.pool.size 10 -> 200'],
  ['added and removed fields', '{"a b":null}', '{"c":[{"d":1}]}', '."a b" null -> (absent), .c (absent) -> [{"d":1}]'],
  ['a large number', '[9007199254740992]', '[9007199254740993]', '[0] 9007199254740992 -> 9007199254740993'],
  ['a name of Object', '{}', '{"constructor":1}', '.constructor (absent) -> 1'],
  ['only the spaces of JSON', '{"a":1}', '{"a": 1}', '"{\\"a\\":1}" -> "{\\"a\\": 1}"'],
  ['many fields', '[1,2,3,4]', '[5,6,7,8]', undefined],
  ['lines', 'a=1\nb=2\nc=3\n', 'a=1\nb=20\nc=3\nd=4\n', 'line 2 "b=2" -> "b=20", line 4 (absent) -> "d=4"'],
  ['the last line feed', 'a', 'a\n', 'line 1 "a" -> "a\\n"'],
  ['a long line', `${LONG}1`, `${LONG}2`, `..."${LONG.slice(-16)}1" -> ..."${LONG.slice(-16)}2"`],
  ['another text', LONG, 'y'.repeat(100), undefined],
  ['deep JSON against a short text', DEEP, '[]', undefined],
  ['nothing', 'a', 'a', undefined],
];

for (const [name, before, after, expected] of CASES)
  test(`a change of ${name}`, () => assert.equal(describeSmallChange(before, after), expected));
