import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { OUTPUT_FORMATS } from './format.ts';
import { compareTimes, formatLogLine, parseLogLine } from './log-lines.ts';

const TIME = '2026-01-01T10:00:00.000000500Z';

test('times are ordered across time zones and within a millisecond', () => {
  const times = ['2026-01-01T10:00:00Z', '2026-01-01T12:00:00.0000001+02:00', TIME, '2026-01-01T09:00:01-01:00'];
  assert.deepEqual(times.toReversed().toSorted(compareTimes), times);
});

test('a line of the server is printed with its member and its fields', () => {
  const line = parseLogLine('zoo-0', `${TIME} {"level":"warn","time":"x","serverId":1,"ms":12,"msg":"slow"}`);
  assert.ok(line);
  assert.equal(
    stripVTControlCharacters(formatLogLine(line, 'text')),
    '2026-01-01T10:00:00.000Z zoo-0 warn  slow ms=12\n',
  );
});

test('a line that is not JSON is kept', () => {
  for (const msg of ['    at main', '{"cut', '12']) {
    assert.deepEqual(parseLogLine('zoo-0', `${TIME} ${msg}`), { member: 'zoo-0', time: TIME, msg });
  }
});

test('control characters in a line are printed as escapes, in every format', () => {
  const line = { member: 'zoo-0', time: TIME, msg: 'a\u001b[2J', path: '/\u009b2J' };
  for (const format of OUTPUT_FORMATS) {
    const text = formatLogLine(line, format);
    assert.ok(!text.includes('\u001b[2J') && !text.includes('\u009b'), format);
  }
});
