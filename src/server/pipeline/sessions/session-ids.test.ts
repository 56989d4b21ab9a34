import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SessionIds } from './session-ids.ts';

/** The first id of a server whose random bytes are all 0 at first, then all 1, and so on. */
function firstId(serverId: number, ...taken: bigint[]): bigint {
  let byte = 0;
  const ids = new SessionIds(serverId, { next: () => 0, fill: (bytes) => void bytes.fill(byte++) });
  return ids.next((id) => taken.includes(id));
}

test('a session id begins with the id of its server, and is negative from 128 on, as in Java', () => {
  assert.equal(firstId(3), 0x0300_0000_0000_0000n);
  assert.equal(firstId(255), -(2n ** 56n));
});

test('0, ids in use and the marker of container znodes are skipped', () => {
  assert.equal(firstId(0), 0x0001_0101_0101_0101n);
  assert.equal(firstId(3, 0x0300_0000_0000_0000n), 0x0301_0101_0101_0101n);
  assert.equal(firstId(128), -(2n ** 63n) + 0x0001_0101_0101_0101n);
});
