import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { EventType } from '../../../protocol/opcodes.ts';
import { RecordPool } from '../memory/record-pool.ts';
import { PathKey } from '../tree/path-key.ts';
import type { Watcher, WatcherType, WatchKind } from '../types.ts';
import { ClientWatches } from './client-watches.ts';

type Mode = 'standard' | 'persistent' | 'recursive';
type Notification = readonly [watcher: Watcher, type: number, path: string];

/** A straightforward model of ZooKeeper's WatchManager. */
class ModelWatchManager {
  readonly #modes = new Map<string, Map<Watcher, Set<Mode>>>();

  get size(): number {
    return [...this.#modes.values()].reduce((sum, watchers) => sum + watchers.size, 0);
  }

  add(path: string, watcher: Watcher, mode: Mode): void {
    const watchers = this.#modes.get(path) ?? new Map<Watcher, Set<Mode>>();
    this.#modes.set(path, watchers.set(watcher, (watchers.get(watcher) ?? new Set<Mode>()).add(mode)));
  }

  has(path: string, watcher: Watcher, mode?: Mode): boolean {
    const modes = this.#modes.get(path)?.get(watcher);
    return modes !== undefined && (mode === undefined || modes.has(mode));
  }

  remove(path: string, watcher: Watcher, mode?: Mode): boolean {
    const watchers = this.#modes.get(path);
    const modes = watchers?.get(watcher);
    if (watchers === undefined || modes === undefined) return false;
    const removed = mode === undefined || modes.delete(mode);
    if (mode === undefined || modes.size === 0) watchers.delete(watcher);
    return removed;
  }

  removeWatcher(watcher: Watcher): void {
    for (const watchers of this.#modes.values()) watchers.delete(watcher);
  }

  trigger(path: string): Set<Watcher> {
    const fired = new Set(this.#modes.get(path)?.keys());
    for (const watcher of fired) this.remove(path, watcher, 'standard');
    for (let at = path; at !== '/';) {
      at = at.slice(0, at.lastIndexOf('/')) || '/';
      for (const [watcher, modes] of this.#modes.get(at) ?? []) if (modes.has('recursive')) fired.add(watcher);
    }
    return fired;
  }
}

/** A model of DataTree's two watch managers. */
class ModelWatches {
  readonly data = new ModelWatchManager();
  readonly child = new ModelWatchManager();
  readonly notifications: Notification[] = [];

  add(kind: WatchKind, path: string, watcher: Watcher): void {
    if (kind === 'data') this.data.add(path, watcher, 'standard');
    if (kind === 'children') this.child.add(path, watcher, 'standard');
    if (kind === 'persistent') this.data.add(path, watcher, 'persistent');
    if (kind === 'persistent') this.child.add(path, watcher, 'persistent');
    if (kind === 'persistentRecursive') this.data.add(path, watcher, 'recursive');
  }

  has(type: WatcherType, path: string, watcher: Watcher): boolean {
    if (type === 'data') return this.data.has(path, watcher, 'standard');
    if (type === 'children') return this.child.has(path, watcher, 'standard');
    if (type === 'persistent') return this.data.has(path, watcher, 'persistent');
    if (type === 'persistentRecursive') return this.data.has(path, watcher, 'recursive');
    return this.data.has(path, watcher) || this.child.has(path, watcher);
  }

  remove(type: WatcherType, path: string, watcher: Watcher): boolean {
    if (type === 'data') return this.data.remove(path, watcher, 'standard');
    if (type === 'children') return this.child.remove(path, watcher, 'standard');
    if (type === 'persistentRecursive') return this.data.remove(path, watcher, 'recursive');
    const mode = type === 'persistent' ? 'persistent' : undefined;
    const fromChild = this.child.remove(path, watcher, mode);
    return this.data.remove(path, watcher, mode) || fromChild;
  }

  removeWatcher(watcher: Watcher): void {
    this.data.removeWatcher(watcher);
    this.child.removeWatcher(watcher);
  }

  created(path: string): void {
    this.#notify(this.data.trigger(path), EventType.nodeCreated, path);
    this.#childrenChanged(path);
  }

  deleted(path: string): void {
    this.#notify(new Set([...this.data.trigger(path), ...this.child.trigger(path)]), EventType.nodeDeleted, path);
    this.#childrenChanged(path);
  }

  changed(path: string): void {
    this.#notify(this.data.trigger(path), EventType.nodeDataChanged, path);
  }

  #childrenChanged(path: string): void {
    const parent = path.slice(0, path.lastIndexOf('/')) || '/';
    this.#notify(this.child.trigger(parent), EventType.nodeChildrenChanged, parent);
  }

  #notify(watchers: Set<Watcher>, type: number, path: string): void {
    for (const watcher of watchers) this.notifications.push([watcher, type, path]);
  }
}

const path = fc.constantFrom('', '/', '/a', '/a/b', '/a/b/c', '/a/é', '/ab', '/b');
const WATCHERS = [1, 2, 3, 2 ** 40];
const watcher = fc.constantFrom(...WATCHERS);
const kind = fc.constantFrom<WatchKind>('data', 'children', 'persistent', 'persistentRecursive');
const type = fc.oneof(kind, fc.constant<WatcherType>('any'));
const step = fc.oneof(
  { weight: 5, arbitrary: fc.record({ do: fc.constant('add' as const), kind, path, watcher }) },
  fc.record({ do: fc.constant('remove' as const), type, path, watcher }),
  fc.record({ do: fc.constant('disconnect' as const), watcher }),
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constantFrom('created' as const, 'deleted' as const, 'changed' as const),
      path: path.filter((p) => p.length > 1),
    }),
  },
);

test('a watch on the empty path is listed apart from one on the root', () => {
  const watches = new ClientWatches(() => assert.fail('no event'), 5);
  watches.add('data', '', 1);
  watches.add('data', '/', 2);
  assert.deepEqual(Object.fromEntries(watches.byPath()), { '': [1], '/': [2] });
});

test('events trigger the same watches as in a model of ZooKeeper', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const notifications: Notification[] = [];
      const watches = new ClientWatches((event, watchers) => {
        for (const watcher of watchers) notifications.push([watcher, event.type, event.path]);
      }, 5);
      const model = new ModelWatches();
      const key = new PathKey(5);
      for (const s of steps) {
        if (s.do === 'add') {
          watches.add(s.kind, s.path, s.watcher);
          model.add(s.kind, s.path, s.watcher);
        } else if (s.do === 'remove') {
          assert.equal(watches.has(s.type, s.path, s.watcher), model.has(s.type, s.path, s.watcher), JSON.stringify(s));
          assert.equal(
            watches.remove(s.type, s.path, s.watcher),
            model.remove(s.type, s.path, s.watcher),
            JSON.stringify(s),
          );
        } else if (s.do === 'disconnect') {
          watches.removeWatcher(s.watcher);
          model.removeWatcher(s.watcher);
        } else {
          key.set(s.path);
          model[s.do](s.path);
          if (s.do === 'created') watches.fireCreated(key, s.path, 1, [], []);
          else if (s.do === 'deleted') watches.fireDeleted(key, s.path, 1, [], []);
          else watches.fireDataChanged(key, s.path, 1, []);
        }
        assert.deepEqual(notifications.map(String).toSorted(), model.notifications.map(String).toSorted());
        assert.equal(watches.count, model.data.size + model.child.size);
        const bytesOfEach = WATCHERS.map((watcher) => watches.bytesOf(watcher));
        assert.ok(watches.bytes <= bytesOfEach.reduce((sum, bytes) => sum + bytes, 0));
        assert.equal(watches.bytes > 0, watches.count > 0);
      }
      for (const watcher of WATCHERS) watches.removeWatcher(watcher);
      assert.deepEqual([watches.count, watches.pathCount, watches.watcherCount, watches.bytes], [0, 0, 0, 0]);
    }),
    { numRuns: 500 },
  );
});

test('the watched paths of a watcher are listed, each once', () => {
  const watches = new ClientWatches(() => {}, 5);
  for (const p of ['/', '/é', '/a/b']) watches.add('data', p, 7);
  watches.add('children', '/é', 7);
  watches.add('data', '/other', 8);
  assert.deepEqual([...watches.pathsOf(7)].toSorted(), ['/', '/a/b', '/é']);
  assert.deepEqual([...watches.pathsOf(9)], []);
  assert.deepEqual([watches.pathCount, watches.watcherCount], [4, 2]);
});

test('the memory of a path counts once in the total, and for each of its watchers', () => {
  const watches = new ClientWatches(() => {}, 5);
  const path = `/${'x'.repeat(999)}`;
  const single = watches.bytesIfAdded(path, 1);
  assert.ok(single > 1000 && single < 1200, `${single} bytes`);
  watches.add('data', path, 1);
  assert.deepEqual([watches.bytes, watches.bytesOf(1), watches.bytesIfAdded(path, 1)], [single, single, 0]);
  watches.add('children', path, 1);
  watches.add('data', path, 2);
  assert.deepEqual([watches.bytesOf(1), watches.bytesOf(2)], [single, single]);
  assert.ok(watches.bytes < single + 100, `${watches.bytes} bytes`);
  watches.removeWatcher(1);
  assert.deepEqual([watches.bytes, watches.bytesOf(1)], [single, 0]);
});

test('an event comes with the ACL of its own znode', () => {
  const events: unknown[] = [];
  const watches = new ClientWatches((event, watchers, acl) => events.push([event, watchers, acl]), 5);
  const key = new PathKey(5);
  const acl = [{ perms: 1, scheme: 'world', id: 'anyone' }];
  const parentAcl = [{ perms: 2, scheme: 'world', id: 'anyone' }];
  watches.add('persistent', '/', 1);
  watches.add('data', '/a', 2);
  key.set('/a');
  watches.fireDeleted(key, '/a', 5, acl, parentAcl);
  assert.deepEqual(events, [
    [{ type: EventType.nodeDeleted, path: '/a', zxid: 5 }, [2], acl],
    [{ type: EventType.nodeChildrenChanged, path: '/', zxid: 5 }, [1], parentAcl],
  ]);
});

test('creating a child does not visit the data watches of its parent, even if there are recursive watches', (t) => {
  const watches = new ClientWatches(() => undefined, 0);
  for (let watcher = 1; watcher <= 10_000; watcher++) watches.add('data', '/app', watcher);
  watches.add('persistentRecursive', '/elsewhere', 1);
  const key = new PathKey(0);
  key.set('/app/child');
  const reads = t.mock.method(RecordPool.prototype, 'int');
  watches.fireCreated(key, '/app/child', 1, [], []);
  assert.ok(reads.mock.callCount() < 1000, `${reads.mock.callCount()} reads`);
});
