import { execFileSync } from 'node:child_process';
import { closeSync, fdatasyncSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { benchPrograms } from '../support/server-programs.ts';
import type { LoadShape } from './load.ts';
import { SMALL_LOADS } from './workloads.ts';

/** What the disk and the loopback network of this machine cost any server. */
export interface MachineLimits {
  readonly cores: number;
  /** Share of the CPU time that other processes used before the measurement. The results are reliable only if it is low. */
  readonly busyShare: number;
  /** Of a small write. */
  readonly sync: SyncCost;
  /** Of a small message. */
  readonly loopback: LoopbackCost;
  /** By the names of the rows with small values. */
  readonly rows: Readonly<Record<string, RowLimit>>;
}

/** A write into preallocated space, and its fdatasync. */
interface SyncCost {
  readonly durationUs: number;
  readonly cpuUs: number;
}

interface LoopbackCost {
  readonly roundTripUs: number;
  /** One send and one receive. */
  readonly messageCpuUs: number;
}

/** The cost of a row for three ideal members, which batch perfectly and need CPU time only in the kernel. */
interface RowLimit {
  /** The rate if requests only waited for the network and the disk. */
  readonly waitingRateMax: number;
  /** For one operation. */
  readonly serverCpuUs: number;
}

/** The path and the headers of a request, a reply or a transaction. */
const OVERHEAD_BYTES = 80;
const SYNC_MS = 300;
const FILE_BYTES = 16 * 1024 * 1024;

export async function measureLimits(parent: string): Promise<MachineLimits> {
  const busyShare = await measureBusyShare();
  const directory = mkdtempSync(join(parent, 'zabkeeper-bench-'));
  const file = openSync(join(directory, 'fdatasync-probe'), 'w');
  try {
    // With all blocks allocated, a sync writes no metadata.
    for (let offset = 0; offset < FILE_BYTES; offset += 4096) writeSync(file, Buffer.alloc(4096));
    fdatasyncSync(file);
    const loopback = measureLoopback(OVERHEAD_BYTES);
    const rows = Object.fromEntries(SMALL_LOADS.map((load) => [load.name, measureRow(load, file, loopback)]));
    return { cores: cpus().length, busyShare, loopback, sync: measureSync(file, 256), rows };
  } finally {
    closeSync(file);
    rmSync(directory, { recursive: true });
  }
}

function measureRow(
  { workload, payloadBytes, sessions, outstanding }: LoadShape,
  file: number,
  small: LoopbackCost,
): RowLimit {
  const writeShare = workload.kind === 'mixed' ? 1 - workload.readShare : 1;
  const requests = sessions * outstanding;
  const bytes = payloadBytes + OVERHEAD_BYTES;
  // A server has one end of two messages for the requests of a session. One of them has the payloads.
  const clientCpuUs = (small.messageCpuUs + measureLoopback(outstanding * bytes).messageCpuUs) / 2 / outstanding;
  if (writeShare === 0) return { waitingRateMax: (1e6 * requests) / small.roundTripUs, serverCpuUs: clientCpuUs };
  // All outstanding writes are one batch, which two followers receive and acknowledge, and which three members sync.
  const batchBytes = Math.round(requests * writeShare * bytes);
  const sync = measureSync(file, batchBytes);
  const batchCpuUs = 2 * (measureLoopback(batchBytes).messageCpuUs + small.messageCpuUs) + 3 * sync.cpuUs;
  // A write also needs a round trip between two members, and a sync.
  const latencyUs = small.roundTripUs + writeShare * (small.roundTripUs + sync.durationUs);
  return { waitingRateMax: (1e6 * requests) / latencyUs, serverCpuUs: clientCpuUs + batchCpuUs / requests };
}

async function measureBusyShare(): Promise<number> {
  const times = (): { idle: number; all: number } => {
    const cores = cpus().map((core) => core.times);
    const all = cores.flatMap((core) => Object.values(core)).reduce((sum, ms) => sum + ms, 0);
    return { idle: cores.reduce((sum, core) => sum + core.idle, 0), all };
  };
  const before = times();
  await delay(2000);
  const after = times();
  return 1 - (after.idle - before.idle) / (after.all - before.all);
}

function measureSync(file: number, bytes: number): SyncCost {
  const batch = Buffer.alloc(bytes, 'x');
  const [startMs, startCpu] = [performance.now(), process.cpuUsage()];
  let count = 0;
  for (; performance.now() - startMs < SYNC_MS; count++) {
    writeSync(file, batch, 0, bytes, (count * bytes) % (FILE_BYTES - bytes));
    fdatasyncSync(file);
  }
  const { user, system } = process.cpuUsage(startCpu);
  return { durationUs: (1000 * (performance.now() - startMs)) / count, cpuUs: (user + system) / count };
}

function measureLoopback(bytes: number): LoopbackCost {
  const output = execFileSync(join(benchPrograms, 'loopback'), [String(bytes)], { encoding: 'utf8', timeout: 10_000 });
  return JSON.parse(output) as LoopbackCost;
}
