import { MISDIRECTED } from '../../../common/admin-api.ts';
import type { ServerView } from '../server-view.ts';

/** Tells this run of the server from other programs. It is no secret. */
export function instanceOf({ startedAtMs }: Pick<ServerView, 'startedAtMs'>): string {
  return String(startedAtMs);
}

/** The HTTP response to a GET request at a client port. It needs no quorum, so `zabctl` finds the admin port during an outage too. */
export function misdirectedResponse(view: Pick<ServerView, 'adminPort' | 'startedAtMs'>): string {
  const port = view.adminPort();
  const advice =
    port === undefined ? 'this server has no admin port (admin.enableServer)' : `the admin port is ${port}`;
  const body = `${JSON.stringify({ error: `this port is for ZooKeeper clients; ${advice}` })}\n`;
  return [
    `HTTP/1.1 ${MISDIRECTED.status} Misdirected Request`,
    ...(port === undefined ? [] : [`${MISDIRECTED.portHeader}: ${port}`]),
    `${MISDIRECTED.instanceHeader}: ${instanceOf(view)}`,
    'content-type: application/json',
    `content-length: ${body.length}`,
    'connection: close',
    '',
    body,
  ].join('\r\n');
}
