import { RawConnection } from '../../interop/raw/connection.ts';
import type { MultiPart } from '../../interop/raw/operations.ts';
import { worldAll } from '../../interop/raw/records.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { fourLetterWord, serverMode } from '../../support/four-letter.ts';
import type { Member } from '../../support/member.ts';
import { waitFor } from '../../support/wait-for.ts';
import { runLoad } from '../load.ts';
import { jvmFlags, residentMib, serverSettings, targetOf, type Scenario } from '../scenario.ts';

const MEMORY = '1 M znodes of 100 B: resident memory';
const WRITES = '1 M znodes: writes during a snapshot, 100 B, 30 sessions x 10';
const SNAPSHOT = '1 M znodes: duration of a snapshot during these writes';
const START = '1 M znodes: start from snapshot and log';

const PARENTS = 1000;
const CHILDREN = 1000;
/** Znodes created by one multi. */
const PARTS = 250;
/** Outstanding multis. */
const OUTSTANDING = 8;

/** More than the multis that create the tree, and few enough that the measured writes cause a snapshot. */
const SNAP_COUNT = 20_000;

async function populate(port: number): Promise<void> {
  const connection = await RawConnection.open({ port });
  const data = Buffer.alloc(100, 'x');
  const create = (path: string): MultiPart => ({ op: 'create', path, data, acl: worldAll, flags: 0 });
  let next = 0;
  const createParents = async (): Promise<void> => {
    while (next < PARENTS) {
      const parent = `/p${next++}`;
      for (let from = 0; from < CHILDREN; from += PARTS) {
        const children = Array.from({ length: PARTS }, (_, at) => create(`${parent}/c${from + at}`));
        await connection.do({ op: 'multi', parts: from === 0 ? [create(parent), ...children] : children });
      }
    }
  };
  await Promise.all(Array.from({ length: OUTSTANDING }, createParents));
  await connection.close();
}

/** Waits for a snapshot of the whole tree. Returns how long it took. */
async function snapshotMs({ clientPort }: Member): Promise<number> {
  return await waitFor(
    'the server has taken a snapshot',
    async () => {
      const [, durationMs] = /^zk_max_snapshottime\t([\d.]+)$/m.exec(await fourLetterWord(clientPort, 'mntr')) ?? [];
      return Number(durationMs ?? 0) > 100 ? Number(durationMs) : undefined;
    },
    { intervalMs: 200, timeoutMs: 60_000 },
  );
}

/** One standalone server with a large tree. */
export const largeTree: Scenario = {
  name: 'large-tree',
  rows: [MEMORY, WRITES, SNAPSHOT, START],
  roundsMax: 1,
  measure: async ({ kind, directory, measureMs }) => {
    const ensemble = await Ensemble.prepare({
      kind,
      size: 1,
      settings: { ...serverSettings, snapCount: SNAP_COUNT },
      jvm: jvmFlags,
      directory,
    });
    try {
      const member = ensemble.member(1);
      await member.start();
      await member.untilServing();
      await populate(member.clientPort);
      const memoryMib = await residentMib([member]);
      const load = await runLoad(
        await targetOf(ensemble),
        {
          workload: { kind: 'mixed', readShare: 0 },
          payloadBytes: 100,
          sessions: 30,
          outstanding: 10,
        },
        { warmUpMs: 0, measureMs: 2 * measureMs },
      );
      const tookMs = await snapshotMs(member);
      await member.stop();
      const startedMs = performance.now();
      await member.start();
      await waitFor('the server serves', () => serverMode(member.clientPort), { intervalMs: 20, timeoutMs: 120_000 });
      return [
        { row: MEMORY, value: memoryMib, unit: 'MiB' },
        { row: WRITES, value: load.operationsPerSecond, unit: 'ops/s', p99Ms: load.p99Ms },
        { row: SNAPSHOT, value: tookMs / 1000, unit: 's' },
        { row: START, value: (performance.now() - startedMs) / 1000, unit: 's' },
      ];
    } finally {
      await ensemble.stop();
    }
  },
};
