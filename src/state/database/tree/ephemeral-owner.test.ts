import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  CONTAINER_OWNER,
  ownerFromHalves,
  ownerHigh,
  ownerKind,
  ownerLow,
  TTL_MAX_MS,
  ttlMsOf,
  ttlOwner,
} from './ephemeral-owner.ts';

const kindOf = (owner: bigint): string => ownerKind(ownerHigh(owner), ownerLow(owner));

test('an ephemeral owner distinguishes sessions, containers and TTL znodes', () => {
  assert.equal(kindOf(0n), 'none');
  assert.equal(kindOf(0x0100_0000_0000_0001n), 'session');
  assert.equal(kindOf(CONTAINER_OWNER), 'container');
  assert.equal(kindOf(BigInt.asIntN(64, 0xff00000000000001n)), 'ttl');
  assert.equal(kindOf(ttlOwner(TTL_MAX_MS)), 'ttl');
  assert.equal(ttlMsOf(ttlOwner(TTL_MAX_MS)), TTL_MAX_MS);
  // Session ids start with the server id: those of server 255 start like the mark of TTL znodes.
  assert.equal(kindOf(BigInt.asIntN(64, 0xff01000000000001n)), 'session');
});

test('an ephemeral owner can be split into halves and joined again', async () => {
  await fc.assert(
    fc.property(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), (owner) => {
      assert.equal(ownerFromHalves(ownerHigh(owner), ownerLow(owner)), owner);
    }),
  );
});
