import { formatSessionId } from '../../../common/session-id.ts';
import type { ClientInfo } from '../../pipeline/member-status.ts';
import { abbreviationOf } from '../../pipeline/request-types.ts';
import type { ConnectionInfo, ServerView } from '../server-view.ts';
import { jsonInteger } from './admin-response.ts';
import { formerStatsFields } from './former-names.ts';

// The client connections, for `cons` and `stat`, and for the same commands over HTTP.

/** Java's SelectionKey.OP_READ: ZooKeeper waits for requests of the client. */
const INTEREST_OPS = 1;

/** The lines of `cons` or, if `isBrief`, of `stat`. */
export function* connectionLines(view: ServerView, isBrief: boolean): Generator<string> {
  const lineOf = ({ address, port }: ConnectionInfo, values: string): string =>
    ` /${address}:${port}[${INTEREST_OPS}](${values})\n`;
  for (const [client, connection] of openConnections(view)) {
    const { outstanding, received, sent, sessionId } = client;
    const details = isBrief || sessionId === 0n ? '' : `,${sessionText(client, connection)}`;
    yield lineOf(connection, `queued=${outstanding},recved=${received},sent=${sent}${details}`);
  }
  for (const connection of view.connections.sessionless()) yield lineOf(connection, 'queued=0,recved=0,sent=0');
  yield '\n';
}

function sessionText({ sessionId, timeoutMs, lastCxid, lastZxid }: ClientInfo, connection: ConnectionInfo): string {
  const { establishedAtMs, latency } = connection;
  return [
    `sid=${formatSessionId(sessionId)}`,
    `lop=${lastOperation(connection)}`,
    `est=${establishedAtMs}`,
    `to=${timeoutMs}`,
    ...(lastCxid < 0 ? [] : [`lcxid=0x${lastCxid.toString(16)}`]),
    `lzxid=0x${lastZxid.toString(16)}`,
    `lresp=${Math.floor(latency.lastResponseAtMs)}`,
    `llat=${Math.round(latency.lastMs)}`,
    `minlat=${Math.round(latency.minMs)}`,
    `avglat=${Math.round(latency.averageMs)}`,
    `maxlat=${Math.round(latency.maxMs)}`,
  ].join(',');
}

/** The answer to `/commands/connections` or, if `isBrief`, the connections in `/commands/stats`. */
export function connectionFields(view: ServerView, isBrief: boolean): Record<string, unknown> {
  const describe = (client: ClientInfo, connection: ConnectionInfo): Record<string, unknown> => ({
    remote_socket_address: `${client.address}:${connection.port}`,
    interest_ops: INTEREST_OPS,
    outstanding_requests: client.outstanding,
    packets_received: client.received,
    packets_sent: client.sent,
    ...(isBrief ? formerStatsFields(client) : sessionFields(client, connection)),
  });
  const list = (isEncrypted: boolean): Iterator<unknown> =>
    openConnections(view)
      .filter(([, connection]) => connection.isEncrypted === isEncrypted)
      .map(([client, connection]) => describe(client, connection));
  return { connections: list(false), secure_connections: list(true) };
}

function sessionFields(client: ClientInfo, connection: ConnectionInfo): Record<string, unknown> {
  const { establishedAtMs, latency } = connection;
  return {
    session_id: jsonInteger(client.sessionId),
    last_operation: lastOperation(connection),
    established: establishedAtMs,
    session_timeout: client.timeoutMs,
    last_cxid: client.lastCxid,
    last_zxid: client.lastZxid,
    last_response_time: Math.floor(latency.lastResponseAtMs),
    last_latency: Math.round(latency.lastMs),
    min_latency: Math.round(latency.minMs),
    avg_latency: Math.round(latency.averageMs),
    max_latency: Math.round(latency.maxMs),
    ...(client.greed && { greed: client.greed }),
  };
}

export function* openConnections(view: ServerView): Generator<readonly [ClientInfo, ConnectionInfo]> {
  for (const client of view.clients()) {
    const connection = view.connections.get(client.client);
    if (connection !== undefined) yield [client, connection];
  }
}

function lastOperation({ latency: { lastType } }: ConnectionInfo): string {
  // The request that opened the session is not measured.
  return lastType === undefined ? 'SESS' : abbreviationOf(lastType);
}
