import assert from 'node:assert/strict';
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import type { AdminStatus } from '../../src/common/admin-api.ts';
import { Ensemble } from '../support/ensemble.ts';
import { buildSlowSync } from '../support/lab/slow-sync.ts';
import type { Member } from '../support/member.ts';
import { waitFor } from '../support/wait-for.ts';
import { RawConnection } from './raw/connection.ts';

// The simulator cannot show these cases, because no disk blocks the event loop of a simulated member.

const settings = {
  tickTime: 2000,
  syncLimit: 5,
  'db.autocreate': false,
  'admin.enableServer': true,
  reconfigEnabled: true,
  skipACL: 'yes',
};

async function startWithSlowDisks(t: TestContext, size: number) {
  const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', size, settings });
  t.after(() => ensemble.stop());
  const variables = buildSlowSync(ensemble.directory);
  for (const member of ensemble.members) {
    mkdirSync(member.dataDir, { recursive: true });
    writeFileSync(join(member.dataDir, 'initialize'), '');
    await member.start(variables);
  }
  await ensemble.untilServing();
  writeFileSync(variables.SLOW_SYNC_FILE, '');
  return { ensemble, blockingSyncs: () => statSync(variables.SLOW_SYNC_FILE).size };
}

async function statusOf({ spec }: Member) {
  return (await (await fetch(`http://127.0.0.1:${spec.ports.admin}/status`)).json()) as AdminStatus;
}

async function writeAt({ clientPort }: Member) {
  const zk = new ZooKeeper(`127.0.0.1:${clientPort}`);
  try {
    await zk.set('/', null);
  } finally {
    await zk.close();
  }
}

it('no sync blocks a member during a failover', { timeout: 120_000 }, async (t) => {
  const { ensemble, blockingSyncs } = await startWithSlowDisks(t, 3);
  const followers = await ensemble.followers();
  await (await ensemble.leader()).kill();
  await ensemble.leader();
  await Promise.all(followers.map(writeAt));
  assert.equal(blockingSyncs(), 0);
});

it('a reconfiguration causes no election while all disks are slow', { timeout: 300_000 }, async (t) => {
  const { ensemble, blockingSyncs } = await startWithSlowDisks(t, 4);
  const leader = await ensemble.leader();
  const [removed, ...remaining] = await ensemble.followers();
  assert.ok(removed);
  const isCalm = async (member: Member) => (await statusOf(member)).patience?.cause === 'calm';
  const areCalm = async () => (await Promise.all(ensemble.members.map(isCalm))).every(Boolean);
  await waitFor('the members have no extra patience', areCalm, { intervalMs: 500, timeoutMs: 240_000 });
  const { epoch } = await statusOf(leader);

  const connection = await RawConnection.open({ port: leader.clientPort });
  const leaving = String(removed.spec.id);
  await connection.do({ op: 'reconfig', joining: null, leaving, newMembers: null, configVersion: -1n });
  await connection.drop();
  await Promise.all(remaining.map(writeAt));
  assert.ok(blockingSyncs() > 0, 'the configuration was saved on the slow disks');
  for (const member of [leader, ...remaining]) assert.equal((await statusOf(member)).epoch, epoch);
});
