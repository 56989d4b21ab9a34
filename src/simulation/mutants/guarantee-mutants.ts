import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

const CLIENTS = 'server/pipeline/clients/clients.ts';
const LEASES = 'server/pipeline/connections/session-leases.ts';
const LEADER = 'server/pipeline/services/leader-service.ts';

/** Defects that break the order of a session, give a lock two owners, or keep a lock from being released. */
export const GUARANTEE_MUTANTS: readonly Mutant[] = [
  {
    name: "guarantees: a learner recognizes its writes by the client's xid",
    killedBy: 'abandoned connections',
    replacements: [replace('server/pipeline/services/learner-service.ts', 'this.#tags.next()', 'request.xid')],
  },
  {
    name: 'guarantees: a leader answers syncs while it drops writes for a transfer',
    killedBy: 'abandoned connections',
    replacements: [replace(LEADER, 'if (!this.#isTransferringLeadership) this.#syncs', 'this.#syncs')],
  },
  {
    name: 'guarantees: a client counts as alive while its requests wait',
    killedBy: 'tenants',
    replacements: [replace('server/pipeline/scheduler/scheduler.ts', "backlog.flow === 'paused' && (waits", '(waits')],
  },
  {
    name: 'guarantees: a learner answers without a lease',
    killedBy: 'lasting: cut links',
    replacements: [replace('server/pipeline/member-role.ts', 'role.leaderGrantsLeases', 'false')],
  },
  {
    name: 'guarantees: a leader grants leases without a quorum',
    killedBy: 'lasting: cut links',
    replacements: [replace(LEADER, 'this.#syncs.whenConfirmed(() => done(ended));', 'done(ended);')],
  },
  {
    name: 'guarantees: a lease begins when it is granted',
    killedBy: {
      file: 'server/pipeline/connections/session-leases.test.ts',
      name: 'a lease that arrives late has already ended',
    },
    replacements: [replace(LEASES, 'lease.confirmedMs = requestedMs', 'lease.confirmedMs = this.#step.nowMs')],
  },
  {
    name: 'guarantees: a session that is ending gets a lease',
    killedBy: {
      file: 'server/pipeline/connections/session-leases.test.ts',
      name: 'a session whose end is proposed gets no lease',
    },
    replacements: [replace(LEASES, 'ended.has(sessionId)', 'false')],
  },
  {
    name: 'guarantees: a revoked client keeps its session as a guest',
    killedBy: 'tenants',
    replacements: [
      replace('server/pipeline/logins/tenant-connections.ts', 'client.unprovenEphemeral !== undefined || ', ''),
    ],
  },
  {
    name: 'guarantees: a revoked client keeps its session by reconnecting',
    killedBy: 'tenants',
    replacements: [replace('server/pipeline/sessions/session-tracker.ts', 'needsLogin(id)', 'false')],
  },
  {
    name: 'guarantees: the requests that wait when a connection ends are dropped',
    killedBy: 'client churn',
    replacements: [replace(CLIENTS, 'return this.#scheduler.handleDisconnect(', 'return this.#remove(')],
  },
  {
    name: 'guarantees: the writes behind a sync are forgotten while their connection goes on',
    killedBy: 'client churn',
    replacements: [
      replace(
        'server/pipeline/clients/request-order.ts',
        'for (const request of requests) this.#submit',
        'for (const request of requests.slice(0, 1)) this.#submit',
      ),
    ],
  },
];
