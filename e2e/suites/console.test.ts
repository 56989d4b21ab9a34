import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Browser } from 'playwright-core';
import { ConsoleUnderTest, launchBrowser } from '../console/browser.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import { runProgram } from '../support/run-program.ts';
import type { Command } from '../support/server-programs.ts';
import { createBackup, waitForBackup } from './support/backups.ts';
import { BackgroundScript, ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { PLUGIN, programOf } from './support/guide.ts';
import { apply, kubectl, kubectlCommand } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import { S3Server } from './support/s3-server.ts';

// `kubectl zab console` in Chromium. e2e/interop/console.test.ts covers the views in depth.

const cluster = new ClusterUnderTest('e2e-console', 'example');
const { namespace } = cluster;
const inNamespace = (...args: string[]): Promise<string> => kubectl(['-n', namespace, ...args]);
const setFinalizers = (pod: string, finalizers: string[] | null): Promise<string> =>
  inNamespace('patch', 'pod', pod, '--type=merge', `--patch=${JSON.stringify({ metadata: { finalizers } })}`);
const plugin = (...options: string[]): Command => ({
  program: process.execPath,
  args: [PLUGIN, ...kubectlCommand(['-n', namespace]).args, ...options, 'console'],
});

let browser: Browser;
let ui: ConsoleUnderTest;
let holder: BackgroundScript;

before(async () => {
  await recreateNamespace(namespace);
  const s3 = await S3Server.start(namespace, { tls: true });
  await S3Server.createCredentials(namespace, 'backup-credentials');
  await apply(cluster.manifest({ archive: { destination: s3.destination() } }));
  await Promise.all([cluster.waitUntilReady(), ClientPod.start(namespace, { name: 'checkout' })]);
  const python = ['python3', '-c', await programOf('recipes.md', 'Locks'), cluster.address, '/locks/stock', 'worker-1'];
  const { program, args } = kubectlCommand(['-n', namespace, 'exec', '-i', 'checkout', '--', ...python]);
  const child = spawn(program, args);
  killOnExit(child);
  holder = new BackgroundScript(child);
  await holder.waitForLines('the client holds the lock', (lines) => lines.length > 0);
  await inNamespace('exec', 'example-0', '-c', 'server', '--', 'zabctl', 'create', '/config', 'v1');
  await createBackup(namespace, 'example-1', { clusterRef: { name: cluster.name }, destination: s3.destination() });
  await waitForBackup(namespace, 'example-1');
  await inNamespace('exec', 'example-0', '-c', 'server', '--', 'zabctl', 'set', '/config', 'v2');
  browser = await launchBrowser();
  ui = await ConsoleUnderTest.start(browser, plugin());
});

after(async () => {
  await Promise.all([ui.stop(), holder.finish()]);
  await browser.close();
  await kubectl(['-n', namespace, 'delete', 'cb', '--all', '--timeout=120s'], { timeoutMs: 130_000 });
  await cluster.remove();
});

test('the ensemble has members, certificates, conditions, backups and a restorable range', async () => {
  await ui.open('');
  await ui.shows(/3 of 3 members serve/);
  await ui.shows(/Data .* of .*Disk .*Certificate, quorum until/, ui.card('example-0'));
  await ui.shows(/Ready True/, ui.card('Conditions'));
  await ui.shows(/example-1 Complete/, ui.card('Backups'));
  await ui.shows(/UTC 0x/, ui.card('Restorable'));
  await ui.checkAppearance('kubernetes');
});

test('the holder of a lock leads to its pod', async () => {
  await ui.open('recipes');
  await ui.shows(/worker-1 holds .*e2e-console\/checkout · \d/, ui.card('/locks/stock'));
  await ui.card('/locks/stock').getByRole('link', { name: /^0x/ }).click();
  await ui.shows(/Pod e2e-console\/checkout .*Identity anonymous/);
  await ui.open('search?q=stock');
  await ui.shows(/2 paths/);
});

test('history comes from the archive and from a backup', async () => {
  await ui.open('history?source=backup/example-1&show=diff&path=/config');
  await ui.shows(/− v1 \+ v2.*kubectl zab undo .*--backup=example-1 \/config/);
  await ui.open('history?path=/config');
  await ui.shows(/setData \/config .*− v1 \+ v2/);
});

test('it recovers from a lost port-forward and from a deleted pod', async () => {
  await ui.open('');
  await ui.shows(/3 of 3 members serve/);
  const children = readFileSync(`/proc/${ui.process.pid}/task/${ui.process.pid}/children`, 'utf8').trim().split(' ');
  const proxy = Number(children.find((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('--unix-socket')));
  process.kill(proxy, 'SIGSTOP');
  await ui.shows(/Unreachable .*No member answers/);
  process.kill(proxy, 'SIGKILL');
  await ui.shows(/3 of 3 members serve/);
  // The next pod could otherwise serve before the console has asked again.
  await setFinalizers('example-2', ['zabkeeper.dev/e2e']);
  await inNamespace('delete', 'pod', 'example-2', '--wait=false');
  try {
    await ui.shows(
      /example-2 (leader|follower) (looking|unreachable).*example-2 unreachable /,
      ui.card('Role changes'),
    );
  } finally {
    await setFinalizers('example-2', null);
  }
  await cluster.waitUntilReady();
  await ui.shows(/3 of 3 members serve/);
});

test('the message for a missing permission names it', async (t) => {
  await inNamespace('create', 'serviceaccount', 'viewer');
  await inNamespace('create', 'role', 'viewer', '--verb=get,list', '--resource=coordinationclusters.zabkeeper.dev');
  await inNamespace('create', 'rolebinding', 'viewer', '--role=viewer', `--serviceaccount=${namespace}:viewer`);
  const { program, args } = kubectlCommand(['config', 'view', '--minify', '--flatten', '--output=json']);
  const config = JSON.parse(execFileSync(program, args, { encoding: 'utf8' })) as { users: { user: object }[] };
  for (const entry of config.users) entry.user = { ...entry.user, as: `system:serviceaccount:${namespace}:viewer` };
  const directory = mkdtempSync(join(tmpdir(), 'zabkeeper-console-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'kubeconfig'), JSON.stringify(config));
  const { exitCode, output } = await runProgram(plugin(`--kubeconfig=${join(directory, 'kubeconfig')}`));
  assert.equal(exitCode, 1);
  assert.match(
    output,
    /needs the Kubernetes permission .*'create pods\/portforward' and 'get secrets example-operator'/,
  );
});
