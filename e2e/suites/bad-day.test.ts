import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Browser } from 'playwright-core';
import { ConsoleUnderTest, launchBrowser } from '../console/browser.ts';
import { archivedNow, RESOURCES_FOR_BULK, startArchivedCluster } from './support/archived-cluster.ts';
import type { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { loseVolume } from './support/faults.ts';
import { commandsOf, PLUGIN, runCommands } from './support/guide.ts';
import { kubectlCommand } from './support/kubectl.ts';

// The shortest way through the console, a restore and a recovery, on one ensemble and with the commands of the guides.
// console.test.ts, restore.test.ts and recovery.test.ts have the other cases.

const cluster = new ClusterUnderTest('e2e-bad-day', 'example');
const { namespace, address } = cluster;
let browser: Browser;
let client: ClientPod;
let beforeMistake: string;
/** The number of znodes below /app, and a hash of their data and ACLs. */
let application: string;

const shell = (commands: string): Promise<string> => runCommands(namespace, commands);
const zabctl = (line: string, pod = 'example-0'): Promise<string> =>
  shell(`kubectl exec ${pod} -c server -- zabctl ${line}`);
const describeApplication = (): Promise<string> => client.run('subtree', address, '/app', 'describe');

async function assertOnEveryMember(path: string, value: string): Promise<void> {
  const values = await Promise.all(
    [0, 1, 2].map(async (ordinal) => (await zabctl(`get ${path}`, `example-${ordinal}`)).trim()),
  );
  assert.deepEqual(values, [value, value, value]);
}

before(async () => {
  browser = await launchBrowser();
  // A restore and a recovery each wait for the longest session timeout.
  client = await startArchivedCluster(cluster, { maxSessionTimeout: 15_000 }, { resources: RESOURCES_FOR_BULK });
  await client.run('subtree', address, '/app', 'create', '2000');
  // zabctl takes its CPU time from the member in whose container it runs, so it runs alone.
  await zabctl('create /config right');
  application = await describeApplication();
  assert.match(application, /"count": 2002,/);
  beforeMistake = await archivedNow(cluster);
  await client.run('subtree', address, '/app', 'delete');
  await zabctl('set /config wrong');
  await archivedNow(cluster);
});

after(async () => {
  await browser.close();
  await cluster.remove();
});

test('the console shows the members, and the mistake from the archive', async (t) => {
  const args = [PLUGIN, ...kubectlCommand(['-n', namespace]).args, 'console'];
  const ui = await ConsoleUnderTest.start(browser, { program: process.execPath, args });
  t.after(() => ui.stop());
  await ui.open('');
  await ui.shows(/3 of 3 members serve/);
  await ui.shows(/UTC 0x/, ui.card('Restorable'));
  await ui.open('history?path=/config');
  await ui.shows(/setData \/config .*− right \+ wrong/);
  assert.deepEqual(ui.problems, []);
});

test('the ensemble is restored from its archive to the time before the mistake', async () => {
  await shell(await commandsOf('restore.md', 'In place', { '2026-05-04T14:02:00Z': beforeMistake }));
  await cluster.waitUntilReady();
  assert.equal(await describeApplication(), application);
  await assertOnEveryMember('/config', 'right');
});

test('after the loss of two volumes of three, the quorum is recovered from the survivor', async () => {
  await zabctl('set /config newest');
  await Promise.all(['example-1', 'example-2'].map((name) => loseVolume(namespace, name)));
  await cluster.waitForCondition('StorageHealthy', { reason: 'MajorityLostData', message: /only example-0 may/ });
  const advice = await shell(await commandsOf('disaster-recovery.md', 'A lost quorum'));
  const [, zxid = assert.fail(advice)] = /--survivor example-0 --zxid (0x[0-9a-f]+)/.exec(advice) ?? [];
  await shell(await commandsOf('disaster-recovery.md', 'Confirm the recovery', { '0x400000008': zxid }));
  await cluster.waitUntilReady();
  assert.equal(await describeApplication(), application);
  await assertOnEveryMember('/config', 'newest');
});
