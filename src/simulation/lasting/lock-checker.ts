import { formatSessionId } from '../../common/session-id.ts';
import type { SessionId } from '../../common/types.ts';
import { formatMs } from '../cluster/scheduler.ts';
import type { RunContext } from '../run-context.ts';
import type { SimulatedClient } from '../workload/client.ts';

/**
 * A lock is an ephemeral znode. Its owner believes that it holds the lock while it is connected and receives replies, and another
 * client gets the lock as soon as the owner's session has ended. So no client may rely on a session that the newest leader has ended.
 */
export class LockChecker {
  readonly violations: string[] = [];
  private readonly reported = new Set<SessionId>();
  private readonly context: RunContext;
  private readonly clients: readonly SimulatedClient[];

  constructor(context: RunContext, clients: readonly SimulatedClient[]) {
    this.context = context;
    this.clients = clients;
  }

  check(): void {
    const { cluster, history, scheduler } = this.context;
    const leader = history.leaders.at(-1)?.server;
    const sessions = leader === undefined ? undefined : cluster.committedSessionsOf(leader);
    if (sessions === undefined) return;
    for (const { host, sessionId, reliesOnSession } of this.clients) {
      if (!reliesOnSession || sessions.has(sessionId) || this.reported.has(sessionId)) continue;
      this.reported.add(sessionId);
      this.violations.push(
        `at ${formatMs(scheduler.nowMs)}, ${host} believes that it holds the locks of session ` +
          `${formatSessionId(sessionId)}, which leader ${leader} has ended`,
      );
    }
  }
}
