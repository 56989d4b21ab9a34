import { OpCode } from '../../../protocol/opcodes.ts';

/**
 * How a request is processed. A `read` is answered from this member's state, a `write` becomes a transaction, and a
 * `sync` waits until this member has caught up. Clients may not send the `unknown` types: the reply is `unimplemented`
 * and the connection is closed, as in ZooKeeper.
 */
export type RequestKind = 'read' | 'write' | 'sync' | 'unknown';

const KINDS: Readonly<Record<keyof typeof OpCode, RequestKind>> = {
  exists: 'read',
  getData: 'read',
  getACL: 'read',
  getChildren: 'read',
  getChildren2: 'read',
  getEphemerals: 'read',
  getAllChildrenNumber: 'read',
  multiRead: 'read',
  addWatch: 'read',
  setWatches: 'read',
  setWatches2: 'read',
  removeWatches: 'read',
  checkWatches: 'read',
  whoAmI: 'read',
  ping: 'read',
  filteredList: 'read',

  create: 'write',
  create2: 'write',
  createContainer: 'write',
  createTTL: 'write',
  delete: 'write',
  setData: 'write',
  setACL: 'write',
  multi: 'write',
  reconfig: 'write',
  closeSession: 'write',
  checkNotExists: 'write',
  createIfNotExists: 'write',
  removeRecursive: 'write',
  keeperMulti: 'write',

  sync: 'sync',

  // Processed at once, outside the order of requests.
  auth: 'unknown',
  sasl: 'unknown',
  // Only valid in a multi.
  check: 'unknown',
  // Created by servers.
  notification: 'unknown',
  deleteContainer: 'unknown',
  createSession: 'unknown',
  error: 'unknown',
};

const KINDS_BY_TYPE = new Map<number, RequestKind>(
  Object.entries(KINDS).map(([name, kind]) => [OpCode[name as keyof typeof OpCode], kind]),
);

/** Returns how to process a request with this {@link OpCode}. */
export function requestKind(type: number): RequestKind {
  return KINDS_BY_TYPE.get(type) ?? 'unknown';
}
