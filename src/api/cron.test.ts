import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cron } from 'croner';
import * as fc from 'fast-check';
import { CRON_FIELDS } from './cron.ts';

/** The highest value of each field. */
const HIGHEST = [59, 23, 31, 12, 7];

/** Texts of one field, right and wrong ones. Ranges end at the highest value: beyond it, the operator may still find a time. */
function fieldTexts(highest: number): fc.Arbitrary<string> {
  const value = fc.oneof(
    { weight: 8, arbitrary: fc.nat({ max: highest + 3 }).map(String) },
    fc.constantFrom('JAN', 'dec', 'MON', 'sat', 'x', '', '*', 'L'),
  );
  const ordered = fc
    .tuple(fc.nat({ max: highest }), fc.nat({ max: highest }))
    .map((ends) => ends.toSorted((a, b) => a - b).join('-'));
  const item = fc.oneof(
    { weight: 3, arbitrary: value },
    ordered,
    fc
      .tuple(fc.oneof(fc.constant('*'), value, ordered), fc.nat({ max: highest }))
      .map(([from, step]) => `${from}/${step}`),
  );
  return fc.array(item, { minLength: 1, maxLength: 3 }).map((items) => items.join(','));
}

function isValid(index: number, text: string): boolean {
  const fields = ['0', '0', '*', '*', '*'].with(index, text);
  try {
    return new Cron(fields.join(' '), { paused: true, mode: '5-part' }) instanceof Cron;
  } catch {
    return false;
  }
}

for (const [index, { name, pattern }] of CRON_FIELDS.entries()) {
  test(`the API server accepts the same values for the ${name} as the operator`, async () => {
    await fc.assert(
      fc.property(fieldTexts(HIGHEST[index] ?? 0), (text) => {
        assert.equal(new RegExp(pattern).test(text), isValid(index, text), text);
      }),
      { numRuns: 2_000 },
    );
  });
}
