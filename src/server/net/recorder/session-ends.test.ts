import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SessionEndCause } from '../../../common/recorder.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { CloseCode } from '../../pipeline/client-connection.ts';
import type { EndingSession } from '../../pipeline/member-observer.ts';
import { SessionEnds, type Circumstances } from './session-ends.ts';

const CLIENT = { id: 1, address: '10.0.0.7', sessionId: 7n, identities: [] };

const HEALTHY: Circumstances = {
  atMs: 0,
  serverId: 1,
  tickTimeMs: 2000,
  epoch: 1,
  servingForMs: 3_600_000,
  outageMs: 0,
  sincePauseMs: Infinity,
  pauseMs: 0,
  learner: () => undefined,
};

const EXPIRY: EndingSession = {
  header: { sessionId: 7n, cxid: 0, zxid: 2 ** 32 + 5, timeMs: 0, type: OpCode.closeSession },
  timeoutMs: 30_000,
  ephemeralCount: 0,
  ephemerals: [],
  client: undefined,
  owner: undefined,
};

function causeAfter(
  code: CloseCode | undefined,
  atDisconnect: Partial<Circumstances>,
  atExpiry: Partial<Circumstances> = {},
): SessionEndCause {
  const ends = new SessionEnds();
  ends.disconnected(CLIENT, code, { ...HEALTHY, ...atDisconnect }, 0);
  return ends.ended(EXPIRY, { ...HEALTHY, atMs: 31_000, ...atExpiry }).cause;
}

test('only a pause or an outage that is long for the session takes the blame from its client', () => {
  const interruptions = (lengthMs: number): Partial<Circumstances>[] => [
    { sincePauseMs: 0, pauseMs: lengthMs },
    { servingForMs: undefined, outageMs: lengthMs },
  ];
  for (const short of interruptions(700)) {
    assert.equal(causeAfter(undefined, short), 'clientGone');
    assert.equal(causeAfter('clientSilent', short), 'clientSilent');
    assert.equal(causeAfter('responsesNotRead', short), 'clientSilent');
  }
  for (const long of interruptions(25_000)) {
    assert.equal(causeAfter(undefined, long), 'memberCutOff');
    assert.equal(causeAfter('clientSilent', long), 'memberCutOff');
    assert.equal(causeAfter('tooManyWatches', long), 'clientRejected');
  }
  assert.equal(causeAfter(undefined, { sincePauseMs: 60_000, pauseMs: 25_000 }), 'clientGone');
});

test('a flood of plain closes is thinned out, but no expiry and no close with ephemerals', () => {
  const ends = new SessionEnds();
  const close: EndingSession = { ...EXPIRY, client: { ...CLIENT, isClosingSession: true } };
  const recorded = (session: EndingSession, atMs: number): number =>
    Array.from({ length: 1000 }, () => ends.admit(session, atMs)).filter(Boolean).length;
  assert.equal(recorded(close, 0), 500);
  assert.equal(recorded(close, 2000), 0);
  assert.equal(recorded(close, 5000), 10);
  assert.equal(recorded({ ...close, ephemeralCount: 1 }, 5000), 1000);
  assert.equal(recorded(EXPIRY, 5000), 1000);
  assert.equal(recorded(close, 3_600_000), 500);
});

test('a plain close is recorded only by a member that had the client', () => {
  const ends = new SessionEnds();
  const close = { ...EXPIRY, header: { ...EXPIRY.header, cxid: 9 } };
  assert.equal(ends.admit(close, 0), false);
  ends.disconnected(CLIENT, undefined, HEALTHY, 0);
  assert.equal(ends.admit(close, 0), true);
  assert.equal(ends.ended(close, HEALTHY).client?.address, CLIENT.address);
  assert.equal(ends.admit(close, 0), false);
});

test('a member that has dropped a client is not blamed if the session went on elsewhere', () => {
  assert.equal(causeAfter('sick', {}), 'memberCutOff');
  assert.equal(causeAfter('sick', {}, { atMs: 600_000 }), 'clientSilent');
  assert.equal(causeAfter('quorumLost', { epoch: 0 }, { servingForMs: 31_000 }), 'noLeader');
  assert.equal(causeAfter('quorumLost', { epoch: 0 }, { atMs: 600_000 }), 'clientSilent');
  // This member was away for all that time, and learns of the expiry only now.
  assert.equal(causeAfter('quorumLost', {}, { atMs: 600_000, servingForMs: undefined }), 'memberCutOff');
});

test('a leader does not blame a learner that it lost only just before the expiry', () => {
  const causeWith = (silentMs: number): SessionEndCause =>
    new SessionEnds().ended(
      { ...EXPIRY, owner: 5 },
      { ...HEALTHY, learner: () => ({ id: 2, isLagging: false, silentMs }) },
    ).cause;
  assert.deepEqual([0, 3000, 25_000].map(causeWith), ['clientSilent', 'clientSilent', 'memberCutOff']);
});
