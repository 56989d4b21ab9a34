import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { AdminClient } from '../../src/client/admin-client.ts';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { formatSessionId } from '../../src/common/session-id.ts';
import type { RecordedEvent } from '../../src/common/recorder.ts';
import { ConsoleUnderTest, launchBrowser } from '../console/browser.ts';
import { Workload } from '../console/workload.ts';
import { archivedSettings, Archiver } from '../support/archiver.ts';
import { Ensemble } from '../support/ensemble.ts';
import { LoopDisk, mountError } from '../support/lab/loop-disk.ts';
import type { Member } from '../support/member.ts';
import { runProgram } from '../support/run-program.ts';
import { nodeCommand } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';
import { RawConnection } from './raw/connection.ts';
import { createZnodes } from './support/create-znodes.ts';
import { withFlood } from './support/flood.ts';

// Five incidents are over before the console starts. Each cause must be on the screen within three clicks from the first page,
// and the command of docs/guide/incidents.md must print it.

const AUTH = 'digest:super:secret';
const LOCK = '/shop/locks/inventory';
const EVENTS = ['events', '--since', '-10m'];
const ITEMS = Array.from({ length: 40 }, (_, index) => `/shop/queue/item-${index}`);

function untilRecorded({ spec }: Member, what: string, holds: (event: RecordedEvent) => boolean): Promise<unknown> {
  const admin = new AdminClient(`127.0.0.1:${spec.ports.admin}`, { auth: AUTH });
  return waitFor(what, async () => (await admin.recorder()).events.some(holds), { intervalMs: 250, timeoutMs: 60_000 });
}

/** Returns the id of the leader whose disk hung. */
async function hangDisk(ensemble: Ensemble, disks: readonly LoopDisk[], zk: ZooKeeper): Promise<number> {
  const leader = await ensemble.leader();
  const thaw = await disks[leader.spec.id - 1]?.freeze();
  try {
    await waitFor('a write succeeds', () => zk.set('/shop', null));
    await untilRecorded(leader, 'the leader is sick', ({ type }) => type === 'sick');
  } finally {
    await thaw?.();
  }
  await untilRecorded(leader, 'the former leader has recovered', ({ type }) => type === 'healthy');
  await ensemble.untilServing();
  return leader.spec.id;
}

/** Returns the session of the client, which froze while it held a lock. */
async function freezeClient(workload: Workload): Promise<string> {
  const [holder] = await workload.queue('Locks', LOCK, 'checkout-0');
  const path = `${LOCK}/${(await workload.zk.children(LOCK)).children.join()}`;
  const { ephemeralOwner } = (await workload.zk.get(path)).stat;
  assert.ok(holder !== undefined);
  workload.freeze(holder);
  await waitFor('the session has expired', async () => (await workload.zk.exists(path)) === undefined);
  return formatSessionId(ephemeralOwner);
}

async function flood(member: Member): Promise<void> {
  const open = (): Promise<RawConnection> => RawConnection.open({ port: member.clientPort, timeoutMs: 40_000 });
  const [greedy, other] = await Promise.all([open(), open()]);
  await greedy.do({ op: 'auth', scheme: 'digest', auth: Buffer.from('crawler:pw') });
  await withFlood(other, { op: 'exists', path: '/', watch: false }, 1, () =>
    withFlood(greedy, { op: 'getData', path: '/shop/config', watch: false }, 50_000, async () => {
      await untilRecorded(member, 'the client is slowed', ({ type }) => type === 'greedyClient');
    }),
  );
  for (const connection of [greedy, other]) {
    await connection.drop();
    await (await RawConnection.open({ port: member.clientPort, session: connection.session })).close();
  }
}

describe('incidents before the start of the console', { skip: await mountError() }, () => {
  const cleanUp = new AsyncDisposableStack();
  let ui: ConsoleUnderTest;
  let zk: ZooKeeper;
  let archiver: Archiver;
  let sickId: number;
  let frozenSession: string;
  let archive: string;
  let access: string[];

  before(async () => {
    const browser = cleanUp.adopt(await launchBrowser(), (each) => each.close());
    const disks: LoopDisk[] = [];
    const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', settings: archivedSettings });
    for (const member of ensemble.members) {
      disks.push(cleanUp.adopt(await LoopDisk.create(1024 ** 3), (disk) => disk.remove()));
      await disks.at(-1)?.hold(member);
    }
    cleanUp.defer(() => ensemble.stop());
    await ensemble.startAll();
    access = ['--server', ensemble.connectString, '--auth', AUTH];
    archive = join(ensemble.directory, 'archive');
    archiver = cleanUp.adopt(await Archiver.start(ensemble.members, archive), async (each) => void (await each.stop()));
    await archiver.untilComplete();
    const workload = cleanUp.adopt(new Workload(ensemble.connectString), (each) => each.stop());
    zk = workload.zk;
    for (const path of ['/shop', '/shop/queue', '/shop/heartbeat', '/jobs', '/images', ...ITEMS]) await zk.create(path);
    await zk.create('/shop/config', Buffer.from('{"checkout":true}'));
    for (const name of ['a', 'b', 'c']) await zk.create(`/images/${name}`, Buffer.alloc(700_000));

    sickId = await hangDisk(ensemble, disks, zk);
    frozenSession = await freezeClient(workload);
    await flood(await ensemble.leader());
    await createZnodes(
      (await ensemble.leader()).clientPort,
      15_000,
      (index) => `/jobs/job-${String(index).padStart(36, '0')}`,
    );
    for (let beat = 0; beat < 60; beat++) await zk.set('/shop/heartbeat', Buffer.from(String(beat)));
    // One request for each znode, as the recursive deletes of client libraries send.
    const cleaner = new ZooKeeper(ensemble.connectString);
    cleaner.addAuth('digest', 'cleanup:pw');
    for (const path of [...ITEMS, '/shop/queue']) await cleaner.delete(path);
    await cleaner.close();
    await archiver.untilComplete();

    const command = nodeCommand('zabctl', [...access, 'console', '--from', archive]);
    ui = cleanUp.adopt(await ConsoleUnderTest.start(browser, command), (each) => each.stop());
  });

  after(() => cleanUp.disposeAsync());

  /** Opens the first page, and follows links by their names. */
  async function click(...links: [] | [string] | [string, string] | [string, string, string]): Promise<void> {
    await ui.open('');
    for (const name of links) await ui.page.getByRole('link', { name, exact: true }).first().click();
  }

  /** On a loaded machine, pauses of the members can push an event to one of the next pages. */
  async function findEvent(cause: RegExp): Promise<void> {
    const events = ui.card('Events');
    for (let clicks = 0; !cause.test(await events.innerText()); clicks++) {
      assert.ok(clicks < 3, `${cause} is not within three clicks`);
      await events.getByRole('link', { name: 'Next' }).click();
      await ui.shows(new RegExp(` ${20 * clicks + 21} to `), events);
    }
  }

  async function prints(expected: RegExp, ...command: string[]): Promise<void> {
    const { exitCode, output } = await zabctl(...access, ...command);
    assert.equal(exitCode, 0, output);
    assert.match(output, expected);
  }

  it('a hanging disk on the leader', async () => {
    await click();
    const cause = new RegExp(`Member ${sickId} became sick, because its disk does not complete writes`);
    await findEvent(cause);
    await ui.shows(/Peak .*\d s/, ui.card('Highest sync time'));
    await ui.checkAppearance('incidents');
    await prints(cause, ...EVENTS);
  });

  it('a frozen client', async () => {
    await click('Expired sessions');
    await ui.shows(new RegExp(`UTC ${frozenSession} .*client was silent .* went with it: lock ${LOCK}`));
    await ui.checkAppearance('expired');
    await click('Expired sessions', frozenSession);
    const cause = /expired, because the client was silent for its timeout of 10 s/;
    await ui.shows(cause, ui.card('End'));
    await ui.shows(new RegExp(`lock ${LOCK} Deleted ephemeral znodes 1 ${LOCK}/\\w+__lock__0+`));
    await ui.checkAppearance('ended');
    await prints(new RegExp(`${frozenSession} .*${cause.source}.* ${LOCK}/`), ...EVENTS);
  });

  it('a greedy client', async () => {
    await click();
    const cause = /greedy client 127\.0\.0\.1 \(digest:crawler\).* getData \/shop\/config \(\d+%\)/;
    await findEvent(cause);
    await prints(cause, ...EVENTS);
  });

  it('a growing subtree', async () => {
    await click();
    await ui.shows(/The names of the 15,000 children of \/jobs take 6\d\d KiB\. .* jute\.maxbuffer of 1024 KiB/);
    await click('Largest subtrees');
    await ui.shows(/Znodes jobs 3\.\d MiB 15,001 images 2\.0 MiB 4 /, ui.card('Largest children'));
    await ui.shows(/changes since the walk \d+ B Data of the member 5\.\d MiB/, ui.card('Largest children'));
    await ui.checkAppearance('growth');
    await prints(/ \/\n.* 15,001 +\/jobs\n/, 'du');
  });

  it('a recursive delete, which its undo command reverts completely', async () => {
    await click('History');
    await ui.shows(/delete \/shop\/queue and 40 znodes below it .*UTC · digest:cleanup/);
    await ui.shows(/setData \/shop\/heartbeat 60 times .* create \/jobs\/… 15,000 znodes in/);
    await ui.checkAppearance('deleted');
    await prints(
      /delete +\/shop\/queue .*user=digest:cleanup/,
      'history',
      '/shop',
      '--recursive',
      '--since',
      '-10m',
      '--from',
      archive,
    );
    await ui.page.getByRole('link', { name: 'Undo…' }).click();
    await ui.shows(/41 differences/);
    const command = await ui.page.getByRole('group', { name: 'Undo command' }).innerText();
    const environment = { PATH: `${join(import.meta.dirname, '../../bin')}:${process.env['PATH']}` };
    const { exitCode, output } = await runProgram({ program: 'sh', args: ['-c', `${command} --yes`], environment });
    assert.equal(exitCode, 0, output);
    await zk.sync();
    assert.equal((await zk.exists('/shop/queue'))?.numChildren, ITEMS.length);
  });

  it('a period that is selected in a graph opens History, with its changes and events', async () => {
    await click();
    const graph = ui.card('Highest sync time').locator('.u-over');
    await graph.scrollIntoViewIfNeeded();
    const { x = 0, y = 0, width = 0 } = (await graph.boundingBox()) ?? {};
    await ui.page.mouse.move(x + 1, y + 20);
    await ui.page.mouse.down();
    await ui.page.mouse.move(x + width - 1, y + 20, { steps: 4 });
    await ui.page.mouse.up();
    await ui.shows(/changes in \d+ rows .* \/shop\/heartbeat .* Events .*(warning|info) /);
    assert.match(ui.page.url(), /\/history\?at=\d{4}-.*Z&until=\d{4}-.*Z$/);
    await ui.checkAppearance('period');
  });

  it('History has presets, a picker, filters and pages, and Show reads again', async () => {
    const { page } = ui;
    const show = (): Promise<void> => page.getByRole('button', { name: 'Show' }).click();
    await ui.open('history?path=/shop/heartbeat');
    await page.getByRole('button', { name: '15 min' }).click();
    await ui.shows(/61 changes .*knows nothing before .* 1 to 50 of 61/);
    await ui.card('61 changes').getByRole('link', { name: 'Next' }).click();
    await ui.shows(/create \/shop\/heartbeat .* 51 to 61 of 61/);
    await page.getByLabel('Operation').selectOption('setData');
    await show();
    await ui.shows(/1 to 50 of 60/);
    await zk.set('/shop/heartbeat', Buffer.from('later'));
    await archiver.untilComplete();
    await show();
    await ui.shows(/\+ later .*1 to 50 of 61/);
    await ui.open('history');
    await page.getByLabel('User').fill('CLEANUP');
    await show();
    await ui.shows(/41 changes in 1 row /);
    await page.getByRole('link', { name: 'Show each' }).click();
    await ui.shows(/41 changes delete \/shop\/queue .* delete \/shop\/queue\/item-39 /);
    for (const view of ['tree', 'diff']) {
      await ui.open(`history?show=${view}&path=/zookeeper`);
      await page.getByRole('button', { name: '1 h' }).click();
      await ui.shows(/This source begins after that time, so its oldest state is used/);
    }
    await ui.open('history');
    await page.getByRole('button', { name: 'Pick a time in UTC: Since' }).click();
    await page.locator('[type=datetime-local]').first().fill('2100-01-01T14:03');
    assert.equal(await page.getByLabel('Since', { exact: true }).inputValue(), '2100-01-01T14:03:00Z');
    // The open picker takes the keys.
    await page.keyboard.press('Escape');
    await show();
    await ui.shows(/0 changes Nothing matches/);
    assert.deepEqual(ui.problems, []);
  });
});
