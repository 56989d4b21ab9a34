import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteWriter, outlivesRecycling, RECYCLED_BYTES_MAX } from '../../../protocol/jute-writer.ts';
import { framesOf, separateLongSegments } from './client-output.ts';

const LONG_BYTES = RECYCLED_BYTES_MAX + 1;

test('long segments become outputs of their own, in order, and the next step does not overwrite them', () => {
  const writer = new JuteWriter();
  const segments = [2, 3, LONG_BYTES, LONG_BYTES, RECYCLED_BYTES_MAX, 4].flatMap((length, filler) => {
    writer.writeInt(-1);
    writer.writeRaw(new Uint8Array(length).fill(filler));
    return [writer.length - length, writer.length];
  });
  const output = { bytes: writer.view(), segments };
  const expected = framesOf(output);
  const pieces = separateLongSegments(output).map((each) => framesOf(each));
  assert.deepEqual(pieces.map(outlivesRecycling), [false, true, true, true]);
  assert.deepEqual(
    pieces.map(({ buffer }) => buffer === output.bytes.buffer),
    [false, true, true, false],
  );
  writer.recycle();
  writer.writeRaw(new Uint8Array(expected.length).fill(9));
  assert.ok(Buffer.concat(pieces).equals(expected));
});
