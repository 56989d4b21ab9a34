import { posix } from 'node:path';
import { isFailure } from '../../../client/errors.ts';
import type { ZooKeeper } from '../../../client/zookeeper.ts';

/** Applications protect their top znodes like the rest, so a sample is enough, and does not burden the ensemble. */
const ZNODES_MAX = 1_000;

/** A longer list of children may exceed `jute.maxbuffer`. */
const CHILDREN_MAX = 1_000;

/** The schemes that need no plugin. */
const BUILT_IN_SCHEMES: ReadonlySet<string> = new Set(['world', 'digest', 'ip', 'sasl', 'x509']);

/** The ACLs of the znodes nearest to the root. */
export interface AclSample {
  readonly znodes: number;
  /** How many of them this client may not read. */
  readonly unreadable: number;
  /** Each scheme in use, with a znode that has it. */
  readonly schemes: ReadonlyMap<string, string>;
}

/** Reads ACLs breadth first. */
export async function sampleAcls(zk: ZooKeeper): Promise<AclSample> {
  const paths = ['/'];
  const schemes = new Map<string, string>();
  let unreadable = 0;
  for (const path of paths) {
    try {
      const { acl, stat } = await zk.getAcl(path);
      for (const { scheme } of acl) schemes.set(scheme, schemes.get(scheme) ?? path);
      if (stat.numChildren === 0 || stat.numChildren > CHILDREN_MAX) continue;
      const { children } = await zk.children(path);
      paths.push(...children.slice(0, ZNODES_MAX - paths.length).map((name) => posix.join(path, name)));
    } catch (error) {
      if (isFailure(error, 'noAuth')) unreadable++;
      else if (!isFailure(error, 'noNode')) throw error;
    }
  }
  return { znodes: paths.length, unreadable, schemes };
}

/** Names an ACL whose clients could not log in during a take-over; undefined if there is none. */
export function explainUnsupportedAcls({ schemes }: AclSample): string | undefined {
  const [scheme, path] = [...schemes].find(([name]) => !BUILT_IN_SCHEMES.has(name)) ?? [];
  if (scheme === undefined) return undefined;
  return `${path} has an ACL with the scheme ${scheme}, which members do not offer during a take-over. Stop the clients and move a copy of the data instead`;
}
