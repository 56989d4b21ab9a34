import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { waitFor } from '../../support/wait-for.ts';
import { RawConnection } from '../raw/connection.ts';
import { PersistentClient, unknownOutcome } from '../raw/persistent-client.ts';
import { worldAll, type Stat } from '../raw/records.ts';

const root = '/written';

export interface WriterOptions {
  /** Part of the names of the created znodes. Must be unique among the writers of an ensemble. Default: `writer`. */
  readonly name?: string;
  /** Index of the port to connect to first. Default 0. */
  readonly firstPort?: number;
  /** Pause after each write. Default 0. */
  readonly thinkTimeMs?: number;
}

/** Creates znodes below `/written`, one after the other, and records which creates the ensemble has acknowledged. */
export class Writer {
  /** Paths of the acknowledged znodes. The data of each znode is its path. */
  readonly acknowledged: string[] = [];
  /** The longest time between two acknowledgements. A test may set it back to 0. */
  longestPauseMs = 0;
  readonly #client: PersistentClient;
  readonly #name: string;
  readonly #thinkTimeMs: number;
  #next = 0;
  #stopping = true;
  #done: Promise<void> = Promise.resolve();

  constructor(ports: readonly number[], { name = 'writer', firstPort = 0, thinkTimeMs = 0 }: WriterOptions = {}) {
    this.#client = new PersistentClient(ports, firstPort);
    this.#name = name;
    this.#thinkTimeMs = thinkTimeMs;
  }

  /** How often the writer had to continue in a new session. */
  get expiredSessions(): number {
    return this.#client.expiredSessions;
  }

  /** Starts to write, or continues after `pause`. */
  start(): void {
    this.#stopping = false;
    this.#done = this.#run();
    this.#done.catch(() => undefined); // reported by pause() and stop()
  }

  /** Stops after the current write and keeps the session. @throws if a write has failed */
  async pause(): Promise<void> {
    this.#stopping = true;
    await this.#done;
  }

  /** Stops after the current write and closes the session. @throws if a write has failed */
  async stop(): Promise<void> {
    await this.pause();
    await this.#client.close();
  }

  /** Keeps the session alive during a pause. */
  async ping(): Promise<void> {
    await this.#client.requests([{ op: 'ping' }]);
  }

  /** Waits until `count` more writes are acknowledged. */
  async untilAcknowledged(count: number): Promise<void> {
    const target = this.acknowledged.length + count;
    const isReached = (): boolean => this.acknowledged.length >= target;
    await waitFor(`${count} more writes of ${this.#name} are acknowledged`, isReached, { intervalMs: 2 });
  }

  async #run(): Promise<void> {
    // All writers create the root. Only the first one succeeds.
    while ((await this.#create(root)) === unknownOutcome);
    let lastMs = performance.now();
    while (!this.#stopping) {
      const path = `${root}/${this.#name}-${this.#next++}`;
      const error = await this.#create(path);
      if (error !== unknownOutcome) {
        assert.equal(error, 0, path);
        this.acknowledged.push(path);
        this.longestPauseMs = Math.max(this.longestPauseMs, performance.now() - lastMs);
        lastMs = performance.now();
      }
      if (this.#thinkTimeMs > 0) await delay(this.#thinkTimeMs);
    }
  }

  /** @returns the error code of the reply */
  async #create(path: string): Promise<number | typeof unknownOutcome> {
    const create = { op: 'create', path, data: Buffer.from(path), acl: worldAll, flags: 0 } as const;
    const replies = await this.#client.requests([create]);
    return replies === unknownOutcome ? unknownOutcome : (replies[0]?.error ?? 0);
  }
}

/** A znode that a {@link Writer} has created, as one member returns it. */
interface WrittenZnode {
  readonly data: string | undefined;
  readonly stat: Stat | undefined;
}

/** Reads all znodes that writers have created from one member, after a sync. */
export async function readWritten(port: number): Promise<Map<string, WrittenZnode>> {
  const reader = await RawConnection.open({ port });
  await reader.do({ op: 'sync', path: root });
  const { children } = await reader.do({ op: 'getChildren', path: root, watch: false });
  const paths = (children ?? []).map((child) => `${root}/${child}`).sort();
  const znodes = await Promise.all(paths.map((path) => reader.do({ op: 'getData', path, watch: false })));
  await reader.close();
  return new Map(znodes.map(({ data, stat }, i) => [paths[i] ?? '', { data: data?.toString(), stat }]));
}

/** Waits until `count` more writes of each writer are acknowledged. */
export async function untilAllAcknowledged(writers: readonly Writer[], count: number): Promise<void> {
  await Promise.all(writers.map((writer) => writer.untilAcknowledged(count)));
}

/** Asserts that every member has every acknowledged znode. */
export async function assertNothingLost(writers: readonly Writer[], ports: readonly number[]): Promise<void> {
  for (const port of ports) {
    const written = await readWritten(port);
    const lost = writers.flatMap(({ acknowledged }) => acknowledged).filter((path) => written.get(path)?.data !== path);
    assert.deepEqual(lost, [], `acknowledged znodes that the member at port ${port} does not have`);
  }
}
