import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { Run } from './run.ts';

// The program behind `make sim-operator`. `--seed N` repeats one run with its trace. `--until TEXT` ends at
// the first violation that contains the text.

const { values } = parseArgs({
  options: {
    seed: { type: 'string' },
    until: { type: 'string' },
    forbid: { type: 'string' },
    slow: { type: 'boolean', default: false },
    events: { type: 'string' },
    first: { type: 'string', default: '1' },
    runs: { type: 'string', default: '300' },
  },
});
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const isTraced = values.seed !== undefined;
const [first, runs] = [Number(values.seed ?? values.first), isTraced ? 1 : Number(values.runs)];
if (!Number.isSafeInteger(first) || !Number.isSafeInteger(runs) || runs < 1)
  throw new RangeError('SEED, FIRST and RUNS must be whole numbers, and RUNS at least 1');
const events = values.events === undefined ? undefined : Number(values.events);
if (events !== undefined && !(Number.isSafeInteger(events) && events > 0))
  throw new RangeError('EVENTS must be a whole number, and at least 1');

const forbidden = values.forbid === undefined ? undefined : new RegExp(values.forbid);
// The default timeout of a webhook.
const writeMs = values.slow ? 10_000 : 0;
const failed: number[] = [];
for (let seed = first; seed < first + runs; seed++) {
  try {
    await new Run(seed, isTraced ? print : undefined, { forbidden, writeMs }).play(events);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const violation = isTraced && error.name !== 'AssertionError' ? String(error.stack) : error.message;
    if (values.until !== undefined && violation.includes(values.until)) {
      print(`seed ${seed}`);
      process.exit(1);
    }
    print(`VIOLATION in seed ${seed}: ${violation}`);
    failed.push(seed);
  }
}
const variables = [
  `SEED=${failed[0]}`,
  ...(forbidden === undefined ? [] : [`FORBID='${forbidden.source}'`]),
  ...(values.slow ? ['SLOW=1'] : []),
  ...(events === undefined ? [] : [`EVENTS=${events}`]),
];
if (failed.length > 0 && !isTraced) print(`Repeat a run with: make sim-operator ${variables.join(' ')}`);
print(`${runs - failed.length} passed, ${failed.length} failed`);
// `make test` adds up the results of all parts from their TAP files.
const tap = process.env['TAP'] ?? '';
if (tap !== '') writeFileSync(tap, `# pass ${runs - failed.length}\n# fail ${failed.length}\n`);
process.exitCode = failed.length === 0 ? 0 : 1;
