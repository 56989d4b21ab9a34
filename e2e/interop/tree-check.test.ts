import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import type { AdminStatus } from '../../src/common/admin-api.ts';
import { Ensemble } from '../support/ensemble.ts';
import type { Member } from '../support/member.ts';
import { waitFor } from '../support/wait-for.ts';
import { worldAll } from './raw/records.ts';
import { readTree } from './raw/tree.ts';
import { createSampleTree, openOwnerSession } from './support/sample-tree.ts';
import { assertNothingLost, untilAllAcknowledged, Writer } from './support/writer.ts';

const settings = { treeCheckIntervalMs: 500 };

/** They differ in one bit. */
const [VALUE, FLIPPED] = ['a value with bit 0', 'a value with bit 1'];

/** Stands between the members and their leader. It damages {@link VALUE} on its way to a member in `victims`, once. */
async function routeThroughProxies(t: TestContext, ensemble: Ensemble, victims: Set<number>): Promise<void> {
  for (const { spec } of ensemble.members) {
    let { serverLines } = spec;
    for (const { spec: other } of ensemble.members.filter((member) => member.spec.id !== spec.id)) {
      const proxy = createServer((learner) => {
        const leader = connect(other.ports.quorum, '127.0.0.1');
        learner.on('error', () => leader.destroy()).pipe(leader);
        leader.on('error', () => learner.destroy()).on('end', () => learner.end());
        leader.on('data', (bytes: Buffer) => {
          if (bytes.includes(VALUE) && victims.delete(spec.id)) bytes.write(FLIPPED, bytes.indexOf(VALUE));
          learner.write(bytes);
        });
      });
      await once(proxy.listen(0, '127.0.0.1'), 'listening');
      t.after(() => proxy.close());
      const { port } = proxy.address() as AddressInfo;
      serverLines = serverLines.map((line) => line.replace(`:${other.ports.quorum}:`, `:${port}:`));
    }
    ensemble.redefine(spec.id, { serverLines });
  }
}

/** Undefined while the member starts. */
async function statusOf({ spec }: Member): Promise<AdminStatus | undefined> {
  const response = await fetch(`http://127.0.0.1:${spec.ports.admin}/status`).catch(() => undefined);
  return (await response?.json()) as AdminStatus | undefined;
}

/** Waits for a comparison of the current state that confirms each of these members. None may know of a difference. */
async function untilAllAgree(members: readonly Member[]): Promise<void> {
  for (const member of members) {
    const hashes = await waitFor(`a quorum confirms the tree of member ${member.spec.id}`, async () => {
      const status = await statusOf(member);
      const comparison = status?.treeComparison;
      return comparison?.outcome === 'confirmed' && comparison.zxid === status?.lastZxid && comparison.hashes;
    });
    assert.equal(new Set(Object.values(hashes)).size, 1);
  }
}

describe('members compare their trees', () => {
  for (const role of ['follower', 'leader']) {
    it(`a ${role} that differs in one bit keeps its files and is rebuilt`, { timeout: 180_000 }, async (t) => {
      const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', settings });
      t.after(() => ensemble.stop());
      const victims = new Set<number>();
      await routeThroughProxies(t, ensemble, victims);
      await ensemble.startAll();
      const [leader, followers] = [await ensemble.leader(), await ensemble.followers()];
      const ports = ensemble.members.map((member) => member.clientPort);
      const writers = ports.map((_, index) => new Writer(ports, { name: `writer-${index}`, firstPort: index }));
      for (const writer of writers) writer.start();
      await untilAllAcknowledged(writers, 20);

      // If both followers get the same damage, the leader is the one that differs.
      const damaged = role === 'leader' ? followers : followers.slice(0, 1);
      const odd = role === 'leader' ? leader : (damaged[0] ?? leader);
      for (const { spec } of damaged) victims.add(spec.id);
      const session = await openOwnerSession(leader.clientPort);
      await session.do({ op: 'create', path: '/a', data: Buffer.from(VALUE), acl: worldAll, flags: 0 });
      await session.drop();
      const divergence = await waitFor('the member is rebuilt and votes again', async () => {
        const status = await statusOf(odd);
        return status?.serving === true && status.voting && status.divergence;
      });
      await untilAllAcknowledged(writers, 20);
      for (const writer of writers) await writer.stop();

      assert.equal(new Set(Object.values(divergence.hashes)).size, 2);
      assert.match(await readFile(odd.logFile, 'utf8'), /^ZK_TREE_DIVERGED: .* has hash /m);
      const metrics = await (await fetch(`http://127.0.0.1:${odd.spec.ports.metrics}/metrics`)).text();
      assert.match(metrics, /^zabkeeper_last_divergence_timestamp_seconds [1-9]/m);
      const [own, agreed] = role === 'leader' ? [VALUE, FLIPPED] : [FLIPPED, VALUE];
      const kept = join(odd.dataLogDir, 'diverged', 'version-2');
      const logs = await Promise.all((await readdir(kept)).map((name) => readFile(join(kept, name))));
      assert.ok(logs.some((log) => log.includes(own)));
      await assertNothingLost(writers, ports);
      await untilAllAgree(ensemble.members);
      for (const member of ensemble.members) {
        const reader = await openOwnerSession(member.clientPort);
        assert.equal((await readTree(reader)).get('/a')?.data?.toString(), agreed);
        await reader.drop();
        assert.equal((await statusOf(member))?.divergence !== undefined, member === odd);
      }
    });
  }

  it('Apache ZooKeeper gets none of the packets, and its files give the same hash', { timeout: 180_000 }, async (t) => {
    const ensemble = await Ensemble.prepare({
      kind: ['apache', 'zabkeeper', 'zabkeeper'],
      settings: { ...settings, snapCount: 20 },
    });
    t.after(() => ensemble.stop());
    await ensemble.startAll();
    const [apache, ours] = [ensemble.member(1), ensemble.members.slice(1)];
    const owner = await openOwnerSession(apache.clientPort);
    await createSampleTree(owner);
    await owner.drop();
    await untilAllAgree(ours);
    await apache.stop();
    assert.doesNotMatch(await readFile(apache.logFile, 'utf8'), /unknown packet type/i);

    const replacement = ensemble.replace(1, 'zabkeeper');
    await replacement.start();
    await untilAllAgree(ensemble.members);
    assert.equal((await statusOf(replacement))?.divergence, undefined);
  });
});
