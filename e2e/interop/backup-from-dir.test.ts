import assert from 'node:assert/strict';
import { readFile, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { filesBelow } from '../../src/history/testing/data-directories.ts';
import { decodeLogEntry } from '../../src/protocol/transaction-codec.ts';
import { runBlocking } from '../../src/state/storage/disk-work.ts';
import { logFiles } from '../../src/state/storage/formats/file-names.ts';
import { scanLog, type ScannedEntry } from '../../src/state/storage/log-scan.ts';
import { NodeDisk } from '../../src/state/storage/node/node-disk.ts';
import { Ensemble } from '../support/ensemble.ts';
import type { Member } from '../support/member.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { readSnapshotWithApache, storedFiles } from './support/apache-tools.ts';
import { createSampleTree, openOwnerSession } from './support/sample-tree.ts';

/** Keeps many writes in flight, so that Apache ZooKeeper applies some while it writes a snapshot. */
async function churn(port: number, writer: number, isStopped: () => boolean): Promise<void> {
  const client = await RawConnection.open({ port });
  const data = Buffer.alloc(500, writer);
  for (let round = 0; !isStopped(); round++) {
    const paths = Array.from({ length: 50 }, (_, index) => `/queue/${writer}-${round}-${index}`);
    await Promise.all([
      ...paths.map((path, index) => client.do({ op: 'create', path, data, acl: worldAll, flags: index % 2 })),
      ...paths.slice(0, 10).map((path) => client.do({ op: 'delete', path, version: -1 })),
      client.do({ op: 'setData', path: '/data', data, version: -1 }),
    ]);
  }
  await client.close();
}

function entriesOf(member: Member): (ScannedEntry & { readonly file: string })[] {
  const directory = join(member.dataLogDir, 'version-2');
  const disk = new NodeDisk(directory);
  const entries: (ScannedEntry & { readonly file: string })[] = [];
  for (const { name } of logFiles(disk.list())) {
    runBlocking(scanLog(disk, name, (entry) => void entries.push({ ...entry, file: join(directory, name) })));
  }
  return entries;
}

/** The zxid of an entry, and the digest of the whole tree after it as Apache ZooKeeper has computed it. */
function stateAfter(entry: ScannedEntry | undefined): { readonly zxid: string; readonly digest: string } {
  const digest = entry && decodeLogEntry(entry.bytes).digest;
  assert.ok(entry !== undefined && digest !== undefined);
  return { zxid: `0x${entry.zxid.toString(16)}`, digest: `0x${BigInt.asUintN(64, digest.treeDigest).toString(16)}` };
}

describe('backup --from-dir', () => {
  for (const compression of ['', 'gz', 'snappy']) {
    it(`replays the files of Apache ZooKeeper (${compression || 'plain'})`, { timeout: 180_000 }, async (t) => {
      const settings = {
        snapCount: 1000,
        preAllocSize: 256,
        forceSync: 'no',
        'snapshot.compression.method': compression,
      };
      const ensemble = await Ensemble.start({ kind: 'apache', size: 1, settings });
      t.after(() => ensemble.stop());
      const member = ensemble.member(1);
      let backups = 0;
      const backUp = async (...args: string[]) => {
        const file = join(ensemble.directory, `backup-${backups++}`);
        const source = ['--from-dir', member.dataDir, '--data-log-dir', member.dataLogDir];
        const { exitCode, output } = await zabctl('backup', file, ...source, ...args, '--result-file', `${file}.json`);
        assert.equal(exitCode, 0, output);
        const { zxid, digest } = JSON.parse(await readFile(`${file}.json`, 'utf8')) as Record<string, unknown>;
        return { file, state: { zxid, digest } };
      };

      await createSampleTree(await openOwnerSession(member.clientPort));
      let isStopped = false;
      const writers = [1, 2].map((writer) => churn(member.clientPort, writer, () => isStopped));
      await waitFor('there are snapshots', async () => (await storedFiles(member.dataDir, 'snapshot')).length > 6);
      const live = await backUp();
      isStopped = true;
      await Promise.all(writers);
      await member.kill();

      const entries = entriesOf(member);
      assert.deepEqual(live.state, stateAfter(entries.find(({ zxid }) => zxid === Number(live.state.zxid))));
      const snapshots = await storedFiles(member.dataDir, 'snapshot');
      const fuzzy = await findFuzzy(snapshots.slice(1, -1).toReversed());
      // Within that snapshot, and just before the next one, for which it is the base.
      for (const zxid of [fuzzy + 1, Number(snapshots.find((file) => file.zxid > fuzzy)?.zxid) - 1]) {
        const expected = stateAfter(entries.find((entry) => entry.zxid === zxid));
        assert.deepEqual((await backUp('--to', expected.zxid)).state, expected);
      }
      const before = filesBelow(member.spec.directory);
      const latest = await backUp();
      assert.deepEqual(latest.state, stateAfter(entries.at(-1)));
      assert.deepEqual(filesBelow(member.spec.directory), before);
      assert.ok((await readSnapshotWithApache(latest.file)).nodes.has('/secret/hidden'));

      // What a power failure leaves: half of the last entry, and half of a snapshot.
      const last = entries.at(-1);
      const newest = snapshots.at(-1);
      assert.ok(last !== undefined && newest !== undefined);
      await writeFile(last.file, (await readFile(last.file)).fill(0, last.end - 20));
      await truncate(newest.path, 1000);
      assert.deepEqual((await backUp()).state, stateAfter(entries.at(-2)));
    });
  }
});

/** The zxid in the name of the first snapshot that is no backup by itself. */
async function findFuzzy(snapshots: readonly { readonly path: string; readonly zxid: bigint }[]): Promise<number> {
  for (const { path, zxid } of snapshots) {
    if (/fuzzy snapshots/.test((await zabctl('inspect', path)).output)) return Number(zxid);
  }
  return assert.fail('Apache ZooKeeper has written no fuzzy snapshot');
}
