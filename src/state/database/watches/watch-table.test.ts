import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PathKey } from '../tree/path-key.ts';
import { WatchMode, WatchTable } from './watch-table.ts';

test('listings skip the watches that were removed since they began, also if their memory is gone', () => {
  const table = new WatchTable();
  const key = new PathKey(0);
  const add = (path: string, watcher: number): void => {
    key.set(path);
    table.add(key, watcher, WatchMode.data);
  };
  add('/first', 2);
  for (let number = 0; number < 20_000; number++) add(`/${number}`, 1);
  add('/last', 2);
  assert.equal([...table.byPath()].length, 20_002);
  const byPath = table.byPath();
  const ofWatcher = table.pathsOf(1);
  assert.deepEqual(byPath.next().value, ['/first', [2]]);
  assert.equal(ofWatcher.next().done, false);
  table.removeWatcher(1);
  assert.deepEqual([...byPath], [['/last', [2]]]);
  assert.deepEqual([...ofWatcher], []);
});
