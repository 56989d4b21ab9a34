import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ArchiveBuilder, createTxn } from '../history/testing/archive-builder.ts';
import { DirectoryObjects } from '../history/stores/directory-objects.ts';
import { OpCode } from '../protocol/opcodes.ts';
import type { Txn } from '../protocol/transactions.ts';

/*
 * `node src/tools/measure-replay.ts [TRANSACTIONS...]` writes an archive with one base snapshot, and measures a `zabctl inspect` that
 * replays all of it: the whole process, with reading, decompressing and verifying.
 */

const ZNODES = 10_000;
const DATA_BYTES = 100;
const SEGMENT_TRANSACTIONS = 10_000;
const ZABCTL = join(import.meta.dirname, '..', 'cli', 'zabctl', 'main.ts');
const PRINT_USAGE = 'data:text/javascript,process.on("exit",()=>console.log(JSON.stringify(process.resourceUsage())))';

/** Each znode is created, changed twice and deleted, again and again. So the size of the tree does not depend on the count. */
function transactionAt(index: number, data: Uint8Array): Txn {
  const path = `/znode-${index % ZNODES}`;
  const step = Math.floor(index / ZNODES) % 4;
  if (step === 0) return createTxn(path, data);
  return step === 3 ? { type: OpCode.delete, path } : { type: OpCode.setData, path, data, version: step };
}

async function measure(directory: string, counts: readonly number[]): Promise<void> {
  const builder = new ArchiveBuilder(new DirectoryObjects(directory));
  await builder.beginRange(0);
  let written = 0;
  for (const count of counts.toSorted((a, b) => a - b)) {
    while (written < count) {
      const data = randomBytes(SEGMENT_TRANSACTIONS * DATA_BYTES);
      for (let at = 0; at < data.length && written < count; at += DATA_BYTES, written++) {
        builder.commit(written, transactionAt(written, data.subarray(at, at + DATA_BYTES)));
      }
      await builder.sync(written);
    }
    const startMs = performance.now();
    const output = execFileSync(process.execPath, ['--import', PRINT_USAGE, ZABCTL, 'inspect', directory]);
    const seconds = (performance.now() - startMs) / 1000;
    const usage = JSON.parse(String(output).trim().split('\n').at(-1) ?? '') as NodeJS.ResourceUsage;
    const cpuSeconds = (usage.userCPUTime + usage.systemCPUTime) / 1e6;
    process.stdout.write(
      `${count} transactions: ${Math.round(count / seconds)} per second, ${seconds.toFixed(1)} s, ` +
        `${cpuSeconds.toFixed(1)} s of CPU, at most ${Math.round(usage.maxRSS / 1024)} MiB\n`,
    );
  }
}

const given = process.argv.slice(2).map(Number);
const directory = mkdtempSync(join(tmpdir(), 'zabkeeper-replay-'));
try {
  await measure(directory, given.length > 0 ? given : [1_000_000, 10_000_000]);
} finally {
  rmSync(directory, { recursive: true });
}
