import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memberReport } from './member-reader.ts';

// Untyped on purpose: released members keep sending this JSON, whatever becomes of AdminStatus.
const FAILURE = {
  port: 'quorum',
  direction: 'out',
  address: 'books-1',
  reason: 'wrongName',
  lastAt: '2026-01-02T00:00:00.000Z',
  certificate: { names: ['other'], notBefore: '2026-01-01T00:00:00.000Z', notAfter: '2027-01-01T00:00:00.000Z' },
};
const STORE = { certificate: { fingerprint: 'AA:01' }, trusted: [{ fingerprint: 'BB:02' }], reloadError: 'no key' };
const LOOKING = {
  serverId: 1,
  podUid: 'uid-1',
  state: 'looking',
  serving: false,
  epoch: 3,
  lastZxid: '0x300000005',
  leaderId: null,
  version: '0.1.0',
  configuration: { version: '100000000', servers: [{ id: 1, address: 'books-0:2888:3888', role: 'participant' }] },
};
const LEADER = {
  ...LOOKING,
  state: 'leader',
  serving: true,
  leaderId: 1,
  volume: { bytes: 1000, freeBytes: 400 },
  learners: [{ id: 2, lag: 7 }],
  tls: { stores: { quorum: STORE, client: STORE }, failures: [FAILURE] },
};

test('the operator reads the status of a member of release 0.1.0', () => {
  assert.deepEqual(memberReport.parse(LEADER), LEADER);
  assert.deepEqual(memberReport.parse(LOOKING), { ...LOOKING, leaderId: undefined });
});

test('a later release may add fields, roles of learners, and reasons of TLS failures', () => {
  const tls = { stores: {}, failures: [{ ...FAILURE, reason: 'revoked' }] };
  const later = { ...LEADER, tls, archive: {}, learners: [{ id: 2, role: 'witness', lag: 7 }] };
  assert.deepEqual(memberReport.parse(later), { ...LEADER, tls });
});

test('the measured numbers of a sickness and of greedy clients do not reach the plan', () => {
  const [sickness, client] = [{ cause: 'slowDisk' }, { address: '10.0.3.7', cause: 'reads' }];
  const measured = { sickness: { ...sickness, evidence: '5012 ms' }, greedyClients: [{ ...client, used: 1000 }] };
  assert.deepEqual(memberReport.parse({ ...LEADER, ...measured }), { ...LEADER, sickness, greedyClients: [client] });
});

test('a status without the UID of its pod, or with a field of another type, is no report', () => {
  for (const change of [{ podUid: undefined }, { epoch: '3' }, { state: 'read-only' }]) {
    assert.equal(memberReport.safeParse({ ...LEADER, ...change }).success, false, JSON.stringify(change));
  }
});
