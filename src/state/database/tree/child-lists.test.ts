import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { CACHED_BYTES_MAX } from './child-lists.ts';
import { DataTree } from './data-tree.ts';
import { NO_NODE } from './node-records.ts';
import { TreeHasher } from './tree-hasher.ts';
import { TreeZnode } from './znode.ts';

function newTree() {
  const tree = new DataTree({ keepDigest: false, hashSeed: 1 });
  const keyOf = (path: string) => {
    const key = tree.paths.newKey();
    key.set(path);
    return key;
  };
  const find = (path: string) => tree.paths.find(keyOf(path));
  const node = { data: null, acl: [], ownerHigh: 0, ownerLow: 0, parentCversion: -1 };
  const create = (path: string) => tree.create(keyOf(path), node, 1, 1);
  return {
    tree,
    create,
    remove: (path: string) => tree.delete(find(path), keyOf(path), 1),
    fill: (path: string, count: number, prefix: string) => {
      create(path);
      for (let index = 0; index < count; index++) create(`${path}/${prefix}${index}`);
    },
    assertListed: (path: string) => {
      if (find(path) === NO_NODE) return;
      const znode = new TreeZnode(tree, find(path));
      const [written, expected] = [new JuteWriter(), new JuteWriter()];
      expected.writeStrings([...znode.children]);
      assert.equal(znode.childNamesBytes(Infinity), expected.length - 4);
      assert.equal(znode.childNamesBytes(100), Math.min(100, expected.length - 4));
      znode.writeChildNames(written);
      assert.ok(Buffer.from(written.view()).equals(expected.view()), path);
    },
  };
}

test('a list is current after every change, also if another znode reuses the record of its parent', async () => {
  const step = fc.tuple(
    fc.constantFrom('fill', 'add', 'remove', 'drop', 'list', 'list'),
    fc.constantFrom('/a', '/b'),
    fc.nat(40),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
      const { create, remove, fill, assertListed } = newTree();
      for (const [action, parent, number] of steps) {
        if (action === 'fill') fill(parent, 30 + number, 'ü');
        else if (action === 'add') create(`${parent}/${'x'.repeat(1 + 9 * number)}`);
        else if (action === 'remove') remove(`${parent}/ü${number}`);
        else if (action === 'drop') remove(parent);
        else assertListed(parent);
      }
    }),
  );
});

test('the cached lists have a bound, and a list above it is still complete', () => {
  const { tree, fill, assertListed } = newTree();
  for (const [index, count] of [40, 40, 40, 40, 40, 150].entries()) {
    fill(`/${index}`, count, 'x'.repeat(30_000));
    assertListed(`/${index}`);
    assertListed('/0');
    assert.ok(tree.childLists.cachedBytes > 0 && tree.childLists.cachedBytes <= CACHED_BYTES_MAX);
  }
});

test('the check of the tree drops the cached lists, which it does not hash', () => {
  const { tree, fill, assertListed } = newTree();
  fill('/a', 100, 'c');
  assertListed('/a');
  assert.notEqual(tree.childLists.cachedBytes, 0);
  new TreeHasher(tree, new Map()).close();
  assert.equal(tree.childLists.cachedBytes, 0);
});
