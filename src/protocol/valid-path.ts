import { codeUnitAt } from '../common/utf8.ts';

/**
 * Checks a path by the rules of ZooKeeper's PathUtils.validatePath: absolute, without empty names, `.` and `..`,
 * without a slash at the end, and without control characters and other forbidden characters.
 */
export function isValidPath(path: string): boolean {
  const length = path.length;
  if (length === 0 || codeUnitAt(path, 0) !== SLASH) return false;
  if (length === 1) return true;
  if (codeUnitAt(path, length - 1) === SLASH) return false;
  for (let i = 1; i < length; i++) {
    const c = codeUnitAt(path, i);
    if (c === SLASH) {
      if (codeUnitAt(path, i - 1) === SLASH) return false;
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
  const atEnd = i + 1 === path.length || codeUnitAt(path, i + 1) === SLASH;
  if (!atEnd) return false;
  const before = codeUnitAt(path, i - 1);
  return before === SLASH || (before === DOT && codeUnitAt(path, i - 2) === SLASH);
}
