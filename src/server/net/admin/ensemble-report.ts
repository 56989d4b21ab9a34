import { counterOf, epochOf, formatZxid } from '../../../common/zxid.ts';
import { votersOf } from '../../config/ensemble.ts';
import { formatHostPort } from '../../config/servers.ts';
import type { HostPort, ServerEntry } from '../../config/servers.ts';
import type { ServerView } from '../server-view.ts';
import { formerObserverFields } from './former-names.ts';

// The ensemble, for the admin commands about it.

type Fields = Record<string, unknown>;

/** The answer to `/commands/observers`: the synchronized observers of a leader or observer master. */
export function observers(view: ServerView): Fields {
  const synced = view.learners().filter(({ isObserver, serving }) => isObserver && serving);
  return {
    synced_observers: synced.length,
    observers: synced.flatMap(({ connection, serverId, replicatedZxid }) => {
      const info = view.learnerConnection(connection);
      if (info === undefined) return [];
      const fields = {
        remote_socket_address: `/${info.address}:${info.port}`,
        sid: serverId,
        established: info.establishedAtMs,
        queued_packets_size: info.unsentBytes,
        packets_received: info.packetsReceived,
        packets_sent: info.packetsSent,
        requests: info.requestsReceived,
        last_zxid: replicatedZxid,
      };
      return Object.assign(fields, formerObserverFields(serverId));
    }),
  };
}

/** The answer to `/commands/leader`. */
export function leader(view: ServerView): Fields {
  const { role } = view.status();
  if (view.config.standalone || role.state === 'looking') return { error: 'server is not initialized' };
  const leaderId = role.state === 'leading' ? view.own.id : role.leader;
  const entry = view.config.ensemble.servers.find(({ id }) => id === leaderId);
  return {
    is_leader: role.state === 'leading',
    leader_id: leaderId,
    leader_ip: entry?.addresses[0].host ?? '',
  };
}

/** The answer to `/commands/voting_view`. */
export function votingView({ config, own }: ServerView): Fields {
  const describe = ({ id, addresses, role, client = id === own.id ? own.client : undefined }: ServerEntry): Fields => ({
    server_addresses: addresses.map(({ host, quorumPort }) => formatHostPort({ host, port: quorumPort })),
    election_addresses: addresses.map(({ host, electionPort }) => formatHostPort({ host, port: electionPort })),
    client_address: client === undefined ? '' : formatHostPort(client),
    learner_type: role,
  });
  const voters = config.ensemble.servers.filter(({ role }) => role === 'participant');
  return { current_config: Object.fromEntries(voters.map((server) => [server.id, describe(server)])) };
}

/** The answer to `/commands/zabstate`. */
export function zabState(view: ServerView): Fields {
  if (view.config.standalone) return { voting: false, zabstate: '' };
  const { own } = view;
  const { role, lastZxid } = view.status();
  const serving = role.state !== 'looking' && role.serving;
  const addresses = own.entry?.addresses ?? [];
  return {
    myid: own.id,
    is_leader: serving && role.state === 'leading',
    quorum_address: addressFields(addresses.map(({ host, quorumPort: port }) => ({ host, port }))),
    election_address: addressFields(addresses.map(({ host, electionPort: port }) => ({ host, port }))),
    client_address: formatHostPort(own.client),
    voting: votersOf(view.config.ensemble.servers).some(({ id }) => id === own.id),
    last_zxid: formatZxid(lastZxid),
    zab_epoch: epochOf(lastZxid),
    zab_counter: counterOf(lastZxid),
    zabstate: role.state === 'looking' ? 'election' : serving ? 'broadcast' : 'synchronization',
  };
}

/** The fields of ZooKeeper's MultipleAddresses, without those about reachability. */
function addressFields(addresses: readonly HostPort[]): Fields {
  const all = addresses.map(formatHostPort);
  return {
    empty: all.length === 0,
    all_addresses: all,
    wildcard_addresses: addresses.map(({ port }) => formatHostPort({ host: '0.0.0.0', port })),
    all_ports: addresses.map(({ port }) => port),
    all_host_strings: addresses.map(({ host }) => host),
    one: all[0] ?? '',
  };
}
