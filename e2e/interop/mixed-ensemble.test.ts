import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { Ensemble } from '../support/ensemble.ts';
import { serverUnderTest, type ServerKind } from '../support/server-programs.ts';
import { openOwnerSession, createSampleTree } from './support/sample-tree.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { readTree } from './raw/tree.ts';

const subject = serverUnderTest();

/** The server of each member. Member 3 becomes the first leader: with equal histories, the highest id wins the election. */
const mixtures: Record<string, readonly ServerKind[]> = {
  [`${subject} leads two followers of Apache ZooKeeper`]: ['apache', 'apache', subject],
  [`Apache ZooKeeper leads two followers of ${subject}`]: [subject, subject, 'apache'],
  'Apache ZooKeeper leads one follower of each': [subject, 'apache', 'apache'],
};

/** Asserts that all members have the same tree. */
async function assertSameTree(ensemble: Ensemble): Promise<void> {
  const readers = await Promise.all(ensemble.members.map((member) => openOwnerSession(member.clientPort)));
  const trees = [];
  for (const reader of readers) trees.push(await readTree(reader));
  for (const tree of trees.slice(1)) assert.deepEqual(tree, trees[0]);
  await Promise.all(readers.map((reader) => reader.close()));
}

/** A follower of Apache ZooKeeper stops answering for good if the commit of a write overtakes the reply to an earlier sync. */
async function interleaveSyncsAndWrites(port: number): Promise<void> {
  const [reader, writer] = [new ZooKeeper(`127.0.0.1:${port}`), new ZooKeeper(`127.0.0.1:${port}`)];
  try {
    await Promise.all([reader.sync(), writer.create('/interleaved')]);
    const round = () => Promise.all([reader.sync(), writer.sync(), writer.set('/interleaved', null)]);
    await Promise.all(Array.from({ length: 200 }, round));
  } finally {
    await Promise.all([reader.close(), writer.close()]);
  }
}

describe(`ensembles of ${subject} and Apache ZooKeeper`, () => {
  for (const [name, kind] of Object.entries(mixtures)) {
    it(name, { timeout: 180_000 }, async () => {
      const ensemble = await Ensemble.start({ kind });
      try {
        // Writes go through a follower. Every member must know the owner of the ephemeral znodes.
        const owner = await openOwnerSession(ensemble.member(1).clientPort);
        await createSampleTree(owner);
        await interleaveSyncsAndWrites(ensemble.member(1).clientPort);
        await assertSameTree(ensemble);

        // After the leader is killed, the session and its ephemeral znodes continue on another member.
        const leader = await ensemble.leader();
        await leader.kill();
        const [survivor] = await ensemble.followers();
        assert.ok(survivor !== undefined);
        await ensemble.untilServing();
        await owner.drop();
        const renewed = await RawConnection.open({ port: survivor.clientPort, session: owner.session });
        assert.equal(renewed.session.id, owner.session.id);
        await renewed.do({
          op: 'create',
          path: '/without-old-leader',
          data: Buffer.from('x'),
          acl: worldAll,
          flags: 0,
        });

        // The old leader restarts and is synchronized.
        await leader.start();
        await ensemble.untilServing();
        await assertSameTree(ensemble);
        await renewed.close();
        await assertSameTree(ensemble);

        // A member with an empty disk is synchronized with a snapshot.
        const [follower] = await ensemble.followers();
        assert.ok(follower !== undefined);
        await follower.kill();
        await follower.wipe();
        await follower.start();
        await ensemble.untilServing();
        await assertSameTree(ensemble);
      } finally {
        await ensemble.stop();
      }
    });
  }
});
