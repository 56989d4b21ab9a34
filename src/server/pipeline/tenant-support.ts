import type { ErrorCode } from '../../common/error-codes.ts';
import type { Database } from '../../state/database/types.ts';
import { UNFIT_FOR_TENANTS } from '../zab/leader/learner-handshake.ts';
import type { LearnerStatus, Membership, ZabInput } from '../zab/types.ts';
import type { Clients } from './clients/clients.ts';
import type { MemberConfig } from './member-config.ts';
import { apachePassword } from './sessions/session-password.ts';
import type { Step } from './step.ts';

const CODE = 'ZK_TENANTS_UNSUPPORTED' satisfies ErrorCode;

/** ZooKeeper's password of a session follows from its id. With it, any client could close a tenant's session and so delete its ephemeral znodes. */
export function enforcesTenants({ sessionPasswords }: MemberConfig): boolean {
  return sessionPasswords !== undefined && !sessionPasswords.includes(apachePassword);
}

interface Dependencies {
  readonly config: MemberConfig;
  readonly database: Database;
  readonly clients: Clients;
  readonly step: Step;
  readonly learners: () => readonly LearnerStatus[];
  readonly deferZabInput: (input: ZabInput) => void;
}

/** Keeps tenants apart from the members that would not protect them. While there are tenants, ZAB rejects such a learner when it connects. */
export class TenantSupport {
  readonly #dependencies: Dependencies;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  /** On the leader: whether a tenant may be created. The first one needs every voter, because an absent one might never join again. */
  canCreate({ members }: Membership): boolean {
    const { config, database, learners, step } = this.#dependencies;
    const { serverId } = config.zab;
    const supports = new Map(learners().map((learner) => [learner.serverId, learner.enforcesTenants === true]));
    supports.set(serverId, enforcesTenants(config));
    const voters = members.filter(({ role }) => role === 'participant').map(({ id }) => id);
    const required = database.tenants.exist ? [serverId] : [...new Set([...voters, ...supports.keys()])];
    const servers = required.filter((id) => supports.get(id) !== true);
    if (servers.length === 0) return true;
    const message = `rejected a new tenant because of these servers: each is not connected, or ${UNFIT_FOR_TENANTS}`;
    step.log('warn', message, { code: CODE, servers });
    return false;
  }

  /** Call this when the table of tenants may have changed. */
  update(): void {
    const { config, database, clients, learners, step, deferZabInput } = this.#dependencies;
    if (!clients.tenants.update() || !database.tenants.exist) return;
    if (!enforcesTenants(config)) {
      const remedy = 'set sessionPassword.secretFile, and remove sessionPassword.apache';
      step.log('warn', `any client can take over the sessions of tenants: ${remedy}`, { code: CODE });
      return;
    }
    // The leader does not see the observers of a follower, and a learner may have connected since the first tenant was proposed.
    for (const { connection } of learners().filter((learner) => learner.enforcesTenants === false)) {
      step.emit({ type: 'closeLearner', connection, reason: `the ensemble has tenants, and it ${UNFIT_FOR_TENANTS}` });
      deferZabInput({ type: 'learnerClosed', connection });
    }
  }
}
