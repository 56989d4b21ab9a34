import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startSecuredServer } from '../../../server/net/testing/secured-server.ts';
import type { Deployment } from '../deployment.ts';
import { Ensemble } from './ensemble.ts';

async function viewOf(ports: readonly number[]) {
  const members = ports.map((port, index) => ({
    name: `zk-${index}`,
    client: async () => ({ address: `127.0.0.1:${port}` }),
  }));
  const ensemble = new Ensemble({ describe: async () => ({ members, notes: [] }) } as unknown as Deployment);
  try {
    return await ensemble.view();
  } finally {
    await ensemble.close();
  }
}

test('a standalone server is healthy alone, and degraded beside another server', async (t) => {
  const ports = [(await startSecuredServer(t)).port, (await startSecuredServer(t)).port];
  const alone = await viewOf(ports.slice(0, 1));
  assert.deepEqual([alone.health, alone.notes], ['serving', []]);
  const { health, notes } = await viewOf(ports);
  assert.equal(health, 'degraded');
  assert.match(notes.join(), /not one ensemble.*zk-0, zk-1/);
});
