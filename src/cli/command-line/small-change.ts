import { diffLines } from 'diff';

// Imports no Node module, so that the page of the console can use it too.

const CHANGES_MAX = 3;
/** Of one value, or of one changed part of a text. */
const PART_LENGTH_MAX = 60;
/** The characters that are shown on each side of a changed part. */
const CONTEXT_LENGTH = 16;
/** Longer texts are not compared, because a history may have thousands of them. */
const TEXT_LENGTH_MAX = 64 * 1024;
const JSON_DEPTH_MAX = 32;
const ABSENT = '(absent)';

/** A number, string, boolean or null as it was written. Parsing would round a large number. */
class Literal {
  readonly source: string;

  constructor(source: string) {
    this.source = source;
  }
}

/**
 * Describes how a text has changed, as `.pool.size 10 -> 20` for JSON and as `line 2 "size=10" -> "size=20"` for other text.
 * Undefined if the texts are equal, or if the change is too large for one line.
 */
export function describeSmallChange(before: string, after: string): string | undefined {
  if (before === after || Math.max(before.length, after.length) > TEXT_LENGTH_MAX) return undefined;
  const [older, newer] = [parseJson(before), parseJson(after)];
  const fields = older && newer ? [...jsonChanges('', older, newer, 0).take(CHANGES_MAX + 1)] : [];
  const changes = fields.length > 0 ? fields : textChanges(before, after);
  return changes.length > CHANGES_MAX || changes.includes(undefined) ? undefined : changes.join(', ');
}

function parseJson(text: string): object | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    return JSON.parse(text, (_, value: unknown, context?: { source?: string }) =>
      context?.source === undefined ? value : new Literal(context.source),
    ) as object;
  } catch {
    return undefined;
  }
}

/** Yields undefined for a change that is too large to show. */
function* jsonChanges(path: string, before: unknown, after: unknown, depth: number): Generator<string | undefined> {
  if (depth > JSON_DEPTH_MAX) yield undefined;
  else if (isContainer(before) && isContainer(after) && Array.isArray(before) === Array.isArray(after)) {
    const [older, newer] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
    for (const key of new Set([...older.keys(), ...newer.keys()])) {
      const step = Array.isArray(before) ? `[${key}]` : `.${/^[\w-]+$/.test(key) ? key : JSON.stringify(key)}`;
      yield* jsonChanges(path + step, older.get(key), newer.get(key), depth + 1);
    }
  } else {
    const values = [jsonText(before, depth), jsonText(after, depth)];
    if (values[0] === values[1]) return;
    const isShort = [path, ...values].every(({ length }) => length <= PART_LENGTH_MAX);
    yield isShort ? `${path || '.'} ${values.join(' -> ')}` : undefined;
  }
}

function isContainer(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !(value instanceof Literal);
}

function jsonText(value: unknown, depth: number): string {
  if (value instanceof Literal) return value.source;
  if (!isContainer(value)) return value === undefined ? ABSENT : JSON.stringify(value);
  if (depth > JSON_DEPTH_MAX) return '...';
  if (Array.isArray(value)) return `[${value.map((item) => jsonText(item, depth + 1)).join(',')}]`;
  return `{${Object.entries(value)
    .map(([key, item]) => `${JSON.stringify(key)}:${jsonText(item, depth + 1)}`)
    .join(',')}}`;
}

function textChanges(before: string, after: string): (string | undefined)[] {
  const parts = diffLines(before, after, { maxEditLength: 2 * CHANGES_MAX });
  if (parts === undefined) return [undefined];
  const hunks: { line: number; removed: string; added: string }[] = [];
  let line = 1;
  for (const [index, { added, removed, value, count }] of parts.entries()) {
    const replaced = added && parts[index - 1]?.removed === true ? hunks.at(-1) : undefined;
    if (replaced !== undefined) replaced.added = value;
    else if (added || removed) hunks.push({ line, removed: removed ? value : '', added: added ? value : '' });
    if (!removed) line += count;
  }
  const hasLines = before.includes('\n') || after.includes('\n');
  return hunks.map((hunk) => {
    const change = changedPart(hunk.removed, hunk.added);
    return change && (hasLines ? `line ${hunk.line} ${change}` : change);
  });
}

/** Leaves out most of the common start and end. */
function changedPart(before: string, after: string): string | undefined {
  const [older, newer] = [Array.from(before), Array.from(after)];
  const shorter = Math.min(older.length, newer.length);
  let [start, end] = [0, 0];
  while (start < shorter && older[start] === newer[start]) start++;
  while (start + end < shorter && older.at(-1 - end) === newer.at(-1 - end)) end++;
  if (Math.max(older.length, newer.length) - start - end > PART_LENGTH_MAX) return undefined;
  const [cutStart, cutEnd] = [Math.max(0, start - CONTEXT_LENGTH), Math.max(0, end - CONTEXT_LENGTH)];
  // A line feed is shown only where it is the difference.
  const hidesLineFeed =
    [before, after].every((text) => text === '' || text.endsWith('\n')) && before.length + after.length > 1;
  const show = (characters: readonly string[]): string => {
    if (characters.length === 0) return ABSENT;
    const text = characters.slice(cutStart, characters.length - cutEnd).join('');
    return `${cutStart > 0 ? '...' : ''}${JSON.stringify(hidesLineFeed ? text.replace(/\n$/, '') : text)}${cutEnd > 0 ? '...' : ''}`;
  };
  return `${show(older)} -> ${show(newer)}`;
}
