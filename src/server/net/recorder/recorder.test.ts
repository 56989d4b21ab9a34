import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AdminClient } from '../../../client/admin-client.ts';
import type { SessionsResponse } from '../../../common/admin-api.ts';
import { explainEvent, mergeEvents } from '../../../common/recorded-events.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { until } from '../../../common/testing/until.ts';
import { startSecuredServer, SUPER_USER } from '../testing/secured-server.ts';

const auth = `digest:${SUPER_USER.credentials}`;

test('the record has figures and ended sessions but no secret, survives a restart, and needs an administrator', async (t) => {
  const { admin, connect, restart } = await startSecuredServer(t);
  const member = new AdminClient(admin, { auth });
  const client = connect();
  client.addAuth('digest', 'alice:password');
  await client.create('/lock', Buffer.from('confidential'), { mode: 'ephemeral' });
  const session = formatSessionId(client.sessionId);
  await client.close();
  await until('there is a sample', async () => (await member.recorder()).samples.length > 0);
  await restart();
  await until('the files are read', async () => (await member.recorder()).samples.length > 0);
  const record = await member.recorder();
  const events = mergeEvents([record]).filter(({ type }) => type !== 'pause' && type !== 'slowSync');
  assert.deepEqual(
    events.map(({ type }) => type),
    ['started', 'serving', 'sessionEnded', 'stopped', 'started', 'serving'],
  );
  assert.deepEqual(mergeEvents([await member.recorder({ session })]).map(explainEvent), [
    `Session ${session} of 127.0.0.1 (digest:alice) was closed by its client. Deleted with it: /lock.`,
  ]);
  const { requestsPerSecond = 0, syncMs = 0, latencyMaxMs = 0, dataBytes } = record.samples[0] ?? {};
  assert.ok(requestsPerSecond > 0 && syncMs > 0 && latencyMaxMs > 0);
  assert.equal(dataBytes, (await member.status()).dataSize.bytes);
  assert.doesNotMatch(JSON.stringify(record), /password|confidential|alice:/);
  assert.deepEqual((await member.recorder({ untilMs: 1 })).events, []);
  assert.match((await member.command('recorder?since=noon')).error ?? '', /must be milliseconds/);
  await assert.rejects(new AdminClient(admin).recorder(), /401/);
});

test('sessions tells what a busy client does', async (t) => {
  const { admin, connect } = await startSecuredServer(t);
  const client = connect();
  await Promise.all(Array.from({ length: 1220 }, (_, index) => client.exists(index % 4 ? '/hot' : `/q/${index}`)));
  const { sessions } = (await new AdminClient(admin, { auth }).command('sessions')) as SessionsResponse;
  assert.deepEqual(sessions[0]?.operations, [
    { operation: 'exists', path: '/hot', share: 0.75 },
    { operation: 'exists', path: '/q/*', share: 0.25 },
  ]);
});
