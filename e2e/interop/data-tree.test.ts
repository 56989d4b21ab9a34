import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import * as fc from 'fast-check';
import { createDatabase } from '../../src/state/database/database.ts';
import { Model } from '../../src/state/database/testing/model.ts';
import { contentOf, readRemaining, parseContent } from '../../src/state/database/testing/snapshots.ts';
import { transactions, type Transaction } from '../../src/state/database/testing/transactions.ts';
import type { Database } from '../../src/state/database/types.ts';
import { JuteReader } from '../../src/protocol/jute-reader.ts';
import { JuteWriter } from '../../src/protocol/jute-writer.ts';
import { OpCode } from '../../src/protocol/opcodes.ts';
import { encodeLogEntry } from '../../src/protocol/transaction-codec.ts';
import type { Txn } from '../../src/protocol/transactions.ts';
import { runProgram } from '../support/run-program.ts';
import { javaCommand, testJvmFlags } from '../support/server-programs.ts';

const seed = Number(process.env['SEED'] ?? Math.floor(Math.random() * 2 ** 31));
const historyCount = 400;

interface History {
  /** Body of the snapshot to start from. Empty for a new tree. */
  readonly body: Uint8Array;
  readonly transactions: readonly Transaction[];
}

const newDatabase = (): Database => createDatabase({ watchSink: () => {}, keepDigest: true });

/**
 * Removes transactions that no leader proposes: a check outside of a multi, and the deletion of a znode with children. Apache
 * ZooKeeper would keep the orphaned children, and zabkeeper deletes them.
 */
function withoutInvalid(history: readonly Transaction[]): Transaction[] {
  const model = new Model();
  return history.filter(({ header, txn }) => {
    if (txn.type === OpCode.check) return false;
    const parts = txn.type === OpCode.multi ? txn.parts : [txn];
    const deleted = parts.flatMap((part) => {
      if (part.type === OpCode.closeSession) return [...(part.paths ?? []), ...model.ephemeralsOf(header.sessionId)];
      return part.type === OpCode.delete || part.type === OpCode.deleteContainer ? [part.path] : [];
    });
    const created = parts.flatMap((part) => ('parentCVersion' in part ? [part.path] : []));
    const present = [...model.znodes.keys(), ...created];
    if (deleted.some((path) => present.some((other) => other.startsWith(`${path}/`)))) return false;
    model.apply(header, txn);
    return true;
  });
}

function describe(txn: Txn): string {
  return JSON.stringify(txn, (key, value: unknown) => (key === 'data' ? undefined : value));
}

function encode(histories: readonly History[]): Uint8Array {
  const writer = new JuteWriter();
  writer.writeInt(histories.length);
  for (const { body, transactions } of histories) {
    writer.writeBuffer(body);
    writer.writeInt(transactions.length);
    for (const { header, txn } of transactions) writer.writeBuffer(encodeLogEntry(header, txn).bytes);
  }
  return writer.copy();
}

it(
  `the database applies transactions as Apache ZooKeeper's DataTree does (SEED=${seed})`,
  { timeout: 120_000 },
  async () => {
    const samples = (await fc.sample(transactions, { seed, numRuns: historyCount })).map(withoutInvalid);
    const half = (all: readonly Transaction[]): number => Math.floor(all.length / 2);
    const histories = samples.map((all, i): History => {
      if (i % 2 === 0) return { body: new Uint8Array(0), transactions: all };
      // The first half of the transactions becomes the snapshot.
      const database = newDatabase();
      for (const { header, txn } of all.slice(0, half(all))) database.apply(header, txn);
      return { body: readRemaining(database.snapshot()), transactions: all.slice(half(all)) };
    });
    const directory = await mkdtemp(join(tmpdir(), 'data-tree-'));
    try {
      await writeFile(join(directory, 'in'), encode(histories));
      const jvm = [...testJvmFlags, '-Dzookeeper.extendedTypesEnabled=true'];
      const files = [join(directory, 'in'), join(directory, 'out')];
      const { exitCode, output } = await runProgram({
        ...javaCommand('ApplyTransactions', files, jvm),
        timeoutMs: 100_000,
      });
      assert.equal(exitCode, 0, output);
      const expected = new JuteReader(await readFile(join(directory, 'out')));
      for (const [i, { body, transactions }] of histories.entries()) {
        const database = newDatabase();
        if (body.length > 0) {
          const loader = database.loader();
          loader.push(body);
          loader.finish(1, undefined);
        }
        for (const { header, txn } of transactions) {
          const where = `history ${i}, zxid ${header.zxid}, ${describe(txn)}`;
          const result = database.apply(header, txn);
          assert.equal(result.error, expected.readInt(), where);
          const parts = Array.from({ length: expected.readInt() }, () => expected.readInt());
          assert.deepEqual(
            (result.parts ?? []).map((part) => part.error),
            parts,
            where,
          );
          assert.equal(database.digest(), expected.readLong(), where);
        }
        const snapshot = expected.readBuffer();
        assert.ok(snapshot);
        assert.deepEqual(contentOf(database), parseContent(snapshot), `history ${i}`);
        const loaded = newDatabase();
        const loader = loaded.loader();
        loader.push(snapshot);
        loader.finish(database.lastZxid, database.digest());
        assert.deepEqual(contentOf(loaded), contentOf(database));
      }
      assert.equal(expected.remaining, 0);
    } finally {
      await rm(directory, { recursive: true });
    }
  },
);
