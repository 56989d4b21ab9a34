import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Ensemble } from '../../../support/ensemble.ts';
import type { Member } from '../../../support/member.ts';
import { readTree, type Znode } from '../../raw/tree.ts';
import { changeWatchedZnode, RoamingSession } from '../../support/roaming-session.ts';
import { createSampleTree, openOwnerSession } from '../../support/sample-tree.ts';
import { Writer } from '../../support/writer.ts';
import { JOINING_IDS, SOURCE_IDS } from './mixed-ensemble.ts';

const THINK_TIME_MS = 200;
const PING_INTERVAL_MS = 2000;

export type Tree = ReadonlyMap<string, Znode>;

/** The clients of an ensemble during a take-over: a continuous writer, and a session with an ephemeral znode and a watch. */
export class Workload {
  readonly #ensemble: Ensemble;
  readonly #writer: Writer;
  #roamingSession: RoamingSession | undefined;
  #samplePaths: string[] = [];

  constructor(ensemble: Ensemble) {
    this.#ensemble = ensemble;
    const ports = [...SOURCE_IDS, ...JOINING_IDS].map((id) => ensemble.member(id).clientPort);
    this.#writer = new Writer(ports, { thinkTimeMs: THINK_TIME_MS });
  }

  async start(member: Member): Promise<void> {
    this.#roamingSession = await RoamingSession.open(member.clientPort);
    this.#writer.start();
  }

  /** Waits until the running members serve and commit writes. */
  async untilWriting(): Promise<void> {
    await this.#writer.untilAcknowledged(2);
    await this.#ensemble.untilServing();
  }

  /** Asserts that both sessions are alive, and that `member` accepts a session from another member. */
  async assertSessionsKept(member: Member): Promise<void> {
    const { clientPort } = member;
    await this.#writer.untilAcknowledged(2);
    await member.untilServing();
    assert.equal(this.#writer.expiredSessions, 0, 'expired sessions of the writer');
    await this.#roamingSession?.moveTo(clientPort, () => changeWatchedZnode(clientPort));
    await this.#roamingSession?.expectWatchEvent();
  }

  /** Sends many types of transactions through `member`, and asserts that all members then have the same, complete tree. */
  async assertConsistent(member: Member): Promise<void> {
    await this.#ensemble.untilServing();
    await this.assertSessionsKept(member);
    await this.#writer.pause();
    await this.#keepSessionsUntil(this.#assertSameTrees(member));
    this.#writer.start();
  }

  /** Stops a member, and returns the tree that its files must contain. */
  async stopAndReadTree(member: Member): Promise<Tree> {
    await this.#writer.pause();
    const tree = await treeOf(member);
    await member.stop();
    this.#writer.start();
    return tree;
  }

  /** Ignores errors of the writer, because they have failed a step already. */
  async abort(): Promise<void> {
    await this.#writer.pause().catch(() => undefined);
  }

  /** On a busy machine, reading the trees takes longer than the sessions last. */
  async #keepSessionsUntil(work: Promise<void>): Promise<void> {
    const done = work.then(() => true);
    while (!(await Promise.race([done, delay(PING_INTERVAL_MS, false)]))) {
      await Promise.all([this.#writer.ping(), this.#roamingSession?.ping()]);
    }
  }

  async #assertSameTrees(member: Member): Promise<void> {
    const tree = await this.#rewriteSampleTree(member);
    for (const path of this.#writer.acknowledged) assert.equal(tree.get(path)?.data, path, `acknowledged ${path}`);
    const others = this.#ensemble.members.filter((other) => other.isRunning && other !== member);
    await Promise.all(others.map((other) => assertHasTree(other, tree)));
  }

  async #rewriteSampleTree(member: Member): Promise<Tree> {
    const owner = await openOwnerSession(member.clientPort);
    for (const path of this.#samplePaths.toReversed()) await owner.do({ op: 'delete', path, version: -1 });
    const { children: others } = await owner.do({ op: 'getChildren', path: '/', watch: false });
    await createSampleTree(owner);
    // The session has ephemeral znodes, and the transaction that closes it has another format since 3.6.
    await owner.close();
    const tree = await treeOf(member);
    const kept = new Set(others).add('');
    this.#samplePaths = [...tree.keys()].filter((path) => !kept.has(path.split('/')[1] ?? ''));
    return tree;
  }
}

async function treeOf({ clientPort }: Member): Promise<Tree> {
  const owner = await openOwnerSession(clientPort);
  const tree = await readTree(owner);
  await owner.close();
  return tree;
}

/** Compares data, ACL and Stat of each znode. */
export async function assertHasTree(member: Member, expected: Tree): Promise<void> {
  const actual = await treeOf(member);
  const { id, kind } = member.spec;
  for (const path of new Set([...expected.keys(), ...actual.keys()])) {
    assert.deepEqual({ id, kind, path, ...actual.get(path) }, { id, kind, path, ...expected.get(path) });
  }
}
