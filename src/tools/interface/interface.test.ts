import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { restore } from '../../history/restore/restore.ts';
import { inspectSnapshot } from '../../history/streams/snapshot-file.ts';
import { FileStore } from '../../history/stores/file-store.ts';
import { backupAt, EMPTY_SNAPSHOT } from '../../history/testing/snapshots.ts';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { asLines } from '../../cli/command-line/output.ts';
import { inspectFields, restoreFields } from '../../cli/zabctl/commands/backup-report.ts';
import type { ZooServer } from '../../server/net/server.ts';
import { freePorts } from '../../common/testing/free-ports.ts';
import { startServer } from '../../server/net/testing/start-server.ts';
import { answeredInterface, zooCfg, type Ports } from './answers.ts';
import { documentedInterface, keysOf, manifestInterface } from './documented.ts';

const ROOT = join(import.meta.dirname, '../../..');
const LIST = join(import.meta.dirname, 'offered.txt');
const OFFERED = readFileSync(LIST, 'utf8').trimEnd().split('\n');
const REPLACED_BY = ' -> ';

/** Three voters and an observer. */
const MEMBERS = 4;

async function ensembleInterface(t: TestContext): Promise<string[]> {
  const directory = await temporaryDirectory(t);
  const members: Ports[] = [];
  while (members.length < MEMBERS) {
    const [client = 0, admin = 0, metrics = 0, quorum = 0, election = 0] = await freePorts(5);
    members.push({ client, admin, metrics, quorum, election });
  }
  const servers: ZooServer[] = [];
  try {
    for (const [index, own] of members.entries()) {
      servers.push(await startServer(zooCfg(own, members, join(directory, String(index))), index + 1));
    }
    return await answeredInterface(members);
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
  }
}

async function zabctlInterface(t: TestContext): Promise<string[]> {
  const directory = await temporaryDirectory(t);
  const store = new FileStore(join(directory, 'backup'));
  writeFileSync(store.location, EMPTY_SNAPSHOT);
  const restored = await restore(backupAt(store.location), join(directory, 'data'), {});
  assert.ok(restored);
  const results = {
    inspect: inspectFields('', await inspectSnapshot(store.read(), '')),
    restore: restoreFields('', restored),
  };
  return Object.entries(results).flatMap(([command, fields]) =>
    keysOf(fields, '').map((key) => `json zabctl ${command} ${key}`),
  );
}

test('everything that a release offered is still there', async (t) => {
  const current = new Set([
    ...manifestInterface(ROOT),
    ...documentedInterface(ROOT),
    ...(await ensembleInterface(t)),
    ...(await zabctlInterface(t)),
  ]);
  const missing = OFFERED.filter((line) => !current.has(line.split(REPLACED_BY).at(-1) ?? ''));
  assert.equal(asLines(missing), '', `users rely on these, so keep each beside its new name:\n${asLines(missing)}`);
  if (process.env['UPDATE_INTERFACE'] === '1')
    writeFileSync(LIST, asLines([...current.union(new Set(OFFERED))].toSorted()));
});

test('the guides name each alert, condition and reason that was replaced', () => {
  const guide = readFileSync(join(ROOT, 'docs/guide/former-names.md'), 'utf8');
  const replaced = OFFERED.flatMap((line) => /^(?:alert|condition|reason) (\w+) -> /.exec(line)?.[1] ?? []);
  assert.notEqual(replaced.length, 0);
  assert.deepEqual(
    replaced.filter((name) => !guide.includes(`\`${name}\``)),
    [],
  );
});
