import type { Acl } from '../../protocol/records.ts';

// The lines that `zabctl -o json` prints about znodes. Scripts read them, and so does the console, which may run the zabctl of another
// release: never rename or remove a field. The page of the console imports this file, so it has only types.

/** The fields have the names that ZooKeeper's documentation uses. */
export interface StatFields {
  readonly czxid: string;
  readonly ctime: string;
  readonly mzxid: string;
  readonly mtime: string;
  readonly pzxid: string;
  readonly version: number;
  readonly cversion: number;
  readonly aclVersion: number;
  /** `0x0` unless the znode is ephemeral. */
  readonly ephemeralOwner: string;
  readonly dataLength: number;
  readonly numChildren: number;
}

/** One of the two is set: `data` is null or text, and other bytes are in `dataBase64`. */
export interface DataFields {
  readonly data?: string | null;
  readonly dataBase64?: string;
}

export interface ValueFields extends DataFields {
  readonly acl: readonly Acl[];
}

/** What `diff` and `history` both say of a znode. */
export interface TransitionFields {
  readonly type: string;
  readonly path: string;
  readonly before?: ValueFields | undefined;
  readonly after?: ValueFields | undefined;
}

/** When a transaction was made, and by whom. */
export interface TransactionFields {
  readonly time: string;
  readonly zxid: string;
  readonly session: string;
  /** Null if the source has not recorded it, like `address`. */
  readonly users: readonly string[] | null;
  readonly address: string | null;
}

/** One line of each command. */
export interface JsonLines {
  readonly get: DataFields & { readonly path: string; readonly stat: StatFields };
  readonly tree: { readonly path: string } & (StatFields | { readonly error: string });
  readonly diff: TransitionFields & { readonly aspects?: readonly string[] | undefined };
  readonly history: TransitionFields & TransactionFields & { readonly cause?: string | undefined };
}
