import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AdminClient } from '../../../client/admin-client.ts';
import type { SessionsResponse } from '../../../common/admin-api.ts';
import { explainEvent, mergeEvents, severityOf } from '../../../common/recorded-events.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { temporaryDirectory } from '../../../common/testing/temporary-directory.ts';
import { until } from '../../../common/testing/until.ts';
import { startSecuredServer, SUPER_USER } from '../testing/secured-server.ts';
import { Recorder } from './recorder.ts';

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

test('only a start after a crash is shown as one, also after the clock has stepped back, and in any period', async (t) => {
  const dataDir = await temporaryDirectory(t);
  t.mock.timers.enable({ apis: ['Date'] });
  const recorder = new Recorder({ serverId: 1, dataDir, tickTimeMs: 2000 });
  const started = { type: 'started', version: '1' } as const;
  const life = [
    [1000, started],
    [5000, { type: 'stopped' }],
    [4000, started],
    [7000, started],
  ] as const;
  for (const [atMs, event] of life) {
    t.mock.timers.setTime(atMs);
    recorder.record(event);
  }
  await recorder.stop();
  const crashesSince = (sinceMs: number) => {
    const record = recorder.read({ sinceMs });
    assert.ok('events' in record);
    const events = mergeEvents([{ serverId: 1, events: [...record.events] }]);
    return events.filter((event) => explainEvent(event).includes('killed')).map(({ atMs }) => atMs);
  };
  assert.deepEqual([crashesSince(0), crashesSince(6000)], [[7000], [7000]]);
});

test('the crash of a member that does not mark crashes is found in its events', () => {
  const started = { type: 'started', version: '0.4.0' } as const;
  const events = [started, { type: 'stopped' } as const, started, started].map((event, atMs) =>
    Object.assign({ atMs }, event),
  );
  assert.deepEqual(mergeEvents([{ serverId: 1, events }]).map(severityOf), ['info', 'info', 'info', 'warning']);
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
