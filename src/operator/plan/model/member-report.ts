import type { AdminStatus } from '../../../common/admin-api.ts';
import { reportedEpoch } from '../../../common/survivor.ts';
import type { TlsStoreStatus } from '../../../common/tls-status.ts';

/** The fields of a member's `GET /status` that the plan uses. Members of all releases have them. */
export interface MemberReport extends Pick<
  AdminStatus,
  'serverId' | 'podUid' | 'state' | 'serving' | 'epoch' | 'lastZxid' | 'version' | 'configuration' | 'volume'
> {
  /** Undefined instead of null. */
  readonly leaderId?: NonNullable<AdminStatus['leaderId']> | undefined;
  readonly learners?: readonly Pick<NonNullable<AdminStatus['learners']>[number], 'id' | 'lag' | 'sick'>[] | undefined;
  /** Servers before version 0.4 do not report it. */
  readonly currentEpoch?: AdminStatus['currentEpoch'];
  readonly timelineEpoch?: AdminStatus['timelineEpoch'];
  /** Absent if its data was never restored or recovered. */
  readonly timeline?: Pick<NonNullable<AdminStatus['timeline']>, 'id'> | undefined;
  readonly clients?: AdminStatus['clients'] | undefined;
  readonly voting?: AdminStatus['voting'] | undefined;
  /** Servers before version 0.4 report neither. */
  readonly enforcesTenants?: AdminStatus['enforcesTenants'];
  readonly hasTenants?: AdminStatus['hasTenants'];
  /** Servers of version 0.1 do not report it. */
  readonly dataSize?: AdminStatus['dataSize'] | undefined;
  readonly peerAddresses?: AdminStatus['peerAddresses'];
  readonly tls?: ReportedTls | undefined;
  /** Servers before version 0.4 report neither. Newer ones may have further outcomes. */
  readonly treeComparison?:
    { readonly outcome: NonNullable<AdminStatus['treeComparison']>['outcome'] | (string & {}) } | undefined;
  readonly divergence?: AdminStatus['divergence'];
  /** Without the measured numbers, with which the status would change in each reconcile. Newer members may have further causes. */
  readonly sickness?: { readonly cause: string } | undefined;
  /** Also without numbers. */
  readonly greedyClients?: readonly { readonly address: string; readonly cause: string }[] | undefined;
}

/** The highest epoch that a member serves in, has data of, or waits for. */
export function reachedEpoch(report: MemberReport): number {
  return Math.max(report.epoch, reportedEpoch(report), report.timelineEpoch ?? 0);
}

type TlsStatus = NonNullable<AdminStatus['tls']>;

export interface ReportedTls {
  readonly stores: { readonly [Name in keyof TlsStatus['stores']]: ReportedStore | undefined };
  readonly failures: readonly ReportedTlsFailure[];
}

/** The certificates that a member has loaded for some of its ports. */
export interface ReportedStore {
  readonly certificate: Pick<TlsStoreStatus['certificate'], 'fingerprint'>;
  readonly trusted: readonly Pick<TlsStoreStatus['trusted'][number], 'fingerprint'>[];
  readonly reloadError?: TlsStoreStatus['reloadError'];
}

type TlsFailure = TlsStatus['failures'][number];

/** A recent failed handshake of a member. */
export interface ReportedTlsFailure extends Pick<TlsFailure, 'port' | 'direction' | 'address' | 'lastAt'> {
  /** Newer members may report further reasons. */
  readonly reason: TlsFailure['reason'] | (string & {});
  readonly certificate?: Pick<NonNullable<TlsFailure['certificate']>, 'names' | 'notBefore' | 'notAfter'> | undefined;
}
