import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects of sessions that only one server knows. */
export const LOCAL_SESSION_MUTANTS: readonly Mutant[] = [
  {
    name: 'a local session creates ephemeral znodes, which remain when it ends',
    killedBy: 'local sessions',
    replacements: [
      replace('server/pipeline/services/local-session-service.ts', 'if (createsEphemeral(request)) {', 'if (false) {'),
      replace(
        'server/pipeline/sessions/session-tracker.ts',
        'return this.#closedForMs === undefined || this.#sessions.has(id);',
        'return true;',
      ),
    ],
  },
  {
    name: 'an upgraded session gets no heartbeats, because its server still takes it for a local one',
    killedBy: {
      file: 'server/pipeline/sessions/local-sessions.test.ts',
      name: 'a session becomes one of the ensemble when it creates an ephemeral znode, also in a multi',
    },
    replacements: [
      replace('server/pipeline/services/local-session-service.ts', 'client.hasLocalSession = false;\n', ''),
    ],
  },
  {
    name: 'with local sessions, a write of an expired session succeeds',
    killedBy: {
      file: 'server/pipeline/sessions/session-tracker.test.ts',
      name: 'with local sessions, requests of unknown sessions are valid, but not those of closed ones',
    },
    replacements: [
      replace(
        'server/pipeline/sessions/session-tracker.ts',
        'this.#closedForMs !== undefined && !this.#closed.has(id)',
        'this.#closedForMs !== undefined',
      ),
    ],
  },
];
