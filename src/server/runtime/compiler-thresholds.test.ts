import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cachedDataVersionTag } from 'node:v8';
import { lowerCompilerThresholdsWhenBusy } from './compiler-thresholds.ts';
import { changeV8Flag } from './v8-flags.ts';

test('the thresholds fall once, in the first busy second, and V8 knows each of them', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  let steps = 5000;
  const tags = [cachedDataVersionTag()];
  lowerCompilerThresholdsWhenBusy(
    () => steps,
    (name, calls) => {
      changeV8Flag(name, calls);
      tags.push(cachedDataVersionTag());
    },
  );
  const pass = (seconds: number, stepsInEach: number) => {
    for (let second = 0; second < seconds; second++) {
      steps += stepsInEach;
      t.mock.timers.tick(1000);
    }
  };
  pass(100, 50);
  assert.equal(tags.length, 1);
  pass(3, 1000);
  assert.equal(tags.length, 4);
  assert.equal(new Set(tags).size, 4);
});
