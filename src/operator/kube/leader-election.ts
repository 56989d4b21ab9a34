import type { KubeObject, ResourceType } from '../../api/objects.ts';
import { CodedError } from '../../common/errors.ts';
import type { Logger } from '../../common/types.ts';
import { isConflict } from './client/errors.ts';
import type { KubeClient } from './client/kube-client.ts';
import { delay } from './delay.ts';
import { currentMicroTime } from './timestamps.ts';

const LEASE: ResourceType = { group: 'coordination.k8s.io', version: 'v1', plural: 'leases', kind: 'Lease' };

interface Lease extends KubeObject {
  readonly spec?: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly acquireTime?: string;
    readonly renewTime?: string;
    readonly leaseTransitions?: number;
  };
}

/** Timing of a leader election, named as in client-go. */
export interface LeaseTiming {
  /** Other replicas may take the lease when it has not been renewed for this long. */
  readonly leaseDurationMs: number;
  /** The holder stops writing when it has not renewed the lease for this long. Must be well below `leaseDurationMs`. */
  readonly renewDeadlineMs: number;
  /** Time between two attempts to acquire or renew the lease. */
  readonly retryPeriodMs: number;
}

/** The defaults of Kubernetes' own controllers. */
export const DEFAULT_LEASE_TIMING: LeaseTiming = {
  leaseDurationMs: 15_000,
  renewDeadlineMs: 10_000,
  retryPeriodMs: 2_000,
};

/** Options of a {@link LeaderElection}. */
export interface LeaderElectionOptions {
  readonly client: Pick<KubeClient, 'get' | 'create' | 'replace'>;
  /** Namespace of the Lease. */
  readonly namespace: string;
  /** Name of the Lease. */
  readonly name: string;
  /** Name of this process in the Lease; must be unique. */
  readonly identity: string;
  readonly timing: LeaseTiming;
  readonly logger: Logger;
  /** Runs while this process is the leader. Must end soon after the signal aborts. */
  readonly lead: (stop: AbortSignal) => Promise<void>;
}

/**
 * Elects one of several replicas as the leader, with a Lease.
 *
 * Clocks of different machines are never compared. A waiting replica takes the lease when it has seen it unchanged for
 * the whole lease duration by its own monotonic clock. The holder stops writing earlier than that, counted from the
 * start of its last successful renewal.
 *
 * @see https://kubernetes.io/docs/concepts/architecture/leases/
 */
export class LeaderElection {
  readonly #options: LeaderElectionOptions;
  #renewedAtMs = -Infinity;
  #observed: { readonly version: string; readonly atMs: number } | undefined;

  constructor(options: LeaderElectionOptions) {
    this.#options = options;
  }

  /** Whether this process is the leader and may write. */
  get isLeading(): boolean {
    return performance.now() - this.#renewedAtMs < this.#options.timing.renewDeadlineMs;
  }

  /** @throws CodedError ZK_NOT_LEADING if this process is not the leader */
  readonly assertLeading = (): void => {
    if (this.isLeading) return;
    throw new CodedError(
      'ZK_NOT_LEADING',
      `${this.#options.identity} does not hold the Lease ${this.#options.name}, so it must not write`,
    );
  };

  /** Acquires the lease and leads, repeatedly, until the signal aborts. Then releases the lease. */
  async run(stop: AbortSignal): Promise<void> {
    const { timing, logger, identity, name } = this.#options;
    while (!stop.aborted) {
      if (!(await this.#tryAcquireOrRenew())) {
        await delay(timing.retryPeriodMs * (0.8 + Math.random() * 0.4), stop);
        continue;
      }
      logger.info('started leading', { lease: name, identity });
      await this.#leadUntilLost(stop);
      logger.info('stopped leading', { lease: name, identity });
    }
    await this.#release();
  }

  async #leadUntilLost(stop: AbortSignal): Promise<void> {
    const lost = new AbortController();
    const work = this.#options.lead(AbortSignal.any([stop, lost.signal]));
    const renewal = this.#renewUntilLost(AbortSignal.any([stop, lost.signal]));
    // Losing the lease ends the work, and a failure of the work ends the renewal.
    await Promise.race([work.catch(() => undefined), renewal]);
    lost.abort();
    const [result] = await Promise.allSettled([work, renewal]);
    if (result.status === 'rejected')
      this.#options.logger.error('the work of the leader failed', { error: String(result.reason) });
  }

  /** Renews the lease periodically. Resolves when it was not renewed in time, or when the signal aborts. */
  async #renewUntilLost(stop: AbortSignal): Promise<void> {
    let attemptedAtMs = this.#renewedAtMs;
    for (;;) {
      // The deadline counts from the start of a renewal, so a slow one leaves no time for a pause.
      await delay(Math.max(0, attemptedAtMs + this.#options.timing.retryPeriodMs - performance.now()), stop);
      if (stop.aborted) return;
      attemptedAtMs = performance.now();
      await this.#tryAcquireOrRenew();
      if (!this.isLeading) return;
    }
  }

  /** Acquires or renews the lease if possible, and returns whether this process is the leader. Never rejects. */
  async #tryAcquireOrRenew(): Promise<boolean> {
    const { client, namespace, name, identity, logger } = this.#options;
    const startedAtMs = performance.now();
    try {
      const lease = await client.get<Lease>(LEASE, namespace, name);
      if (lease === undefined) await client.create<Lease>(LEASE, this.#lease(undefined));
      else if (this.#canAcquire(lease)) await client.replace<Lease>(LEASE, this.#lease(lease));
      else {
        this.#renewedAtMs = -Infinity;
        return false;
      }
      this.#renewedAtMs = startedAtMs;
      return this.isLeading;
    } catch (error) {
      // A conflict means that another replica was faster.
      if (!isConflict(error))
        logger.warn(`cannot acquire or renew the Lease ${name}; trying again`, { identity, error: String(error) });
      return false;
    }
  }

  /** Whether the lease is free, held by this process, or expired. */
  #canAcquire(lease: Lease): boolean {
    const holder = lease.spec?.holderIdentity ?? '';
    if (holder === '' || holder === this.#options.identity) return true;
    const version = lease.metadata.resourceVersion ?? '';
    const nowMs = performance.now();
    if (this.#observed?.version !== version) this.#observed = { version, atMs: nowMs };
    const durationMs = (lease.spec?.leaseDurationSeconds ?? 0) * 1000;
    return nowMs - this.#observed.atMs > durationMs;
  }

  #lease(current: Lease | undefined): Lease {
    const { namespace, name, identity, timing } = this.#options;
    const now = currentMicroTime();
    const isNewHolder = current?.spec?.holderIdentity !== identity;
    return {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: current?.metadata ?? { name, namespace },
      spec: {
        holderIdentity: identity,
        leaseDurationSeconds: Math.ceil(timing.leaseDurationMs / 1000),
        acquireTime: isNewHolder ? now : (current.spec?.acquireTime ?? now),
        renewTime: now,
        leaseTransitions: (current?.spec?.leaseTransitions ?? 0) + (isNewHolder && current !== undefined ? 1 : 0),
      },
    };
  }

  /** Clears the holder, so that another replica need not wait until the lease expires. */
  async #release(): Promise<void> {
    const { client, namespace, name, identity, logger } = this.#options;
    this.#renewedAtMs = -Infinity;
    try {
      const lease = await client.get<Lease>(LEASE, namespace, name);
      if (lease?.spec?.holderIdentity !== identity) return;
      const spec = { ...lease.spec, holderIdentity: '', leaseDurationSeconds: 1, renewTime: currentMicroTime() };
      await client.replace<Lease>(LEASE, { ...lease, spec });
    } catch (error) {
      logger.warn(`cannot release the Lease ${name}; another replica takes over when it expires`, {
        error: String(error),
      });
    }
  }
}
