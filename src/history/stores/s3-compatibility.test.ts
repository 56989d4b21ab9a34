import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { FakeS3, LARGE, streamOf, respondWithError, expectBytes, SMALL, etagOf } from '../testing/fake-s3.ts';

// Differences between the S3 servers of different vendors.

test('a 404 without a body means that the object does not exist', async (t) => {
  const s3 = await FakeS3.start(t);
  s3.intercept = (_, response) => {
    response.writeHead(404).end();
    return true;
  };
  assert.equal(await s3.store('k').exists(), false);
});

test('a server that does not support If-None-Match gets the request without it', async (t) => {
  const s3 = await FakeS3.start(t);
  s3.intercept = ({ request }, response) => {
    if (request.headers['if-none-match'] === undefined) return false;
    respondWithError(response, 501, 'NotImplemented');
    return true;
  };
  for (const bytes of [SMALL, LARGE]) {
    await s3.store(`k${bytes.length}`).write(streamOf(bytes), expectBytes(bytes));
    assert.ok(s3.objects.get(`k${bytes.length}`)?.equals(bytes));
  }
  const refused = s3.requests.filter(({ request }) => request.headers['if-none-match'] !== undefined);
  assert.equal(refused.length, 2, 'one rejected request for each object');
});

test('requests are repeated if the server or a proxy is overloaded, or the connection breaks', async (t) => {
  const s3 = await FakeS3.start(t);
  const answers: readonly ((response: ServerResponse) => void)[] = [
    (response) => respondWithError(response, 503, 'SlowDown'),
    (response) =>
      response.writeHead(503, { 'content-type': 'text/html' }).end('<html><p>Temporarily unavailable</html>'),
    (response) => response.writeHead(502).end('upstream connect error'),
    (response) => response.destroy(),
  ];
  const waiting = new Map<string, number>();
  s3.intercept = ({ method, query, request }, response) => {
    if (Number(query.get('partNumber')) > 1) return false;
    const what = `${method} ${request.url}`;
    const count = waiting.get(what) ?? 0;
    waiting.set(what, count + 1);
    answers[count]?.(response);
    return count < answers.length;
  };
  await s3.store('k').write(streamOf(LARGE), expectBytes(LARGE));
  assert.ok(s3.objects.get('k')?.equals(LARGE));
  assert.equal(s3.uploads.size, 0);
});

test('a 404 for an object or upload to delete counts as success, a 404 for the bucket does not', async (t) => {
  const s3 = await FakeS3.start(t);
  for (const id of ['1', '2']) s3.uploads.set(id, { key: 'k', parts: [] });
  s3.intercept = ({ method, query }, response) => {
    if (method !== 'DELETE') return false;
    if (query.has('uploadId')) respondWithError(response, 404, 'NoSuchUpload');
    else respondWithError(response, 404, 'NoSuchKey');
    return true;
  };
  await s3.store('k').remove();
  assert.equal(
    s3.requests.filter(({ method }) => method === 'DELETE').length,
    5,
    'two uploads, description, snapshot and mark',
  );
  s3.intercept = ({ method }, response) => {
    if (method === 'DELETE') respondWithError(response, 404, 'NoSuchBucket');
    return method === 'DELETE';
  };
  await assert.rejects(s3.store('k').remove(), { message: /the bucket does not exist; create it/ });
});

test('a server that cannot list incomplete uploads can store backups', async (t) => {
  const s3 = await FakeS3.start(t);
  s3.intercept = ({ method, query }, response) => {
    if (method !== 'GET' || !query.has('uploads')) return false;
    respondWithError(response, 501, 'NotImplemented');
    return true;
  };
  await s3.store('k').removeIncomplete();
});

test('every write to a bucket with Object Lock has a Content-MD5', async (t) => {
  const s3 = await FakeS3.start(t);
  s3.requiresChecksums = true;
  for (const bytes of [SMALL, LARGE]) {
    const store = s3.store(`k${bytes.length}`);
    await store.write(streamOf(bytes), expectBytes(bytes));
    await store.writeMetadata({ location: 'here' });
    assert.deepEqual(JSON.parse(String(s3.objects.get(`k${bytes.length}.json`))), { location: 'here' });
  }
});

test('a backup succeeds if the response to the last upload request is lost and the repeated request gets NoSuchUpload', async (t) => {
  const s3 = await FakeS3.start(t);
  let isLost = false;
  s3.intercept = ({ method, key, query }, response) => {
    if (method !== 'POST' || !query.has('uploadId')) return false;
    if (isLost) respondWithError(response, 404, 'NoSuchUpload');
    else {
      s3.objects.set(key, LARGE);
      isLost = true;
      response.destroy();
    }
    return true;
  };
  assert.equal((await s3.store('k').write(streamOf(LARGE), expectBytes(LARGE))).bytes, LARGE.length);
  // If the object does not exist either, the upload was aborted from outside.
  await assert.rejects(s3.store('other').write(streamOf(LARGE), expectBytes(LARGE)), {
    code: 'ZK_BACKUP_FAILED',
    message: /NoSuchUpload \(404\): the upload was aborted from outside/,
  });
});

test('an interrupted download resumes where it broke off, if the object has not changed', async (t) => {
  const s3 = await FakeS3.start(t);
  s3.objects.set('k', LARGE);
  const ranges: unknown[] = [];
  let breaks = 3;
  s3.intercept = ({ request: { headers } }, response) => {
    ranges.push(headers.range);
    if (breaks-- <= 0) return false;
    const from = Number(/\d+/.exec(headers.range ?? '0')?.[0]);
    response.writeHead(from === 0 ? 200 : 206, {
      etag: etagOf(LARGE),
      'content-length': LARGE.length - from,
      ...(from === 0 ? {} : { 'content-range': `bytes ${from}-${LARGE.length - 1}/${LARGE.length}` }),
    });
    response.write(LARGE.subarray(from, from + 1_000_000), () => response.destroy());
    return true;
  };
  assert.ok(LARGE.equals(await buffer(s3.store('k').read())));
  assert.equal(ranges.length, 4);
  assert.ok(
    ranges.slice(1).every((range) => /^bytes=[1-9]\d*-$/.test(String(range))),
    String(ranges),
  );
  breaks = 1;
  const other = s3.store('k').read()[Symbol.asyncIterator]();
  await other.next();
  s3.objects.set('k', SMALL);
  await assert.rejects(
    async () => {
      while ((await other.next()).done !== true);
    },
    { code: 'ZK_BACKUP_FAILED', message: /the object was replaced while it was read/ },
  );
  // A download that never receives data fails after some attempts.
  s3.objects.set('k', LARGE);
  s3.intercept = (_, response) => {
    response.writeHead(200, { etag: etagOf(LARGE), 'content-length': LARGE.length }).flushHeaders();
    response.destroy();
    return true;
  };
  await assert.rejects(buffer(s3.store('k').read()), { code: 'ZK_BACKUP_FAILED', message: /cannot read s3:/ });
});

test('NotImplemented also counts with status 400', async (t) => {
  const s3 = await FakeS3.start(t);
  s3.intercept = ({ method, query, request }, response) => {
    const isMissing = request.headers['if-none-match'] !== undefined || (method === 'GET' && query.has('uploads'));
    if (isMissing) respondWithError(response, 400, 'NotImplemented');
    return isMissing;
  };
  for (const bytes of [SMALL, LARGE]) {
    const store = s3.store(`k${bytes.length}`);
    await store.removeIncomplete();
    await store.write(streamOf(bytes), expectBytes(bytes));
    assert.ok(s3.objects.get(`k${bytes.length}`)?.equals(bytes));
  }
});
