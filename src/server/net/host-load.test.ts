import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { test } from 'node:test';
import { watchHostLoad } from './host-load.ts';

test('the load for each CPU is reported while the host is overloaded', (t) => {
  const tasksPerCpu = [10, 1, 4];
  t.mock.timers.enable({ apis: ['setInterval'] });
  t.mock.method(os, 'loadavg', () => [(tasksPerCpu.shift() ?? 0) * os.cpus().length]);
  syncBuiltinESMExports();
  const reported: number[] = [];
  watchHostLoad((load) => void reported.push(load));
  t.mock.timers.tick(15_000);
  assert.deepEqual(reported, [10, 4]);
});
