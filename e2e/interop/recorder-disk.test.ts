import assert from 'node:assert/strict';
import { mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { AdminClient } from '../../src/client/admin-client.ts';
import { formatSessionId } from '../../src/common/session-id.ts';
import { RECORDER_DIRECTORY } from '../../src/server/net/recorder/journal.ts';
import { startSecuredServer, SUPER_USER } from '../../src/server/net/testing/secured-server.ts';
import { LoopDisk, mountError } from '../support/lab/loop-disk.ts';
import { waitFor } from '../support/wait-for.ts';

// Only the recorder's files are on the faulty disk, so whatever waits for that disk waits for the recorder. The server runs in this process,
// because the kernel ends no process while one of its threads waits for a frozen disk.

const DISK_BYTES = 32 * 1024 ** 2;

async function startWithDisk(t: TestContext) {
  const [sound, faulty] = [await LoopDisk.create(8 * DISK_BYTES), await LoopDisk.create(DISK_BYTES)];
  const files = join(faulty.mountPoint, 'files');
  await mkdir(files);
  await symlink(files, join(sound.mountPoint, RECORDER_DIRECTORY));
  const server = await startSecuredServer(t, `dataDir=${sound.mountPoint}`);
  t.after(() => Promise.all([sound.remove(), faulty.remove()]));
  const member = new AdminClient(server.admin, { auth: `digest:${SUPER_USER.credentials}` });

  /** Writes with a new session, closes it, and returns its id. */
  async function useSession(): Promise<string> {
    const client = server.connect();
    for (let count = 0; count < 50; count++) await client.create('/n-', null, { mode: 'ephemeralSequential' });
    const session = formatSessionId(client.sessionId);
    await client.close();
    assert.equal((await member.recorder({ session })).events.length, 1);
    return session;
  }

  const untilWritten = (session: string): Promise<unknown> =>
    waitFor('the end of the session is in the file', async () =>
      (await readFile(join(files, 'closed-with-ephemerals'), 'utf8')).includes(session),
    );
  return { faulty, server, member, useSession, untilWritten };
}

describe('the recorder on a faulty disk', { skip: await mountError(), timeout: 120_000 }, () => {
  it('holds up neither requests nor a stop or a start while its disk hangs', async (t) => {
    const { faulty, server, useSession, untilWritten } = await startWithDisk(t);
    const thaw = await faulty.freeze();
    let session: string;
    try {
      await useSession();
      await server.restart();
      session = await useSession();
    } finally {
      await thaw();
    }
    await untilWritten(session);
  });

  it('reports a full disk, keeps recording, and writes what it has kept once there is space', async (t) => {
    const { faulty, server, member, useSession, untilWritten } = await startWithDisk(t);
    const filler = join(faulty.mountPoint, 'filler');
    // A large write can fail while single blocks are left.
    for (let bytes = DISK_BYTES; bytes >= 1024; bytes /= 2) {
      const append = () => writeFile(filler, Buffer.alloc(bytes), { flag: 'a', flush: true });
      await assert.rejects(async () => {
        for (;;) await append();
      }, /ENOSPC/);
    }
    await useSession();
    await server.restart();
    const session = await useSession();
    await waitFor('the error is reported', async () => (await member.recorder()).fileError?.includes('ENOSPC'));
    await rm(filler);
    await untilWritten(session);
    await waitFor('the error is gone', async () => (await member.recorder()).fileError === undefined);
  });
});
