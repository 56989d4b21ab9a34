import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { describe, it } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { serverZxid } from '../support/four-letter.ts';
import type { Member } from '../support/member.ts';
import type { ServerKind } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { storedFiles } from './support/apache-tools.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { SyncModeDetector, type SyncMode } from './support/sync-mode.ts';
import { changeWatchedZnode, ephemeralExists, RoamingSession } from './support/roaming-session.ts';
import { readWritten, Writer } from './support/writer.ts';

const settings = {
  tickTime: 1000,
  // Long limits, because a busy machine takes long to start several JVMs.
  initLimit: 20,
  syncLimit: 20,
  minSessionTimeout: 60_000,
  maxSessionTimeout: 60_000,
  // The leader keeps all transactions of this test in memory, so that only a wiped member needs a snapshot.
  commitLogCount: 50_000,
  // In KiB. The test reads whole logs, and by default a log is preallocated to 64 MiB.
  preAllocSize: 256,
};
const writerThinkTimeMs = 10;

/** An ensemble under migration, with a continuous writer and a client that is connected to the member that is replaced next. */
class Migration {
  readonly ensemble: Ensemble;
  readonly writer: Writer;
  #roamingSession: RoamingSession | undefined;
  #replacements = 0;

  constructor(ensemble: Ensemble) {
    this.ensemble = ensemble;
    const ports = ensemble.members.map((member) => member.clientPort);
    this.writer = new Writer(ports, { thinkTimeMs: writerThinkTimeMs });
  }

  get kinds(): string {
    return this.ensemble.members.map(({ spec }) => spec.kind).join(' ');
  }

  /** Starts the members so that member 3 becomes the leader: it has the highest id in the first quorum. */
  async start(): Promise<void> {
    const [first, ...others] = this.ensemble.members;
    await Promise.all(others.map((member) => member.start()));
    await this.ensemble.untilServing();
    await first?.start();
    await first?.untilServing();
    const { clientPort } = this.ensemble.member(1);
    this.#roamingSession = await RoamingSession.open(clientPort);
    this.writer.start();
  }

  /**
   * Replaces the server program of a member, which keeps or loses its data.
   * @returns how the leader synchronized it
   */
  async replace(id: number, to: ServerKind, disk: 'kept' | 'wiped' = 'kept'): Promise<SyncMode | undefined> {
    const { ensemble, writer } = this;
    await this.#roamingSession?.moveTo(ensemble.member(id).clientPort);
    await writer.untilAcknowledged(20);
    await ensemble.member(id).stop();
    const other = ensemble.members.find((member) => member.isRunning);
    assert.ok(other !== undefined);
    await ensemble.untilServing();
    const change = (): Promise<void> => changeWatchedZnode(other.clientPort);
    // The watch must fire for changes while the session is connected and for changes while it is disconnected.
    const changesWhileDisconnected = this.#replacements++ % 2 === 0;
    await this.#roamingSession?.moveTo(other.clientPort, changesWhileDisconnected ? change : undefined);
    if (!changesWhileDisconnected) await change();
    await this.#roamingSession?.expectWatchEvent();
    await writer.untilAcknowledged(20);

    const replacement = ensemble.replace(id, to);
    if (disk === 'wiped') await replacement.wipe();
    const synchronization = await this.#startLearner(replacement);
    await writer.untilAcknowledged(20);
    return synchronization;
  }

  /**
   * Makes the leader log proposals that no follower receives, kills all members, and starts the old leader last, so that it has to
   * truncate its log.
   *
   * @param expectedLeader id of the new leader
   * @returns how the new leader synchronized the old one
   */
  async truncateUncommitted(expectedLeader: number): Promise<SyncMode | undefined> {
    const { ensemble, writer } = this;
    await writer.pause();
    const leader = await ensemble.leader();
    await this.#roamingSession?.moveTo(leader.clientPort);
    const connection = await RawConnection.open({ port: leader.clientPort });
    await waitFor('all members have the same last zxid', async () => {
      const zxids = await Promise.all(ensemble.members.map(({ clientPort }) => serverZxid(clientPort)));
      return new Set(zxids).size === 1;
    });
    const others = await ensemble.followers();
    for (const other of others) await other.signal('SIGSTOP', { untilExit: false });
    const uncommitted = Array.from({ length: 7 }, (_, i) => `/uncommitted-${expectedLeader}-${i}`);
    for (const path of uncommitted) {
      const reply = connection.request({ op: 'create', path, data: null, acl: worldAll, flags: 0 });
      void reply.catch(() => undefined); // the leader is killed before it can reply
    }
    await waitFor('the leader has logged the proposals', () => isLogged(leader, uncommitted.at(-1) ?? ''));
    await Promise.all(ensemble.members.map((member) => member.kill()));

    await Promise.all(others.map((other) => other.start()));
    await ensemble.untilServing();
    assert.equal((await ensemble.leader()).spec.id, expectedLeader);
    const synchronization = await this.#startLearner(leader);
    for (const { clientPort } of ensemble.members) {
      const reader = await RawConnection.open({ port: clientPort });
      const { children } = await reader.do({ op: 'getChildren', path: '/', watch: false });
      const remaining = children?.filter((child) => child?.startsWith('uncommitted'));
      assert.deepEqual(remaining, [], `uncommitted znodes on the member at port ${clientPort}`);
      await reader.close();
    }
    await this.#roamingSession?.moveTo(leader.clientPort, () => changeWatchedZnode(leader.clientPort));
    await this.#roamingSession?.expectWatchEvent();
    writer.start();
    await writer.untilAcknowledged(20);
    return synchronization;
  }

  /** Asserts that every member has all acknowledged znodes, with the same Stat. */
  async assertConsistent(): Promise<void> {
    const { ensemble, writer } = this;
    await writer.pause();
    const [first, ...others] = await Promise.all(ensemble.members.map(({ clientPort }) => readWritten(clientPort)));
    assert.ok(first !== undefined);
    for (const path of writer.acknowledged) assert.equal(first.get(path)?.data, path, 'data of an acknowledged znode');
    for (const other of others) assert.deepEqual(other, first);
    writer.start();
  }

  async stop(): Promise<void> {
    await this.#roamingSession?.close();
    for (const { clientPort } of this.ensemble.members) assert.equal(await ephemeralExists(clientPort), false);
    await this.writer.stop();
  }

  async #startLearner(learner: Member): Promise<SyncMode | undefined> {
    const detector = await SyncModeDetector.create(this.ensemble.members, learner);
    await learner.start();
    await learner.untilServing();
    return detector.detect();
  }
}

async function isLogged(member: Member, text: string): Promise<boolean> {
  const newest = (await storedFiles(member.dataLogDir, 'log')).at(-1);
  return newest !== undefined && (await readFile(newest.path)).includes(text);
}

describe('migration of a running ensemble, member by member, from Apache ZooKeeper to zabkeeper and back', () => {
  it('no acknowledged write, session or watch is lost', { timeout: 240_000 }, async (t) => {
    const ensemble = await Ensemble.prepare({ kind: 'apache', settings });
    const startMs = performance.now();
    try {
      const migration = new Migration(ensemble);
      const assertLeader = async (kind: ServerKind, id?: number): Promise<void> => {
        const { spec } = await ensemble.leader();
        assert.equal(spec.kind, kind);
        if (id !== undefined) assert.equal(spec.id, id);
        t.diagnostic(`${migration.kinds}, ${kind} leads, after ${Math.round((performance.now() - startMs) / 1000)} s`);
      };
      await migration.start();
      await assertLeader('apache', 3);

      // To zabkeeper. Apache ZooKeeper leads until its last member is replaced.
      assert.equal(await migration.replace(1, 'zabkeeper'), 'DIFF');
      assert.equal(await migration.replace(2, 'zabkeeper', 'wiped'), 'SNAP');
      await assertLeader('apache', 3);
      await migration.assertConsistent();
      await migration.replace(3, 'zabkeeper');
      await assertLeader('zabkeeper');
      await migration.assertConsistent();

      // Back to Apache ZooKeeper. Each server once leads while the other one truncates its log.
      assert.equal(await migration.replace(3, 'apache', 'wiped'), 'SNAP');
      await assertLeader('zabkeeper');
      assert.equal(await migration.truncateUncommitted(3), 'TRUNC');
      await assertLeader('apache', 3);
      await migration.assertConsistent();
      assert.equal(await migration.truncateUncommitted(2), 'TRUNC');
      await assertLeader('zabkeeper', 2);
      await migration.assertConsistent();
      assert.equal(await migration.replace(1, 'apache'), 'DIFF');
      await migration.replace(2, 'apache');
      await assertLeader('apache');
      assert.equal(migration.kinds, 'apache apache apache');
      await migration.assertConsistent();
      await migration.stop();
      t.diagnostic(`${migration.writer.acknowledged.length} acknowledged creates`);
    } finally {
      await ensemble.stop();
    }
  });
});
