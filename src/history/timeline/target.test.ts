import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatTarget, parseTarget, parseZxid } from './target.ts';

test('a target is latest, a zxid, or a time with its zone', () => {
  for (const [text, expected] of [
    ['latest', 'latest'],
    ['0x30000000A', '0x30000000a'],
    [' 0x0\n', '0x0'],
    ['2026-03-01T14:02:00Z', '2026-03-01T14:02:00.000Z'],
    ['2026-03-01 14:02 UTC', '2026-03-01T14:02:00.000Z'],
    ['2026-03-01t14:02:03.123456789z', '2026-03-01T14:02:03.123Z'],
    ['2026-03-01T14:02:03,5+0100', '2026-03-01T13:02:03.500Z'],
    ['2026-03-01T23:02:00-05:30', '2026-03-02T04:32:00.000Z'],
  ] as const) {
    assert.equal(formatTarget(parseTarget(text)), expected);
  }
});

test('anything else is rejected with the reason', () => {
  for (const [text, message] of [
    ['2026-03-01T14:02', /has no time zone; write 2026-03-01T14:02:00Z/],
    ['2026-02-30T14:02:00Z', /not a time that exists/],
    ['2026-03-01T25:00:00Z', /not a time that exists/],
    ['2026-03-01T14:02:00+24:00', /not a time that exists/],
    ['0x20000000000000', /not a zxid/],
    ['12884901893', /not a point in time/],
    ['2026-03-01', /not a point in time/],
    ['', /not a point in time/],
  ] as const) {
    assert.throws(() => parseTarget(text), { code: 'ZK_CLI_ARGUMENTS', message }, text);
  }
});

test('a bare number is not guessed at, and the error spells out what it can mean', () => {
  for (const [text, message] of [
    ['12884901893', /; write 0x300000005 for the decimal zxid, or 0x12884901893 for the hexadecimal zxid$/],
    ['30000000a', /; write 0x30000000a for the hexadecimal zxid$/],
    ['1772373720', /, or 2026-03-01T14:02:00.000Z for the Unix time$/],
    ['1772373720123', /, or 2026-03-01T14:02:00.123Z for the Unix time$/],
    ['9'.repeat(30), /; write a time such as/],
  ] as const) {
    assert.throws(() => parseTarget(text), { code: 'ZK_CLI_ARGUMENTS', message }, text);
  }
  assert.throws(() => parseZxid('12884901893'), { message: /is not a zxid; write 0x300000005 for the decimal zxid/ });
});
