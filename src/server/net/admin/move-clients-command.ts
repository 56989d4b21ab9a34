import type { ServerResponse } from 'node:http';
import { COUNT_PARAMETER, MOVE_CLIENTS, type CommandResponse } from '../../../common/admin-api.ts';
import type { ServerView } from '../server-view.ts';
import type { AdminAuth } from './admin-auth.ts';
import { sendError, sendJson, type AdminError } from './admin-response.ts';

const BAD_COUNT: AdminError = {
  status: 400,
  error: `the number of clients is missing or invalid: add ?${COUNT_PARAMETER}=N with a whole number from 1 on`,
};

/**
 * Answers `POST /commands/move_clients?count=N`, for administrators. It is not a parameter of `disconnect_clients`, because an earlier
 * release would ignore that, and disconnect all clients.
 */
export function answerMoveClients(
  view: ServerView,
  auth: AdminAuth,
  query: URLSearchParams,
  response: ServerResponse,
): void {
  const count = query.get(COUNT_PARAMETER) ?? '';
  const error = auth.authorize(response.req) ?? (/^[1-9]\d{0,8}$/.test(count) ? undefined : BAD_COUNT);
  if (error !== undefined) {
    sendError(response, MOVE_CLIENTS, error);
    return;
  }
  view.logger.info('an administrator moves clients to other members', { count: Number(count) });
  view.moveClients(Number(count));
  sendJson(response, 202, { command: MOVE_CLIENTS, error: null } satisfies CommandResponse);
}
