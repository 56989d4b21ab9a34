import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { BackupHistory } from '../../../history/sources/backup-history.ts';
import { CodedError } from '../../../common/errors.ts';
import { takeBackup } from '../../../history/backup/backup.ts';
import { FileStore } from '../../../history/stores/file-store.ts';
import { restore } from '../../../history/restore/restore.ts';
import { FakeS3, LARGE, streamOf, expectBytes } from '../../../history/testing/fake-s3.ts';
import { temporaryDirectory } from '../../../common/testing/temporary-directory.ts';
import { startFakeMember } from '../../../history/testing/http-server.ts';
import { EMPTY_SNAPSHOT } from '../../../history/testing/snapshots.ts';

const MAIN = fileURLToPath(new URL('../main.ts', import.meta.url));

/** The reason with which a signal aborts an operation. */
const REASON = new CodedError('ZK_INTERRUPTED', 'enough');

test('a backup stopped by a signal removes incomplete files and exits with 128 + the signal number', async (t) => {
  const directory = await temporaryDirectory(t);
  let sent = Promise.withResolvers<undefined>();
  const server = await startFakeMember(t, (_, response) => {
    response.writeHead(200, { 'content-type': 'application/octet-stream' });
    response.write(EMPTY_SNAPSHOT.subarray(0, 200), () => sent.resolve(undefined));
  });
  const args = ['--server', server, 'backup', join(directory, 'f')];
  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const) {
    sent = Promise.withResolvers();
    const child = spawn(process.execPath, [MAIN, ...args], { stdio: ['ignore', 'ignore', 'pipe'] });
    await sent.promise;
    const stderr = text(child.stderr);
    const exit = once(child, 'exit');
    child.kill(signal);
    assert.deepEqual(await exit, [code, null]);
    assert.match(await stderr, new RegExp(`^ZK_INTERRUPTED: stopped by ${signal}`));
    assert.deepEqual(await readdir(directory), []);
  }
});

test('a signal stops a backup that waits for an answer or for a rate limit, and no other member is asked', async (t) => {
  const directory = await temporaryDirectory(t);
  const options = { auth: undefined, idleTimeoutMs: 60_000, resume: false, waitTimeoutMs: 600_000 };
  let controller = new AbortController();
  let requests = 0;
  const unresponsive = await startFakeMember(t, () => {
    requests++;
    controller.abort(REASON);
  });
  const rateLimited = await startFakeMember(
    t,
    (_, response) => void response.writeHead(429, { 'retry-after': '500' }).end(),
  );
  for (const servers of [`${unresponsive},${unresponsive}`, rateLimited]) {
    controller = new AbortController();
    const { signal } = controller;
    const onWait = (): void => controller.abort(REASON);
    await assert.rejects(
      takeBackup(new FileStore(join(directory, 'f')), { ...options, servers, signal, onWait }),
      REASON,
    );
    assert.deepEqual(await readdir(directory), []);
  }
  assert.equal(requests, 1);
});

test('a signal stops a backup to an S3 server that does not answer, and the upload is removed', async (t) => {
  const s3 = await FakeS3.start(t);
  for (const unansweredMethod of ['PUT', 'GET']) {
    const controller = new AbortController();
    const store = s3.store('k', controller.signal);
    s3.intercept = ({ method, query }) => {
      if (method !== unansweredMethod || query.get('partNumber') === '1') return false;
      controller.abort(REASON);
      return true;
    };
    await assert.rejects(store.write(streamOf(LARGE), expectBytes(LARGE)), REASON);
    assert.deepEqual([[...s3.objects], [...s3.uploads]], [[], []]);
  }
  assert.equal(s3.requests.filter(({ method }) => method === 'DELETE').length, 1);
});

test('an interrupted restore leaves no data', async (t) => {
  const dataDir = join(await temporaryDirectory(t), 'data');
  const controller = new AbortController();
  const store = new FileStore('unused');
  store.read = () =>
    ReadableStream.from(
      (function* () {
        yield EMPTY_SNAPSHOT;
        assert.ok(existsSync(join(dataDir, 'version-2.restoring')));
        controller.abort(REASON);
      })(),
    );
  const open = () => Promise.resolve(new BackupHistory(store, controller.signal));
  await assert.rejects(restore(open, dataDir, {}), REASON);
  assert.deepEqual(await readdir(dataDir), ['.zabkeeper.lock']);
});
