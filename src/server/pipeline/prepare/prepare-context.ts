import type { SessionId } from '../../../common/types.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { ownerHigh, ownerKind, ownerLow } from '../../../state/database/tree/ephemeral-owner.ts';
import type { MultiOperation } from '../../../protocol/client/multi.ts';
import type { OpCode } from '../../../protocol/opcodes.ts';
import type { Identity } from '../../../protocol/records.ts';
import type { Txn } from '../../../protocol/transactions.ts';
import type { Membership } from '../../zab/types.ts';
import type { QuotaSettings } from './quota-check.ts';
import type { SpaceSettings } from './space-limits.ts';
import type { ChangeMembership } from '../member-config.ts';

/** Properties of the request that is being prepared. */
export interface PrepareContext {
  readonly zxid: Zxid;
  readonly sessionId: SessionId;
  readonly identities: readonly Identity[];
  /** `ok`, or the error if the session has expired or moved to another server. */
  readonly sessionCode: number;
}

/** The transaction for a request, or the {@link ReplyCode} with which the request fails. */
export type Prepared = Txn | number;

/** The operations that a multi may contain. Reads belong in a multiRead. */
export type MultiWrite = Exclude<MultiOperation, { readonly type: typeof OpCode.getData | typeof OpCode.getChildren }>;

/** The state of the ensemble that a reconfiguration is checked against. */
export interface ReconfigContext {
  /** Returns the active configuration. */
  membership(): Membership;
  /** True if a quorum of the new configuration is synchronized with this leader. */
  isQuorumSynced(membership: Membership): boolean;
  readonly changeMembership: ChangeMembership;
}

/** The part of the member's configuration that preparing requests needs. */
export interface PrepareSettings extends QuotaSettings, SpaceSettings {
  /** Whether clients may create TTL znodes (`zookeeper.extendedTypesEnabled`). */
  readonly extendedTypesEnabled: boolean;
  readonly closeSessionPathsLengthMax?: number | undefined;
  /** `jute.maxbuffer`. Members of Apache ZooKeeper cannot read a transaction that is much larger. */
  readonly maxFrameBytes: number;
  /** Undefined if reconfiguration is disabled (`reconfigEnabled=false`). */
  readonly reconfig?: ReconfigContext | undefined;
  /** Whether all members enforce the boundaries of tenants. */
  readonly canCreateTenant: () => boolean;
}

/**
 * True if the stored ephemeralOwner is a session id: the znode is ephemeral and cannot have children. Without extended
 * types, ZooKeeper reads the marker of a TTL znode as a session id.
 */
export function isEphemeralOwner(storedOwner: SessionId, settings: PrepareSettings): boolean {
  if (storedOwner === 0n) return false;
  const kind = ownerKind(ownerHigh(storedOwner), ownerLow(storedOwner));
  return kind === 'session' || (kind === 'ttl' && !settings.extendedTypesEnabled);
}
