import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReplyCode } from '../../../protocol/opcodes.ts';
import { LOCAL_OWNER, SessionTracker } from './session-tracker.ts';

test('the first connection to use a session owns it; others get SessionMoved until they take it over', () => {
  const tracker = new SessionTracker(2000);
  tracker.track(1n, 4000, 0);
  assert.equal(tracker.check(1n, 5), ReplyCode.ok);
  assert.equal(tracker.check(1n, LOCAL_OWNER), ReplyCode.sessionMoved);
  tracker.setOwner(1n, LOCAL_OWNER);
  assert.equal(tracker.check(1n, LOCAL_OWNER), ReplyCode.ok);
  assert.equal(tracker.check(1n, 5), ReplyCode.sessionMoved);
  assert.equal(tracker.check(2n, 5), ReplyCode.sessionExpired);
});

test('a closing session cannot be touched, taken over or used', () => {
  const tracker = new SessionTracker(2000);
  tracker.track(1n, 4000, 0);
  tracker.setClosing(1n);
  assert.ok(!tracker.touch(1n, 4000, 100));
  tracker.setOwner(1n, 5);
  assert.equal(tracker.check(1n, 5), ReplyCode.sessionExpired);
  assert.equal(tracker.nextDeadlineMs(), Infinity);
  tracker.remove(1n, 0);
  assert.equal(tracker.get(1n), undefined);
});

test('sessions expire in batches, each session once, and are closing afterwards', () => {
  const tracker = new SessionTracker(1000);
  for (let id = 1n; id <= 5n; id++) tracker.track(id, 2000, 0);
  tracker.touch(5n, 9000, 0);
  assert.deepEqual(tracker.takeExpired(2999, 10), []);
  const first = tracker.takeExpired(3000, 3).map(({ id }) => id);
  assert.equal(first.length, 3);
  assert.ok(tracker.nextDeadlineMs() <= 3000);
  const second = tracker.takeExpired(3000, 3).map(({ id }) => id);
  assert.deepEqual(new Set([...first, ...second]), new Set([1n, 2n, 3n, 4n]));
  assert.equal(tracker.check(1n, LOCAL_OWNER), ReplyCode.sessionExpired);
  assert.equal(tracker.check(5n, LOCAL_OWNER), ReplyCode.ok);
});

test('with local sessions, requests of unknown sessions are valid, but not those of closed ones', () => {
  const tracker = new SessionTracker(2000, 10_000);
  tracker.track(1n, 4000, 0);
  assert.equal(tracker.check(2n, 5), ReplyCode.ok);
  assert.deepEqual([tracker.canOwnEphemerals(1n), tracker.canOwnEphemerals(2n)], [true, false]);
  tracker.remove(1n, 1000);
  tracker.remove(3n, 9000);
  assert.equal(tracker.check(1n, 5), ReplyCode.sessionExpired);
  tracker.remove(4n, 12_000);
  assert.equal(tracker.check(3n, 5), ReplyCode.sessionExpired);
});
