import { join } from 'node:path';
import type { Member } from '../../support/member.ts';
import { runProgram } from '../../support/run-program.ts';
import { interopPaths } from '../../support/server-programs.ts';

/** Digest of the superuser `super` with the password `secret`, which may reconfigure an ensemble. */
const superDigest = 'super:lK75jTNcA+U9vtVEw5vB51mj/w4=';

/** Settings of `zoo.cfg` that allow the superuser to reconfigure. */
export const reconfigSettings = {
  reconfigEnabled: true,
  'DigestAuthenticationProvider.superDigest': superDigest,
} as const;

/** Apache ZooKeeper reads the digest of the superuser from a system property only. */
export const reconfigJvmFlags = ['-Xmx512m', `-Dzookeeper.DigestAuthenticationProvider.superDigest=${superDigest}`];

/** The `server.N=` line that makes a member a participant. */
export function participantLine({ spec: { id, ports } }: Member): string {
  return `server.${id}=127.0.0.1:${ports.quorum}:${ports.election}:participant;127.0.0.1:${ports.client}`;
}

/** Arguments of python/reconfigure.py. */
interface Change {
  readonly joining?: string;
  readonly leaving?: string;
  readonly newMembers?: string;
  readonly version?: string;
  readonly anonymous?: boolean;
}

/** Reconfigures with kazoo through these members. Returns the new configuration, or `error: ...`. */
export async function reconfigure(members: readonly Member[], change: Change): Promise<string> {
  const { joining = '', leaving = '', newMembers = '', version = '', anonymous = false } = change;
  const hosts = members.map(({ clientPort }) => `127.0.0.1:${clientPort}`).join(',');
  const { output } = await runProgram({
    program: interopPaths.python,
    args: [
      join(interopPaths.sources, 'python', 'reconfigure.py'),
      hosts,
      joining,
      leaving,
      newMembers,
      version,
      ...(anonymous ? ['--anonymous'] : []),
    ],
  });
  return output.trim();
}
