import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AdminClient } from '../../../client/admin-client.ts';
import type { SessionsResponse, SubtreeResponse } from '../../../common/admin-api.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { startSecuredServer, SUPER_USER } from '../testing/secured-server.ts';

const auth = `digest:${SUPER_USER.credentials}`;

test('subtree returns each znode once, in bounded pages, and only to an administrator', async (t) => {
  const { admin, connect } = await startSecuredServer(t);
  const children = Array.from({ length: 300 }, (_, index) => `/a/c${300 - index}`);
  const paths = ['/a', ...children.flatMap((child) => [child, `${child}/x`]), '/b'];
  await connect().multi(paths.map((path) => ({ type: 'create', path })));
  const ask = async (query: string): Promise<SubtreeResponse> =>
    await new AdminClient(admin, { auth }).command(`subtree?${query}`);
  const readAll = async (query: string, after = '/a'): Promise<string[]> => {
    const page = (await ask(`${query}&after=${after}`)).znodes?.map(([path]) => path) ?? [];
    assert.ok(page.length <= 250);
    return page.length === 0 ? [] : [...page, ...(await readAll(query, page.at(-1)))];
  };
  assert.deepEqual(await readAll('path=/a'), paths.slice(1, -1));
  assert.deepEqual(await readAll('path=/a&children'), children);
  const [before, after] = [(await ask('path=/a')).eventLoop, (await ask('path=/a')).eventLoop];
  assert.ok(
    before !== undefined && after !== undefined && after.activeMs > before.activeMs && after.idleMs >= before.idleMs,
  );
  assert.equal((await ask('path=/a&after=/a/deleted')).znodes, undefined);
  for (const query of ['path=a', 'path=/a&after=/b']) assert.match((await ask(query)).error ?? '', /must be/);
  for (const command of ['subtree', 'sessions']) await assert.rejects(new AdminClient(admin).command(command), /401/);
});

test('sessions names users without their hashes, and finds the watchers of a path', async (t) => {
  const { admin, connect } = await startSecuredServer(t);
  const [watcher, other] = [connect(), connect()];
  watcher.addAuth('digest', 'alice:secret');
  for (const path of ['/a', '/b', '/b', '/c']) await watcher.exists(path, () => undefined);
  await other.create('/c');
  const ask = async (query: string): Promise<SessionsResponse['sessions']> =>
    ((await new AdminClient(admin, { auth }).command(`sessions?${query}`)) as SessionsResponse).sessions;
  const id = formatSessionId(watcher.sessionId);
  assert.equal((await ask('')).length, 2);
  assert.deepEqual(
    (await ask('watching=/b')).map((each) => [each.id, each.users, each.watches]),
    [[id, ['digest:alice'], 2]],
  );
  assert.deepEqual((await ask(`id=${id}`))[0]?.watchedPaths?.toSorted(), ['/a', '/b']);
});
