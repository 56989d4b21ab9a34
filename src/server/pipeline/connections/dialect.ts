import { isKeeperWrite } from '../../../protocol/client/keeper.ts';
import { OpCode } from '../../../protocol/opcodes.ts';

/**
 * The requests that a connection may send: those of ZooKeeper, also the reads of ClickHouse Keeper, or also its writes.
 * It is `zookeeper` until the client asks for Keeper's features. The answer depends on the leader, and stays valid
 * because a member closes the connection if a new leader would change it.
 */
export type Dialect = 'zookeeper' | 'keeperReads' | 'keeper';

/** Returns the type with which a request is processed; `error`, which no client may send, if the dialect lacks it. */
export function typeInDialect(type: number, dialect: Dialect): number {
  if (dialect === 'keeper') return type === OpCode.multi ? OpCode.keeperMulti : type;
  if (isKeeperWrite(type) || (type === OpCode.filteredList && dialect === 'zookeeper')) return OpCode.error;
  return type;
}
