import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SeededRandom } from '../../common/testing/seeded-random.ts';
import type { Random } from '../../common/types.ts';
import { epochOf, makeZxid, type Zxid } from '../../common/zxid.ts';
import { FaultDisk, SimulatedCrash } from './testing/fault-disk.ts';
import { HeldCalls } from './testing/held-calls.ts';
import { TestStorage, entry, snapshotOf } from './testing/test-storage.ts';
import type { StorageDisks, StorageOperation } from './types.ts';

/** The durable state: the zxids of the history, and the current epoch (0 if it was never written). */
interface State {
  readonly history: readonly Zxid[];
  readonly epoch: number;
}

/**
 * Computes every state that a recovery may return after a crash: the state after the last operation that was reported done, and the states
 * during and after each later operation.
 */
class Oracle {
  /** How many snapshots a purge retains. */
  readonly snapshotsRetained: number;
  /** The number of entries that cannot be truncated any more, because no older snapshot exists. */
  fixedEntries = 0;
  #states: State[] = [{ history: [], epoch: 0 }];
  /** The number of states that were removed from the front of the list. */
  #dropped = 0;
  #savedEntries = 0;

  constructor(snapshotsKept: number) {
    this.snapshotsRetained = snapshotsKept;
  }

  /** The state when all requested operations are done. */
  get newest(): State {
    return this.#states.at(-1) ?? { history: [], epoch: 0 };
  }

  /** Adds the states of these operations. Returns a function to call when all of them are done. */
  requested(operations: readonly StorageOperation[], installed: readonly Zxid[] = []): () => void {
    for (const operation of operations) this.#addStates(operation, installed);
    const last = this.#dropped + this.#states.length - 1;
    return () => {
      const count = Math.max(0, last - this.#dropped);
      this.#states.splice(0, count);
      this.#dropped += count;
    };
  }

  /** Records that a snapshot is being saved. The purge after it retains this snapshot, and the previous one if it may keep two. */
  saving(): void {
    const entries = this.newest.history.length;
    const oldest = this.snapshotsRetained === 1 ? entries : Math.min(this.#savedEntries, entries);
    this.fixedEntries = Math.max(this.fixedEntries, oldest);
    this.#savedEntries = entries;
  }

  /** Checks the state that a recovery returned, and continues from it. */
  recovered(state: State, context: string): void {
    const found = JSON.stringify(state);
    const wanted = JSON.stringify(this.#states.length < 4 ? this.#states : [this.#states[0], '...', this.newest]);
    const allowed = this.#states.some((allowed) => JSON.stringify(allowed) === found);
    assert.ok(allowed, `${context}: recovered ${found}, expected one of ${wanted}`);
    this.#states = [state];
    this.#dropped = 0;
  }

  #addStates(operation: StorageOperation, installed: readonly Zxid[]): void {
    const { history, epoch } = this.newest;
    if (operation.type === 'append') {
      const zxids = [...operation.entries].map(({ zxid }) => zxid);
      for (let count = 1; count <= zxids.length; count++) {
        this.#states.push({ history: [...history, ...zxids.slice(0, count)], epoch });
      }
    } else if (operation.type === 'truncate') {
      for (let cut = history.length; (history[cut - 1] ?? 0) >= operation.zxid && cut > 0; cut--) {
        this.#states.push({ history: history.slice(0, cut), epoch });
      }
      if (operation.zxid === 0) this.#states.push({ history: [], epoch });
    } else if (operation.type === 'currentEpoch') {
      this.#states.push({ history, epoch: operation.epoch });
    } else if (operation.type === 'installSnapshot') {
      this.#states.push({ history: installed, epoch });
      this.fixedEntries = Math.max(this.fixedEntries, installed.length);
    }
  }
}

interface Machine {
  readonly disks: StorageDisks;
  readonly oracle: Oracle;
  /** The calls for the log and for a snapshot end in a random order. */
  readonly hasPool: boolean;
}

/** Runs a server: recovers, checks the state, and executes random operations. Returns false if the disk simulated a crash. */
async function runUntilCrash(
  { disks, oracle, hasPool }: Machine,
  random: Random,
  steps: number,
  context: string,
): Promise<boolean> {
  const pool = new HeldCalls(disks);
  const { snapshotsRetained } = oracle;
  const test = new TestStorage(disks, { snapshotsRetained }, hasPool ? { nonBlockingDisks: pool.disks } : {});
  const advance = async (): Promise<boolean> => {
    if (test.step()) return true;
    if (pool.methods.length === 0) return false;
    await pool.end(Math.floor(random.next() * pool.methods.length));
    return true;
  };
  let saving = false;
  try {
    const { receiver, currentEpoch } = test.recover();
    // Without an epoch file, the recovery returns the epoch of the last entry.
    const epoch = disks.snapshots.exists('currentEpoch') ? currentEpoch : 0;
    if (epoch === 0) assert.equal(currentEpoch, epochOf(receiver.history.at(-1) ?? 0), context);
    oracle.recovered({ history: receiver.history, epoch }, context);
    for (let step = 0; step < steps; step++) {
      const operations = randomOperations(oracle.newest, oracle.fixedEntries, random);
      if (operations !== undefined) {
        test.storage.persist(operations.list, oracle.requested(operations.list, operations.installed));
      } else if (!saving) {
        saving = true;
        oracle.saving();
        test.storage.saveSnapshot(snapshotOf(oracle.newest.history), () => (saving = false));
      }
      for (let tasks = Math.floor(random.next() * (hasPool ? 40 : 6)); tasks > 0; tasks--) await advance();
    }
    while (await advance());
    assert.equal(test.failure, undefined, context);
    return true;
  } catch (error) {
    if (error instanceof SimulatedCrash) return false;
    if (error instanceof Error) error.message = `${context}: ${error.message}`;
    throw error;
  }
}

interface Operations {
  readonly list: readonly StorageOperation[];
  /** The history in the snapshot that is installed. */
  readonly installed?: readonly Zxid[];
}

/** Chooses the next operations of a member. Returns undefined if it is to save a snapshot. */
function randomOperations({ history, epoch }: State, fixedEntries: number, random: Random): Operations | undefined {
  const dice = random.next();
  if (dice < 0.5) return { list: [appendTo(history, random)] };
  if (dice < 0.6) {
    const next = epoch + 1;
    const epochs: StorageOperation[] = [
      { type: 'acceptedEpoch', epoch: next },
      { type: 'currentEpoch', epoch: next },
    ];
    return { list: random.next() < 0.5 ? epochs : [appendTo(history, random), ...epochs] };
  }
  if (dice < 0.8) return undefined;
  if (dice < 0.88) {
    // The leader's history diverged some entries ago. The log has entries after that point, which must not reappear.
    const common = history.slice(0, history.length - Math.floor(random.next() * Math.min(5, history.length + 1)));
    const installed = [...common, (common.at(-1) ?? makeZxid(1, 0)) + 2];
    return { list: [{ type: 'installSnapshot', source: snapshotOf(installed) }], installed };
  }
  if (history.length <= fixedEntries) return { list: [appendTo(history, random)] };
  const kept = history.length - 1 - Math.floor(random.next() * Math.min(12, history.length - fixedEntries));
  return { list: [{ type: 'truncate', zxid: history[kept - 1] ?? 0 }] };
}

function appendTo(history: readonly Zxid[], random: Random): StorageOperation {
  const count = 1 + Math.floor(random.next() * 4);
  let last = history.at(-1) ?? 0;
  const entries = Array.from({ length: count }, () => {
    last = last === 0 || random.next() < 0.1 ? makeZxid(epochOf(last) + 1, 1) : last + 1;
    return entry(last, random.next() < 0.2 ? 1500 : Math.floor(random.next() * 80));
  });
  return { type: 'append', entries };
}

/**
 * Runs a server that crashes at the given operation of the disk, and then three more that crash soon after their start, except the last.
 * Returns false if the first server ended before the crash.
 */
async function crashAndRecover(seed: number, crashAt: number, hasPool: boolean): Promise<boolean> {
  const random = new SeededRandom(seed);
  const crashRandom = new SeededRandom(seed * 10_007 + crashAt);
  const snapshots = new FaultDisk();
  const logs = seed % 3 === 0 ? new FaultDisk() : snapshots;
  const machine = { disks: { snapshots, logs }, oracle: new Oracle(1 + (seed % 2)), hasPool };
  let diskOperations = 0;
  let end = crashAt;
  snapshots.plan = () => (++diskOperations === end ? 'crash' : 'go');
  logs.plan = snapshots.plan;
  if (await runUntilCrash(machine, random, 14, `seed ${seed}, crash at ${crashAt}`)) return false;
  for (let run = 2; run <= 4; run++) {
    // After a kill, changes without a sync stay in the page cache. A later power failure can still lose them.
    if (crashRandom.next() < 0.6) for (const disk of new Set([snapshots, logs])) disk.crash(crashRandom);
    end = run < 4 ? diskOperations + 1 + Math.floor(crashRandom.next() * 40) : Infinity;
    await runUntilCrash(machine, crashRandom, 3, `seed ${seed}, crash at ${crashAt}, run ${run}`);
  }
  return true;
}

async function crashAtEachOperation(hasPool: boolean): Promise<void> {
  const seeds = Number(process.env['STORAGE_CRASH_SEEDS'] ?? 15);
  let crashes = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    for (let crashAt = 1; await crashAndRecover(seed, crashAt, hasPool); crashAt++) crashes++;
  }
  assert.ok(crashes > seeds * 50, `only ${crashes} crashes`);
}

describe('a crash at any operation of the disk', () => {
  it('loses no operation that was reported done', () => crashAtEachOperation(false));
  it('loses no operation that was reported done, with overlapping calls', () => crashAtEachOperation(true));
});
