import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { AdminClient } from '../../src/client/admin-client.ts';
import { Ensemble } from '../support/ensemble.ts';
import type { Member } from '../support/member.ts';
import { waitFor } from '../support/wait-for.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { createZnodes, ZNODES_PER_MULTI } from './support/create-znodes.ts';

/** Three members with 10 million znodes need 6 GB. On a smaller machine they take half of the free memory. */
const BYTES_PER_ZNODE = 200;
const FITTING_ZNODES = Math.floor(process.availableMemory() / 2 / 3 / BYTES_PER_ZNODE);
const ZNODES = Number(process.env['ZNODES'] ?? Math.min(10_000_000, FITTING_ZNODES));
const CHILDREN = 1000;
const WRITES_AT_ONCE = 50;
const TIMEOUT_MS = 30 * 60_000;

async function hasSnapshotFrom({ dataDir }: Member, zxid: number): Promise<boolean> {
  const names = await readdir(join(dataDir, 'version-2'));
  return names.some((name) => Number.parseInt(/^snapshot\.([\da-f]+)$/.exec(name)?.[1] ?? '', 16) >= zxid);
}

/** Writes in a session with the shortest timeout until `isDone`. Returns the longest wait in ms. It fails if the connection ends. */
async function keepWriting({ clientPort }: Member, isDone: () => boolean): Promise<number> {
  const connection = await RawConnection.open({ port: clientPort, timeoutMs: 4000 });
  const path = `/lock-${clientPort}`;
  await connection.do({ op: 'create', path, data: null, acl: worldAll, flags: 1 });
  const write = (): Promise<unknown> => connection.do({ op: 'setData', path, data: Buffer.alloc(100), version: -1 });
  let longestMs = 0;
  while (!isDone()) {
    const sentMs = performance.now();
    await Promise.all(Array.from({ length: WRITES_AT_ONCE }, write));
    longestMs = Math.max(longestMs, performance.now() - sentMs);
  }
  await connection.close();
  return Math.round(longestMs);
}

it(
  'no election happens and no session ends while all members save a large tree',
  { timeout: TIMEOUT_MS },
  async (t) => {
    // A snapshot is due after half of snapCount at the earliest, so the filling causes none.
    const snapCount = Math.ceil((3 * ZNODES) / ZNODES_PER_MULTI);
    const ensemble = await Ensemble.start({ kind: 'zabkeeper', settings: { snapCount } });
    t.after(() => ensemble.stop());
    const { members } = ensemble;
    const statuses = () =>
      Promise.all(members.map(({ spec }) => new AdminClient(`127.0.0.1:${spec.ports.admin}`).status()));
    const epochs = async () => (await statuses()).map(({ epoch }) => epoch);
    const epochsBefore = await epochs();

    const { clientPort } = await ensemble.leader();
    await createZnodes(clientPort, Math.ceil(ZNODES / CHILDREN), (index) => `/p${index}`);
    await createZnodes(clientPort, ZNODES, (index) => `/p${Math.floor(index / CHILDREN)}/c${index % CHILDREN}`);
    const filledZxid = Math.max(...(await statuses()).map(({ lastZxid }) => Number(lastZxid)));
    t.diagnostic(`${ZNODES} znodes after ${Math.round(performance.now() / 1000)} s`);

    let isSaved = false;
    const untilSaved = async (): Promise<void> => {
      for (const member of members) {
        const options = { timeoutMs: TIMEOUT_MS, intervalMs: 500 };
        await waitFor(
          'the member has saved the tree',
          () => !member.isRunning || hasSnapshotFrom(member, filledZxid),
          options,
        );
      }
      isSaved = true;
    };
    const [, ...pausesMs] = await Promise.all([untilSaved(), ...members.map((one) => keepWriting(one, () => isSaved))]);
    t.diagnostic(`the longest waits for ${WRITES_AT_ONCE} writes were ${pausesMs.join(', ')} ms`);
    assert.deepEqual(await epochs(), epochsBefore);
  },
);
