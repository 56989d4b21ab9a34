import { TLS_FAILURE_REASONS, type TlsFailureStatus } from '../../../common/tls-status.ts';
import type { RejectionLog } from '../rejection-log.ts';
import { certificateInfo } from './certificates.ts';
import type { TlsProblem } from './problems.ts';

const RECENT_MS = 5 * 60_000;

/** For each port and direction, so that a flood at a client port cannot hide a failure between members. */
const RECENT_MAX = 8;

/** The remote end of a connection. */
export type Remote = Pick<TlsFailureStatus, 'port' | 'direction' | 'address'>;

/** Logs and counts the TLS failures of all ports, and keeps the recent ones for `/status`. */
export class TlsFailures {
  /** Since the start of the server. */
  readonly counts = new Map(TLS_FAILURE_REASONS.map((reason) => [reason, 0]));
  readonly #rejections: RejectionLog;
  /** By port and direction, the newest last. */
  readonly #recent = new Map<string, TlsFailureStatus[]>();

  constructor(rejections: RejectionLog) {
    this.#rejections = rejections;
  }

  get recent(): TlsFailureStatus[] {
    return [...this.#recent.values()].flat().filter(({ lastAt }) => Date.now() - Date.parse(lastAt) < RECENT_MS);
  }

  add(remote: Remote, { reason, detail, certificate }: TlsProblem): void {
    const { port, direction, address } = remote;
    this.counts.set(reason, (this.counts.get(reason) ?? 0) + 1);
    const of = direction === 'in' ? `connection at the ${port} port` : `member's ${port} port`;
    this.#rejections.add({ of, address, reason, detail });
    const recent = this.#recent.get(`${port} ${direction}`) ?? [];
    const same = recent.find((failure) => failure.address === address && failure.reason === reason);
    const latest = {
      ...remote,
      reason,
      detail,
      ...(certificate && { certificate: certificateInfo(certificate) }),
      count: (same?.count ?? 0) + 1,
      lastAt: new Date().toISOString(),
    };
    this.#recent.set(
      `${port} ${direction}`,
      [...recent.filter((failure) => failure !== same), latest].slice(-RECENT_MAX),
    );
  }
}
