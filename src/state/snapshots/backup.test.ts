import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { CodedError } from '../../common/errors.ts';
import { createDatabase } from '../database/database.ts';
import { SnapshotParser } from '../database/snapshot/snapshot-parser.ts';
import { contentOf, readRemaining } from '../database/testing/snapshots.ts';
import { type Transaction, transactions } from '../database/testing/transactions.ts';
import { readTimeline, TIMELINE_PATH } from '../database/timeline-znode.ts';
import type { Database } from '../database/types.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import type { Acl } from '../../protocol/records.ts';
import { SnapshotDecoder, SnapshotEncoder } from '../storage/formats/snapshot-format.ts';
import { RestoredSnapshotWriter } from './restored-snapshot-writer.ts';
import { snapshotFileBytes, streamSnapshotFile } from './snapshot-stream.ts';
import { type SnapshotSummary, SnapshotVerifier, type SnapshotVisitor } from './snapshot-verifier.ts';

const OPEN_ACL: readonly Acl[] = [{ perms: 31, scheme: 'world', id: 'anyone' }];
const ZXID = 0x500000007;

const newDatabase = (): Database => createDatabase({ watchSink: () => {}, keepDigest: true });

function databaseAfter(history: readonly Transaction[]): Database {
  const database = newDatabase();
  for (const { header, txn } of history) database.apply(header, txn);
  return database;
}

/** Creates the znode `/a` at {@link ZXID}. */
function createZnode(database: Database, acl = OPEN_ACL): void {
  const header = { sessionId: 1n, cxid: 1, zxid: ZXID, timeMs: 1, type: OpCode.create };
  database.apply(header, { type: OpCode.create, path: '/a', data: null, acl, ephemeral: false, parentCVersion: -1 });
}

function fileOf(database: Database): Buffer {
  return Buffer.concat([...streamSnapshotFile(database.snapshot())]);
}

/** A snapshot file with valid checksums around any body. */
function encodeFile(body: Uint8Array, zxid: number, digest: bigint | undefined): Buffer {
  const encoder = new SnapshotEncoder();
  return Buffer.concat([encoder.header(), encoder.body(body), encoder.trailer(zxid, digest)]);
}

interface VerifyOptions {
  readonly chunkBytes?: number | undefined;
  readonly nameZxid?: number | undefined;
  readonly visitor?: SnapshotVisitor;
}

function verify(file: Uint8Array, { chunkBytes = 1000, nameZxid, visitor }: VerifyOptions = {}): SnapshotSummary {
  const verifier = new SnapshotVerifier('test', nameZxid, visitor);
  for (let at = 0; at < file.length; at += chunkBytes) verifier.push(file.subarray(at, at + chunkBytes));
  return verifier.end();
}

const TIMELINE = { id: 'new', parent: 'old', branchZxid: 5, firstEpoch: 1100 };

function restore(file: Uint8Array, chunkBytes?: number): { readonly file: Buffer; readonly digest: bigint } {
  const parts: Uint8Array[] = [];
  const writer = new RestoredSnapshotWriter(TIMELINE, (part) => void parts.push(part.slice()));
  verify(file, { chunkBytes, visitor: writer });
  const digest = writer.end();
  return { file: Buffer.concat(parts), digest };
}

/** Loads a snapshot file like a server that starts. */
function load(file: Uint8Array, zxid: number, digest: bigint): Database {
  const database = newDatabase();
  const loader = database.loader();
  const decoder = new SnapshotDecoder('test', (bytes) => loader.push(bytes));
  decoder.push(file);
  decoder.end();
  loader.finish(zxid, digest);
  return database;
}

const anyChunkBytes = fc.integer({ min: 1, max: 5000 });

test('the summary of a snapshot file describes the state that it was written from', async () => {
  await fc.assert(
    fc.property(transactions, anyChunkBytes, (history, chunkBytes) => {
      const source = databaseAfter(history);
      const snapshot = source.snapshot();
      const file = Buffer.concat([...streamSnapshotFile(snapshot)]);
      assert.equal(file.length, snapshotFileBytes(snapshot));
      const summary = verify(file, { chunkBytes });
      assert.deepEqual(
        { ...summary, subtrees: [] },
        {
          zxid: source.lastZxid,
          digest: source.digest(),
          digestChecked: source.lastZxid > 0,
          znodes: source.znodeCount - 1,
          ephemerals: source.ephemeralCount,
          containers: [...source.containers()].length,
          ttlZnodes: [...source.ttlZnodes()].length,
          sessions: source.sessions.size,
          dataBytes: source.dataBytes - 1,
          fileBytes: file.length,
          subtrees: [],
        },
      );
      for (const { path, znodes } of summary.subtrees) assert.equal(znodes, source.descendantCount(path) + 1, path);
      const sizes = summary.subtrees.map(({ bytes }) => bytes);
      assert.deepEqual(
        sizes,
        sizes.toSorted((a, b) => b - a),
      );
    }),
  );
});

test('restoring removes sessions and ephemeral znodes, and always gives the same bytes', async () => {
  await fc.assert(
    fc.property(transactions, anyChunkBytes, (history, chunkBytes) => {
      const source = databaseAfter(history);
      const restored = restore(fileOf(source), chunkBytes);
      assert.deepEqual(restore(fileOf(source)), restored);
      const summary = verify(restored.file, { chunkBytes });
      assert.deepEqual([summary.digest, summary.sessions, summary.ephemerals], [restored.digest, 0, 0]);
      const target = load(restored.file, summary.zxid, summary.digest);
      const remaining = [...contentOf(source).znodes].filter(([path]) => !isEphemeral(source, path));
      assert.deepEqual([summary.zxid, summary.timeline, readTimeline(target)], [0x44c00000000, TIMELINE, TIMELINE]);
      const { sessions, znodes } = contentOf(target);
      const kept = new Map([...znodes].filter(([path]) => path !== TIMELINE_PATH));
      assert.deepEqual({ sessions, znodes: kept }, { sessions: new Map(), znodes: new Map(remaining) });
      if (source.ephemeralCount === 0) assert.equal(target.digest(), source.digest());
    }),
  );
});

/**
 * Whether a znode is ephemeral or below an ephemeral one. Servers do not allow the latter, but these transactions do.
 */
function isEphemeral(source: Database, path: string): boolean {
  if (path === '') return false;
  const owner = source.znode(path)?.storedEphemeralOwner ?? 0n;
  return [...source.ephemerals(owner)].includes(path) || isEphemeral(source, path.slice(0, path.lastIndexOf('/')));
}

test('restoring removes the configuration of the old ensemble', () => {
  const source = newDatabase();
  source.setConfig('server.1=elsewhere:2888:3888:participant;2181\nversion=100000000', 2 ** 32, 0);
  const { file, digest } = restore(fileOf(source));
  const target = load(file, 0, digest);
  assert.equal(target.znode('/zookeeper/config')?.data?.length, 0);
  assert.equal(target.znodeCount, source.znodeCount + 1, 'only the timeline is added');
});

test('a file that is truncated, changed or extended anywhere is rejected', async () => {
  await fc.assert(
    fc.property(
      transactions,
      fc.nat(),
      fc.integer({ min: 1, max: 255 }),
      anyChunkBytes,
      (history, n, flip, chunkBytes) => {
        const file = fileOf(databaseAfter(history));
        const at = n % file.length;
        const changed = Buffer.from(file);
        changed[at] = (changed[at] ?? 0) ^ flip;
        for (const damaged of [changed, file.subarray(0, at), Buffer.concat([file, file.subarray(0, at + 1)])]) {
          assert.throws(() => verify(damaged, { chunkBytes }), { code: 'ZK_SNAPSHOT_CORRUPT' });
        }
      },
    ),
  );
});

test('a path without a slash is rejected', () => {
  const source = newDatabase();
  createZnode(source);
  const file = fileOf(source);
  file.write('x', file.indexOf('\0\0\0\x02/a') + 4);
  assert.throws(() => verify(file), { code: 'ZK_SNAPSHOT_CORRUPT', message: /xa does not follow its parent/ });
});

test('a snapshot without a root is rejected', () => {
  const body = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0x2f);
  assert.throws(() => verify(encodeFile(body, 5, 0n)), { code: 'ZK_SNAPSHOT_CORRUPT', message: /no root/ });
});

test('a zxid out of range is rejected, because no server would find a file of that name', () => {
  const file = encodeFile(readRemaining(newDatabase().snapshot()), 2 ** 53, undefined);
  assert.throws(() => verify(file), { code: 'ZK_SNAPSHOT_CORRUPT', message: /zxid 0x20000000000000 is out of range/ });
});

test('snapshots of older ZooKeeper versions are accepted: without a digest, or with the zxid only in the file name', () => {
  const source = newDatabase();
  createZnode(source);
  const body = readRemaining(source.snapshot());
  assert.equal(verify(encodeFile(body, ZXID, undefined)).digestChecked, false);
  // Without the zxid and its checksum at the end, it is a file of ZooKeeper 3.6 to 3.8.
  const older = encodeFile(body, ZXID, source.digest()).subarray(0, -21);
  assert.equal(verify(older, { nameZxid: ZXID }).digestChecked, true);
  assert.throws(() => verify(older), { code: 'ZK_SNAPSHOT_CORRUPT', message: /Rename the file to snapshot\.<zxid>/ });
  // ZooKeeper names the file after the zxid at the start. A correct digest proves that nothing changed until the end.
  assert.equal(verify(older, { nameZxid: ZXID - 1 }).zxid, ZXID);
});

test('a fuzzy snapshot is rejected, as far as its digest, its name or its zxids show that it is one', () => {
  const source = newDatabase();
  createZnode(source);
  const body = readRemaining(source.snapshot());
  const rejects = (file: Uint8Array, nameZxid: number | undefined, message: RegExp): void => {
    assert.throws(() => verify(file, { nameZxid }), { code: 'ZK_SNAPSHOT_CORRUPT', message });
  };
  rejects(encodeFile(body, ZXID, 1n), undefined, /not the state at 0x500000007: its digest does not match/);
  rejects(encodeFile(body, ZXID - 1, undefined), undefined, /not the state at 0x500000006: .* changed at 0x500000007/);
  // Only the name tells that a transaction was applied in the meantime, for instance one that deleted a znode.
  rejects(
    encodeFile(body, ZXID + 1, undefined),
    ZXID,
    /not the state at 0x500000008: its file name is that of 0x500000007/,
  );
  assert.equal(verify(encodeFile(body, ZXID, undefined), { nameZxid: ZXID }).zxid, ZXID);
});

test('a fuzzy snapshot with a znode whose ACL is missing is rejected, although its digest is correct', () => {
  const source = newDatabase();
  const partsOf = (): { readonly acls: Buffer; readonly znodes: Buffer } => {
    const count = Buffer.alloc(4);
    const acls: Uint8Array[] = [count];
    const znodes: Uint8Array[] = [];
    const parser = new SnapshotParser([
      { aclCount: (value) => void count.writeInt32BE(value) },
      { aclEntry: (_id, bytes) => void acls.push(bytes.slice()) },
      { znode: ({ memory, start, end }) => void znodes.push(memory.slice(start, end)) },
    ]);
    parser.push(readRemaining(source.snapshot()));
    return { acls: Buffer.concat(acls), znodes: Buffer.concat(znodes) };
  };
  const before = partsOf();
  createZnode(source, [{ perms: 31, scheme: 'digest', id: 'anna:its-digest' }]);
  const after = partsOf();
  const fileWith = (acls: Buffer): Buffer => {
    const body = Buffer.concat([Buffer.alloc(4), acls, after.znodes, Buffer.of(0, 0, 0, 1, 0x2f)]);
    return encodeFile(body, ZXID, source.digest());
  };
  const summary = verify(fileWith(after.acls));
  assert.equal(summary.znodes, source.znodeCount - 1);
  const fuzzy = fileWith(before.acls);
  assert.throws(() => verify(fuzzy), { code: 'ZK_SNAPSHOT_CORRUPT', message: /does not contain the ACL/ });
  // A server that started from such a snapshot can be backed up: there, the znode has an ACL without permissions.
  const started = load(fuzzy, summary.zxid, summary.digest);
  assert.equal(verify(fileOf(started)).znodes, summary.znodes);
});

test('a server can load every file that is accepted, whatever the file contains', async () => {
  const change = fc.tuple(fc.nat(), fc.oneof(fc.constantFrom(0, 1, 2, 4, 0x2f, 0x61, 255), fc.nat(255)));
  await fc.assert(
    fc.property(transactions, fc.array(change, { maxLength: 2 }), anyChunkBytes, (history, changes, chunkBytes) => {
      const body = readRemaining(databaseAfter(history).snapshot());
      for (const [n, byte] of changes) body[n % body.length] = byte;
      const file = encodeFile(body, 2 ** 40, undefined);
      const restored = unlessCorrupt(() => restore(file, chunkBytes));
      if (restored === undefined) return;
      // The exception is a znode that occurs twice: to find it, the verifier would have to remember all znodes.
      unlessCorrupt(() => load(restored.file, 2 ** 40, restored.digest), /it contains \S+ twice/);
    }),
    { numRuns: 500 },
  );
});

/** The result of a function, or undefined if it throws ZK_SNAPSHOT_CORRUPT with such a message. */
function unlessCorrupt<T>(run: () => T, message = /./): T | undefined {
  try {
    return run();
  } catch (error) {
    if (error instanceof CodedError && error.code === 'ZK_SNAPSHOT_CORRUPT' && message.test(error.message)) return;
    throw error;
  }
}

test('the snapshot is closed if the consumer of the file stops early', () => {
  const snapshot = newDatabase().snapshot();
  let closed = 0;
  const chunks = streamSnapshotFile({
    zxid: snapshot.zxid,
    bodyBytes: snapshot.bodyBytes,
    retainedBytes: 0,
    next: (maxBytes) => snapshot.next(maxBytes),
    digest: () => undefined,
    close: () => void closed++,
  });
  chunks.next();
  chunks.return();
  assert.equal(closed, 1);
});
