import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodedError } from '../../common/errors.ts';
import { FakeS3, LARGE, streamOf, respondWithError, expectBytes, SMALL } from '../testing/fake-s3.ts';

test('an object becomes visible when it is complete, each part has a checksum, and an existing object is not replaced', async (t) => {
  const s3 = await FakeS3.start(t);
  for (const [key, bytes] of [
    ['small', SMALL],
    ['a folder/l=ä+rge?#%20', LARGE],
  ] as const) {
    const store = s3.store(key);
    assert.equal(await store.exists(), false);
    assert.equal((await store.write(streamOf(bytes), expectBytes(bytes))).bytes, bytes.length);
    assert.ok(s3.objects.get(key)?.equals(bytes));
    assert.equal(await store.exists(), true);
    await assert.rejects(store.write(streamOf(SMALL), expectBytes(SMALL)), { message: /exists and is not replaced/ });
    assert.ok(s3.objects.get(key)?.equals(bytes));
  }
  const writes = s3.requests.filter(({ method, body }) => method === 'PUT' && body.length > 0);
  assert.equal(writes.length, 4);
  for (const { request } of writes) assert.ok(request.headers['content-md5'] !== undefined);
  assert.equal(s3.uploads.size, 0);
});

test('a failed upload leaves neither an object nor parts, and an object that fails its verification is deleted', async (t) => {
  const s3 = await FakeS3.start(t);
  for (const bytes of [SMALL, LARGE]) {
    const broken = new CodedError('ZK_SNAPSHOT_CORRUPT', 'its end is missing');
    await assert.rejects(s3.store('k').write(streamOf(bytes, broken), expectBytes(bytes)), broken);
    s3.intercept = ({ method, query }, response) => {
      if (method !== 'PUT' || query.get('partNumber') === '1') return false;
      respondWithError(response, 403, 'AccessDenied');
      return true;
    };
    await assert.rejects(s3.store('k').write(streamOf(bytes), expectBytes(bytes)), {
      code: 'ZK_BACKUP_FAILED',
      message: /AccessDenied \(403\): the credentials/,
    });
    s3.intercept = () => false;
    await assert.rejects(s3.store('k').write(streamOf(bytes), expectBytes(Buffer.from('other'))), {
      code: 'ZK_SNAPSHOT_CORRUPT',
    });
    assert.deepEqual([[...s3.objects], [...s3.uploads]], [[], []]);
  }
});

test('a backup succeeds if the response to its upload is lost', async (t) => {
  const s3 = await FakeS3.start(t);
  for (const bytes of [SMALL, LARGE]) {
    let lost = 0;
    s3.intercept = ({ method, key, query, body }, response) => {
      const ends = query.has('uploadId') ? method === 'POST' : method === 'PUT';
      if (!ends || lost++ > 0) return false;
      s3.objects.set(key, query.has('uploadId') ? LARGE : body);
      response.destroy();
      return true;
    };
    assert.equal((await s3.store(`k${bytes.length}`).write(streamOf(bytes), expectBytes(bytes))).bytes, bytes.length);
    assert.equal(lost, 2);
  }
  // An object that another process stored at the same time is kept.
  s3.intercept = ({ method, key }) => {
    if (method === 'PUT') s3.objects.set(key, LARGE);
    return false;
  };
  await assert.rejects(s3.store('other').write(streamOf(SMALL), expectBytes(SMALL)), {
    message: /exists and is not replaced/,
  });
  assert.ok(s3.objects.get('other')?.equals(LARGE));
});

test('only incomplete uploads and files of the same backup are removed', async (t) => {
  const s3 = await FakeS3.start(t);
  for (const key of ['a', 'a', 'a.gz', 'b']) s3.uploads.set(`${key}-${s3.uploads.size}`, { key, parts: [] });
  s3.objects.set('a', SMALL).set('a.json', SMALL).set('a.gz', SMALL);
  await s3.store('a').removeIncomplete();
  assert.deepEqual(
    [...s3.uploads.values()].map(({ key }) => key),
    ['a.gz', 'b'],
  );
  await s3.store('a').remove();
  assert.deepEqual([...s3.objects.keys()], ['a.gz']);
});

test('a restore mark can be replaced, and is removed with its backup', async (t) => {
  const s3 = await FakeS3.start(t);
  const store = s3.store('k');
  assert.equal(await store.readRestoreMark(), undefined);
  for (const text of ['1100\n', '2100\n']) {
    await store.writeRestoreMark(text);
    assert.equal(await store.readRestoreMark(), text);
  }
  await store.remove();
  assert.equal(s3.objects.size, 0);
});
