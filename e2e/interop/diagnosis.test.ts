import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, it, type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import type { Sample } from '../../src/common/recorder.ts';
import { archivedSettings } from '../support/archiver.ts';
import { Ensemble } from '../support/ensemble.ts';
import { buildSlowSync } from '../support/lab/slow-sync.ts';
import type { Member } from '../support/member.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl as runZabctl } from '../support/zabctl.ts';

// What zabctl says about an incident, compared with what a client has measured.

const settings = { ...archivedSettings, 'sessionPassword.secretFile': '../secret' };
const ensemble = await Ensemble.prepare({ kind: 'zabkeeper', settings });
after(() => ensemble.stop());
const variables = buildSlowSync(ensemble.directory);
writeFileSync(join(ensemble.directory, 'secret'), 'the secret of the sessions');
await Promise.all(ensemble.members.map((member) => member.start(variables)));
await ensemble.untilServing();

async function zabctl(line: string): Promise<string> {
  const access = ['-s', ensemble.connectString, '-a', 'digest:super:secret'];
  const { exitCode, output } = await runZabctl(...access, ...line.split(' '));
  assert.equal(exitCode, 0, output);
  return output;
}

const sinceNow = (): string => `--since=${new Date().toISOString()}`;

function untilPrinted(line: string, pattern: RegExp): Promise<RegExpExecArray> {
  const options = { intervalMs: 500, explain: () => zabctl(line) };
  return waitFor(`${line} prints ${pattern}`, async () => pattern.exec(await zabctl(line)), options);
}

/** The highest value of a period, once every member has sampled its end. */
async function highest(figure: keyof Sample, since: string): Promise<number> {
  await untilPrinted(`figures ${sinceNow()}`, /^1 .*^2 .*^3 /ms);
  const lines = (await zabctl(`figures ${since} -o json`)).trim().split('\n');
  return Math.max(...lines.map((line) => (JSON.parse(line) as Sample)[figure] ?? 0));
}

function connect(t: TestContext, { clientPort }: Member, login?: string): ZooKeeper {
  const zk = new ZooKeeper(`127.0.0.1:${clientPort}`, { sessionTimeoutMs: 40_000 });
  if (login !== undefined) zk.addAuth('digest', login);
  t.after(() => zk.close());
  return zk;
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

function assertNear(t: TestContext, reportedMs: number, measuredMs: number, toleranceMs: number): void {
  t.diagnostic(`reported ${reportedMs} ms, measured ${Math.round(measuredMs)} ms`);
  assert.ok(Math.abs(reportedMs - measuredMs) <= toleranceMs);
}

it("the latency includes the wait for a tenant's rate, and each limit has an event and a sentence", async (t) => {
  const limits = '--znodes=2 --bytes=1k --connections=1 --watches=1 --requests-per-second=10';
  const login = `a:${/password: (\w+)/.exec(await zabctl(`tenant create a --root=/a ${limits}`))?.[1]}`;
  const leader = await ensemble.leader();
  const zk = connect(t, leader, login);
  await zk.create('/a/one');
  await assert.rejects(zk.create('/a/two'));
  await assert.rejects(zk.set('/a', Buffer.alloc(2000)));
  await zk.exists('/a/x', () => undefined);
  await assert.rejects(zk.exists('/a/y', () => undefined));
  await assert.rejects(zabctl(`ls /a -t 2 -s 127.0.0.1:${leader.clientPort} -a digest:${login}`));
  const since = sinceNow();
  const measuredMs = await timed(() => Promise.all(Array.from({ length: 40 }, () => zk.set('/a', null))));
  assertNear(t, await highest('latencyMaxMs', since), measuredMs, 500);
  for (const output of [await zabctl('events'), await zabctl('status')]) {
    for (const limit of ['2 znodes', '1000 bytes', '1 connections', '1 watches', '10 requests per second']) {
      assert.match(output, new RegExp(`Tenant a reached its limit of ${limit}, so member ${leader.spec.id} `));
    }
  }
});

it('syncs that all take 400 ms have an event, and stay in the figures', async (t) => {
  const [zk, since] = [connect(t, await ensemble.leader()), sinceNow()];
  await zk.sync();
  writeFileSync(variables.SLOW_SYNC_FILE, '');
  const writes = 60;
  const measuredMs = await timed(async () => {
    for (let count = 0; count < writes; count++) await zk.set('/', null);
  });
  rmSync(variables.SLOW_SYNC_FILE);
  assert.match(await zabctl('status'), /The disk of member \d was slow/);
  assert.ok((await highest('syncMaxMs', since)) >= 400);
  const [, seconds, averageMs] = await untilPrinted(`events ${since}`, /was slow for (\S+) s: .* took (\d+) ms/);
  assertNear(t, 1000 * Number(seconds), measuredMs, 1500);
  assertNear(t, Number(averageMs), measuredMs / writes, 200);
});

it('leaked watches and the memory are in the figures', async (t) => {
  const [zk, since] = [connect(t, ensemble.member(1)), sinceNow()];
  await Promise.all(Array.from({ length: 40_000 }, (_, index) => zk.exists(`/leak-${index}`, () => undefined)));
  await untilPrinted(`figures ${since}`, /^1 .* 40,000 .* [\d.]+Mi$/m);
});

it('a frozen leader is one event, with the time for which a client could not write', async (t) => {
  const [leader, [follower]] = [await ensemble.leader(), await ensemble.followers()];
  const [zk, since] = [connect(t, follower ?? assert.fail()), sinceNow()];
  await zk.set('/', null);
  await leader.signal('SIGSTOP', { untilExit: false });
  const measuredMs = await timed(() => waitFor('a write succeeds', () => zk.set('/', null)));
  // The freeze outlasts the outage, and must not be taken for it.
  await delay(3000);
  await leader.signal('SIGCONT', { untilExit: false });
  await untilPrinted(`events ${since} --all`, new RegExp(`Member ${leader.spec.id} serves as follower`));
  const events = await zabctl(`events ${since}`);
  t.diagnostic(events);
  assert.equal(events.match(/^.*(election|serves as).*$/gm)?.length, 1);
  const [, amount, unit] = /No write was possible for (\S+) (m?s)/.exec(events) ?? [];
  assertNear(t, Number(amount) * (unit === 's' ? 1000 : 1), measuredMs, 800);
});
