import type { ClusterUnderTest } from '../cluster.ts';
import { apply } from '../kubectl.ts';
import { GOAL_TIMEOUT_MS } from './workload.ts';

/** Writes the Secret `reconfig` with the super user of a source elsewhere. */
export async function setSourcePassword({ namespace, name }: ClusterUnderTest, password: string): Promise<void> {
  const metadata = { name: 'reconfig', namespace, annotations: { 'zabkeeper.dev/take-over-by': name } };
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata, stringData: { username: 'super', password } });
}

/** Gives each server the lines for its zoo.cfg when the status asks for that. */
export async function enableReconfiguration(
  cluster: ClusterUnderTest,
  servers: readonly string[],
  configure: (server: string, lines: string) => Promise<unknown>,
): Promise<void> {
  for (let left = servers.length; left > 0; left--) {
    const expected = { reason: 'SourceNeedsConfiguration', message: new RegExp(`${left} of ${servers.length} left`) };
    const message = await cluster.waitForCondition('Ready', expected, GOAL_TIMEOUT_MS);
    const lines = [...message.matchAll(/"(.+?)"/g)].map(([, line]) => `${line}\n`).join('');
    await configure(servers.find((name) => message.includes(name)) ?? '', lines);
  }
}
