import type { Logger } from '../../common/types.ts';
import type { Ensemble } from '../config/ensemble.ts';
import { withEnsembleEntry } from '../config/own-server.ts';
import type { OwnServer } from '../config/own-server.ts';
import { formatHostPort } from '../config/servers.ts';
import type { HostPort, ServerEntry } from '../config/servers.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';
import type { ClientPorts } from './client-port/client-ports.ts';
import type { ElectionTransport } from './peer-ports/election-transport.ts';
import type { LearnerListener } from './peer-ports/learner-listener.ts';

/** The listeners whose addresses {@link ListenAddresses} controls. */
export interface Listeners {
  readonly clients: Pick<ClientPorts, 'listen' | 'move'>;
  readonly learners: Pick<LearnerListener, 'listen'>;
  readonly election: Pick<ElectionTransport, 'listen'>;
  /** Called if the server cannot listen on any of its addresses. */
  failed(error: unknown): void;
}

/**
 * Keeps the server listening on the addresses of the current configuration. If a reconfiguration gives it an address on which it
 * cannot listen, the server must keep running, because only another reconfiguration can correct the address.
 */
export class ListenAddresses {
  /** This server as configured at its start. */
  readonly #configured: OwnServer;
  readonly #config: ZooConfig;
  readonly #listeners: Listeners;
  readonly #logger: Logger;
  #entry: ServerEntry | undefined;
  #client: HostPort;
  /** Completes the changes of the client address one after the other. */
  #clientMoves: Promise<void> = Promise.resolve();

  constructor(own: OwnServer, config: ZooConfig, listeners: Listeners, logger: Logger) {
    this.#configured = own;
    this.#config = config;
    this.#listeners = listeners;
    this.#logger = logger;
    this.#entry = own.entry;
    this.#client = own.client;
  }

  /** This server with its line in the current configuration, and with the client address on which it listens. */
  get own(): OwnServer {
    return { id: this.#configured.id, entry: this.#entry, client: this.#client };
  }

  /**
   * Resolves when the server listens for clients. It starts to listen for peers in the background, because its host name may not
   * resolve yet.
   * @throws CodedError ZK_LISTEN_FAILED
   */
  async listen(): Promise<void> {
    await this.#listeners.clients.listen(this.#client, this.#config.clientBacklog);
    this.#listenForPeers(this.#entry).catch((error: unknown) => this.#listeners.failed(error));
  }

  /** Starts to listen on the addresses of a new configuration. */
  applyEnsemble(ensemble: Ensemble): void {
    const { entry, client } = withEnsembleEntry(this.#configured, ensemble, this.#config);
    const previous = this.#entry;
    this.#entry = entry;
    this.#listenForPeers(entry).catch((error: unknown) => {
      this.#logger.error('cannot listen for peers on the configured address, keeping the previous one', {
        reason: String(error),
      });
      if (this.#entry !== entry) return;
      this.#listenForPeers(previous).catch((failure: unknown) => this.#listeners.failed(failure));
    });
    this.#clientMoves = this.#clientMoves
      .then(() => this.#moveClients(client, ensemble.servers.length === 1))
      .catch((error: unknown) => this.#listeners.failed(error));
  }

  async #moveClients(to: HostPort, isOnlyMember: boolean): Promise<void> {
    const { clientBacklog } = this.#config;
    const from = this.#client;
    if (formatHostPort(from) === formatHostPort(to)) return;
    try {
      await this.#listeners.clients.move(to, clientBacklog);
      this.#client = to;
      this.#logger.info('listening for clients on a new address', { address: formatHostPort(to) });
    } catch (error) {
      this.#logger.error('cannot listen for clients on the configured address: choose another one with reconfig', {
        reason: String(error),
      });
      // As in Apache ZooKeeper, the previous port stays free. But without another member, no client could send the correction.
      if (isOnlyMember) await this.#listeners.clients.move(from, clientBacklog);
      else this.#client = to;
    }
  }

  async #listenForPeers(entry: ServerEntry | undefined): Promise<void> {
    const { listenOnAllAddresses, observerMasterPort, standalone } = this.#config;
    if (standalone || entry === undefined) return;
    // 0.0.0.0 covers all addresses of the entry, and can only be bound once per port.
    const [first] = entry.addresses;
    const addresses = listenOnAllAddresses ? [{ ...first, host: '0.0.0.0' }] : entry.addresses;
    const masterPorts = observerMasterPort === undefined || entry.role === 'observer' ? [] : [observerMasterPort];
    await Promise.all([
      this.#listeners.learners.listen(
        addresses.flatMap(({ host, quorumPort }) => [quorumPort, ...masterPorts].map((port) => ({ host, port }))),
      ),
      this.#listeners.election.listen(addresses.map(({ host, electionPort }) => ({ host, port: electionPort }))),
    ]);
  }
}
