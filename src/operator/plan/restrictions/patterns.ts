import type { Reference } from './references.ts';

/** Scheme, host and port only. With `@` or `\`, a URL could match a pattern and still lead to another host. */
const PLAIN_ENDPOINT = /^(https?:\/\/)?([\w.-]+|\[[\da-f:.]+\])(:\d+)?$/i;

/** Whether a pattern of the installer allows a reference. */
export function allows(pattern: string, { kind, name }: Reference, namespace: string): boolean {
  if (kind === 'endpoints') return PLAIN_ENDPOINT.test(name) && matches(pattern, name, namespace);
  if (kind !== 'annotations' && kind !== 'labels') return matches(pattern, name, namespace);
  // Separately, so that a `*` for the key cannot match a part of the value.
  const [keyPattern = '', valuePattern = '*'] = pattern.split(/=(.*)/s);
  const [key = '', value = ''] = name.split(/=(.*)/s);
  return matches(keyPattern, key, namespace) && matches(valuePattern, value, namespace);
}

/** Matches the whole text. Not a regular expression, whose backtracking a manifest could use to stall the operator. */
export function matches(pattern: string, text: string, namespace: string): boolean {
  const [first = '', ...middle] = pattern.replaceAll('{namespace}', namespace).split('*');
  const last = middle.pop();
  if (last === undefined) return text === first;
  let position = first.length;
  for (const part of middle) {
    const found = text.indexOf(part, position);
    if (found < 0) return false;
    position = found + part.length;
  }
  return text.startsWith(first) && text.slice(position).endsWith(last);
}
