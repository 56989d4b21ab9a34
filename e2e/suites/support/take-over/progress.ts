import { waitFor } from '../../../support/wait-for.ts';
import type { ClusterUnderTest } from '../cluster.ts';
import { kubectl } from '../kubectl.ts';

/** The longest step waits a minute for DNS caches. */
const STEP_TIMEOUT_MS = 130_000;

/** A whole take-over has about 130. Far more mean that it goes in circles. */
const STEPS_MAX = 500;

/** Prints each step of a take-over until the condition Ready has this reason or status. Fails with the logs of all pods if a step lasts. */
export async function followUntil(cluster: ClusterUnderTest, expected: string): Promise<void> {
  let previous: string | undefined;
  for (let step = 0; step < STEPS_MAX; step++) {
    const last = previous;
    const ready = await waitFor(
      `a step towards ${expected} after "${last}"`,
      async () => {
        const object = await cluster.object();
        const condition = object?.status?.conditions?.find(({ type }) => type === 'Ready');
        const isCurrent = condition?.observedGeneration === object?.metadata.generation;
        return isCurrent && condition?.message !== last && condition;
      },
      { timeoutMs: STEP_TIMEOUT_MS, intervalMs: 1000, explain: () => diagnose(cluster) },
    );
    process.stdout.write(`${new Date().toISOString()} ${ready.reason}: ${ready.message}\n`);
    if ([ready.reason, ready.status].includes(expected)) return;
    previous = ready.message;
  }
  throw new Error(`${expected} is not reached after ${STEPS_MAX} steps\n${await diagnose(cluster)}`);
}

async function diagnose(cluster: ClusterUnderTest): Promise<string> {
  const selector = 'statefulset.kubernetes.io/pod-name';
  const logs = await kubectl(['-n', cluster.namespace, 'logs', '-l', selector, '--prefix', '--tail=60']).catch(String);
  return `${await cluster.describe()}\n${logs}`;
}
