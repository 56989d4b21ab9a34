import type { ServerId } from '../../common/types.ts';
import type { Ensemble } from './ensemble.ts';
import { throwInvalidConfig } from './invalid-config.ts';
import { formatHostPort, isWildcard, SERVER_ID_MAX } from './servers.ts';
import type { HostPort, ServerEntry } from './servers.ts';
import type { ZooConfig } from './zoo-cfg.ts';

/** The identity of this process within the ensemble. */
export interface OwnServer {
  readonly id: ServerId;
  /** Its `server.N` line; undefined for a standalone server without one. */
  readonly entry: ServerEntry | undefined;
  /** The address on which it listens for clients. */
  readonly client: HostPort;
}

/** The id of a standalone server that has neither a `server.N` line nor a myid file, as in ZooKeeper. */
const STANDALONE_ID = 1;

/**
 * Finds this server in its configuration.
 * @param id The id from `myid` or from the host name; undefined if there is neither.
 * @param file The name of the zoo.cfg, for error messages.
 * @throws CodedError ZK_CONFIG_INVALID if the ensemble does not include this server, if no client port is configured, or if
 *   one port is used for two purposes.
 */
export function findOwnServer(config: ZooConfig, id: ServerId | undefined, file: string): OwnServer {
  const { servers } = config.ensemble;
  const myId = `${config.dataDir}/myid`;
  const ownId = id ?? (config.standalone ? (servers[0]?.id ?? STANDALONE_ID) : undefined);
  if (ownId === undefined) {
    throwInvalidConfig(myId, `is missing: write into it the N of this server's server.N line in ${file}`);
  }
  const entry = servers.find((server) => server.id === ownId);
  if (entry === undefined && servers.length > 0 && !config.standalone) {
    const ids = servers.map((server) => server.id).join(', ');
    throwInvalidConfig(myId, `says ${ownId}, but ${file} only lists servers ${ids}: correct one of the two files`);
  }
  const client = clientAddressOf(config, entry, file);
  rejectPortConflicts(config, entry, client, file);
  return { id: ownId, entry, client };
}

/**
 * This server with its address and role from `ensemble`, which a reconfiguration may have changed. A server that was removed
 * from the ensemble keeps the ones from zoo.cfg, and can rejoin from there as a non-voting learner.
 */
export function withEnsembleEntry(own: OwnServer, ensemble: Ensemble, { listensOnServerLine }: ZooConfig): OwnServer {
  const entry = ensemble.servers.find(({ id }) => id === own.id);
  return entry === undefined
    ? own
    : { ...own, entry, client: (listensOnServerLine ? entry.client : undefined) ?? own.client };
}

function clientAddressOf(
  { clientAddress, clientPorts, listensOnServerLine }: ZooConfig,
  entry: ServerEntry | undefined,
  file: string,
): HostPort {
  if (entry?.client === undefined || !listensOnServerLine) {
    return (
      clientAddress ??
      clientPorts.listeners[0] ??
      throwInvalidConfig(`${file}: clientPort`, 'is missing: write clientPort=2181')
    );
  }
  // Two hosts can be names of the same address. Like ZooKeeper, this server uses the one of the server line.
  if (clientAddress !== undefined && clientAddress.port !== entry.client.port) {
    throwInvalidConfig(
      `${file}: server.${entry.id}`,
      `has the client address ${formatHostPort(entry.client)}, but clientPort says ${formatHostPort(clientAddress)}: ` +
        'remove clientPort and clientPortAddress',
    );
  }
  return entry.client;
}

function rejectPortConflicts(config: ZooConfig, entry: ServerEntry | undefined, client: HostPort, file: string): void {
  const claimed: (HostPort & { readonly purpose: string })[] = [];
  const claim = ({ host, port }: HostPort, purpose: string): void => {
    // Different addresses of this machine may use the same port, and 0 is any free port.
    const other = claimed.find(
      (each) => port !== 0 && each.port === port && (each.host === host || isWildcard(host) || isWildcard(each.host)),
    );
    if (other !== undefined) {
      throwInvalidConfig(`${file}: port ${port}`, `is both ${other.purpose} and ${purpose}: change one of them`);
    }
    claimed.push({ host, port, purpose });
  };
  const { listeners } = config.clientPorts;
  // A listener with the number of the client port configures that port.
  if (!listeners.some(({ port }) => port === client.port)) claim(client, 'the client port');
  for (const listener of listeners) claim(listener, listener.key);
  if (config.admin.enabled && config.admin.isPortConfigured) claim(config.admin, 'admin.serverPort');
  if (config.metrics.enabled && config.metrics.isPortConfigured) claim(config.metrics, 'metricsProvider.httpPort');
  if (config.standalone || entry === undefined) return;
  for (const { host, quorumPort, electionPort } of entry.addresses) {
    claim({ host, port: quorumPort }, 'the quorum port');
    claim({ host, port: electionPort }, 'the election port');
  }
}

/**
 * The server id for the host name of a StatefulSet's pod: `zk-2` is server 3, because pods are numbered from 0 and servers from 1.
 * @throws CodedError ZK_CONFIG_INVALID for a host name that does not end in a number.
 */
export function idFromHostName(hostName: string): ServerId {
  const ordinal = /-(\d{1,3})$/.exec(hostName.split('.')[0] ?? '')?.[1];
  if (ordinal === undefined) {
    throwInvalidConfig(
      '--my-id-from-hostname',
      `needs a host name that ends in a number, like that of a StatefulSet's pod, but it is '${hostName}': write a myid file instead`,
    );
  }
  return Number(ordinal) + 1;
}

/**
 * Reads the server id from the text of a myid file.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function parseMyId(text: string, file: string): ServerId {
  const line = (text.split(/\r?\n/)[0] ?? '').trim();
  if (!/^\d{1,3}$/.test(line) || Number(line) > SERVER_ID_MAX) {
    throwInvalidConfig(file, `contains '${line}': write only a number from 0 to ${SERVER_ID_MAX}`);
  }
  return Number(line);
}
