import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RecordedEvent, RecorderResponse, Sample } from '../../../common/recorder.ts';
import { mergeEvents } from '../../../common/recorded-events.ts';
import { eventsIn } from './events.ts';
import { graphsOf } from './graphs.ts';
import type { EnsembleRecord } from './records.ts';

function recordOf(
  nowMs: number,
  samples: readonly Partial<Sample>[],
  events: readonly RecordedEvent[] = [],
): EnsembleRecord {
  const usual = { atMs: 0, requestsPerSecond: 1, sessions: 1, clients: 1, znodes: 5, dataBytes: 1000 };
  const record: RecorderResponse = {
    command: 'recorder',
    error: null,
    serverId: 1,
    nowMs,
    events,
    samples: samples.map((each) => ({ ...usual, ...each })),
  };
  return { members: [{ ...record, name: 'one' }], events: mergeEvents([record]), notes: [] };
}

function expiry(atMs: number, cause: 'closed' | 'noLeader' | 'clientGone'): RecordedEvent {
  return {
    type: 'sessionEnded',
    atMs,
    cause,
    session: `0x${atMs}`,
    zxid: '0x1',
    timeoutMs: 4000,
    ephemerals: [],
    ephemeralCount: 0,
  };
}

test('a graph has a gap where the member did not run, and none after a late sample', () => {
  const samples = [4999, 10_001, 15_002, 40_000].map((atMs) => ({ atMs }));
  const { members } = graphsOf(recordOf(60_000, samples), 3_600_000);
  assert.deepEqual(members[0]?.figures.clients.slice(0, 9), [null, 1, 1, 1, 1, null, null, null, 1]);
});

test('a graph of hours keeps one slow write, and marks it', () => {
  const samples = Array.from({ length: 4320 }, (_, index) => ({
    atMs: 5000 * index,
    syncMaxMs: index === 1001 ? 900 : 1,
  }));
  const events = [
    expiry(100, 'closed'),
    { type: 'slowSync', atMs: 5_004_000, durationMs: 900, isPending: false } as const,
  ];
  const { timesMs, members, marks } = graphsOf(recordOf(21_600_000, samples, events), 21_600_000);
  assert.equal(timesMs.length, 361);
  assert.deepEqual(
    marks.map(({ index }) => members[0]?.figures.syncMaxMs[index]),
    [900],
  );
});

test('many expired sessions are one row for each cause, and only times select events', () => {
  const ends = Array.from({ length: 500 }, (_, index) =>
    expiry(2000 + index, index % 2 === 0 ? 'noLeader' : 'clientGone'),
  );
  const record = recordOf(9000, [], [{ type: 'stopped', atMs: 1000 }, ...ends, { type: 'healthy', atMs: 8000 }]);
  const { events } = eventsIn(record, ['1970-01-01T00:00:00Z', '1970-01-01T00:00:05Z'], 0);
  assert.deepEqual(
    events?.map(({ atMs, repeats }) => [atMs, repeats]),
    [
      [2499, 249],
      [2498, 249],
      [1000, 0],
    ],
  );
  assert.equal(eventsIn(record, ['0x5', undefined], 0).events, undefined);
});
