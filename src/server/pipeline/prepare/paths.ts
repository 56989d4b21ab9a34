import { CONFIG_PATH } from '../../../state/database/state.ts';
import { TIMELINE_PATH } from '../../../state/database/timeline-znode.ts';

/** Znodes that ZooKeeper creates itself and that cannot be deleted (DataTree.isSpecialPath), and the timeline. */
const SPECIAL_PATHS: ReadonlySet<string> = new Set(['/', '/zookeeper', '/zookeeper/quota', CONFIG_PATH, TIMELINE_PATH]);

/**
 * Returns the part of a path before its last slash, or undefined if there is none. Like ZooKeeper, it does not validate
 * the rest of the path: that happens later, and decides which error the client gets.
 */
export function parentPath(path: string): string | undefined {
  const lastSlash = path.lastIndexOf('/');
  if (lastSlash === -1 || path.includes('\0')) return undefined;
  return lastSlash === 0 ? '/' : path.slice(0, lastSlash);
}

/** Returns the parent of a znode to be deleted, or undefined if this path cannot be deleted. */
export function parentForDelete(path: string): string | undefined {
  return SPECIAL_PATHS.has(path) ? undefined : parentPath(path);
}

/** Appends the counter of a sequential znode: Java's `%010d` of the parent's cversion, a signed 32-bit integer. */
export function sequentialPath(path: string, parentCversion: number): string {
  const digits = Math.abs(parentCversion).toString();
  const sign = parentCversion < 0 ? '-' : '';
  return path + sign + digits.padStart(10 - sign.length, '0');
}
