import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { zabctl } from '../support/zabctl.ts';
import { RawConnection } from './raw/connection.ts';
import { JuteWriter } from './raw/jute.ts';
import { OpCode } from './raw/operations.ts';
import { worldAll } from './raw/records.ts';
import { readTree } from './raw/tree.ts';
import { storedFiles } from './support/apache-tools.ts';

const LOG_HEADER_BYTES = 16;

/** A record has a checksum, a length, the entry, and one more byte. */
function recordsOf(log: Buffer): Buffer[] {
  const records: Buffer[] = [];
  for (let at = LOG_HEADER_BYTES; at + 12 <= log.length && log.readInt32BE(at + 8) > 0;) {
    const end = at + 13 + log.readInt32BE(at + 8);
    records.push(log.subarray(at, end));
    at = end;
  }
  return records;
}

it(
  'a log with repeated zxids gives the tree that Apache ZooKeeper has after its start',
  { timeout: 180_000 },
  async (t) => {
    const ensemble = await Ensemble.start({ kind: 'apache', size: 1 });
    t.after(() => ensemble.stop());
    const apache = ensemble.member(1);
    const port = apache.clientPort;
    const writer = await RawConnection.open({ port });
    await writer.do({ op: 'create', path: '/a', data: null, acl: worldAll, flags: 0 });
    // Apache ZooKeeper logs a write that it cannot parse with the zxid of the transaction before it.
    const faulty = await RawConnection.open({ port });
    await new Promise((resolve) => {
      faulty.socket.onFrame = resolve;
      faulty.socket.socket.write(new JuteWriter().int(1).int(OpCode.delete).frame());
    });
    await faulty.drop();
    for (let index = 0; index < 3; index++) {
      await writer.do({ op: 'create', path: '/a/n', data: null, acl: worldAll, flags: 2 });
    }
    await writer.do({ op: 'setData', path: '/a', data: Buffer.from('last'), version: 0 });
    await apache.kill();

    const [{ path } = { path: '' }] = await storedFiles(apache.dataLogDir, 'log');
    const log = await readFile(path);
    const records = recordsOf(log);
    const zxids = records.map((record) => record.readBigInt64BE(24));
    assert.equal(new Set(zxids).size, zxids.length - 1, 'the error has no zxid of its own');
    // As a follower does whose synchronization begins again.
    const repeated = records.toSpliced(-1, 0, ...records.slice(-3, -1));
    await writeFile(path, Buffer.concat([log.subarray(0, LOG_HEADER_BYTES), ...repeated]));

    const backup = await zabctl(
      'backup',
      join(ensemble.directory, 'backup'),
      '--from-dir',
      apache.dataDir,
      '--data-log-dir',
      apache.dataLogDir,
    );
    assert.equal(backup.exitCode, 0, backup.output);
    const trees = [];
    for (const kind of ['zabkeeper', 'apache'] as const) {
      const member = ensemble.replace(1, kind);
      await member.start();
      await member.untilServing();
      const tree = await readTree(await RawConnection.open({ port }));
      trees.push(new Map([...tree].filter(([name]) => name.startsWith('/a'))));
      await member.kill();
    }
    assert.equal(trees[0]?.size, 4);
    assert.deepEqual(trees[0], trees[1]);
  },
);
