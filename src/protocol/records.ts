import type { SessionId } from '../common/types.ts';
import type { Zxid } from '../common/zxid.ts';

/** One entry of an access control list: the permissions of one identity. */
export interface Acl {
  /** A sum of `Perm` bits. */
  readonly perms: number;
  readonly scheme: string;
  readonly id: string;
}

/** An authenticated identity of a connection, for example `digest` with id `user:hash`, or `ip` with id `10.0.0.7`. */
export interface Identity {
  readonly scheme: string;
  readonly id: string;
}

/** A znode's Stat in replies. Times are milliseconds since 1970. */
export interface Stat {
  readonly czxid: Zxid;
  readonly mzxid: Zxid;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  readonly ephemeralOwner: SessionId;
  readonly dataLength: number;
  readonly numChildren: number;
  readonly pzxid: Zxid;
}

/** For a znode that has no stat, or whose stat is unknown. */
export const EMPTY_STAT: Stat = {
  czxid: 0,
  mzxid: 0,
  ctimeMs: 0,
  mtimeMs: 0,
  version: 0,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: 0n,
  dataLength: 0,
  numChildren: 0,
  pzxid: 0,
};

/**
 * A znode's stat in snapshots. Unlike in {@link Stat}, `cversion` counts only created children, not deleted ones, and
 * `ephemeralOwner` also marks container and TTL nodes (EphemeralType in ZooKeeper).
 */
export interface StatPersisted {
  readonly czxid: Zxid;
  readonly mzxid: Zxid;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  readonly ephemeralOwner: SessionId;
  readonly pzxid: Zxid;
}
