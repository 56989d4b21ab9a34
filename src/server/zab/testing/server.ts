import type { ServerId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import type { Notification } from '../../../protocol/quorum/messages.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import type { Membership, ZabPeer, ZabRole } from '../types.ts';
import { TestDisk } from './disk.ts';

/** One server of a {@link TestCluster}: a ZAB peer, its disk, and its state. */
export class TestServer {
  readonly id: ServerId;
  readonly disk = new TestDisk();
  /** Undefined while the server is down. */
  peer: ZabPeer | undefined;
  role: ZabRole = { state: 'looking' };
  state: LogEntry[] = [];
  /** The zxid of the last entry that it proposed as a leader. */
  proposed: Zxid = 0;
  /** While true, the disk completes no operations. */
  isDiskPaused = false;
  /** The newest vote of each other server that has not arrived yet. */
  readonly votes = new Map<ServerId, Notification>();
  /** The committed configuration. Survives crashes. */
  membership: Membership;

  constructor(id: ServerId, membership: Membership) {
    this.membership = membership;
    this.id = id;
  }
}
