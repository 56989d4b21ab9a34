import { CONFIG_PATH } from '../../database/state.ts';
import { TIMELINE_PATH } from '../../database/timeline-znode.ts';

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

/**
 * Checks a path by the rules of ZooKeeper's PathUtils.validatePath: absolute, without empty names, `.` and `..`,
 * without a slash at the end, and without control characters and other forbidden characters.
 */
export function isValidPath(path: string): boolean {
  const length = path.length;
  if (length === 0 || path.charCodeAt(0) !== SLASH) return false;
  if (length === 1) return true;
  if (path.charCodeAt(length - 1) === SLASH) return false;
  for (let i = 1; i < length; i++) {
    const c = path.charCodeAt(i);
    if (c === SLASH) {
      if (path.charCodeAt(i - 1) === SLASH) return false;
    } else if (c === DOT) {
      if (isDotName(path, i)) return false;
    } else if (c <= 0x1f || (c >= 0x7f && c <= 0x9f) || (c >= 0xd800 && c <= 0xf8ff) || c >= 0xfff0) {
      return false;
    }
  }
  return true;
}

const SLASH = 0x2f;
const DOT = 0x2e;

/** True if the dot at index `i` ends a name that is `.` or `..`. */
function isDotName(path: string, i: number): boolean {
  const atEnd = i + 1 === path.length || path.charCodeAt(i + 1) === SLASH;
  if (!atEnd) return false;
  const before = path.charCodeAt(i - 1);
  return before === SLASH || (before === DOT && path.charCodeAt(i - 2) === SLASH);
}

/** Appends the counter of a sequential znode: Java's `%010d` of the parent's cversion, a signed 32-bit integer. */
export function sequentialPath(path: string, parentCversion: number): string {
  const digits = Math.abs(parentCversion).toString();
  const sign = parentCversion < 0 ? '-' : '';
  return path + sign + digits.padStart(10 - sign.length, '0');
}
