import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { Txn } from '../../../protocol/transactions.ts';
import { createDatabase } from '../../../state/database/database.ts';
import { paced } from './paced-snapshot.ts';

const ZNODES = 2000;
const VALUE_BYTES = 10_000;
const CHUNK_BYTES = 64 * 1024;

/** Reads a snapshot while so many znodes change before each chunk, the last ones first. */
function readBeside(changesPerChunk: number) {
  const database = createDatabase({ watchSink: () => undefined });
  const apply = (txn: Txn) =>
    database.apply({ sessionId: 1n, cxid: 1, zxid: database.lastZxid + 1, timeMs: 1, type: txn.type }, txn);
  const acl = [{ perms: 31, scheme: 'world', id: 'anyone' }];
  for (let at = 0; at < ZNODES; at++) {
    const data = new Uint8Array(VALUE_BYTES).fill(1);
    apply({ type: OpCode.create, path: `/${at}`, data, acl, ephemeral: false, parentCVersion: -1 });
  }
  const snapshot = paced(database.snapshot());
  const buffer = new Uint8Array(2 * CHUNK_BYTES);
  const chunks: Uint8Array[] = [];
  let [unchanged, peakBytes] = [ZNODES, 0];
  for (;;) {
    for (let left = Math.min(changesPerChunk, unchanged); left > 0; left--)
      apply({ type: OpCode.setData, path: `/${--unchanged}`, data: new Uint8Array(VALUE_BYTES), version: 1 });
    peakBytes = Math.max(peakBytes, snapshot.retainedBytes);
    const chunk = snapshot.next(CHUNK_BYTES, buffer);
    if (chunk === undefined) break;
    chunks.push(chunk.slice());
  }
  assert.equal(snapshot.retainedBytes, 0);
  return { body: Buffer.concat(chunks), peakBytes, longestBytes: Math.max(...chunks.map(({ length }) => length)) };
}

test('beside few changes, the chunks of a snapshot stay short', () => {
  assert.ok(readBeside(1).longestBytes < CHUNK_BYTES + 2 * VALUE_BYTES);
});

test('beside many changes, a snapshot ends before it keeps a third of the tree, and has the same content', () => {
  const { body, peakBytes } = readBeside(50);
  assert.ok(peakBytes < (ZNODES * VALUE_BYTES) / 3, `${peakBytes} bytes`);
  assert.ok(body.equals(readBeside(0).body));
});

test('a chunk has at most 4 MiB, besides its last znode', () => {
  assert.ok(readBeside(ZNODES).longestBytes < 4 * 1024 * 1024 + 2 * VALUE_BYTES);
});

test('a snapshot does not count what an earlier one keeps', () => {
  const database = createDatabase({ watchSink: () => undefined });
  const earlier = database.snapshot();
  database.setConfig('server.1=a:1:2', 1, 1);
  assert.ok(earlier.retainedBytes > 0);
  assert.equal(database.snapshot().retainedBytes, 0);
});
