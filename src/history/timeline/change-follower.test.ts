import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChangeRejection } from '../../common/change-stream.ts';
import { entry } from '../../state/storage/testing/test-storage.ts';
import { ChangeFollower } from './change-follower.ts';
import { formatCursor, parseCursor } from './cursor.ts';
import { batchOf } from '../testing/batches.ts';

/** What the follower concludes from one answer of each member. */
function round(follower: ChangeFollower, nowMs: number, ...types: readonly (ChangeRejection['type'] | undefined)[]) {
  const answers = types.map((type) => type && { type, timeline: 'initial', committedZxid: 9 });
  return answers.map((answer) => follower.handle(answer, nowMs).type).at(-1);
}

const follow = (): ChangeFollower => new ChangeFollower(3, { after: { zxid: 1 } }, 1000);

test('it asks one member after the other, and stays with the one that answers', () => {
  const follower = follow();
  assert.equal(round(follower, 0, undefined, 'tooOld'), 'retry');
  assert.equal(follower.handle(batchOf(1, [entry(2)]), 0).type, 'batch');
  assert.deepEqual([follower.member, follower.request.timeline, follower.request.after?.zxid], [2, 'initial', 2]);
});

test('a cursor is too old if all members say so, or if the others stay silent for long', () => {
  assert.equal(round(follow(), 0, 'tooOld', 'tooOld', 'tooOld'), 'tooOld');
  const follower = follow();
  assert.equal(round(follower, 0, undefined, undefined, undefined), 'wait');
  assert.equal(round(follower, 5000, 'tooOld', undefined, 'tooOld'), 'wait');
  assert.equal(round(follower, 5999, 'tooOld', undefined, 'tooOld'), 'wait');
  assert.equal(round(follower, 6000, 'tooOld', undefined, 'tooOld'), 'tooOld');
});

test('another timeline needs no waiting, and an ensemble that stays behind the cursor has diverged', () => {
  assert.equal(round(follow(), 0, undefined, 'otherTimeline', undefined), 'otherTimeline');
  const follower = follow();
  assert.equal(round(follower, 0, 'ahead', 'ahead', 'ahead'), 'wait');
  assert.equal(round(follower, 1000, 'ahead', 'ahead', 'ahead'), 'diverged');
});

test('a cursor is read as it is printed, and only its zxid is required', () => {
  for (const text of ['0x100000005', 'initial:0x5', '0x5:0000abcd', 'a-b_c:0x0:ffffffff', '0x12345678:0x5']) {
    assert.equal(formatCursor(parseCursor(text) ?? assert.fail(text)), text);
  }
  for (const text of ['', '5', 'initial', '../x:0x5', '0x5:abc', 'a:b:0x5', '2026-03-01T14:02:00Z']) {
    assert.equal(parseCursor(text), undefined, text);
  }
  assert.throws(() => parseCursor('0xffffffffffffffff'), { code: 'ZK_CLI_ARGUMENTS' });
});
