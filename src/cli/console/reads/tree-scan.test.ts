import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startSecuredServer, SUPER_USER } from '../../../server/net/testing/secured-server.ts';
import { until } from '../../../common/testing/until.ts';
import type { Deployment } from '../deployment.ts';
import { Ensemble } from './ensemble.ts';
import { TreeScan } from './tree-scan.ts';

for (const hasAdmin of [true, false]) {
  test(`a walk ${hasAdmin ? 'in pages' : 'as a client'} counts each znode once, also if its place is deleted`, async (t) => {
    const { port, admin, connect } = await startSecuredServer(t);
    const zk = connect();
    const items = Array.from({ length: 600 }, (_, index) => `/a/item-${index}`);
    await zk.multi(['/a', ...items, '/b', '/b/c'].map((path) => ({ type: 'create', path, data: Buffer.alloc(10) })));
    const members = [
      {
        name: 'one',
        client: async () => ({ address: `127.0.0.1:${port}` }),
        admin: hasAdmin ? async () => ({ address: admin }) : undefined,
      },
    ];
    const ensemble = new Ensemble({
      auth: `digest:${SUPER_USER.credentials}`,
      describe: async () => ({ members }),
    } as unknown as Deployment);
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
    assert.equal(deleted > 0, hasAdmin);
    const bytes = ['/a', ...items].reduce((sum, path) => sum + path.length + 10, 0);
    assert.deepEqual(index.sizes('/', 'bytes').parts[0], { path: '/a', bytes, znodes: 601 });
    assert.deepEqual([...index.search('/B')], ['/b', '/b/c']);
    assert.deepEqual([...index.search('.*')], []);
  });
}
