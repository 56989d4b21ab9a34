import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, open, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { Ensemble } from '../support/ensemble.ts';
import type { Member } from '../support/member.ts';
import { serverUnderTest } from '../support/server-programs.ts';
import { storedFiles, type StoredFile } from './support/apache-tools.ts';
import { openOwnerSession, createSampleTree } from './support/sample-tree.ts';
import { worldAll } from './raw/records.ts';
import { readTree, type Znode } from './raw/tree.ts';

const subject = serverUnderTest();
const execute = promisify(execFile);
const options = { kind: subject, size: 1, settings: { snapCount: 40 } };

/** Offsets of the records in a log, and the end of the last one. Independent of the server's own code. */
function recordOffsets(log: Buffer): { starts: number[]; end: number } {
  const fileHeaderBytes = 16; // "ZKLG", version, database id
  const starts: number[] = [];
  let offset = fileHeaderBytes;
  while (offset + 12 <= log.length) {
    const length = log.readInt32BE(offset + 8); // after the checksum
    if (length <= 0) break; // preallocated
    starts.push(offset);
    offset += 12 + length + 1;
  }
  return { starts, end: offset };
}

async function newest(directory: string, kind: 'log' | 'snapshot'): Promise<StoredFile> {
  const file = (await storedFiles(directory, kind)).at(-1);
  if (file === undefined) throw new Error(`no ${kind} in ${directory}`);
  return file;
}

async function newestRecords(member: Member): Promise<number> {
  const { path } = await newest(member.dataLogDir, 'log');
  return recordOffsets(await readFile(path)).starts.length;
}

/** The data directories of a killed server, and the tree that it had acknowledged. */
interface KilledServer {
  readonly ensemble: Ensemble;
  readonly tree: ReadonlyMap<string, Znode>;
}

/** Starts a standalone server, writes until it has several snapshots and logs, and kills it. */
async function killServer(): Promise<KilledServer> {
  const ensemble = await Ensemble.start(options);
  const member = ensemble.member(1);
  const owner = await openOwnerSession(member.clientPort);
  await createSampleTree(owner);
  await owner.do({ op: 'create', path: '/after', data: null, acl: worldAll, flags: 0 });
  // Two further snapshots. The number of files does not show them, because old ones are purged.
  const snapshots = new Set<string>();
  while (snapshots.add((await newest(member.dataDir, 'snapshot')).path).size < 3) {
    await owner.do({ op: 'setData', path: '/after', data: null, version: -1 });
  }
  // The newest log must contain transactions that no snapshot contains.
  do await owner.do({ op: 'create', path: '/after/n', data: null, acl: worldAll, flags: 2 });
  while ((await newestRecords(member)) < 5);
  const tree = await readTree(owner);
  await member.kill();
  await owner.closed;
  return { ensemble, tree };
}

/** Runs a test with a server that has a copy of these files. */
async function withCopy(
  killed: KilledServer,
  run: (member: Member, tree: KilledServer['tree']) => Promise<void>,
): Promise<void> {
  const original = killed.ensemble.member(1);
  const ensemble = await Ensemble.prepare(options);
  const member = ensemble.member(1);
  try {
    await mkdir(member.spec.directory);
    await execute('cp', ['-r', '--sparse=always', original.dataDir, original.dataLogDir, member.spec.directory]);
    await run(member, killed.tree);
  } finally {
    await ensemble.stop();
  }
}

/** Asserts that the server recovers the whole tree from its damaged files, and that later writes are durable too. */
async function assertRecovers(member: Member, tree: KilledServer['tree']): Promise<void> {
  await member.start();
  await member.untilServing();
  let owner = await openOwnerSession(member.clientPort);
  assert.deepEqual(await readTree(owner), tree);
  await owner.do({ op: 'create', path: '/recovered', data: Buffer.from('yes'), acl: worldAll, flags: 0 });
  const later = await readTree(owner);
  await member.kill();
  await owner.closed;
  await member.start();
  await member.untilServing();
  owner = await openOwnerSession(member.clientPort);
  assert.deepEqual(await readTree(owner), later);
  await owner.close();
}

/** Ends of a log after a crash during the write of a record, which was not acknowledged. */
const tornWrites: Record<string, (log: Buffer, record: Buffer, end: number) => Buffer> = {
  'half a record, then preallocated zeros': (log, record, end) => {
    const torn = Buffer.from(log);
    record.copy(torn, end, 0, Math.floor(record.length / 2));
    return torn;
  },
  'half a record, then the end of the file': (log, record, end) =>
    Buffer.concat([log.subarray(0, end), record.subarray(0, Math.floor(record.length / 2))]),
  'a record without its last byte': (log, record, end) =>
    Buffer.concat([log.subarray(0, end), record.subarray(0, record.length - 1)]),
  'part of a checksum': (log, record, end) => Buffer.concat([log.subarray(0, end), record.subarray(0, 5)]),
  'the end of the file right after the last record': (log, _, end) => log.subarray(0, end),
};

/** Defects of a snapshot file. */
const snapshotDefects: Record<string, (file: string) => Promise<void>> = {
  'is truncated': async (file) => truncate(file, Math.floor((await readFile(file)).length / 2)),
  'has a flipped bit': async (file) => {
    const bytes = await readFile(file);
    const middle = Math.floor(bytes.length / 2);
    bytes.writeUInt8(bytes.readUInt8(middle) ^ 0x10, middle);
    await writeFile(file, bytes);
  },
  'is empty': (file) => truncate(file, 0),
  'is missing': (file) => rm(file),
};

describe(`recovery from damaged files (${subject})`, () => {
  let killed: KilledServer;
  before(async () => {
    killed = await killServer();
  });
  after(() => killed.ensemble.stop());

  for (const [name, tear] of Object.entries(tornWrites)) {
    it(`the log ends with a torn write: ${name}`, { timeout: 90_000 }, () =>
      withCopy(killed, async (member, tree) => {
        const { path } = await newest(member.dataLogDir, 'log');
        const log = await readFile(path);
        const { starts, end } = recordOffsets(log);
        await writeFile(path, tear(log, log.subarray(starts.at(-1), end), end));
        await assertRecovers(member, tree);
      }),
    );
  }

  it('a corrupt record before the end of the log prevents the start', { timeout: 90_000 }, () =>
    withCopy(killed, async (member) => {
      const { path } = await newest(member.dataLogDir, 'log');
      const { starts } = recordOffsets(await readFile(path));
      assert.ok(starts.length > 2);
      const file = await open(path, 'r+');
      await file.write(Buffer.from([0xde, 0xad]), 0, 2, (starts.at(-3) ?? 0) + 12 + 4);
      await file.close();
      await member.start();
      const exit = await member.untilExit();
      assert.notEqual(exit?.code, 0);
      if (subject === 'zabkeeper') assert.match(await member.logTail(200), /ZK_LOG_CORRUPT/);
    }),
  );

  for (const [name, damage] of Object.entries(snapshotDefects)) {
    it(
      `the newest snapshot ${name}: the server starts from the previous snapshot and the log`,
      { timeout: 90_000 },
      () =>
        withCopy(killed, async (member, tree) => {
          await damage((await newest(member.dataDir, 'snapshot')).path);
          await assertRecovers(member, tree);
          if (subject === 'zabkeeper' && name !== 'is missing')
            assert.match(await member.logTail(1000), /ZK_SNAPSHOT_CORRUPT/);
        }),
    );
  }
});
