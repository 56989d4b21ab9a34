import { OpCode } from '../../protocol/opcodes.ts';

/**
 * How a request is processed. A `read` is answered from this member's state, a `write` becomes a transaction, and a
 * `sync` waits until this member has caught up. Clients may not send the `unknown` types: the reply is `unimplemented`
 * and the connection is closed, as in ZooKeeper.
 */
export type RequestKind = 'read' | 'write' | 'sync' | 'unknown';

/** The abbreviation is that of `lop` in `cons`, from ZooKeeper's FinalRequestProcessor. */
type RequestType =
  | { readonly kind: 'read'; readonly abbreviation: string; readonly cost: number }
  | { readonly kind: 'write' | 'sync'; readonly abbreviation: string }
  | { readonly kind: 'unknown' };

/** Reply bytes that a client may cause in one step. Without this limit, a packet of 64 KiB could request gigabytes. */
export const REPLY_BYTES_PER_STEP = 1024 * 1024;

/** The memory of a request or a reply that waits, besides its bytes. */
export const FRAME_OVERHEAD_BYTES = 256;

/** Reads that may wait behind one write. When the write completes, all of them are answered before the next write. */
export const QUEUED_READ_COST_MAX = 100;

/** Limits the deletes of one removeRecursive or its multi even if `jute.maxbuffer` is larger: no other request is served meanwhile. */
export const DELETES_BYTES_MAX = 1024 * 1024;

/** A list of children can be many times larger than the data of a znode. */
const CHILDREN_COST = 10;

const REQUEST_TYPES = {
  exists: { kind: 'read', abbreviation: 'EXIS', cost: 1 },
  getData: { kind: 'read', abbreviation: 'GETD', cost: 1 },
  getACL: { kind: 'read', abbreviation: 'GETA', cost: 1 },
  getChildren: { kind: 'read', abbreviation: 'GETC', cost: CHILDREN_COST },
  getChildren2: { kind: 'read', abbreviation: 'GETC', cost: CHILDREN_COST },
  getEphemerals: { kind: 'read', abbreviation: 'GETE', cost: 1 },
  getAllChildrenNumber: { kind: 'read', abbreviation: 'GETACN', cost: 1 },
  multiRead: { kind: 'read', abbreviation: 'MLTR', cost: QUEUED_READ_COST_MAX },
  addWatch: { kind: 'read', abbreviation: 'ADDW', cost: 1 },
  setWatches: { kind: 'read', abbreviation: 'SETW', cost: 1 },
  setWatches2: { kind: 'read', abbreviation: 'STW2', cost: 1 },
  removeWatches: { kind: 'read', abbreviation: 'REMW', cost: 1 },
  checkWatches: { kind: 'read', abbreviation: 'CHKW', cost: 1 },
  whoAmI: { kind: 'read', abbreviation: 'HOMI', cost: 1 },
  ping: { kind: 'read', abbreviation: 'PING', cost: 1 },
  filteredList: { kind: 'read', abbreviation: 'GETC', cost: CHILDREN_COST },

  create: { kind: 'write', abbreviation: 'CREA' },
  create2: { kind: 'write', abbreviation: 'CREA' },
  createContainer: { kind: 'write', abbreviation: 'CREA' },
  createTTL: { kind: 'write', abbreviation: 'CREA' },
  delete: { kind: 'write', abbreviation: 'DELE' },
  setData: { kind: 'write', abbreviation: 'SETD' },
  setACL: { kind: 'write', abbreviation: 'SETA' },
  multi: { kind: 'write', abbreviation: 'MULT' },
  reconfig: { kind: 'write', abbreviation: 'RECO' },
  closeSession: { kind: 'write', abbreviation: 'CLOS' },
  checkNotExists: { kind: 'write', abbreviation: 'CHEC' },
  createIfNotExists: { kind: 'write', abbreviation: 'CREA' },
  removeRecursive: { kind: 'write', abbreviation: 'DELE' },
  keeperMulti: { kind: 'write', abbreviation: 'NA' },

  sync: { kind: 'sync', abbreviation: 'SYNC' },

  // Processed at once, outside the order of requests.
  auth: { kind: 'unknown' },
  sasl: { kind: 'unknown' },
  // Only valid in a multi.
  check: { kind: 'unknown' },
  // Created by servers.
  notification: { kind: 'unknown' },
  deleteContainer: { kind: 'unknown' },
  createSession: { kind: 'unknown' },
  error: { kind: 'unknown' },
} as const satisfies Record<keyof typeof OpCode, RequestType>;

type Name = keyof typeof REQUEST_TYPES;

type OpCodeOf<Kind extends RequestKind> = {
  [N in Name]: (typeof REQUEST_TYPES)[N]['kind'] extends Kind ? (typeof OpCode)[N] : never;
}[Name];

/** The opcodes of reads. The type of a request is any number; cast to this, a `switch` on it needs a case for each read. */
export type ReadOpCode = OpCodeOf<'read'>;

/** The opcodes of writes. See {@link ReadOpCode}. */
export type WriteOpCode = OpCodeOf<'write'>;

/** One column of the table, by opcode. A request then costs one lookup, and no access to rows of different shapes. */
function column<T>(valueOf: (row: RequestType) => T): ReadonlyMap<number, T> {
  return new Map(Object.entries(REQUEST_TYPES).map(([name, row]) => [OpCode[name as Name], valueOf(row)]));
}

const KINDS = column((row) => row.kind);
const COSTS = column((row) => (row.kind === 'read' ? row.cost : undefined));
const ABBREVIATIONS = column((row) => (row.kind === 'unknown' ? undefined : row.abbreviation));

/** Returns how to process a request with this {@link OpCode}. */
export function requestKind(type: number): RequestKind {
  return KINDS.get(type) ?? 'unknown';
}

/** Returns how many reads a waiting read counts as. The actual size of its reply is not known yet. */
export function readCost(type: number): number {
  return COSTS.get(type) ?? 1;
}

/** Returns the name of a request in the command `cons`. */
export function abbreviationOf(type: number): string {
  return ABBREVIATIONS.get(type) ?? 'NA';
}
