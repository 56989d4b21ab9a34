import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { KubeObject } from '../../../api/objects.ts';
import { keyOf, ObjectCache, type CacheChange } from './object-cache.ts';

function object(name: string, uid: string, resourceVersion: string): KubeObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default', uid, resourceVersion } };
}

function summary(changes: readonly CacheChange<KubeObject>[]): string[] {
  return changes.map(({ type, object: { metadata } }) => `${type} ${metadata.name} ${metadata.uid}`);
}

test('a full list reports objects that were deleted since the last one', () => {
  const cache = new ObjectCache();
  cache.replace([object('a', '1', '1'), object('b', '2', '1')]);
  assert.deepEqual(summary(cache.replace([object('b', '2', '1'), object('c', '3', '2')])), [
    'DELETED a 1',
    'ADDED c 3',
  ]);
});

test('an object with the same name and another UID is a deletion and an addition', () => {
  const cache = new ObjectCache();
  cache.put(object('a', '1', '1'));
  assert.deepEqual(summary(cache.put(object('a', '2', '5'))), ['DELETED a 1', 'ADDED a 2']);
});

test('an object with an unchanged resource version is no change', () => {
  const cache = new ObjectCache();
  cache.put(object('a', '1', '1'));
  assert.deepEqual(cache.put(object('a', '1', '1')), []);
});

test('applying the reported changes of any sequence of lists yields the last list', async () => {
  const objects = fc.uniqueArray(
    fc.record({
      name: fc.constantFrom('a', 'b', 'c', 'd'),
      uid: fc.constantFrom('1', '2'),
      version: fc.nat({ max: 3 }),
    }),
    { selector: ({ name }) => name },
  );
  await fc.assert(
    fc.property(fc.array(objects), (lists) => {
      const cache = new ObjectCache();
      const replica = new Map<string, KubeObject>();
      for (const list of lists) {
        const items = list.map(({ name, uid, version }) => object(name, uid, String(version)));
        for (const change of cache.replace(items)) {
          const key = keyOf(change.object);
          assert.equal(replica.has(key), change.type !== 'ADDED');
          if (change.type === 'DELETED') replica.delete(key);
          else replica.set(key, change.object);
        }
        assert.deepEqual(new Map(items.map((item) => [keyOf(item), item])), replica);
      }
    }),
  );
});

test('the index has each object under its current instance, and only while it exists', () => {
  const cache = new ObjectCache();
  const labelled = (name: string, instance: string, version: string): KubeObject => {
    const { metadata, ...rest } = object(name, name, version);
    return { ...rest, metadata: { ...metadata, labels: { 'app.kubernetes.io/instance': instance } } };
  };
  const namesOf = (instance: string) => cache.ofInstance('default', instance).map(({ metadata }) => metadata.name);
  cache.replace([labelled('a', 'zoo', '1'), labelled('b', 'zoo', '1'), labelled('c', 'zoo', '1')]);
  cache.put(labelled('b', 'farm', '2'));
  // The event of a deletion has the labels with which the object has left the selector.
  cache.remove(object('c', 'c', '3'));
  assert.deepEqual([namesOf('zoo'), namesOf('farm'), cache.ofInstance('other', 'zoo')], [['a'], ['b'], []]);
});
