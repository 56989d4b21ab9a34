import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatTarget, parseTarget } from './target.ts';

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
