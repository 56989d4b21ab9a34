import { serverZxid } from '../../support/four-letter.ts';
import { waitFor } from '../../support/wait-for.ts';
import { RawConnection, type Arrival } from '../raw/connection.ts';
import type { MultiPart, Operation } from '../raw/operations.ts';
import { worldAll } from '../raw/records.ts';
import { Normalizer } from './normalizer.ts';
import { literalPath, rootOfRun, type Step } from './steps.ts';

/** For each session, what it received during a step, as text in the order of arrival. */
export type Observation = readonly (readonly string[])[];

interface TargetSession {
  readonly number: number;
  connection: RawConnection;
  /** Number of earlier connections. Determines the member of the next one. */
  connects: number;
  /** Replies and events since the step began. */
  arrivals: Arrival[];
}

/**
 * One of the two servers or ensembles that are compared, and the sessions of a run. A step ends when every session has received all
 * its events, so that the observation does not depend on timing.
 */
export class Target {
  readonly #ports: readonly number[];
  readonly #root: string;
  readonly #normalizer: Normalizer;
  readonly #sessions: TargetSession[] = [];
  #lastZxid: bigint;
  /** After a reconnect, it sends the transaction that a member of zabkeeper adds by itself; see `session-claims.ts` of the server. */
  imitatesClaims = false;
  /** Apache's leader answers the sync of its own client like a read, possibly before it applies a write that a follower has confirmed. */
  repeatsStaleSyncs = false;

  private constructor(ports: readonly number[], root: string, zxidOfRoot: bigint) {
    this.#ports = ports;
    this.#root = root;
    this.#lastZxid = zxidOfRoot;
    this.#normalizer = new Normalizer(root, zxidOfRoot);
  }

  /** Creates the root znode of this run and opens its sessions. */
  static async open(ports: readonly number[], root: string, sessions: number): Promise<Target> {
    const control = await RawConnection.open({ port: portOf(ports, 0) });
    const created = await control.request({ op: 'create', path: root, data: null, acl: worldAll, flags: 0 });
    if (created.error !== 0) throw new Error(`${root} could not be created, error ${created.error}`);
    await control.close();
    const side = new Target(ports, root, created.zxid);
    for (let number = 0; number < sessions; number++) {
      const connection = await side.#newSession(number, 0);
      const session: TargetSession = { number, connection, connects: 0, arrivals: [] };
      side.#listen(session);
      side.#sessions.push(session);
    }
    await side.#syncAll();
    return side;
  }

  /** Runs a step and returns what every session received. */
  async run(step: Step): Promise<Observation> {
    for (const session of this.#sessions) session.arrivals = [];
    const actor = this.#sessions[step.session];
    if (actor === undefined) throw new RangeError(`no session ${step.session}`);
    switch (step.kind) {
      case 'requests':
        await Promise.allSettled(step.operations.map((o) => actor.connection.request(this.#absolute(o))));
        break;
      case 'fatal':
        await Promise.allSettled([actor.connection.request(this.#absolute(step.operation))]);
        await waitFor('the connection is closed', () => actor.connection.isClosed, { timeoutMs: 5000 }).catch(
          () => false,
        );
        break;
      case 'reconnect':
        await this.#reconnect(actor, step);
        break;
      case 'closeSession':
        await actor.connection.close();
        break;
    }
    const arrivals = await this.#syncAll();
    const observation = arrivals.map((list) => list.map((arrival) => this.#normalizer.arrival(arrival)));
    // One transaction deletes all ephemeral znodes of a session, in an undefined order.
    if (step.kind !== 'requests') for (const lines of observation) lines.sort();
    await this.#replaceClosedSessions(observation);
    return observation;
  }

  /** Closes the sessions. The znodes of the run remain, because each run has its own root. */
  async close(): Promise<void> {
    await Promise.all(this.#sessions.filter((s) => !s.connection.isClosed).map((s) => s.connection.close()));
  }

  async #newSession(number: number, connects: number): Promise<RawConnection> {
    const connection = await RawConnection.open({ port: portOf(this.#ports, number + connects) });
    if (connection.session.timeoutMs === 0) throw new Error('the server rejected a new session');
    this.#normalizer.nameSession(connection.session.id, `session ${number}/${connects}`);
    return connection;
  }

  #listen(session: TargetSession): void {
    session.connection.onArrival = (arrival) => {
      session.arrivals.push(arrival);
      if (arrival.kind === 'reply' && arrival.reply.zxid > this.#lastZxid) this.#lastZxid = arrival.reply.zxid;
    };
  }

  async #reconnect(session: TargetSession, step: Extract<Step, { kind: 'reconnect' }>): Promise<void> {
    await session.connection.drop();
    session.connects++;
    const identity = session.connection.session;
    const port = portOf(this.#ports, session.number + session.connects);
    // The syncs of a step miss a member without a session, and a member rejects a client that has seen a later zxid.
    await waitFor(
      'the member has applied the last zxid',
      async () => ((await serverZxid(port)) ?? -1n) >= this.#lastZxid,
    );
    session.connection = await RawConnection.open({ port, session: identity, lastZxidSeen: this.#lastZxid });
    if (session.connection.session.id !== identity.id) throw new Error(`session ${session.number} was not renewed`);
    this.#listen(session);
    const absolute = (paths: readonly string[]): string[] => paths.map((path) => this.#absolutePath(path));
    await session.connection.request({
      op: 'setWatches',
      relativeZxid: this.#lastZxid - BigInt(step.zxidsBehind),
      data: absolute(step.watches.data),
      exist: absolute(step.watches.exist),
      child: absolute(step.watches.child),
    });
    // The claim must end before the other sessions sync, or their members need not have it in the next step.
    const claim = await session.connection.request(
      this.imitatesClaims
        ? { op: 'multi', parts: [{ op: 'check', path: '/', version: -1 }] }
        : { op: 'sync', path: '/' },
    );
    session.arrivals = session.arrivals.filter((arrival) => arrival.kind === 'event' || arrival.reply !== claim);
  }

  /** Waits for all events: the reply to a sync arrives after the events of all earlier transactions. */
  async #syncAll(): Promise<Arrival[][]> {
    const confirmedZxid = this.#lastZxid;
    const settled = this.#sessions.map(async ({ connection }, index) => {
      const ownReplies = new Set<unknown>();
      for (;;) {
        const reply = await connection.request({ op: 'sync', path: '/' }).catch(() => undefined);
        ownReplies.add(reply);
        if (!this.repeatsStaleSyncs || reply === undefined || reply.zxid >= confirmedZxid) break;
      }
      const arrivals = this.#sessions[index]?.arrivals ?? [];
      return arrivals.filter((arrival) => arrival.kind === 'event' || !ownReplies.has(arrival.reply));
    });
    return Promise.all(settled);
  }

  /** Records connections that the server has closed, and replaces their sessions with new ones. */
  async #replaceClosedSessions(observation: string[][]): Promise<void> {
    for (const session of this.#sessions) {
      if (!session.connection.isClosed) continue;
      observation[session.number]?.push('(connection closed)');
      const port = portOf(this.#ports, session.number + session.connects);
      const renewed = await RawConnection.open({ port, session: session.connection.session });
      if (renewed.session.timeoutMs !== 0) await renewed.close();
      session.connects++;
      session.connection = await this.#newSession(session.number, session.connects);
      this.#listen(session);
      await this.#syncAll();
    }
  }

  #absolutePath(path: string): string {
    if (path.startsWith(literalPath)) return path.slice(literalPath.length).replace(rootOfRun, this.#root);
    return path === '/' ? this.#root : this.#root + path;
  }

  #absolute<O extends Operation | MultiPart>(operation: O): O {
    if ('parts' in operation) return { ...operation, parts: operation.parts.map((part) => this.#absolute(part)) };
    if ('path' in operation) return { ...operation, path: this.#absolutePath(operation.path) };
    return operation;
  }
}

function portOf(ports: readonly number[], index: number): number {
  const port = ports[index % ports.length];
  if (port === undefined) throw new RangeError('a target needs at least one port');
  return port;
}
