import { rmSync } from 'node:fs';
import { ZooKeeperError } from '../../client/errors.ts';
import { digestMd5Login } from '../../client/sasl.ts';
import { ZooKeeper } from '../../client/zookeeper.ts';
import type { Logger } from '../../common/types.ts';
import { Perm } from '../../protocol/opcodes.ts';

const PATHS = ['/', '/zookeeper', '/zookeeper/quota'];

/** The ensemble may form long after this server has started. */
const QUORUM_TIMEOUT_MS = 24 * 3_600_000;

/**
 * Gives the users of Bitnami's `ZOO_SERVER_USERS` the znodes of a new ensemble, as its image does. An ACL that a client has changed
 * stays. Never rejects.
 * @param marker The file to delete afterwards.
 */
export async function restrictRoot(
  address: string,
  passwords: ReadonlyMap<string, string>,
  marker: string,
  logger: Logger,
): Promise<void> {
  const users = [...passwords.keys()];
  const [login] = passwords;
  const acl = users.map((id) => ({ scheme: 'sasl', id, perms: Perm.all }));
  try {
    const client = new ZooKeeper(address, {
      requestTimeoutMs: QUORUM_TIMEOUT_MS,
      sasl: login && digestMd5Login(...login),
    });
    try {
      for (const path of PATHS) await client.setAcl(path, acl, 0).catch(ignoreChangedAcl);
    } finally {
      await client.close();
    }
    rmSync(marker);
    logger.info('restricted the root znode', { users });
  } catch (error) {
    logger.error('cannot restrict the root znode: set its ACL with a client, or restart this server', {
      reason: String(error),
    });
  }
}

function ignoreChangedAcl(error: unknown): void {
  if (!(error instanceof ZooKeeperError && ['noAuth', 'badVersion'].includes(error.failure))) throw error;
}
