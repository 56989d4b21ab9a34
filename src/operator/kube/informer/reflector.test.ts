import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import type { KubeObject } from '../../../api/objects.ts';
import type { KubeClient, Scope } from '../client/kube-client.ts';
import { FakeApiServer, jsonResponse, watchResponse, type Responder } from '../client/fake-api-server.ts';
import { Reflector } from './reflector.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';

const pods = { group: '', version: 'v1', plural: 'pods' };

let api: FakeApiServer;
let client: KubeClient;
let stop: AbortController;

beforeEach(async () => {
  api = new FakeApiServer();
  client = await api.listen();
  stop = new AbortController();
});
afterEach(async () => {
  stop.abort();
  await api.close();
});

function pod(name: string, resourceVersion: string, uid = name): KubeObject {
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'default', uid, resourceVersion } };
}

function list(resourceVersion: string, ...items: readonly KubeObject[]): Responder {
  return jsonResponse({ kind: 'PodList', metadata: { resourceVersion }, items });
}

const timeout = 10_000;

/** Runs a reflector until it has reported this many changes. */
async function runUntil(count: number, scope: Scope = {}): Promise<{ seen: string[]; failures: number }> {
  const seen: string[] = [];
  let failures = 0;
  const { promise, resolve } = Promise.withResolvers<void>();
  const reflector = new Reflector<KubeObject>({
    client,
    type: pods,
    scope,
    logger: SILENT,
    onChange: ({ type, object }) => {
      seen.push(`${type} ${object.metadata.name}@${object.metadata.resourceVersion}`);
      if (seen.length === count) resolve();
    },
    onFailure: () => (failures += 1),
  });
  const running = reflector.run(stop.signal);
  await promise;
  stop.abort();
  await running;
  return { seen, failures };
}

/** The resource versions from which watches were started. */
function watchedVersions(): (string | null)[] {
  return api.requests
    .map((request) => new URL(request.split(' ')[1] ?? '', 'http://any').searchParams)
    .filter((query) => query.has('watch'))
    .map((query) => query.get('resourceVersion'));
}

test(
  'lists in pages, watches from the version of the list, and resumes from the last bookmark',
  { timeout },
  async () => {
    api.respondWith(
      jsonResponse({ kind: 'PodList', metadata: { resourceVersion: '10', continue: 'more' }, items: [pod('a', '3')] }),
      list('10', pod('b', '4')),
      watchResponse([
        { type: 'MODIFIED', object: pod('a', '11') },
        { type: 'BOOKMARK', object: { metadata: { resourceVersion: '20' } } },
      ]),
      watchResponse([{ type: 'DELETED', object: pod('b', '21') }], 'stayOpen'),
    );
    const { seen, failures } = await runUntil(4);
    assert.deepEqual(seen, ['ADDED a@3', 'ADDED b@4', 'MODIFIED a@11', 'DELETED b@21']);
    assert.deepEqual(watchedVersions(), ['10', '20']);
    assert.equal(failures, 0);
    assert.match(api.requests[1] ?? '', /continue=more/);
    assert.match(api.requests[2] ?? '', /allowWatchBookmarks=true/);
  },
);

test('after a broken connection the watch resumes from the last version, without a new list', { timeout }, async () => {
  api.respondWith(
    list('10', pod('a', '3')),
    watchResponse([{ type: 'MODIFIED', object: pod('a', '12') }], 'disconnect'),
    watchResponse([{ type: 'MODIFIED', object: pod('a', '13') }], 'stayOpen'),
  );
  const { seen, failures } = await runUntil(3);
  assert.deepEqual(seen, ['ADDED a@3', 'MODIFIED a@12', 'MODIFIED a@13']);
  assert.deepEqual(watchedVersions(), ['10', '12']);
  assert.equal(failures, 1);
});

for (const [where, respond] of [
  [
    'as an event of the watch',
    watchResponse([{ type: 'ERROR', object: { kind: 'Status', code: 410, reason: 'Expired' } }]),
  ],
  [
    'as the response to the watch request',
    jsonResponse({ kind: 'Status', code: 410, reason: 'Expired', message: 'too old' }, 410),
  ],
] as const) {
  test(
    `an expired resource version, reported ${where}, leads to a new list that reports deletions`,
    { timeout },
    async () => {
      api.respondWith(
        list('10', pod('a', '3'), pod('b', '4')),
        respond,
        list('50', pod('b', '4')),
        watchResponse([{ type: 'ADDED', object: pod('c', '51') }], 'stayOpen'),
      );
      const { seen } = await runUntil(4);
      assert.deepEqual(seen, ['ADDED a@3', 'ADDED b@4', 'DELETED a@3', 'ADDED c@51']);
      assert.deepEqual(watchedVersions(), ['10', '50']);
    },
  );
}

test('lists again after five failed watches in a row', { timeout }, async () => {
  // After a restore of etcd from a backup, the API server does not have the requested version yet.
  const tooLarge = jsonResponse(
    { kind: 'Status', code: 504, reason: 'Timeout', message: 'Too large resource version' },
    504,
  );
  api.respondWith(
    list('90', pod('a', '3')),
    ...Array.from({ length: 5 }, () => tooLarge),
    list('90', pod('a', '3'), pod('b', '4')),
    watchResponse([], 'stayOpen'),
  );
  const { seen, failures } = await runUntil(2);
  assert.deepEqual(seen, ['ADDED a@3', 'ADDED b@4']);
  assert.equal(failures, 5);
});

test('retries after any other failure', { timeout }, async () => {
  api.respondWith(
    jsonResponse({ kind: 'Status', code: 500, message: 'etcd is unavailable' }, 500),
    (_, response) => response.destroy(),
    jsonResponse({ kind: 'Status', code: 429, reason: 'TooManyRequests' }, 429),
    list('10', pod('a', '3')),
    (_, response) => response.end('{"type":"ADDED","object":{"metadata":\n'),
    watchResponse([{ type: 'ADDED', object: pod('b', '11') }], 'stayOpen'),
  );
  const { seen, failures } = await runUntil(2);
  assert.deepEqual(seen, ['ADDED a@3', 'ADDED b@11']);
  // The client retries a failed list once by itself, so only the first list counts as failed. The other failure is the
  // watch with invalid JSON.
  assert.equal(failures, 2);
});

test('passes the selectors of its scope to list and watch', { timeout }, async () => {
  api.respondWith(list('10'), watchResponse([{ type: 'ADDED', object: pod('a', '11') }], 'stayOpen'));
  await runUntil(1, { labelSelector: 'app=zoo', fieldSelector: 'metadata.namespace!=books' });
  for (const request of api.requests)
    assert.match(request, /labelSelector=app%3Dzoo&fieldSelector=metadata.namespace%21%3Dbooks/);
  assert.equal(api.requests.length, 2);
});
