import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isValidPath } from '../../../protocol/valid-path.ts';
import { parentForDelete, parentPath, sequentialPath } from './paths.ts';

test('paths are valid by the same rules as in ZooKeeper', () => {
  for (const path of ['/', '/a', '/a/b', '/a.b', '/..a', '/a..', '/.a', '/...', '/ä', '/a b', '/\u{d7ff}', '/\ufeff']) {
    assert.ok(isValidPath(path), path);
  }
  const refused = ['', 'a', '/a/', '//', '/a//b', '/.', '/..', '/a/.', '/a/../b', '/./a', '/a\0', '/\u0001', '/\u007f'];
  for (const path of [...refused, '/\u009f', '/\ud800', '/\uf8ff', '/\ufff0', '/\uffff', '/\u{1f600}']) {
    assert.ok(!isValidPath(path), JSON.stringify(path));
  }
});

test('parentPath and parentForDelete return the parent, or undefined for paths without one', () => {
  assert.equal(parentPath('/a'), '/');
  assert.equal(parentPath('/a/b'), '/a');
  assert.equal(parentPath('a'), undefined);
  assert.equal(parentPath('/a\0'), undefined);
  assert.equal(parentForDelete('/zookeeper/config'), undefined);
  assert.equal(parentForDelete('/'), undefined);
  assert.equal(parentForDelete('/zookeeper/quota/a'), '/zookeeper/quota');
});

test('a sequential name has ten digits, including the sign after the counter has overflowed', () => {
  assert.equal(sequentialPath('/q-', 7), '/q-0000000007');
  assert.equal(sequentialPath('/q-', 2147483647), '/q-2147483647');
  assert.equal(sequentialPath('/q-', -2147483648), '/q--2147483648');
  assert.equal(sequentialPath('/q-', -5), '/q--000000005');
});
