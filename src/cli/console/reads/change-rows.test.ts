import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ChangeRows } from './change-rows.ts';

/** Each line is `session type path`, and a number is a pause in seconds. The first zxid is 0x11. */
function fold(lines: readonly (string | number)[], shownPath = '/') {
  const folded = new ChangeRows(shownPath, true);
  let timeMs = 0;
  for (const line of lines) {
    if (typeof line === 'number') timeMs += 1000 * line;
    else {
      const [session = '', type = '', path = ''] = line.split(' ');
      const [time, zxid] = [new Date(timeMs).toISOString(), `0x${(0x11 + folded.count).toString(16)}`];
      folded.add({ session, type, path, time, zxid, users: null, address: null });
    }
  }
  const { rows, olderUntil } = folded.finish();
  const texts = rows.map(({ type, path, previous, zxid, series }) => {
    const what = series ? `${series.count} ${series.includesRoot ? 'at' : 'below'} ${series.root}` : path;
    return `${type} ${what} ${previous}..${zxid}`;
  });
  return { texts, olderUntil };
}

const times = (length: number, line: (index: number) => string) => Array.from({ length }, (_, index) => line(index));

test('a recursive delete is one row that begins before its first child, whatever happens meanwhile', () => {
  const lines = ['a delete /q/x/1', 'b delete /q/y/1', 'a delete /q/y/2', 'a setData /alive', 'a delete /other/z'];
  assert.deepEqual(fold([...lines, 'a delete /q/x', 'a delete /q/y', 'a delete /q']).texts, [
    'delete 5 at /q 0x10..0x18',
    'delete /other/z 0x14..0x15',
    'setData /alive 0x13..0x14',
    'delete /q/y/1 0x11..0x12',
  ]);
});

test('deleted siblings are one row, until the session pauses', () => {
  assert.deepEqual(fold(['a delete /q/1', 9, 'a delete /q/2', 11, 'a delete /q']).texts, [
    'delete /q 0x12..0x13',
    'delete 2 below /q 0x10..0x12',
  ]);
});

test('a busy znode or parent is one row, except for the znode that is shown', () => {
  const lines = times(6, (index) => `s${index} setData /busy`);
  assert.deepEqual(fold([...lines, 'a setData /b', 'a setData /b', ...times(5, (n) => `a create /q/${n}`)]).texts, [
    'create 5 below /q 0x18..0x1d',
    'setData /b 0x17..0x18',
    'setData /b 0x16..0x17',
    'setData 6 at /busy 0x10..0x16',
  ]);
  assert.equal(fold(lines, '/busy').texts.length, 6);
});

test('old rows are dropped, but no part of a wide recursive delete', () => {
  const { texts, olderUntil } = fold([
    ...times(3000, (index) => `a delete /q/${index}/leaf`),
    ...times(3000, (index) => `b setData /other/${index}`),
    ...times(3000, (index) => `a delete /q/${index}`),
    'a delete /q',
  ]);
  assert.deepEqual([texts[0], texts.length], ['delete 6001 at /q 0x10..0x2339', 1000]);
  assert.equal(Number(olderUntil), 0x10 + 6000 - 999);
});
