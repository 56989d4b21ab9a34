import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { anonymousBytes } from './process-limits.ts';

function anonymousKib(t: TestContext, status: string, meminfo: string): number | undefined {
  const proc = mkdtempSync(join(tmpdir(), 'proc-'));
  t.after(() => rmSync(proc, { recursive: true }));
  mkdirSync(join(proc, 'self'));
  writeFileSync(join(proc, 'self/status'), status);
  writeFileSync(join(proc, 'meminfo'), meminfo);
  const bytes = anonymousBytes(proc);
  return bytes === undefined ? undefined : bytes / 1024;
}

/** Of an idle Node in gVisor. */
const SANDBOX_STATUS = 'VmSize:\t1232600 kB\nVmRSS:\t148096 kB\nVmData:\t573632 kB\n';
const SANDBOX_MEMINFO = 'MemTotal:         262144 kB\nAnonPages:         13424 kB\nMapped:           117432 kB\n';

test('Linux reports the anonymous memory of the process', (t) => {
  assert.equal(anonymousKib(t, 'VmRSS:\t   68608 kB\nRssAnon:\t   20160 kB\n', SANDBOX_MEMINFO), 20_160);
});

test("in gVisor, Node's program does not count as anonymous memory", (t) => {
  assert.equal(anonymousKib(t, SANDBOX_STATUS, SANDBOX_MEMINFO), 13_424);
});

test('other processes never raise the anonymous memory above the resident memory', (t) => {
  assert.equal(anonymousKib(t, SANDBOX_STATUS, 'AnonPages:       9000000 kB\n'), 148_096);
});

test('the anonymous memory is unknown if no file has it', (t) => {
  assert.equal(anonymousKib(t, SANDBOX_STATUS, ''), undefined);
  assert.equal(anonymousKib(t, '', SANDBOX_MEMINFO), undefined);
  assert.equal(anonymousBytes(import.meta.dirname), undefined);
});
