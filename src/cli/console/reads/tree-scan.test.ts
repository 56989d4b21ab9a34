import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { startSecuredServer, SUPER_USER } from '../../../server/net/testing/secured-server.ts';
import { until } from '../../../common/testing/until.ts';
import type { ScanProgress } from '../api.ts';
import type { Deployment } from '../deployment.ts';
import { Ensemble } from './ensemble.ts';
import { TreeScan } from './tree-scan.ts';

async function startEnsemble(t: TestContext, hasLogin: boolean) {
  const { port, admin, connect } = await startSecuredServer(t);
  const members = [
    { name: 'one', client: async () => ({ address: `127.0.0.1:${port}` }), admin: async () => ({ address: admin }) },
  ];
  const ensemble = new Ensemble({
    // The admin port gives pages only to a console with a login.
    auth: hasLogin ? `digest:${SUPER_USER.credentials}` : undefined,
    describe: async () => ({ members }),
  } as unknown as Deployment);
  const zk = connect();
  const create = (paths: readonly string[], dataLength: number) =>
    zk.multi(paths.map((path) => ({ type: 'create', path, data: Buffer.alloc(dataLength) })));
  return { ensemble, zk, create };
}

const childrenOf = (parent: string, length: number) => Array.from({ length }, (_, index) => `${parent}/item-${index}`);

function untilScan(walk: TreeScan, what: string, holds: (scan: ScanProgress) => boolean) {
  return until(what, async () => {
    const read = await walk.read();
    return holds(read.scan) ? read : undefined;
  });
}

test('many small znodes outweigh a few values, and the sizes add up to the data size of the member', async (t) => {
  const { ensemble, create } = await startEnsemble(t, true);
  await create(['/größe', ...childrenOf('/größe', 600)], 0);
  await create(['/values', ...childrenOf('/values', 3)], 10_000);
  const { index, scan } = await untilScan(new TreeScan(ensemble), 'the end', ({ state }) => state === 'complete');
  await ensemble.close();
  const { total, parts } = index.sizes('/', 'bytes');
  assert.deepEqual(
    parts.map(({ path }) => path),
    ['/größe', '/values', '/zookeeper'],
  );
  // What belongs to no subtree: ACLs, and the root, which ZooKeeper counts twice.
  const sharedBytes = Number(scan.bytesNow) - Number(total?.bytes);
  assert.ok(sharedBytes > 0 && sharedBytes < 1000, `${sharedBytes} bytes are in no subtree`);
});

test('after the tree has grown, the old walk is outdated, and the new one is shown before its end', async (t) => {
  const { ensemble, create } = await startEnsemble(t, true);
  const walk = new TreeScan(ensemble);
  await untilScan(walk, 'the end', ({ state }) => state === 'complete');
  const { member } = await ensemble.reader();
  const subtree = member.subtree.bind(member);
  const [first, others] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  member.subtree = async (query) => {
    await (query.after === '/' ? first : others).promise;
    return await subtree(query);
  };
  await create(['/a', ...childrenOf('/a', 600)], 0);
  const { scan } = await untilScan(walk, 'the growth is seen', ({ znodesNow = 0 }) => znodesNow > 600);
  assert.deepEqual([scan.state, scan.newerZnodes], ['outdated', 1]);
  first.resolve();
  const { index } = await untilScan(walk, 'the new walk is shown', ({ state }) => state === 'running');
  assert.equal(index.sizes('/', 'bytes').parts[0]?.path, '/a');
  others.resolve();
  await untilScan(walk, 'the end', ({ state, znodes }) => state === 'complete' && znodes > 600);
  await ensemble.close();
});

for (const hasLogin of [true, false]) {
  test(`a walk ${hasLogin ? 'in pages' : 'as a client'} counts each znode once, also if its place is deleted`, async (t) => {
    const { ensemble, zk, create } = await startEnsemble(t, hasLogin);
    const items = childrenOf('/a', 600);
    await create(['/a', ...items, '/b', '/b/c'], 10);
    const { member } = await ensemble.reader();
    const subtree = member.subtree.bind(member);
    let deleted = 0;
    member.subtree = async (query) => {
      if (items.includes(query.after) && deleted++ === 0) await zk.delete(query.after);
      return await subtree(query);
    };
    const walk = new TreeScan(ensemble);
    await until('the walk is complete', async () => (await walk.read()).scan.state === 'complete');
    const { index } = await walk.read();
    await ensemble.close();
    assert.equal(deleted > 0, hasLogin);
    const bytes = ['/a', ...items].reduce((sum, path) => sum + 100 + path.length + 10, 0);
    assert.deepEqual(index.sizes('/', 'bytes').parts[0], { path: '/a', bytes, znodes: 601 });
    assert.deepEqual([...index.search('/B')], ['/b', '/b/c']);
    assert.deepEqual([...index.search('.*')], []);
  });
}

test('a walk counts each znode once if whole pages before its place are deleted', async (t) => {
  const { ensemble, zk, create } = await startEnsemble(t, true);
  const items = childrenOf('/a', 1000);
  await create(['/a', ...items], 0);
  const { member } = await ensemble.reader();
  const subtree = member.subtree.bind(member);
  let deleted = 0;
  member.subtree = async (query) => {
    const place = items.indexOf(query.after);
    if (place > 700 && deleted++ === 0)
      await zk.multi(items.slice(place - 300, place + 1).map((path) => ({ type: 'delete', path })));
    return await subtree(query);
  };
  const { index } = await untilScan(new TreeScan(ensemble), 'the end', ({ state }) => state === 'complete');
  await ensemble.close();
  assert.ok(deleted > 0);
  assert.deepEqual([...index.search('/a/')], items);
});

test('a walk ends although the last znode of the tree is replaced before each request', async (t) => {
  const { ensemble, zk, create } = await startEnsemble(t, true);
  await create(['/q', ...childrenOf('/q', 500), '/q/lock-0'], 0);
  const { member } = await ensemble.reader();
  const subtree = member.subtree.bind(member);
  let lock = 0;
  member.subtree = async (query) => {
    await zk.delete(`/q/lock-${lock}`);
    await zk.create(`/q/lock-${++lock}`);
    return await subtree(query);
  };
  const { index } = await untilScan(new TreeScan(ensemble), 'the end', ({ state }) => state === 'complete');
  await ensemble.close();
  assert.equal(index.sizes('/q', 'znodes').total?.znodes, 502);
});
