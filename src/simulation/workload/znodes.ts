/* The znodes on which the workload operates. They exist from the start, except for the children. */

export const REGISTERS = ['/r0', '/r1', '/r2', '/r3'] as const;

/** The znode in which faults flip a bit. Only the final states read it: until a server is rebuilt, it rightly serves a wrong value. */
export const FRAGILE_PATH = '/fragile';

/** The parent of sequential znodes. */
export const QUEUE_PATH = '/queue';

/** A znode with a quota, which limits how many sequential znodes it can have. */
export const LIMITED_PATH = '/limited';
export const LIMITED_CHILDREN_MAX = 8;

/** The znodes that set a quota (hard limit: the parent and its children), and in which each server counts the usage. */
export const QUOTA_LIMITS = {
  path: `/zookeeper/quota${LIMITED_PATH}/zookeeper_limits`,
  value: `count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=${1 + LIMITED_CHILDREN_MAX}`,
} as const;
export const QUOTA_USAGE_PATH = `/zookeeper/quota${LIMITED_PATH}/zookeeper_stats`;

/** The parent of container and TTL znodes. */
export const EXPIRING_PARENT = '/expiring';

/** The only child that a container or TTL znode ever has. */
export const CHILD_NAME = 'item';

/** ZooKeeper's znode with the active configuration. */
export const CONFIG_PATH = '/zookeeper/config';

/** Whether a path is that of a container or TTL znode, not of its child. */
export function isExpiringNode(path: string): boolean {
  return parentOf(path) === EXPIRING_PARENT;
}

export function parentOf(path: string): string {
  const end = path.lastIndexOf('/');
  return end <= 0 ? '/' : path.slice(0, end);
}

/** Whether an operation creates a child of the znode with the quota. */
export function isLimitedAppend({ type, path }: { readonly type: string; readonly path?: string }): boolean {
  return type === 'append' && path !== undefined && parentOf(path) === LIMITED_PATH;
}
