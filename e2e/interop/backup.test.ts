import assert from 'node:assert/strict';
import { mkdir, readFile, readdir, truncate, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { describe, it } from 'node:test';
import { gzipSync } from 'node:zlib';
import { digestIdentity } from '../../src/common/digest-hashes.ts';
import { Ensemble } from '../support/ensemble.ts';
import type { Member, Settings } from '../support/member.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl, zabctlJson } from '../support/zabctl.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { readTree, type Znode } from './raw/tree.ts';
import { readSnapshotWithApache, storedFiles } from './support/apache-tools.ts';
import { createSampleTree, openOwnerSession } from './support/sample-tree.ts';

const authentication = ['--auth', 'digest:owner:secret'];
/** Allows the owner a snapshot at any time. The default is one in five minutes. */
const unlimited = {
  'admin.rateLimiterIntervalInMS': 0,
  'DigestAuthenticationProvider.superDigest': digestIdentity('owner:secret', 'SHA-1'),
};
/** A member with an empty disk does not vote. A restored member does. */
const restored = { ...unlimited, 'db.autocreate': false };

function adminAddress(member: Member): string {
  return `127.0.0.1:${member.spec.ports.admin}`;
}

async function backUp(member: Member, file: string): Promise<Record<string, unknown>> {
  return zabctlJson('backup', file, '--server', adminAddress(member), ...authentication);
}

function restore(file: string, member: Member): Promise<Record<string, unknown>> {
  return zabctlJson('restore', file, member.dataDir, '--data-log-dir', member.dataLogDir);
}

/** Without the ephemeral znodes of the sample tree and their parent, whose Stat depends on them, and without the timeline. */
function withoutEphemerals(tree: ReadonlyMap<string, Znode>): Map<string, Znode> {
  return new Map(
    [...tree]
      .filter(([path]) => !path.startsWith('/members') && path !== '/zookeeper/timeline')
      .map(([path, znode]) => [
        path,
        path === '/zookeeper' ? { ...znode, stat: { ...znode.stat, numChildren: 0, cversion: 0 } } : znode,
      ]),
  );
}

async function treeOf(member: Member): Promise<Map<string, Znode>> {
  const reader = await openOwnerSession(member.clientPort);
  const tree = await readTree(reader);
  await reader.close();
  return tree;
}

/** Asserts that every member has the restored tree, without the ephemeral znodes of the old sessions. */
async function assertRestored(ensemble: Ensemble, tree: ReadonlyMap<string, Znode>): Promise<void> {
  for (const member of ensemble.members) {
    const found = await treeOf(member);
    assert.deepEqual(withoutEphemerals(found), withoutEphemerals(tree), `member ${member.spec.id}`);
    assert.deepEqual(
      [...found.keys()].filter((path) => path.startsWith('/members')),
      ['/members'],
    );
    assert.match(found.get('/zookeeper/timeline')?.data ?? '', /"firstEpoch":1[01]00/);
  }
}

/** Creates znodes until `isStopped`, and records the zxid of each. */
async function write(port: number, name: string, isStopped: () => boolean, zxids: Map<string, bigint>): Promise<void> {
  const connection = await RawConnection.open({ port });
  for (let i = 0; !isStopped(); i++) {
    const path = `/written/${name}-${i}`;
    const { zxid, error } = await connection.request({ op: 'create', path, data: null, acl: worldAll, flags: 0 });
    assert.equal(error, 0);
    zxids.set(path, zxid);
  }
  await connection.close();
}

describe('backup and restore', () => {
  it(
    'a backup during writes contains exactly the transactions up to its zxid, on every member',
    { timeout: 120_000 },
    async () => {
      const ensemble = await Ensemble.start({ kind: 'zabkeeper', settings: unlimited });
      try {
        const setup = await RawConnection.open({ port: ensemble.member(1).clientPort });
        await setup.do({ op: 'create', path: '/written', data: null, acl: worldAll, flags: 0 });
        await setup.close();
        const zxids = new Map<string, bigint>();
        let isStopped = false;
        const writers = ensemble.members.map((m) => write(m.clientPort, `w${m.spec.id}`, () => isStopped, zxids));
        await waitFor('2000 znodes are written', () => zxids.size > 2000);
        const files = ensemble.members.map((member) => join(ensemble.directory, `snapshot-${member.spec.id}`));
        const backups: Record<string, unknown>[] = [];
        for (const [i, member] of ensemble.members.entries()) backups.push(await backUp(member, files[i] ?? ''));
        const writtenBefore = zxids.size;
        await waitFor('more znodes are written', () => zxids.size > writtenBefore + 100);
        isStopped = true;
        await Promise.all(writers);

        for (const [i, file] of files.entries()) {
          const zxid = BigInt(String(backups[i]?.['zxid']));
          const { nodes } = await readSnapshotWithApache(file);
          const expected = [...zxids].filter(([, created]) => created <= zxid).map(([path]) => path);
          const found = [...nodes.keys()].filter((path) => path.startsWith('/written/'));
          assert.deepEqual(found.toSorted(), expected.toSorted());
          assert.ok(found.length > 2000 && found.length < zxids.size, 'the backup was taken between two writes');
          for (const [path, { czxid }] of nodes) if (path.startsWith('/written/')) assert.equal(czxid, zxids.get(path));
        }
      } finally {
        await ensemble.stop();
      }
    },
  );

  it('a backup restores an ensemble of zabkeeper or of Apache ZooKeeper', { timeout: 180_000 }, async () => {
    const source = await Ensemble.start({ kind: 'zabkeeper', settings: unlimited });
    const target = await Ensemble.prepare({ kind: 'zabkeeper', settings: restored });
    const apacheTarget = await Ensemble.prepare({ kind: 'apache', size: 1 });
    try {
      const owner = await openOwnerSession(source.member(1).clientPort);
      await createSampleTree(owner);
      const tree = await readTree(owner);
      const [follower = source.member(1)] = await source.followers();
      const file = join(source.directory, 'backup.gz');
      await waitFor('the follower has the whole tree', async () => (await treeOf(follower)).size === tree.size);
      const backup = await backUp(follower, file);
      const { ephemerals, digestChecked, compression } = await zabctlJson('inspect', file);
      assert.deepEqual([ephemerals, digestChecked, compression], [2, true, 'gzip']);
      await source.leader().then((leader) => leader.kill());

      const targets = [...target.members, ...apacheTarget.members];
      const reports = await Promise.all(targets.map((member) => restore(file, member)));
      for (const { digest, zxid } of reports)
        assert.deepEqual([digest, zxid], [reports[0]?.['digest'], backup['zxid']]);
      await target.startAll();
      await assertRestored(target, tree);
      for (const member of target.members) {
        const second = await backUp(member, join(target.directory, `second-${member.spec.id}`));
        assert.equal(second['digest'], reports[0]?.['digest'], 'digest of the restored tree');
      }
      const writer = await openOwnerSession(target.member(2).clientPort);
      await writer.do({ op: 'create', path: '/data/later', data: null, acl: worldAll, flags: 0 });
      await writer.close();

      await apacheTarget.startAll();
      await assertRestored(apacheTarget, tree);
      for (const { logFile } of apacheTarget.members) {
        assert.doesNotMatch(await readFile(logFile, 'utf8'), /Digests are not matching/);
      }
    } finally {
      await Promise.all([source.stop(), target.stop(), apacheTarget.stop()]);
    }
  });

  const restoreApacheSnapshot = async (compression: string, settings: Settings): Promise<void> => {
    const source = await Ensemble.start({ kind: 'apache', size: 1, settings });
    const target = await Ensemble.prepare({ kind: 'zabkeeper', settings: restored });
    const copyTarget = await Ensemble.prepare({ kind: 'zabkeeper', size: 1 });
    try {
      const member = source.member(1);
      const owner = await openOwnerSession(member.clientPort);
      await createSampleTree(owner);
      const tree = await readTree(owner);
      await member.stop();
      await owner.closed;
      // Apache ZooKeeper takes a snapshot when it starts.
      const countBefore = (await storedFiles(member.dataDir, 'snapshot')).length;
      await member.start();
      const snapshot = await waitFor('Apache ZooKeeper has taken a snapshot', async () => {
        await member.untilServing();
        return (await storedFiles(member.dataDir, 'snapshot'))[countBefore];
      });
      const report = await zabctlJson('inspect', snapshot.path);
      assert.deepEqual([report['sessions'], report['ephemerals'], report['compression']], [1, 2, compression]);
      await member.stop();
      await Promise.all(target.members.map((to) => restore(snapshot.path, to)));
      await target.startAll();
      await assertRestored(target, tree);

      // Copied by hand into the data directory, the snapshot keeps its sessions until they expire.
      const directory = join(copyTarget.member(1).dataDir, 'version-2');
      await mkdir(directory, { recursive: true });
      const bytes = await readFile(snapshot.path);
      const [extension, copy] = compression === 'plain' ? ['.gz', gzipSync(bytes)] : ['', bytes];
      await writeFile(join(directory, `${basename(snapshot.path)}${extension}`), copy);
      await copyTarget.startAll();
      assert.deepEqual(withoutEphemerals(await treeOf(copyTarget.member(1))), withoutEphemerals(tree));
    } finally {
      await Promise.all([source.stop(), target.stop(), copyTarget.stop()]);
    }
  };

  for (const [compression, settings] of [
    ['plain', {}],
    ['snappy', { 'snapshot.compression.method': 'snappy' }],
  ] as const) {
    const name = `a snapshot of Apache ZooKeeper restores an ensemble of zabkeeper (${compression})`;
    it(name, { timeout: 120_000 }, () => restoreApacheSnapshot(compression, settings));
  }

  it('a rejected backup or restore leaves no files', { timeout: 60_000 }, async () => {
    const ensemble = await Ensemble.start({ kind: 'zabkeeper', size: 1, settings: { 'admin.trustRootAcl': true } });
    const target = await Ensemble.prepare({ kind: 'zabkeeper', size: 1 });
    try {
      const member = ensemble.member(1);
      const owner = await openOwnerSession(member.clientPort);
      await createSampleTree(owner);
      await owner.do({ op: 'setACL', path: '/', acl: [{ perms: 31, scheme: 'auth', id: '' }], version: -1 });
      const file = join(ensemble.directory, 'backup');
      const assertFails = async (expected: RegExp, ...args: string[]): Promise<void> => {
        const { exitCode, output } = await zabctl(...args);
        assert.equal(exitCode, 1, output);
        assert.match(output, expected);
      };
      const backupTo = (path: string): string[] => ['backup', path, '--server', adminAddress(member)];
      await assertFails(/^ZK_BACKUP_FAILED: .* answered 401 /, ...backupTo(file));
      await assertFails(/^ZK_BACKUP_FAILED: .* answered 401 /, ...backupTo(file), '--auth', 'nonsense:owner:secret');
      await assertFails(/^ZK_BACKUP_FAILED: .* answered 403 /, ...backupTo(file), '--auth', 'digest:owner:wrong');
      assert.deepEqual((await readdir(ensemble.directory)).toSorted(), ['member-1']);

      await backUp(member, file);
      await assertFails(/^ZK_BACKUP_FAILED: .* exists and is not replaced/, ...backupTo(file), ...authentication);
      // One snapshot in five minutes.
      await assertFails(/^ZK_BACKUP_FAILED: .* answered 429 /, ...backupTo(`${file}-second`), ...authentication);

      await assertFails(/^ZK_RESTORE_REJECTED|^ZK_DATA_IN_USE/, 'restore', file, member.dataDir);
      const { dataDir } = target.member(1);
      const [truncated, changed] = [`${file}-truncated`, `${file}-changed`];
      const bytes = await readFile(file);
      await writeFile(truncated, bytes);
      await truncate(truncated, bytes.length - 1);
      bytes[1000] = (bytes[1000] ?? 0) ^ 1;
      await writeFile(changed, bytes);
      for (const damaged of [truncated, changed]) {
        await assertFails(/^ZK_SNAPSHOT_CORRUPT: /, 'inspect', damaged);
        await assertFails(/^ZK_SNAPSHOT_CORRUPT: /, 'restore', damaged, dataDir);
      }
      await restore(file, target.member(1));
      await assertFails(/^ZK_RESTORE_REJECTED: /, 'restore', file, dataDir);
    } finally {
      await Promise.all([ensemble.stop(), target.stop()]);
    }
  });
});
