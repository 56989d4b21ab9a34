import { replace, type Mutant, type TestName } from './mutant.ts';

const PIPELINE = 'server/pipeline';
const BOUNDARY = `${PIPELINE}/auth/boundary.ts`;

const atBoundary = (name: string): TestName => ({ file: `${PIPELINE}/auth/boundary.test.ts`, name });
const ofTenants = (name: string): TestName => ({ file: `${PIPELINE}/tenants.test.ts`, name });

const LEAVES = atBoundary('no request of a tenant reads, changes or reveals a znode outside its root');
const ENTERS = atBoundary('no request of another client reads, changes or reveals a znode of a tenant, or the table');

function mutant(name: string, killedBy: TestName, file: string, from: string, to: string): Mutant {
  return { name: `tenants: ${name}`, killedBy, replacements: [replace(file, from, to)] };
}

/** Holes in the boundary of tenants. Tests detect them, because the simulator has no hostile clients. */
export const TENANT_MUTANTS: readonly Mutant[] = [
  mutant(
    'a root contains every path that begins like it',
    LEAVES,
    'common/tenants.ts',
    " && (path.length === root.length || path[root.length] === '/')",
    '',
  ),
  mutant('the fast check ignores where a name ends', LEAVES, BOUNDARY, ' || frame[start + root.length] !== SLASH', ''),
  mutant(
    'the fast check ignores the last letter of the root',
    LEAVES,
    BOUNDARY,
    'i < root.length;',
    'i < root.length - 1;',
  ),
  mutant('exists is not checked', LEAVES, BOUNDARY, "exists: 'read'", "exists: 'session'"),
  mutant('a multiRead is not checked', LEAVES, BOUNDARY, "multiRead: 'operations'", "multiRead: 'session'"),
  mutant(
    'only the first operation of a multi is checked',
    LEAVES,
    BOUNDARY,
    'if (code !== ReplyCode.ok) return code;',
    'return code;',
  ),
  mutant(
    'restored watches are not filtered',
    LEAVES,
    BOUNDARY,
    'if (!this.isActive) return request;',
    'return request;',
  ),
  mutant(
    'other clients reach the znodes of a tenant',
    ENTERS,
    BOUNDARY,
    'tenants.containing(path) !== undefined || ',
    '',
  ),
  mutant('other clients set quotas on a tenant', ENTERS, BOUNDARY, '[TENANTS_PATH, QUOTA_ROOT]', '[TENANTS_PATH]'),
  mutant(
    'any password selects a tenant',
    ENTERS,
    `${PIPELINE}/logins/tenant-connections.ts`,
    'equalsInConstantTime(given, hash)',
    'true',
  ),
  mutant(
    'a tenant creates a sequential sibling of its root',
    atBoundary('a tenant reads and changes its root, but cannot delete it or create a sibling from it'),
    BOUNDARY,
    'return ReplyCode.nodeExists;',
    'return ReplyCode.ok;',
  ),
  mutant(
    'a tenant changes the shared znodes',
    atBoundary('a tenant reads the configuration of the ensemble, and cannot change it'),
    BOUNDARY,
    "use === 'read' && SHARED_PATHS",
    'SHARED_PATHS',
  ),
  mutant(
    'other clients count the znodes above a root',
    atBoundary('other clients cannot count or delete a subtree that contains a root'),
    BOUNDARY,
    "getAllChildrenNumber: 'readSubtree'",
    "getAllChildrenNumber: 'read'",
  ),
  mutant(
    'events cross the boundary',
    atBoundary('no event crosses the boundary, also of a watch from before the tenant or its login'),
    `${PIPELINE}/reads/watch-events.ts`,
    'hasTenants && ',
    'false && ',
  ),
  mutant(
    'a connection outlasts its password',
    ofTenants('during a rotation both passwords work, and the end of one closes only its connections'),
    `${PIPELINE}/logins/tenant-connections.ts`,
    'hashes.includes(hash)',
    'hashes.length > 0',
  ),
  mutant(
    'any znode at the path of a record is a tenant',
    ofTenants('only the super user creates the first tenant, and a znode at the path of a record is none'),
    'state/database/tenant-table.ts',
    ' && isTenantsAcl(this.#tree.aclOf(id))',
    '',
  ),
  mutant(
    'a member joins that does not enforce them',
    ofTenants('a member that does not enforce tenants prevents the first one, and cannot join afterwards'),
    'server/zab/leader/learner-handshake.ts',
    '!handler.enforcesTenants && ',
    'false && ',
  ),
];
