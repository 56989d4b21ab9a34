import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import {
  ADMIN_PATHS,
  MISDIRECTED,
  CHANGES,
  DISCONNECT_CLIENTS,
  MOVE_CLIENTS,
  PEER_ADDRESSES,
  REPLACED_TENANTS,
  SESSION_ORIGINS,
  SNAPSHOT,
  TRANSFER_LEADERSHIP,
} from '../../../common/admin-api.ts';
import { DiskSpace } from '../monitoring/disk-space.ts';
import { isServingReads, serverState } from '../server-view.ts';
import type { ServerView } from '../server-view.ts';
import { AdminAuth } from './admin-auth.ts';
import { ADMIN_COMMANDS, needsAdministrator, runAdminCommand } from './admin-commands.ts';
import { sendError, sendJson, streamJson } from './admin-response.ts';
import { checkTransport } from './admin-tls.ts';
import { answerSessionOrigins, ChangesCommand } from './changes-command.ts';
import { answerDisconnectClients } from './disconnect-clients-command.ts';
import { answerMoveClients } from './move-clients-command.ts';
import { answerPeerAddresses } from './peer-addresses-command.ts';
import { HANDOVER } from './former-names.ts';
import { answerReplacedTenants } from './replaced-tenants-command.ts';
import { rejectRestore } from './restore-command.ts';
import { SnapshotCommand } from './snapshot-command.ts';
import { instanceOf } from './misdirected-request.ts';
import { statusOf } from './status-report.ts';
import { answerTransferLeadership } from './transfer-leadership-command.ts';

/** Clients that connect and send nothing are disconnected after this time. */
const REQUEST_TIMEOUT_MS = 5000;

/** Answered on every connection. */
const PROBES: ReadonlySet<string | undefined> = new Set([ADMIN_PATHS.live, ADMIN_PATHS.ready]);

const POST_COMMANDS = [TRANSFER_LEADERSHIP, DISCONNECT_CLIENTS, MOVE_CLIENTS, PEER_ADDRESSES, 'restore'];

interface Answer {
  readonly status: number;
  readonly body: unknown;
}

type Handler = (request: IncomingMessage, query: URLSearchParams, response: ServerResponse) => void;

/**
 * The HTTP server at the admin port. It serves `/livez` and `/readyz` for Kubernetes, `/status` for the operator, and the commands of
 * ZooKeeper's AdminServer below `/commands`. Only POST requests change the ensemble.
 */
export function createAdminServer(view: ServerView): Server {
  const auth = new AdminAuth(view);
  const snapshots = new SnapshotCommand(view, auth);
  const changes = new ChangesCommand(view, auth);
  const space = new DiskSpace(view.config);
  const transferAs =
    (command: string): Handler =>
    (_, query, response) =>
      answerTransferLeadership(command, view, auth, query, response);
  const replacedTenants: Handler = (_request, _query, response) => void answerReplacedTenants(view, auth, response);
  const handlers: readonly (readonly [method: string, commands: readonly string[], Handler])[] = [
    ['GET', [SNAPSHOT, 'snap'], (request, query, response) => void snapshots.answer(request, query, response)],
    ['GET', [CHANGES], (request, query, response) => void changes.answer(request, query, response)],
    ['GET', [SESSION_ORIGINS], (_, query, response) => void answerSessionOrigins(view, auth, query, response)],
    ['GET', [REPLACED_TENANTS], replacedTenants],
    ['DELETE', [REPLACED_TENANTS], replacedTenants],
    ['POST', [TRANSFER_LEADERSHIP], transferAs(TRANSFER_LEADERSHIP)],
    ['POST', [HANDOVER], transferAs(HANDOVER)],
    ['POST', [DISCONNECT_CLIENTS], (request, _, response) => answerDisconnectClients(view, auth, request, response)],
    ['POST', [MOVE_CLIENTS], (_, query, response) => answerMoveClients(view, auth, query, response)],
    ['POST', [PEER_ADDRESSES], (_, query, response) => answerPeerAddresses(view, auth, query, response)],
    ['POST', ['restore', 'rest'], (request, _, response) => rejectRestore(auth, request, response)],
  ];
  const routes = new Map<string, Handler>(
    handlers.flatMap(([method, commands, handler]) =>
      commands.map((command) => [`${method} ${view.config.admin.commandUrl}/${command}`, handler] as const),
    ),
  );
  // Importing node:http would also load its client and WebSocket modules, and delay the start of the server.
  const { createServer } = process.getBuiltinModule('node:http');
  const server = createServer((request, response) => {
    const { method = '' } = request;
    // Not every request target is a URL: `GET //` is none.
    const url = URL.parse(request.url ?? '/', 'http://admin');
    const handler = url === null ? undefined : routes.get(`${method} ${url.pathname}`);
    const denial = PROBES.has(url?.pathname) ? undefined : checkTransport(request.socket, view.config.admin.tls);
    if (url === null) sendJson(response, 400, { error: 'the request has no valid path' });
    else if (denial !== undefined) sendJson(response, 403, { error: denial });
    else if (handler !== undefined) handler(request, url.searchParams, response);
    else if (method === 'GET' || method === 'HEAD') void answerRead(url, view, auth, space, response);
    else sendJson(response, 405, { error: `only GET is allowed, and POST for ${POST_COMMANDS.join(', ')}` });
  });
  server.headersTimeout = REQUEST_TIMEOUT_MS;
  server.requestTimeout = REQUEST_TIMEOUT_MS;
  // Tools such as nc close their side right after the request, and Node would then drop an answer that waits for the disk.
  return Object.assign(server, { httpAllowHalfOpen: true });
}

/** Answers a GET request. An exception must not end the server: directories cannot be read while clients use all file descriptors. */
async function answerRead(
  { pathname: path, searchParams }: URL,
  view: ServerView,
  auth: AdminAuth,
  space: DiskSpace,
  response: ServerResponse,
): Promise<void> {
  const prefix = `${view.config.admin.commandUrl}/`;
  const command = path.startsWith(prefix) ? path.slice(prefix.length) : '';
  if (path === ADMIN_PATHS.live) response.setHeader(MISDIRECTED.instanceHeader, instanceOf(view));
  try {
    const denial = needsAdministrator(command) ? auth.authorize(response.req) : undefined;
    if (denial !== undefined) {
      sendError(response, command, denial);
      return;
    }
    const fields = await runAdminCommand(command, searchParams, view);
    if (fields === undefined) {
      const { status, body } = answerGet(path, view, space);
      sendJson(response, status, body);
    } else {
      await streamJson(response, fields);
    }
  } catch (error) {
    view.logger.warn('cannot answer a request at the admin port', { path, reason: String(error) });
    if (response.headersSent) response.destroy();
    else sendJson(response, 500, { error: `cannot answer ${path}: ${String(error)}` });
  }
}

function answerGet(path: string, view: ServerView, space: DiskSpace): Answer {
  const { commandUrl } = view.config.admin;
  if (path === ADMIN_PATHS.live) return { status: 200, body: { alive: true, mode: serverState(view) } };
  if (path === ADMIN_PATHS.ready) return readiness(view);
  if (path === ADMIN_PATHS.status) return { status: 200, body: statusOf(view, space.fullest) };
  if (path === commandUrl) {
    return {
      status: 200,
      body: {
        commands: [...ADMIN_COMMANDS, ...POST_COMMANDS, HANDOVER, SNAPSHOT, CHANGES, SESSION_ORIGINS].toSorted(),
      },
    };
  }
  return { status: 404, body: { error: `${path} does not exist: try /livez, /readyz, /status or ${commandUrl}` } };
}

function readiness(view: ServerView): Answer {
  const { role, sickness } = view.status();
  if (sickness !== undefined) return { status: 503, body: { ready: false, reason: `sick: ${sickness.evidence}` } };
  // A read-only server stays ready: otherwise its clients could not reach it through a Kubernetes Service.
  if (isServingReads(view)) return { status: 200, body: { ready: true, mode: serverState(view) } };
  const reason =
    role.state === 'looking'
      ? 'looking for a leader: no quorum is reachable yet'
      : `${role.state}, but not synchronized yet`;
  return { status: 503, body: { ready: false, reason } };
}
