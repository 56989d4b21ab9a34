import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONTAINER_OWNER, ownerHigh, ownerLow, ttlOwner } from './ephemeral-owner.ts';
import { OwnerIndex } from './owner-index.ts';

const ZNODES = 150_000;
const REHASHED_IDS_MAX = 65_536;

const OWNERS = { 'ephemeral znodes': 1n, containers: CONTAINER_OWNER, 'TTL znodes': ttlOwner(1000) };

for (const [kind, owner] of Object.entries(OWNERS)) {
  // A Set rehashes all its entries at once when it grows or shrinks, so its size is the work of the longest pause.
  test(`creating or deleting one of many ${kind} rehashes a limited number of ids`, (t) => {
    const constructed = t.mock.method(globalThis, 'Set');
    const index = new OwnerIndex();
    const [high, low] = [ownerHigh(owner), ownerLow(owner)];
    for (let id = 1; id <= ZNODES; id++) index.add(id, high, low);
    constructed.mock.restore();
    const sizes = constructed.mock.calls.map(({ result }) => result?.size ?? 0);
    assert.ok(sizes.reduce((sum, size) => sum + size, 0) >= ZNODES, 'the test sees the sets that hold the ids');
    assert.ok(Math.max(...sizes) <= REHASHED_IDS_MAX, `the sets have the sizes ${sizes.join(', ')}`);
  });
}
