import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TestResult } from './suite.ts';
import { findProblems, retryRaces } from './verdict.ts';

const known = [{ tests: ['A.jmx*'], error: /InstanceNotFound/, reason: 'It reads a JMX bean.' }];
const passed = (name: string): TestResult => ({ name, outcome: 'passed' });
const failed = (name: string, detail = ''): TestResult => ({ name, outcome: 'failed', detail });
const expected = failed('A.jmxBean', 'javax.management.InstanceNotFoundException');

test('a known failure with its error is no problem, and neither is a further pass', () => {
  assert.deepEqual(findProblems([expected, passed('A.ping'), passed('A.new')], known, 1), []);
});

const cases: [string, TestResult[], number, RegExp][] = [
  ['a failure that is not listed', [expected, failed('A.ping')], 0, /^A\.ping fails\n/],
  ['a listed test with another error', [failed('A.jmxBean', 'ConnectionLoss')], 0, /another error[^]*ConnectionLoss/],
  ['a listed test that passes', [expected, passed('A.jmxOther')], 0, /^A\.jmxOther passes; remove it/],
  ['a listed test that is skipped', [{ name: 'A.jmxBean', outcome: 'skipped' }], 0, /no such test has run/],
  ['a lower number of passes', [expected, passed('A.ping')], 2, /^1 tests have passed, but 2 in the recorded run/],
];
for (const [what, results, recordedPasses, problem] of cases) {
  test(`${what} fails the suite`, () => {
    const problems = findProblems(results, known, recordedPasses);
    assert.equal(problems.length, 1);
    assert.match(problems[0] ?? '', problem);
  });
}

test('only a failed race is repeated: until it passes, and at most twice', async () => {
  const reruns: string[] = [];
  const results = [failed('Race.once'), failed('Race.always'), passed('Race.never'), failed('A.ping')];
  const final = await retryRaces(results, [{ tests: ['Race.*'], reason: 'A race.' }], {
    saved: async () => undefined,
    run: async (name) => {
      reruns.push(name);
      return name === 'Race.once' ? passed(name) : failed(name);
    },
  });
  assert.deepEqual(reruns, ['Race.once', 'Race.always', 'Race.always']);
  assert.deepEqual(
    final.map(({ outcome }) => outcome),
    ['passed', 'failed', 'passed', 'failed'],
  );
  assert.deepEqual(
    final.map(({ retries }) => retries),
    [1, 2, undefined, undefined],
  );
});

test('a continued run counts the retries of the run before it', async () => {
  const saved = { 'Race.settled': [passed('Race.settled')], 'Race.open': [failed('Race.open'), failed('Race.open')] };
  const reruns: string[] = [];
  const final = await retryRaces(
    Object.keys(saved).map((name) => failed(name)),
    [{ tests: ['Race.*'], reason: 'A race.' }],
    {
      saved: async (name, retry) => saved[name as keyof typeof saved][retry - 1],
      run: async (name, retry) => {
        reruns.push(`${name} ${retry}`);
        return passed(name);
      },
    },
  );
  assert.deepEqual(reruns, ['Race.open 3']);
  assert.deepEqual(
    final.map(({ outcome, retries }) => [outcome, retries]),
    [
      ['passed', 1],
      ['passed', 3],
    ],
  );
});
