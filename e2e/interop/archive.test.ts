import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { adminArguments, archivedSettings, Archiver } from '../support/archiver.ts';
import { Ensemble, type EnsembleOptions } from '../support/ensemble.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import type { Member } from '../support/member.ts';
import { nodeCommand } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl, zabctlJson } from '../support/zabctl.ts';
import { readWritten, untilAllAcknowledged, Writer } from './support/writer.ts';

/** Several snapshots, and so several log files, but no purge that the test would have to outrun. */
const settings = { ...archivedSettings, snapCount: 500, 'autopurge.snapRetainCount': 1000 };

interface Change {
  readonly cursor: string;
  readonly zxid: string;
  readonly type: string;
  readonly path?: string;
}

function parseChanges(text: string): Change[] {
  // The last line is empty, or a kill has cut it.
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as Change);
}

/** A consumer of `zabctl changes` that is killed, and resumes from its last line. */
class Subscriber {
  readonly #members: readonly Member[];
  readonly #start: string;
  readonly #earlier: Change[] = [];
  #output = '';
  #kill = (): Promise<unknown> => Promise.resolve();

  constructor(members: readonly Member[], start: string) {
    this.#members = members;
    this.#start = start;
  }

  get changes(): readonly Change[] {
    return [...this.#earlier, ...parseChanges(this.#output)];
  }

  async restart(): Promise<void> {
    await this.stop();
    this.#earlier.push(...parseChanges(this.#output));
    this.#output = '';
    const from = this.#earlier.at(-1)?.cursor ?? this.#start;
    const { program, args } = nodeCommand('zabctl', ['changes', '--from', from, ...adminArguments(this.#members)]);
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    killOnExit(child);
    child.stdout.on('data', (chunk) => (this.#output += String(chunk)));
    const closed = once(child, 'close');
    this.#kill = () => {
      child.kill('SIGKILL');
      return closed;
    };
  }

  async stop(): Promise<void> {
    await this.#kill();
  }
}

async function prepareEnsemble(t: TestContext, options: EnsembleOptions): Promise<Ensemble> {
  const ensemble = await Ensemble.prepare({ settings, ...options });
  t.after(() => ensemble.stop());
  return ensemble;
}

async function startArchiver(t: TestContext, members: readonly Member[], location: string): Promise<Archiver> {
  const archiver = await Archiver.start(members, location, '--base-interval', '3s');
  t.after(() => archiver.stop('SIGKILL'));
  return archiver;
}

function startWriters(t: TestContext, members: readonly Member[]): readonly Writer[] {
  const ports = members.map(({ clientPort }) => clientPort);
  const writers = ports.map((_, index) => new Writer(ports, { name: `w${index}`, firstPort: index, thinkTimeMs: 2 }));
  for (const writer of writers) writer.start();
  t.after(() => Promise.allSettled(writers.map((writer) => writer.pause())));
  return writers;
}

async function restoreAndStart(ensemble: Ensemble, location: string, ...options: readonly string[]): Promise<void> {
  await Promise.all(ensemble.members.map((member) => member.kill()));
  for (const member of ensemble.members) {
    await member.wipe();
    await zabctlJson('restore', location, member.dataDir, '--data-log-dir', member.dataLogDir, ...options);
  }
  await ensemble.startAll();
}

describe('an archive', () => {
  it('has every write despite kills of leaders and archivers, through a restore', { timeout: 300_000 }, async (t) => {
    const ensemble = await prepareEnsemble(t, { kind: 'zabkeeper' });
    await ensemble.startAll();
    const { members } = ensemble;
    const location = join(ensemble.directory, 'archive');
    let archiver = await startArchiver(t, members, location);
    const { lastZxid: start = '' } = await archiver.untilComplete();
    const subscriber = new Subscriber(members, start);
    t.after(() => subscriber.stop());
    const writers = startWriters(t, members);

    for (let round = 0; round < 4; round++) {
      await subscriber.restart();
      await untilAllAcknowledged(writers, 100);
      // In every other round, the next archiver overlaps with this one.
      if (round % 2 === 0) await archiver.stop('SIGKILL');
      const next = await startArchiver(t, members.toReversed(), location);
      const leader = await ensemble.leader();
      await leader.kill();
      await untilAllAcknowledged(writers, 100);
      await leader.start();
      await leader.untilServing();
      await next.untilComplete();
      await archiver.stop('SIGKILL');
      archiver = next;
    }
    await Promise.all(writers.map((writer) => writer.stop()));
    const written = await readWritten(ensemble.member(1).clientPort);
    const { gaps, lastZxid = '' } = await archiver.untilComplete();
    assert.deepEqual(gaps, []);

    await waitFor('the subscriber has caught up', () => subscriber.changes.at(-1)?.zxid === lastZxid);
    await subscriber.stop();
    const created = subscriber.changes.filter(({ type, path }) => type === 'create' && path !== '/written');
    assert.deepEqual(created.map(({ path = '' }) => path).sort(), [...written.keys()], 'each create once');
    assert.deepEqual(parseChanges((await zabctl('changes', location, '--from', start)).output), subscriber.changes);
    const verified = await zabctlJson('archive', 'verify', location);
    assert.ok(Number(verified['comparisons']) > 0, JSON.stringify(verified));

    // The archiver keeps running while the ensemble is restored from its archive.
    const kept = created.slice(0, created.length / 2);
    await restoreAndStart(
      ensemble,
      location,
      '--to',
      kept.at(-1)?.zxid ?? '',
      '--epoch',
      '2000',
      '--new-timeline',
      'second',
    );
    const expected = new Map(kept.map(({ path = '' }) => [path, written.get(path)]));
    assert.deepEqual(await readWritten(ensemble.member(2).clientPort), expected);
    await archiver.until('the new timeline can be restored', ({ ranges }) => ranges.at(-1)?.timeline === 'second');
    const stale = await zabctl('changes', '--from', created.at(-1)?.cursor ?? '', ...adminArguments(members));
    assert.match(stale.output, /^ZK_CURSOR_DIVERGED: .* is on timeline second/);
    assert.equal(await archiver.stop(), 0);

    await restoreAndStart(ensemble, location, '--timeline', 'initial', '--epoch', '4000');
    assert.deepEqual(await readWritten(ensemble.member(3).clientPort), written);
  });

  it('is at most five seconds behind, also if the member that it reads freezes', { timeout: 120_000 }, async (t) => {
    const ensemble = await prepareEnsemble(t, { kind: 'zabkeeper' });
    await ensemble.startAll();
    const [frozen = assert.fail(), follower = assert.fail()] = await ensemble.followers();
    const others = [follower, await ensemble.leader()];
    const location = join(ensemble.directory, 'archive');
    const archiver = await startArchiver(t, [frozen, ...others], location);
    await archiver.untilComplete();
    const writers = startWriters(t, others);
    await untilAllAcknowledged(writers, 100);

    await frozen.signal('SIGSTOP', { untilExit: false });
    await untilAllAcknowledged(writers, 10);
    const [acknowledged, sinceMs] = [writers.flatMap((writer) => writer.acknowledged), performance.now()];
    await archiver.untilComplete();
    const tookMs = performance.now() - sinceMs;
    assert.ok(tookMs < 5000, `the archive was complete after ${tookMs} ms`);

    await archiver.stop('SIGKILL');
    await Promise.all(writers.map((writer) => writer.stop()));
    await restoreAndStart(ensemble, location, '--epoch', '2000');
    const restored = await readWritten(frozen.clientPort);
    assert.deepEqual(
      acknowledged.filter((path) => !restored.has(path)),
      [],
    );
  });

  it('works at an observer that is attached to Apache ZooKeeper', { timeout: 300_000 }, async (t) => {
    const kind = ['apache', 'apache', 'apache', 'zabkeeper'] as const;
    // As a spare, the observer is not in the configuration of the others.
    const ensemble = await prepareEnsemble(t, { kind, size: 4, observers: 1, spares: 1 });
    await ensemble.startAll();
    const observer = ensemble.member(4);
    await observer.start();
    await observer.untilServing();
    const location = join(ensemble.directory, 'archive');
    const archiver = await startArchiver(t, [observer], location);
    await archiver.untilComplete();
    const writers = startWriters(t, ensemble.members.slice(0, 3));
    await untilAllAcknowledged(writers, 200);
    await archiver.untilComplete();

    await (await ensemble.leader()).kill();
    await untilAllAcknowledged(writers, 200);
    await Promise.all(writers.map((writer) => writer.stop()));
    const written = await readWritten((await ensemble.leader()).clientPort);
    await archiver.untilComplete();
    assert.equal(await archiver.stop(), 0);
    assert.deepEqual((await zabctlJson('archive', 'verify', location))['problems'], []);

    const restored = await prepareEnsemble(t, { kind: 'apache', size: 1 });
    await restoreAndStart(restored, location);
    assert.deepEqual(await readWritten(restored.member(1).clientPort), written);
  });
});
