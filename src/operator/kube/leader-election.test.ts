import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import type { KubeObject } from '../../api/objects.ts';
import { WRITE_CHECK_INTERVAL_MS, type KubeClient } from './client/kube-client.ts';
import { ApiError } from './client/errors.ts';
import { DEFAULT_LEASE_TIMING, LeaderElection, type LeaseTiming } from './leader-election.ts';
import { SILENT } from '../../common/testing/silent-logger.ts';

const timing: LeaseTiming = { leaseDurationMs: 1000, renewDeadlineMs: 300, retryPeriodMs: 20 };

type LeaseClient = Pick<KubeClient, 'get' | 'create' | 'replace'>;

/** One Lease with the API server's optimistic locking. Replicas in `partitioned` cannot reach it. */
class FakeLeaseApi {
  #lease: KubeObject | undefined;
  #version = 0;
  readonly partitioned = new Set<string>();

  get holder(): string | undefined {
    const { spec } = (this.#lease ?? {}) as { spec?: { holderIdentity?: string } };
    return spec?.holderIdentity;
  }

  clientOf(identity: string): LeaseClient {
    const assertReachable = () => {
      if (this.partitioned.has(identity)) throw new Error('no route to host');
    };
    const put = (object: KubeObject) => {
      const metadata = { ...object.metadata, resourceVersion: String(++this.#version) };
      this.#lease = { ...object, metadata };
      return this.#lease;
    };
    const client = {
      get: async () => {
        assertReachable();
        return this.#lease;
      },
      create: async (_: unknown, object: KubeObject) => {
        assertReachable();
        if (this.#lease !== undefined) throw new ApiError('POST', 409, { reason: 'AlreadyExists' });
        return put(object);
      },
      replace: async (_: unknown, object: KubeObject) => {
        assertReachable();
        const current = this.#lease?.metadata.resourceVersion;
        if (object.metadata.resourceVersion !== current) throw new ApiError('PUT', 409, { reason: 'Conflict' });
        return put(object);
      },
    };
    return client as unknown as LeaseClient;
  }
}

/** Starts a replica. `startsLeading` and `stopsLeading` resolve when it next does so. */
function replica(store: FakeLeaseApi, identity: string, leading: Set<string>) {
  const stop = new AbortController();
  let { promise: began, resolve: begin } = Promise.withResolvers<void>();
  let { promise: ended, resolve: end } = Promise.withResolvers<void>();
  const election = new LeaderElection({
    client: store.clientOf(identity),
    namespace: 'default',
    name: 'lease',
    identity,
    timing,
    logger: SILENT,
    lead: async (lost) => {
      leading.add(identity);
      assert.deepEqual([...leading], [identity], 'only one replica leads');
      begin();
      const { promise: aborted, resolve } = Promise.withResolvers<void>();
      lost.addEventListener('abort', () => resolve());
      await aborted;
      leading.delete(identity);
      end();
    },
  });
  const running = election.run(stop.signal);
  return {
    election,
    startsLeading: async () => {
      await began;
      ({ promise: began, resolve: begin } = Promise.withResolvers<void>());
    },
    stopsLeading: async () => {
      await ended;
      ({ promise: ended, resolve: end } = Promise.withResolvers<void>());
    },
    stop: async () => {
      stop.abort();
      await running;
    },
  };
}

test('a write that starts just before the renew deadline ends before another replica can take the lease', () => {
  const { leaseDurationMs, renewDeadlineMs } = DEFAULT_LEASE_TIMING;
  assert.ok(renewDeadlineMs + WRITE_CHECK_INTERVAL_MS < leaseDurationMs);
});

test('no pause follows a renewal that has taken a whole period', { timeout: 30_000 }, async (context) => {
  let nowMs = 0;
  context.mock.method(performance, 'now', () => nowMs);
  const client = new FakeLeaseApi().clientOf('a');
  const stop = new AbortController();
  const hourMs = 3_600_000;
  const get: LeaseClient['get'] = (...request) => {
    nowMs += hourMs;
    if (nowMs > 5 * hourMs) stop.abort();
    return client.get(...request);
  };
  const lead = context.mock.fn(async (lost: AbortSignal) => void (await once(lost, 'abort')));
  await new LeaderElection({
    client: { ...client, get },
    namespace: 'default',
    name: 'lease',
    identity: 'a',
    timing: { leaseDurationMs: 4 * hourMs, renewDeadlineMs: 3 * hourMs, retryPeriodMs: hourMs },
    logger: SILENT,
    lead,
  }).run(AbortSignal.any([stop.signal, context.signal]));
  assert.equal(lead.mock.callCount(), 1);
});

test('a replica that stops releases the lease, so that the other one takes over before it expires', async () => {
  const store = new FakeLeaseApi();
  const leading = new Set<string>();
  const a = replica(store, 'a', leading);
  await a.startsLeading();
  const b = replica(store, 'b', leading);
  const startedAtMs = performance.now();
  await a.stop();
  await b.startsLeading();
  assert.ok(performance.now() - startedAtMs < timing.leaseDurationMs);
  assert.equal(store.holder, 'b');
  await b.stop();
  assert.equal(store.holder, '');
});

test('a replica without a connection to the API server stops writing before the other one starts', async () => {
  const store = new FakeLeaseApi();
  const leading = new Set<string>();
  const a = replica(store, 'a', leading);
  await a.startsLeading();
  const b = replica(store, 'b', leading);
  store.partitioned.add('a');
  await a.stopsLeading();
  assert.throws(a.election.assertLeading, { code: 'ZK_NOT_LEADING' });
  await b.startsLeading();
  b.election.assertLeading();
  store.partitioned.delete('a');
  await b.stop();
  await a.startsLeading();
  await a.stop();
});
