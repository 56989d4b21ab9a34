import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { CRC_START, crcUpdate, crcValue } from './crc32.ts';

test('CRC-32 equals that of zlib, computed in one part or in two', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 300 }), fc.nat(300), (bytes, at) => {
      const split = Math.min(at, bytes.length);
      const crc = crcUpdate(crcUpdate(CRC_START, bytes, 0, split), bytes, split, bytes.length);
      assert.equal(crcValue(crc), crc32(bytes));
    }),
  );
});
