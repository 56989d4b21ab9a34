import { createServer } from 'node:net';
import type { Server } from 'node:net';
import type { Logger } from '../../../common/types.ts';
import { formatHostPort } from '../../config/servers.ts';
import type { HostPort } from '../../config/servers.ts';
import { listenWithRetry, stopListening } from '../tcp/listen.ts';
import type { Acceptor } from './peer-security.ts';

/** Accepts connections of other servers on a set of addresses, which a reconfiguration can change. */
export class PeerListener {
  readonly #purpose: string;
  readonly #acceptor: Acceptor;
  readonly #logger: Logger;
  /** By `host:port`. */
  readonly #servers = new Map<string, Server>();

  /** @param purpose What the port is for, for log and error messages: `learners` or `elections`. */
  constructor(purpose: string, acceptor: Acceptor, logger: Logger) {
    this.#purpose = purpose;
    this.#acceptor = acceptor;
    this.#logger = logger;
  }

  get servers(): readonly Server[] {
    return [...this.#servers.values()];
  }

  /**
   * Listens on exactly these addresses, and resolves when it does. Open connections are kept.
   * @throws CodedError ZK_LISTEN_FAILED
   */
  async listen(addresses: readonly HostPort[]): Promise<void> {
    const wanted = new Map(addresses.map((address) => [formatHostPort(address), address]));
    for (const [name, server] of this.#servers) {
      if (wanted.has(name)) continue;
      this.#servers.delete(name);
      server.close();
    }
    const added = [...wanted].filter(([name]) => !this.#servers.has(name));
    await Promise.all(added.map(([name, address]) => this.#add(name, address)));
  }

  /** Stops listening, and resolves when all open connections have ended. */
  async stop(): Promise<void> {
    this.#acceptor.stop();
    await Promise.all(this.servers.map((server) => stopListening(server)));
  }

  async #add(name: string, address: HostPort): Promise<void> {
    const server = createServer({ noDelay: true, keepAlive: true }, (socket) => this.#acceptor.accept(socket));
    this.#servers.set(name, server);
    const isWanted = (): boolean => this.#servers.get(name) === server;
    try {
      await listenWithRetry(server, address, this.#purpose, this.#logger, isWanted);
    } catch (error) {
      if (isWanted()) this.#servers.delete(name);
      throw error;
    }
  }
}
