import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

test('long fields are cut, in the log and in the audit log', () => {
  const script = `
    const { createLogs } = await import(${JSON.stringify(import.meta.resolve('./logger.ts'))});
    const { logger, writeAudit } = createLogs('info', 1);
    const fields = { path: 'n'.repeat(100_000), count: 3 };
    logger.warn('rejected', fields);
    writeAudit(fields);`;
  const output = execFileSync(process.execPath, ['--input-type=module', '--eval', script], { encoding: 'utf8' });
  const lines = output.trim().split('\n');
  const expected = { path: `${'n'.repeat(4093)}...`, count: 3 };
  assert.deepEqual(
    lines.map((line) => JSON.parse(line) as typeof expected).map(({ path, count }) => ({ path, count })),
    [expected, expected],
  );
});

test('control characters are escaped in the logs of members and of the operator, and read back unchanged', () => {
  const text = 'a\n\u001b\u007f\u0085\u009b\u2028\u202e\u2066z';
  const script = `
    const { createLogs } = await import(${JSON.stringify(import.meta.resolve('./logger.ts'))});
    const { jsonLogger } = await import(${JSON.stringify(import.meta.resolve('../../operator/logger.ts'))});
    const { logger, writeAudit } = createLogs('info', 1);
    const user = ${JSON.stringify(text)};
    for (const each of [logger, jsonLogger('info')]) each.warn(user, { user });
    writeAudit({ user });`;
  const output = execFileSync(process.execPath, ['--input-type=module', '--eval', script], { encoding: 'utf8' });
  assert.match(output, /^([ -~]+\n){3}$/);
  for (const line of output.trim().split('\n')) assert.equal((JSON.parse(line) as { user: string }).user, text);
});

test('the case of a level does not matter', () => {
  const script = `
    const { createLogs } = await import(${JSON.stringify(import.meta.resolve('./logger.ts'))});
    for (const level of ['SILENT', 'Error', 'DEBUG']) createLogs(level, 1).logger.warn(level);`;
  const output = execFileSync(process.execPath, ['--input-type=module', '--eval', script], { encoding: 'utf8' });
  assert.equal((JSON.parse(output) as { msg: string }).msg, 'DEBUG');
});
