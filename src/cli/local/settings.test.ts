import assert from 'node:assert/strict';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { CHECKOUT, clientAddress, readSettings } from './settings.ts';

test('variables that are missing or empty have their defaults', () => {
  for (const environment of [{}, { PORT: '', DATA: '', INIT_CWD: '/elsewhere' }]) {
    const { directory, members } = readSettings(environment);
    assert.equal(directory, join(CHECKOUT, 'local-data'));
    assert.deepEqual(members.map(clientAddress), ['127.0.0.1:2181', '127.0.0.1:2182', '127.0.0.1:2183']);
  }
});

test('the highest PORT uses each port up to 65535 once', () => {
  const ports = readSettings({ PORT: '65524' }).members.flatMap((member) => Object.values(member.ports));
  assert.deepEqual(
    ports.toSorted((a, b) => a - b),
    Array.from({ length: 12 }, (_, index) => 65_524 + index),
  );
});

test('a PORT that is no number, or out of range, is rejected', () => {
  for (const PORT of ['abc', '0', '80', '-2181', '2181.5', '2e3', '0x885', '65525', 'localhost:2181']) {
    assert.throws(() => readSettings({ PORT }), { code: 'ZK_CONFIG_INVALID', message: /from 1024 to 65524/ }, PORT);
  }
});

test('DATA is relative to the directory in which npm was started, or to the home directory', () => {
  const directoryOf = (DATA: string): string => readSettings({ DATA, INIT_CWD: '/project' }).directory;
  assert.equal(directoryOf('zoo'), '/project/zoo');
  assert.equal(directoryOf('/var/zoo'), '/var/zoo');
  assert.equal(directoryOf('~/zoo'), join(homedir(), 'zoo'));
  assert.equal(directoryOf('~zoo'), '/project/~zoo');
});
