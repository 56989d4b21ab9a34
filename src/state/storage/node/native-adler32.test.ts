import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { adler32At } from '../formats/adler32.ts';
import { viewOf } from '../formats/log-format.ts';
import { fastAdler32At, loadNativeAdler32 } from './native-adler32.ts';

test("the project's Node has zlib's checksum, and it equals ours at every alignment", () => {
  const native = loadNativeAdler32();
  assert.ok(native !== undefined);
  for (const bytes of [randomBytes(300_000), Buffer.alloc(300_000, 0xff)]) {
    const view = viewOf(bytes.subarray(3));
    for (const length of [1, 2047, 2048, 5552, 5553, 65_537, 299_000]) {
      for (let start = 0; start < 17; start++) {
        const expected = adler32At(view, start, start + length);
        assert.equal(native(view, start, start + length), expected);
        assert.equal(fastAdler32At(view, start, start + length), expected);
      }
    }
  }
});
