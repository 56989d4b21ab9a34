import type { Zxid } from '../../common/zxid.ts';
import type { Database } from '../../state/database/types.ts';
import type { ZxidDigest } from './member-status.ts';

/** The same values as in ZooKeeper's DataTree, so that the digest logs of all servers contain the same zxids. */
const DIGEST_LOG_INTERVAL = 128;
const DIGEST_LOG_LIMIT = 1024;

/** The latest digests of the data tree. If two servers have different digests for the same zxid, their trees differ. */
export class DigestLog {
  readonly #digests: ZxidDigest[] = [];

  /** Records the digest after the transaction `zxid` was committed and applied, if it is due. */
  record(zxid: Zxid, database: Pick<Database, 'digest'>): void {
    if (zxid % DIGEST_LOG_INTERVAL !== 0) return;
    const digest = database.digest();
    if (digest === undefined) return;
    this.#digests.push({ zxid, digest });
    if (this.#digests.length > DIGEST_LOG_LIMIT) this.#digests.shift();
  }

  latest(): readonly ZxidDigest[] {
    return this.#digests;
  }
}
