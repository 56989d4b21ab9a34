import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import type { Member } from '../support/member.ts';
import { serverUnderTest, type ServerKind } from '../support/server-programs.ts';
import { readLogWithApache, readSnapshotWithApache, storedFiles, type StoredFile } from './support/apache-tools.ts';
import { openOwnerSession, createSampleTree } from './support/sample-tree.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { readTree, type Znode } from './raw/tree.ts';

const subject = serverUnderTest();
/** Few transactions lead to several snapshots and logs, and no file is purged. */
const settings = { snapCount: 40, 'autopurge.purgeInterval': 0 };

/** Writes until the server has taken a snapshot of everything written before the call, and returns that snapshot. */
async function writeUntilSnapshot(member: Member, owner: RawConnection): Promise<StoredFile> {
  await owner.do({ op: 'create', path: '/filler', data: null, acl: worldAll, flags: 0 });
  const { zxid } = await owner.request({ op: 'sync', path: '/' });
  for (let write = 0; write < 2000; write++) {
    await owner.do({ op: 'setData', path: '/filler', data: Buffer.from(String(write)), version: -1 });
    const snapshots = (await storedFiles(member.dataDir, 'snapshot')).filter((file) => file.zxid > zxid);
    // The newest snapshot may be incomplete.
    if (snapshots[0] !== undefined && snapshots.length > 1) return snapshots[0];
  }
  throw new Error('no snapshot after 2000 writes with snapCount 40');
}

function withoutFiller(tree: ReadonlyMap<string, Znode>): Map<string, Znode> {
  return new Map([...tree].filter(([path]) => path !== '/filler'));
}

describe(`files of ${subject}`, () => {
  it("Apache ZooKeeper's SnapshotFormatter and TxnLogToolkit read them", { timeout: 120_000 }, async () => {
    const ensemble = await Ensemble.start({ kind: subject, size: 1, settings });
    try {
      const member = ensemble.member(1);
      const owner = await openOwnerSession(member.clientPort);
      await createSampleTree(owner);
      const snapshot = await writeUntilSnapshot(member, owner);
      const live = withoutFiller(await readTree(owner));
      await member.stop();

      const { nodes, sessions } = await readSnapshotWithApache(snapshot.path);
      assert.deepEqual([...sessions.keys()], [owner.session.id], 'sessions in the snapshot');
      for (const [path, { data, stat }] of live) {
        const formatted = nodes.get(path);
        assert.ok(formatted !== undefined, `${path} is not in the snapshot`);
        assert.deepEqual(
          {
            czxid: formatted.czxid,
            mzxid: formatted.mzxid,
            pzxid: formatted.pzxid,
            cversion: 2 * formatted.cversion - stat.numChildren,
            version: formatted.version,
            aversion: formatted.aversion,
            ephemeralOwner: formatted.ephemeralOwner,
            data: formatted.data.toString('latin1'),
          },
          {
            czxid: stat.czxid,
            mzxid: stat.mzxid,
            pzxid: stat.pzxid,
            cversion: stat.cversion,
            version: stat.version,
            aversion: stat.aversion,
            ephemeralOwner: stat.ephemeralOwner,
            data: data ?? '',
          },
          path,
        );
      }
      const known = [...nodes.keys()].filter((path) => path !== '/filler' && path !== '/zookeeper/config');
      assert.deepEqual(known.sort(), [...live.keys()].sort());

      const logs = await storedFiles(member.dataLogDir, 'log');
      assert.ok(logs.length > 1, 'snapCount 40 must have started new logs');
      const dumps = await Promise.all(logs.map((log) => readLogWithApache(log.path)));
      const text = dumps.map((dump) => dump.text).join('\n');
      for (const [path, { stat }] of live) {
        if (path === '/' || path.startsWith('/zookeeper')) continue;
        assert.match(text, new RegExp(`zxid 0x${stat.czxid.toString(16)} (create|create2|multi) `), path);
      }
      // What was refused has used up a zxid: there is no gap.
      const zxids = [...text.matchAll(/ zxid 0x([0-9a-f]+) /g)].map((match) => parseInt(match[1] ?? '', 16));
      assert.deepEqual(
        zxids,
        Array.from({ length: zxids.length }, (_, index) => (zxids[0] ?? 0) + index),
      );
      assert.match(text, / error /);
    } finally {
      await ensemble.stop();
    }
  });
});

/** Writes to an ensemble, kills all members, and starts the other server program with their data directories. */
async function switchServer(size: number, from: ServerKind, to: ServerKind, compression = ''): Promise<void> {
  const before = await Ensemble.start({
    kind: from,
    size,
    settings: { ...settings, 'snapshot.compression.method': compression },
  });
  const after = before.withKind(to);
  try {
    const owner = await openOwnerSession(before.member(1).clientPort);
    await createSampleTree(owner);
    await writeUntilSnapshot(before.member(1), owner);
    const written = await readTree(owner);
    await Promise.all(before.members.map((member) => member.kill()));
    await owner.closed;

    await after.startAll();
    for (const member of after.members) {
      const reader = await openOwnerSession(member.clientPort);
      assert.deepEqual(await readTree(reader), written, `the tree of member ${member.spec.id} under ${to}`);
      await reader.close();
    }
    // The session and its ephemeral znodes continue on the other server.
    const renewed = await RawConnection.open({ port: after.member(1).clientPort, session: owner.session });
    assert.equal(renewed.session.id, owner.session.id);
    await renewed.do({ op: 'create', path: '/data/later', data: Buffer.from('x'), acl: worldAll, flags: 0 });
    await renewed.close();
    const reader = await openOwnerSession(after.member(size).clientPort);
    const later = await readTree(reader);
    assert.ok(later.has('/data/later'));
    assert.ok(!later.has('/members/ephemeral'), 'ephemeral znodes are deleted with their session');
    await reader.close();
  } finally {
    // Both use one directory, which cannot be removed while a member writes to it.
    await Promise.all(before.members.map((member) => member.kill()));
    await after.stop();
  }
}

describe('one server starts with the data directories of the other', () => {
  for (const size of [1, 3]) {
    it(`apache -> ${subject}, ${size} member(s)`, { timeout: 120_000 }, () => switchServer(size, 'apache', subject));
    it(`${subject} -> apache, ${size} member(s)`, { timeout: 120_000 }, () => switchServer(size, subject, 'apache'));
  }
  for (const compression of ['gz', 'snappy']) {
    it(`${subject} -> apache, snapshots compressed with ${compression}`, { timeout: 120_000 }, () =>
      switchServer(1, subject, 'apache', compression),
    );
  }
});
