import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { formatOverview } from './status.ts';

type Overview = Parameters<typeof formatOverview>[0];

const MIB = 2 ** 20;

function overviewWith(more: Partial<Overview>): Overview {
  const empty = { members: [], conditions: [], events: [], warnings: [] };
  return {
    name: 'zoo',
    namespace: 'default',
    phase: 'Ready',
    message: undefined,
    archive: undefined,
    address: 'zoo:2181',
    tls: undefined,
    ...empty,
    ...more,
  };
}

const MEMBER = {
  name: 'zoo-0',
  id: 1,
  answers: true,
  role: 'leader',
  ready: true,
  sickness: undefined,
  greedyClients: undefined,
  fenced: false,
  zxid: '0x1',
  lag: 0,
  clients: 2,
  memory: { bytes: 256 * MIB, bytesMax: 1024 * MIB },
  dataSize: { bytes: 128 * MIB, bytesMax: 256 * MIB },
  volume: { bytes: 1024 * MIB, freeBytes: 922 * MIB },
  volumeNearlyFull: false,
  certificate: undefined,
  version: '1.0.0',
  node: 'a',
} as const;

test('a member has its memory, data and disk, each as a part of its limit', () => {
  const older = { ...MEMBER, name: 'zoo-1', memory: undefined, dataSize: { bytes: 3 * MIB } };
  const text = stripVTControlCharacters(formatOverview(overviewWith({ members: [MEMBER, older] }), 0));
  assert.match(text, /CLIENTS +MEMORY +DATA +DISK/);
  assert.match(text, /zoo-0 .* 25% of 1Gi +50% of 256Mi +10% of 1Gi/);
  assert.match(text, /zoo-1 .* - +3Mi +10% of 1Gi/);
});

test('control characters in a message are printed as escapes', () => {
  assert.match(formatOverview(overviewWith({ message: 'a\u001b[2J' }), 0), /a\\u001b\[2J/);
});

test('a sick member and greedy clients are named, with the evidence and the reaction', () => {
  const sick = { ...MEMBER, ready: false, sickness: { cause: 'slowDisk', evidence: 'no write for 5012 ms' } } as const;
  const client = { address: '10.0.3.7\n', cause: 'reads', used: 1000, limit: 1000, waitedMs: 1 } as const;
  const busy = { ...MEMBER, name: 'zoo-1', greedyClients: Array.from({ length: 5 }, () => client) };
  const text = stripVTControlCharacters(formatOverview(overviewWith({ members: [sick, busy] }), 0));
  assert.match(text, /zoo-0 .* not ready, sick /);
  assert.match(text, /^zoo-0 is sick: no write for 5012 ms\. The member has disconnected its clients/m);
  assert.match(
    text,
    /^zoo-1 slows the greedy client 10\.0\.3\.7\S+: 1000 reads at once \(limit 1000\)\nzoo-1 slows 2 more/m,
  );
});
