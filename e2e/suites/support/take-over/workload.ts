import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { ClientPod } from '../client-pod.ts';
import type { ClusterUnderTest } from '../cluster.ts';
import { kubectl } from '../kubectl.ts';

const CLIENTS = 20;

/** Long enough for all restarts of one goal on a busy machine. */
export const GOAL_TIMEOUT_MS = 1_800_000;

/** `cnxTimeout`, the shortest timeout between servers: a pause below it is an election, and no wait for a server that is gone. */
const PAUSE_MAX_MS = 5_000;

/** A single client also has to reconnect. One that runs into a timeout instead waits 20 seconds or more, and risks its session. */
const CLIENT_PAUSE_MAX_MS = 15_000;

interface Result {
  readonly failures: readonly string[];
  readonly pauseMs: number;
  readonly clientPauseMs: number;
}

/**
 * Gives the clients the connection timeout that docs/guide/move-in.md requires while pods of Apache ZooKeeper stop behind a Service. Such a
 * pod can be gone before kube-proxy's next update. Pods of zabkeeper wait for that update, so all other tests keep kazoo's default.
 */
export function withConnectTimeout(client: ClientPod): Pick<ClientPod, 'background'> {
  return { background: (...args) => client.background(...args, '--connect-timeout-s=10') };
}

/** Like {@link withoutLoss}, and asserts that writes pause only for elections. */
export async function underWorkload(...args: Parameters<typeof withoutLoss>): ReturnType<typeof withoutLoss> {
  const times = await withoutLoss(...args);
  assert.ok(times.pauseMs < PAUSE_MAX_MS, `writes paused for ${times.pauseMs} ms`);
  assert.ok(times.clientPauseMs < CLIENT_PAUSE_MAX_MS, `one client waited for ${times.clientPauseMs} ms`);
  return times;
}

/**
 * Runs an action while 20 clients write, and asserts that they lose no write and no session.
 *
 * @param tlsDirectory In the pod of the clients, with ca.crt, tls.crt and tls.key.
 */
export async function withoutLoss(
  client: Pick<ClientPod, 'background'>,
  hosts: string,
  action: () => Promise<unknown>,
  tlsDirectory?: string,
): Promise<{ durationMs: number; pauseMs: number; clientPauseMs: number }> {
  const args = [hosts, `/workload-${randomUUID()}`, String(CLIENTS), tlsDirectory ?? []].flat();
  const script = await client.background('sessions_workload', ...args);
  await script.waitForLines('all clients write', (lines) => lines.length > 0, 120_000);
  const startMs = performance.now();
  try {
    await action();
  } finally {
    process.stdout.write(`${(await script.finish()).at(-1)}\n`);
  }
  const durationMs = performance.now() - startMs;
  const { failures, pauseMs, clientPauseMs } = JSON.parse(script.lines.at(-1) ?? '') as Result;
  assert.deepEqual(failures, []);
  return { durationMs, pauseMs, clientPauseMs };
}

/** Changes the goal, and waits until the condition Ready has this reason. */
export async function reachGoal(cluster: ClusterUnderTest, goal: string, reason: string): Promise<void> {
  const patch = JSON.stringify({ spec: { bootstrap: { takeOver: { goal } } } });
  await kubectl(['-n', cluster.namespace, 'patch', 'cc', cluster.name, '--type=merge', '-p', patch]);
  await cluster.waitForCondition('Ready', { reason }, GOAL_TIMEOUT_MS);
}
