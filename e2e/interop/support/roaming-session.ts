import assert from 'node:assert/strict';
import { waitFor } from '../../support/wait-for.ts';
import { RawConnection, type Reply } from '../raw/connection.ts';
import type { Operation } from '../raw/operations.ts';
import { EventType, worldAll } from '../raw/records.ts';

const ephemeralPath = '/roaming-session';
const watchedPath = '/watched';
/** The session sends no pings by itself. Each reconnect negotiates its timeout again. */
const TIMEOUT_MS = 60_000;

/** A session with an ephemeral znode and a data watch that reconnects to other members and checks that both survive. */
export class RoamingSession {
  #connection: RawConnection;
  #lastZxid = 0n;

  private constructor(connection: RawConnection) {
    this.#connection = connection;
  }

  static async open(port: number): Promise<RoamingSession> {
    const session = new RoamingSession(await RawConnection.open({ port, timeoutMs: TIMEOUT_MS }));
    for (const [path, flags] of [[ephemeralPath, 1] as const, [watchedPath, 0] as const]) {
      await session.#do({ op: 'create', path, data: null, acl: worldAll, flags });
    }
    await session.#watch();
    return session;
  }

  /**
   * Reconnects to the member at `port`. The old connection may have broken already.
   *
   * @param whileDisconnected called between the two connections
   */
  async moveTo(port: number, whileDisconnected?: () => Promise<void>): Promise<void> {
    const { session } = this.#connection;
    await this.#connection.drop();
    await whileDisconnected?.();
    const options = { port, session, timeoutMs: TIMEOUT_MS, lastZxidSeen: this.#lastZxid };
    // A member closes the connection while its last zxid is behind the one that the session has seen.
    this.#connection = await waitFor(`the member at port ${port} accepts the session`, () =>
      RawConnection.open(options),
    );
    assert.equal(this.#connection.session.id, session.id, 'session id after reconnecting');
    assert.notEqual(this.#connection.session.timeoutMs, 0, 'the session expired while it was disconnected');
    await this.#do({ op: 'setWatches', relativeZxid: this.#lastZxid, data: [watchedPath], exist: [], child: [] });
    const { result } = await this.#do({ op: 'exists', path: ephemeralPath, watch: false });
    assert.equal(result?.stat?.ephemeralOwner, session.id, 'owner of the ephemeral znode');
  }

  /** Waits for exactly one event of the watch, and sets the watch again. */
  async expectWatchEvent(): Promise<void> {
    const { events } = this.#connection;
    await waitFor('the watch fires', () => events.length > 0);
    await this.#watch();
    assert.deepEqual(
      events.splice(0).map(({ type, path }) => ({ type, path })),
      [{ type: EventType.dataChanged, path: watchedPath }],
    );
  }

  /** Keeps the session alive while it stays at one member. */
  async ping(): Promise<void> {
    await this.#connection.request({ op: 'ping' });
  }

  /** Closes the session, which deletes the ephemeral znode. */
  async close(): Promise<void> {
    await this.#connection.close();
  }

  async #watch(): Promise<void> {
    await this.#do({ op: 'getData', path: watchedPath, watch: true });
  }

  async #do(operation: Operation): Promise<Reply> {
    const reply = await this.#connection.request(operation);
    assert.equal(reply.error, 0, operation.op);
    if (reply.zxid > this.#lastZxid) this.#lastZxid = reply.zxid;
    return reply;
  }
}

/** Changes the znode that a {@link RoamingSession} watches. */
export async function changeWatchedZnode(port: number): Promise<void> {
  const connection = await RawConnection.open({ port });
  await connection.do({ op: 'setData', path: watchedPath, data: Buffer.from('changed'), version: -1 });
  await connection.close();
}

/** Whether the ephemeral znode of a {@link RoamingSession} exists on the member at `port`, after a sync. */
export async function ephemeralExists(port: number): Promise<boolean> {
  const connection = await RawConnection.open({ port });
  await connection.do({ op: 'sync', path: ephemeralPath });
  const { error } = await connection.request({ op: 'exists', path: ephemeralPath, watch: false });
  await connection.close();
  return error === 0;
}
