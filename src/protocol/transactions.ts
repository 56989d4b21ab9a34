import type { SessionId } from '../common/types.ts';
import type { Zxid } from '../common/zxid.ts';
import type { OpCode } from './opcodes.ts';
import type { Acl } from './records.ts';

/** The header of every transaction in the log and in PROPOSAL packets (TxnHeader). */
export interface TxnHeader {
  readonly sessionId: SessionId;
  readonly cxid: number;
  readonly zxid: Zxid;
  readonly timeMs: number;
  /** An {@link OpCode}; `error` if the request failed. */
  readonly type: number;
}

/**
 * The body of a transaction. `type` is the op code, which the header contains or, for the parts of a multi, a field
 * before each part. Null `data` is encoded as length -1.
 */
export type Txn =
  | {
      readonly type: typeof OpCode.create | typeof OpCode.create2;
      readonly path: string;
      readonly data: Uint8Array | null;
      readonly acl: readonly Acl[];
      readonly ephemeral: boolean;
      readonly parentCVersion: number;
    }
  | {
      readonly type: typeof OpCode.createContainer;
      readonly path: string;
      readonly data: Uint8Array | null;
      readonly acl: readonly Acl[];
      readonly parentCVersion: number;
    }
  | {
      readonly type: typeof OpCode.createTTL;
      readonly path: string;
      readonly data: Uint8Array | null;
      readonly acl: readonly Acl[];
      readonly parentCVersion: number;
      readonly ttlMs: number;
    }
  | { readonly type: typeof OpCode.delete | typeof OpCode.deleteContainer; readonly path: string }
  | {
      /** `version` is the data version after the transaction. */
      readonly type: typeof OpCode.setData | typeof OpCode.reconfig;
      readonly path: string;
      readonly data: Uint8Array | null;
      readonly version: number;
    }
  | {
      /** `version` is the ACL version after the transaction. */
      readonly type: typeof OpCode.setACL;
      readonly path: string;
      readonly acl: readonly Acl[];
      readonly version: number;
    }
  | { readonly type: typeof OpCode.check; readonly path: string; readonly version: number }
  | { readonly type: typeof OpCode.createSession; readonly timeoutMs: number }
  | {
      /** The ephemeral nodes to delete with the session; null if an old server did not list them. */
      readonly type: typeof OpCode.closeSession;
      readonly paths: readonly string[] | null;
    }
  | { readonly type: typeof OpCode.error; readonly error: number }
  | { readonly type: typeof OpCode.multi; readonly parts: readonly Txn[] };

/**
 * One entry of the replicated log. `bytes` are the same in the log and in PROPOSAL packets: header, transaction, and
 * optionally a digest. Layers that only transport entries do not decode them.
 */
export interface LogEntry {
  readonly zxid: Zxid;
  readonly bytes: Uint8Array;
}
