import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { afterEach, beforeEach, test } from 'node:test';
import { WATCH_IDLE_TIMEOUT_MS, WRITE_CHECK_INTERVAL_MS, type KubeClient } from './kube-client.ts';
import { CodedError } from '../../../common/errors.ts';
import { ApiError } from './errors.ts';
import { FakeApiServer, jsonResponse, watchResponse } from './fake-api-server.ts';

const services = { group: '', version: 'v1', plural: 'services' };
const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'a', namespace: 'default' } };

let api: FakeApiServer;
let client: KubeClient;

beforeEach(async () => {
  api = new FakeApiServer();
  client = await api.listen();
});
afterEach(async () => await api.close());

test('apply uses server-side apply with the field manager and force', async () => {
  let type: string | undefined;
  api.respondWith((request, response) => {
    type = request.headers['content-type'];
    jsonResponse(service)(request, response);
  });
  await client.apply(services, service);
  assert.deepEqual(api.requests, ['PATCH /api/v1/namespaces/default/services/a?fieldManager=tester&force=true']);
  assert.equal(type, 'application/apply-patch+yaml');
});

test('addOwners merges the list of owners, and succeeds for an object that does not exist', async () => {
  let type: string | undefined;
  api.respondWith((request, response) => {
    type = request.headers['content-type'];
    jsonResponse({ kind: 'Status', code: 404, reason: 'NotFound' }, 404)(request, response);
  });
  await client.addOwners(services, 'default', 'a', []);
  assert.equal(type, 'application/strategic-merge-patch+json');
});

test('get returns undefined and delete succeeds for an object that does not exist', async () => {
  const notFound = jsonResponse(
    { kind: 'Status', code: 404, reason: 'NotFound', message: 'services "a" not found' },
    404,
  );
  api.respondWith(notFound, notFound);
  assert.equal(await client.get(services, 'default', 'a'), undefined);
  await client.delete(services, 'default', 'a', { uid: '1' });
});

test('an ApiError has the status, reason and message of the API server', async () => {
  api.respondWith(
    jsonResponse({ kind: 'Status', code: 422, reason: 'Invalid', message: 'spec.ports: Required value' }, 422),
  );
  await assert.rejects(
    client.apply(services, service),
    (error) =>
      error instanceof ApiError &&
      error.code === 'ZK_API_REJECTED' &&
      error.status === 422 &&
      error.reason === 'Invalid' &&
      error.message === 'PATCH /api/v1/namespaces/default/services/a: spec.ports: Required value',
  );
});

test('an error response in plain text becomes an ApiError with that text', async () => {
  api.respondWith((_, response) => {
    response.writeHead(502);
    response.end('Bad Gateway');
  });
  await assert.rejects(client.apply(services, service), { message: /: Bad Gateway$/ });
});

test('a connection that closes without a response fails with ZK_API_UNREACHABLE', async () => {
  api.respondWith((_, response) => response.destroy());
  await assert.rejects(
    client.apply(services, service),
    (error) => error instanceof CodedError && error.code === 'ZK_API_UNREACHABLE',
  );
});

test('an ApiError has the Retry-After of the response', async () => {
  api.respondWith((_, response) => {
    response.writeHead(429, { 'Retry-After': '3' });
    response.end('too many requests');
  });
  await assert.rejects(client.apply(services, service), { status: 429, retryAfterMs: 3_000 });
});

test('now() follows the clock of the API server', async () => {
  const respondAt = (date: Date) => (_: unknown, response: ServerResponse) => {
    response.writeHead(200, { Date: date.toUTCString() });
    response.end(JSON.stringify({ metadata: {} }));
  };
  const inAnHour = Date.now() + 3_600_000;
  api.respondWith(respondAt(new Date(inAnHour)), respondAt(new Date()));
  await client.apply(services, service);
  assert.ok(Math.abs(client.now().getTime() - inAnHour) < 60_000);
  await client.apply(services, service);
  assert.ok(Math.abs(client.now().getTime() - Date.now()) < 2_000);
});

test('a list older than an earlier one of the same resource type is rejected', async () => {
  const list = (resourceVersion: string) =>
    jsonResponse({ kind: 'ServiceList', metadata: { resourceVersion }, items: [] });
  api.respondWith(list('20'), list('19'), list('5'), list('20'));
  await client.list(services, {});
  await assert.rejects(client.list(services, { namespace: 'default' }), { code: 'ZK_API_STALE' });
  await client.list({ ...services, plural: 'pods' }, {});
  await client.list(services, {});
});

test('a list older than an event of a watch is rejected', async () => {
  api.respondWith(
    watchResponse([{ type: 'BOOKMARK', object: { metadata: { resourceVersion: '30' } } }]),
    jsonResponse({ kind: 'ServiceList', metadata: { resourceVersion: '29' }, items: [] }),
  );
  for await (const event of client.watch(services, {}, '1', new AbortController().signal)) {
    assert.equal(event.type, 'BOOKMARK');
  }
  await assert.rejects(client.list(services, {}), { code: 'ZK_API_STALE' });
});

test('afterWrite receives writes that succeeded, and no others', async () => {
  const writes: string[] = [];
  const hooked = client.withWriteHooks({
    beforeWrite: () => undefined,
    afterWrite: ({ request: { method, path }, response }) =>
      writes.push(`${method} ${path} ${JSON.stringify(response)}`),
  });
  api.respondWith(
    jsonResponse({ kind: 'Status', code: 409 }, 409),
    jsonResponse({ metadata: { resourceVersion: '7' } }),
  );
  await assert.rejects(hooked.apply(services, service), { status: 409 });
  assert.deepEqual(writes, []);
  await hooked.apply(services, service);
  assert.deepEqual(writes, ['PATCH /api/v1/namespaces/default/services/a {"metadata":{"resourceVersion":"7"}}']);
});

test('no write is sent if beforeWrite throws', async () => {
  const hooked = client.withWriteHooks({
    beforeWrite: () => {
      throw new CodedError('ZK_NOT_LEADING', 'another replica holds the lease');
    },
    afterWrite: () => assert.fail('no write may succeed'),
  });
  const notLeading = { code: 'ZK_NOT_LEADING' };
  await assert.rejects(hooked.apply(services, service), notLeading);
  await assert.rejects(hooked.applyStatus(services, service), notLeading);
  await assert.rejects(hooked.create(services, service), notLeading);
  await assert.rejects(hooked.replace(services, service), notLeading);
  await assert.rejects(hooked.mergePatch(services, 'default', 'a', {}), notLeading);
  await assert.rejects(hooked.delete(services, 'default', 'a', { uid: '1' }), notLeading);
  assert.deepEqual(api.requests, []);
});

test('an unanswered write goes on while it is permitted, and is cancelled once it is not', async (context) => {
  context.mock.timers.enable({ apis: ['setInterval'] });
  const beforeWrite = context.mock.fn();
  const hooked = client.withWriteHooks({ beforeWrite, afterWrite: () => undefined });
  api.respondWith((request, response) => {
    context.mock.timers.tick(3 * WRITE_CHECK_INTERVAL_MS);
    jsonResponse(service)(request, response);
  });
  assert.deepEqual(await hooked.apply(services, service), service);
  context.mock.timers.tick(WRITE_CHECK_INTERVAL_MS);
  assert.equal(beforeWrite.mock.callCount(), 4, 'the checks end with the answer');

  const closed = Promise.withResolvers<void>();
  api.respondWith((_, response) => {
    response.on('close', closed.resolve);
    beforeWrite.mock.mockImplementation(() => {
      throw new CodedError('ZK_NOT_LEADING', 'another replica holds the lease');
    });
    context.mock.timers.tick(WRITE_CHECK_INTERVAL_MS);
  });
  await assert.rejects(hooked.apply(services, service), { code: 'ZK_NOT_LEADING' });
  await closed.promise;
});

test('the API server ends a watch without bookmarks before it counts as broken', async () => {
  api.respondWith(watchResponse([]));
  assert.deepEqual(await Array.fromAsync(client.watch(services, {}, '1', new AbortController().signal)), []);
  assert.ok(Number(/timeoutSeconds=(\d+)/.exec(api.requests.join())?.[1]) * 1000 < WATCH_IDLE_TIMEOUT_MS);
});
