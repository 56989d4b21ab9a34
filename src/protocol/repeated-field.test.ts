import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { JuteReader } from './jute-reader.ts';
import { JuteWriter } from './jute-writer.ts';
import { RepeatedField } from './repeated-field.ts';

function encode(...lists: string[][]): Uint8Array {
  const writer = new JuteWriter();
  for (const list of lists) writer.writeStrings(list);
  return writer.copy();
}

test('every value is read as it was written, whatever came before it', async () => {
  const list = fc.array(fc.constantFrom('', 'a', 'b', 'ab', 'x'.repeat(300)), { maxLength: 2 });
  await fc.assert(
    fc.property(fc.array(list, { maxLength: 30 }), (lists) => {
      const field = new RepeatedField((reader) => reader.readStrings());
      const reader = new JuteReader(encode(...lists));
      assert.deepEqual(
        lists.map(() => field.read(reader)),
        lists,
      );
      assert.equal(reader.remaining, 0);
    }),
  );
});

test('the same bytes give the same object, unless the input ends before them', () => {
  const field = new RepeatedField((reader) => reader.readStrings());
  const bytes = encode(['world']);
  assert.equal(field.read(new JuteReader(bytes)), field.read(new JuteReader(bytes)));
  assert.throws(() => field.read(new JuteReader(bytes, 0, bytes.length - 1)), { code: 'ZK_FRAME_MALFORMED' });
});
