import { formatSessionId } from '../../../common/session-id.ts';
import type { ServerId } from '../../../common/types.ts';
import type { ClientInfo } from '../../pipeline/member-status.ts';
import type { ServerView } from '../server-view.ts';
import { LazyObject } from './lazy-json.ts';

// What the admin port of an earlier release offered, and Apache ZooKeeper does not have. Scripts may rely on it.

type Fields = Record<string, unknown>;

/** The former name of `transfer_leadership`. */
export const HANDOVER = 'handover';

/** For the answer to `dump`. */
export function formerDumpFields(view: ServerView): Fields {
  return { session_id_to_timeout: new LazyObject(view.inspect().sessions) };
}

/** For each connection in the answer to `stats`. */
export function formerStatsFields({ sessionId, timeoutMs }: ClientInfo): Fields {
  return { session_id: formatSessionId(sessionId), session_timeout: timeoutMs };
}

/** For each observer in the answer to `observers`. */
export function formerObserverFields(serverId: ServerId | undefined): Fields {
  return { server_id: serverId };
}
