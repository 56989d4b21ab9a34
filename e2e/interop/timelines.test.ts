import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, it, type TestContext } from 'node:test';
import { filesBelow } from '../../src/history/testing/data-directories.ts';
import { AdminClient } from '../../src/client/admin-client.ts';
import type { AdminStatus } from '../../src/common/admin-api.ts';
import { Ensemble } from '../support/ensemble.ts';
import type { Member, Settings } from '../support/member.ts';
import { interopPaths, javaCommand, type Command } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl, zabctlJson } from '../support/zabctl.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';

async function startEnsemble(t: TestContext, settings: Settings): Promise<Ensemble> {
  const ensemble = await Ensemble.start({ kind: 'zabkeeper', settings: { tickTime: 200, ...settings } });
  t.after(() => ensemble.stop());
  return ensemble;
}

function directoriesOf({ dataDir, dataLogDir }: Member): string[] {
  return [dataDir, '--data-log-dir', dataLogDir];
}

function statusOf(member: Member): Promise<AdminStatus> {
  return new AdminClient(`127.0.0.1:${member.spec.ports.admin}`, {}).status();
}

/** @returns the zxid of the new znode. Each attempt has a path of its own, because an election can interrupt it. */
function create(member: Member, prefix: string): Promise<bigint> {
  return waitFor(`member ${member.spec.id} creates ${prefix}`, async () => {
    const client = await RawConnection.open({ port: member.clientPort });
    const { zxid } = await client.request({ op: 'create', path: `${prefix}-`, data: null, acl: worldAll, flags: 2 });
    await client.close();
    return zxid;
  });
}

/** The prefixes of the znodes that the test has created. */
function created(member: Member): Promise<string[]> {
  return waitFor(`member ${member.spec.id} lists its znodes`, async () => {
    const client = await RawConnection.open({ port: member.clientPort });
    await client.do({ op: 'sync', path: '/' });
    const { children } = await client.do({ op: 'getChildren', path: '/', watch: false });
    await client.close();
    const names = (children ?? [])
      .map(String)
      .filter((name) => name !== 'zookeeper')
      .map((name) => name.replace(/-\d+$/, ''));
    return [...new Set(names)].toSorted();
  });
}

function untilLogged(member: Member, pattern: RegExp): Promise<unknown> {
  return waitFor(`member ${member.spec.id} logs ${pattern.source}`, async () =>
    pattern.test(await readFile(member.logFile, 'utf8')),
  );
}

/** @returns a function that waits until the client prints a line. */
function startClient(t: TestContext, { program, args }: Command): (expected: string) => Promise<void> {
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'ignore'] });
  t.after(() => child.kill());
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return async (expected) => {
    for (let line = await lines.next(); line.value !== expected; line = await lines.next()) {
      assert.notEqual(line.done, true, `${program} ended before it printed ${expected}`);
    }
  };
}

describe('timelines', () => {
  it('members that were restored to different points form no ensemble', { timeout: 120_000 }, async (t) => {
    const ensemble = await startEnsemble(t, {});
    const { members } = ensemble;
    const leader = await ensemble.leader();
    const backupOf = ({ spec }: Member): string => join(ensemble.directory, `backup-${spec.id}`);
    for (const member of members) {
      await create(leader, `/for${member.spec.id}`);
      await zabctlJson('backup', backupOf(member), '--from-dir', ...directoriesOf(leader));
    }
    const restore = async (member: Member, source: Member): Promise<void> => {
      await member.kill();
      await member.wipe();
      await zabctlJson('restore', backupOf(source), ...directoriesOf(member), '--epoch', '1100');
      await member.start();
    };
    await Promise.all(members.map((member) => member.kill()));
    for (const member of members) await restore(member, member);
    for (const member of members) await untilLogged(member, /(from another restore[^]*){2}/);
    for (const member of members) assert.equal((await statusOf(member)).serving, false);

    const [first, second, third] = members as [Member, Member, Member];
    await restore(second, first);
    for (const member of [first, second]) assert.deepEqual(await created(member), ['for1']);
    assert.equal((await statusOf(third)).serving, false);
  });

  it('restores reuse no zxid, and old clients get "session expired"', { timeout: 180_000 }, async (t) => {
    const ensemble = await startEnsemble(t, { maxSessionTimeout: 600_000 });
    const { members, connectString } = ensemble;
    const backup = join(ensemble.directory, 'backup');
    const leader = await ensemble.leader();
    await create(leader, '/kept');
    await zabctlJson('backup', backup, '--from-dir', ...directoriesOf(leader));
    await leader.stop();
    await leader.start();
    await ensemble.untilServing();
    const script = join(interopPaths.sources, 'python', 'expiring_client.py');
    const clients = [
      startClient(t, javaCommand('ExpiringClient', [connectString, '/java'])),
      startClient(t, { program: interopPaths.python, args: [script, connectString, '/kazoo'] }),
    ];
    await Promise.all(clients.map((printed) => printed('created')));
    let highest = await create(leader, '/lost');

    for (const attempt of ['first', 'second']) {
      await Promise.all(members.map((member) => member.kill()));
      for (const member of members) {
        await member.wipe();
        await zabctlJson('restore', backup, ...directoriesOf(member));
      }
      await ensemble.startAll();
      if (attempt === 'first') await Promise.all(clients.map((printed) => printed('expired')));
      for (const member of members) assert.deepEqual(await created(member), ['kept']);
      const zxid = await create(leader, `/${attempt}`);
      assert.ok(zxid >> 32n > (highest >> 32n) + 50n, `${attempt} restore: ${zxid} after ${highest}`);
      highest = zxid;
    }

    const client = await RawConnection.open({ port: leader.clientPort });
    const path = '/zookeeper/timeline';
    const { data } = await client.do({ op: 'getData', path, watch: false });
    for (const member of members) assert.deepEqual((await statusOf(member)).timeline, JSON.parse(String(data)));
    assert.notEqual((await client.request({ op: 'delete', path, version: -1 })).error, 0);
    assert.notEqual((await client.request({ op: 'setData', path, data: null, version: -1 })).error, 0);
    await client.close();
  });

  it('an ensemble is restored in place to a zxid of its own log, and back', { timeout: 120_000 }, async (t) => {
    const ensemble = await startEnsemble(t, { reconfigEnabled: true });
    const { members } = ensemble;
    const leader = await ensemble.leader();
    const to = `0x${(await create(leader, '/kept')).toString(16)}`;
    await create(leader, '/mistake');
    const backup = join(ensemble.directory, 'backup.gz');
    await zabctlJson('backup', backup, '--to', to, '--from-dir', ...directoriesOf(leader));
    const runOnAll = async (...args: string[]): Promise<void> => {
      await Promise.all(members.map((member) => member.kill()));
      for (const member of members) assert.equal((await zabctl(...args, ...directoriesOf(member))).exitCode, 0);
    };
    await runOnAll('restore', backup, '--replace', '--epoch', '1100');
    await runOnAll('reinstate', '--epoch', '1100');
    await ensemble.startAll();
    assert.deepEqual(await created(leader), ['kept', 'mistake']);

    await runOnAll('restore', backup, '--replace', '--epoch', '2100');
    await ensemble.startAll();
    await create(leader, '/later');
    await Promise.all(members.map((member) => member.kill()));
    assert.equal((await zabctl('reinstate', '--epoch', '2100', ...directoriesOf(leader))).exitCode, 1);
    await ensemble.startAll();
    assert.deepEqual(await created(leader), ['kept', 'later'], 'once it has served, the way back needs --force');

    await runOnAll('reinstate', '--epoch', '2100', '--force');
    await ensemble.startAll();
    assert.deepEqual(await created(leader), ['kept', 'mistake']);

    // As the operator restores from a volume: one member reads it, and then all get the same command.
    await leader.kill();
    await zabctlJson('restore', backup, '--replace', '--epoch', '3100', ...directoriesOf(leader));
    await runOnAll('recover', '--empty', '--epoch', '3100');
    await ensemble.startAll();
    for (const member of members) assert.deepEqual(await created(member), ['kept']);
    await runOnAll('reinstate', '--epoch', '3100', '--force');
    await ensemble.startAll();
    for (const member of members) assert.deepEqual(await created(member), ['kept', 'mistake']);
  });

  it('one member of three recovers the ensemble, and the other two stay out', { timeout: 180_000 }, async (t) => {
    const ensemble = await startEnsemble(t, { reconfigEnabled: true });
    const [survivor, second, third] = [ensemble.member(1), ensemble.member(2), ensemble.member(3)];
    await create(survivor, '/kept');
    await survivor.kill();
    await create(second, '/lost');
    await Promise.all([second.kill(), third.kill()]);

    // The lost members keep their directories, and can return with them.
    const replace = (old: Member): Member => ensemble.redefine(old.spec.id, { directory: `${old.spec.directory}-new` });
    const [newSecond, newThird] = [replace(second), replace(third)];
    t.after(() => Promise.all([second.kill(), third.kill()]));
    const { zxid, nextEpoch } = await zabctlJson('recover', ...directoriesOf(survivor));
    const request = [
      '--epoch',
      String(nextEpoch),
      '--new-timeline',
      'recovered',
      '--zxid',
      String(zxid),
      '--survivor',
      '1',
    ];
    for (const member of [survivor, newSecond, newThird]) {
      await mkdir(member.dataLogDir, { recursive: true });
      const name = ['--member', String(member.spec.id)];
      const { exitCode, output } = await zabctl('recover', ...directoriesOf(member), ...request, ...name);
      assert.equal(exitCode, 0, output);
      assert.equal(/unless this member is new/.test(output), member !== survivor, output);
    }

    await t.test('the survivor forms no quorum with two old members, which form their own', async () => {
      await Promise.all([survivor.start(), second.start(), third.start()]);
      await create(second, '/split');
      await untilLogged(survivor, /ignoring the votes of a server: its data is from before a restore or recovery/);
      assert.equal((await statusOf(survivor)).state, 'looking');
      await Promise.all([survivor.kill(), second.kill(), third.kill()]);
    });

    await t.test('old members with ZABKEEPER_TIMELINE_EPOCH do not start, and keep their files', async () => {
      for (const old of [second, third]) {
        const before = [old.dataDir, old.dataLogDir].map(filesBelow);
        await old.start({ ZABKEEPER_TIMELINE_EPOCH: String(nextEpoch) });
        assert.equal((await old.untilExit())?.code, 65);
        assert.match(await old.logTail(1), /^ZK_TIMELINE_MISMATCH: /);
        assert.deepEqual([old.dataDir, old.dataLogDir].map(filesBelow), before);
      }
    });

    await t.test('the empty members wait for the survivor, and then serve its data', async () => {
      await Promise.all([newSecond.start(), newThird.start()]);
      for (const member of [newSecond, newThird]) {
        await waitFor(
          'it has waited for longer than an election',
          async () => (await statusOf(member)).uptimeMs > 2000,
        );
        assert.doesNotMatch(await readFile(member.logFile, 'utf8'), /elected a leader/);
        assert.equal((await statusOf(member)).timelineEpoch, nextEpoch);
      }
      await newThird.kill();
      await survivor.start();
      assert.ok((await create(newSecond, '/new')) >> 32n > BigInt(Number(nextEpoch)));
      assert.deepEqual(await created(newSecond), ['kept', 'new']);
      assert.deepEqual((await statusOf(newSecond)).timeline, {
        id: 'recovered',
        branchZxid: zxid,
        firstEpoch: nextEpoch,
      });
      assert.ok((await readdir(survivor.dataDir)).includes(`set-aside.1.${String(nextEpoch)}.superseded`));
    });

    await t.test('a returning old member neither synchronizes nor counts for a quorum', async () => {
      await third.start();
      await untilLogged(newSecond, /its data is from before a restore or recovery/);
      await survivor.kill();
      await waitFor('the quorum is lost', async () => (await statusOf(newSecond)).state === 'looking');
      const { serving, timeline } = await statusOf(third);
      assert.deepEqual([serving, timeline], [false, undefined]);
      await third.kill();
      await newThird.start();
      assert.deepEqual(await created(newThird), ['kept', 'new']);
    });
  });
});
