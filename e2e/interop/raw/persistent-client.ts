import { waitFor } from '../../support/wait-for.ts';
import { ConnectionClosed, RawConnection, type Reply, type Session } from './connection.ts';
import type { Operation } from './operations.ts';

/** The connection was closed before the reply: the request may have been committed, may be committed later, or never. */
export const unknownOutcome = Symbol('unknown outcome');

/**
 * A client that reconnects its session to the next member when a connection is closed. It does not repeat requests.
 */
export class PersistentClient {
  expiredSessions = 0;
  readonly #ports: readonly number[];
  #connection: RawConnection | undefined;
  #session: Session | undefined;
  #next: number;

  /** @param firstPort index of the port to connect to first */
  constructor(ports: readonly number[], firstPort: number) {
    this.#ports = ports;
    this.#next = firstPort;
  }

  /** Sends the operations without waiting between them, and returns their replies. */
  async requests(operations: readonly Operation[]): Promise<Reply[] | typeof unknownOutcome> {
    const connection = await this.#connected();
    try {
      return await Promise.all(operations.map((operation) => connection.request(operation)));
    } catch (error) {
      if (error instanceof ConnectionClosed) return unknownOutcome;
      throw error;
    }
  }

  async close(): Promise<void> {
    if (this.#connection?.isClosed === false) await this.#connection.close();
  }

  async #connected(): Promise<RawConnection> {
    if (this.#connection?.isClosed === false) return this.#connection;
    this.#connection = await waitFor('a member accepts the session', () => this.#connect(), { timeoutMs: 30_000 });
    return this.#connection;
  }

  async #connect(): Promise<RawConnection | undefined> {
    const port = this.#ports[this.#next++ % this.#ports.length] ?? 0;
    const session = this.#session;
    const connection = await RawConnection.open({ port, ...(session === undefined ? {} : { session }) });
    if (connection.session.timeoutMs === 0) {
      this.expiredSessions++;
      this.#session = undefined; // expired; the next attempt creates a new session
      return undefined;
    }
    this.#session = connection.session;
    return connection;
  }
}
