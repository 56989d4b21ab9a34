import assert from 'node:assert/strict';
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { directoryWith } from '../testing/secured-server.ts';
import { Journal, RECORDER_DIRECTORY } from './journal.ts';

const TRACKS = { rare: 1000, flood: 1000 };

async function reopened(directory: string): Promise<Journal<keyof typeof TRACKS>> {
  const journal = new Journal(directory, TRACKS);
  await journal.flush();
  return journal;
}

test('a flood displaces only its own kind, and the files stay small', async (t) => {
  const directory = directoryWith(t, {});
  const journal = await reopened(directory);
  journal.add('rare', { n: 0 });
  for (let n = 0; n < 10_000; n++) {
    journal.add('flood', { n, padding: 'x'.repeat(30) });
    if (n % 303 === 0) await journal.flush();
  }
  const files = join(directory, RECORDER_DIRECTORY);
  assert.ok(readdirSync(files).every((name) => statSync(join(files, name)).size < 3 * TRACKS.flood));
  const next = await reopened(directory);
  assert.deepEqual(next.lines('rare'), ['{"n":0}']);
  assert.deepEqual(next.lines('flood'), journal.lines('flood'));
  assert.match(next.lines('flood').at(-1) ?? '', /9999/);
});

test('damaged and cut lines are skipped, and records from before the files were read come last', async (t) => {
  const directory = directoryWith(t, {});
  const journal = await reopened(directory);
  for (const n of [1, 2, 3]) journal.add('rare', { n });
  await journal.flush();
  const file = join(directory, RECORDER_DIRECTORY, 'rare');
  writeFileSync(file, readFileSync(file, 'utf8').replace('"n":2', '"n":7'));
  appendFileSync(file, '\n\0\0\0\nabc {"n":');
  const second = new Journal(directory, TRACKS);
  second.add('rare', { n: 4 });
  await second.flush();
  for (const each of [second, await reopened(directory)])
    assert.deepEqual(each.lines('rare'), ['{"n":1}', '{"n":3}', '{"n":4}']);
});

test('a file that cannot be written is reported and written later, and a link is not followed', async (t) => {
  const directory = directoryWith(t, { secret: 'unchanged' });
  const file = join(directory, RECORDER_DIRECTORY, 'rare');
  mkdirSync(join(directory, RECORDER_DIRECTORY));
  symlinkSync(join(directory, 'secret'), file);
  const journal = await reopened(directory);
  journal.add('rare', { n: 1 });
  await journal.flush();
  assert.match(journal.error ?? '', /cannot write .*rare/);
  assert.equal(readFileSync(join(directory, 'secret'), 'utf8'), 'unchanged');
  rmSync(file);
  await journal.flush();
  assert.equal(journal.error, undefined);
  assert.deepEqual((await reopened(directory)).lines('rare'), ['{"n":1}']);
});
