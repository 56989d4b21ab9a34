import { readFile, rm } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { REPLACED_TENANTS } from '../../../common/admin-api.ts';
import { REPLACED_TENANTS_FILE, VERSION_DIRECTORY } from '../../../state/storage/formats/file-names.ts';
import { inDataLane } from '../../runtime/thread-pool.ts';
import type { ServerView } from '../server-view.ts';
import type { AdminAuth } from './admin-auth.ts';
import { sendError, sendJson } from './admin-response.ts';

/** Answers `GET` and `DELETE /commands/replaced_tenants`. Like a snapshot, the table has hashes of passwords. */
export async function answerReplacedTenants(
  view: ServerView,
  auth: AdminAuth,
  response: ServerResponse,
): Promise<void> {
  const denial = auth.authorize(response.req);
  if (denial !== undefined) return sendError(response, REPLACED_TENANTS, denial);
  const file = join(view.config.dataDir, VERSION_DIRECTORY, REPLACED_TENANTS_FILE);
  try {
    let table: unknown;
    if (response.req.method === 'DELETE') await inDataLane(() => rm(file, { force: true }));
    else table = JSON.parse(await inDataLane(() => readFile(file, 'utf8')));
    sendJson(response, 200, { command: REPLACED_TENANTS, error: null, table });
  } catch (error) {
    const status = (error as NodeJS.ErrnoException).code === 'ENOENT' ? 404 : 500;
    sendError(response, REPLACED_TENANTS, { status, error: `cannot use ${file}: ${String(error)}` });
  }
}
