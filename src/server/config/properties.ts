import { throwInvalidConfig } from './invalid-config.ts';
import { KEYS_BY_JAVA_NAME } from './used-keys.ts';

/** One `key=value` of a properties file, or of the environment. */
export type Property = FileProperty | { readonly key: string; readonly value: string; readonly variable: string };

interface FileProperty {
  readonly key: string;
  readonly value: string;
  /** Line number, from 1. If the value continues over several lines, the first of them. */
  readonly line: number;
}

/** Where a property was written, for messages. */
export function originOf(property: Property, file: string): string {
  return 'variable' in property ? property.variable : `${file} line ${property.line}`;
}

/** The same, with its key. */
export function whereOf(property: Property, file: string): string {
  return `${originOf(property, file)}: ${property.key}`;
}

/**
 * Parses a Java properties file: comments with `#` and `!`; `=`, `:` or white space between key and value; a backslash at the
 * end of a line that continues on the next one; and the escapes `\t \n \r \f \\ \uXXXX` (a backslash before any other
 * character is dropped). Like ZooKeeper, it trims keys and values.
 * @see https://docs.oracle.com/javase/8/docs/api/java/util/Properties.html#load-java.io.Reader-
 * @param warnings Gets a line for each property that Java would read differently.
 * @throws CodedError ZK_CONFIG_INVALID for an incomplete `\u` escape.
 */
export function parseProperties(text: string, file: string, warnings: string[] = []): FileProperty[] {
  const properties: FileProperty[] = [];
  const lines = text.split(/\r\n|\n|\r/);
  for (let index = 0; index < lines.length; index++) {
    const line = index + 1;
    let logical = (lines[index] ?? '').trimStart();
    if (logical === '' || logical.startsWith('#') || logical.startsWith('!')) continue;
    while (endsWithContinuation(logical) && index + 1 < lines.length) {
      logical = logical.slice(0, -1) + (lines[++index] ?? '').trimStart();
    }
    const where = `${file} line ${line}`;
    const keyEnd = endOfKey(logical);
    const rest = logical.slice(keyEnd).replace(/^\s*[=:]?\s*/, '');
    const key = unescape(logical.slice(0, keyEnd), where).trim();
    if (/^[ \t\f]*[^\S \t\f]/.test(lines[line - 1] ?? '')) {
      warnings.push(
        `${where}: ${key} applies here, but Apache ZooKeeper ignores it: remove the byte order mark or non-breaking space before it`,
      );
    }
    if (/\P{ASCII}/u.test(logical)) {
      warnings.push(
        `${where}: ${key} has characters outside ASCII. Apache ZooKeeper reads them as ISO 8859-1, this server as UTF-8 if it can: write them as \\uXXXX`,
      );
    }
    properties.push({ key, value: unescape(rest, where).trim(), line });
  }
  return properties;
}

/**
 * Keeps only the last value of each key, as Java does. The official Docker image of ZooKeeper relies on it.
 * @param warnings Gets a line for each value that is replaced by a different one.
 */
export function withoutDuplicates(properties: readonly Property[], file: string, warnings: string[]): Property[] {
  const last = new Map<string, Property>();
  for (const property of properties) {
    const name = canonicalName(property.key);
    const earlier = last.get(name);
    if (earlier !== undefined && earlier.value !== property.value) {
      const origin = 'line' in earlier && 'line' in property ? `line ${earlier.line}` : originOf(earlier, file);
      warnings.push(`${whereOf(property, file)} replaces the value '${redactedValue(earlier)}' of ${origin}`);
    }
    last.delete(name);
    last.set(name, property);
  }
  return [...last.values()];
}

/** Keys with secret values, also those that only a plugin of Apache ZooKeeper knows. */
const SECRET = /superDigest|passw|passphrase|secret|credential/i;

/** The value as a log or a report may show it. */
export function redactedValue({ key, value }: Property): string {
  return SECRET.test(key) ? '***' : value;
}

/** ZooKeeper's documentation also gives keys as Java system properties, with this prefix. zoo.cfg accepts both forms. */
export const JAVA_PREFIX = 'zookeeper.';

/** The system properties without the prefix. Apache ZooKeeper does not read them from zoo.cfg. */
export const UNPREFIXED_KEYS =
  /^(jute\.|znode\.container\.|readonlymode\.enabled$|fsync\.warningthresholdms$|java\.security\.(auth\.login\.config|krb5\.(conf|realm|kdc))$)/;

/**
 * The name under which a key is known: that of zoo.cfg instead of the Java system property, and `server.1` for
 * `server.01`.
 */
export function canonicalName(key: string): string {
  const name = key.startsWith(JAVA_PREFIX) ? key.slice(JAVA_PREFIX.length) : key;
  return KEYS_BY_JAVA_NAME.get(name) ?? name.replace(/^(server|weight)\.0+(?=\d)/, '$1.');
}

/** True if the line ends in an odd number of backslashes: an even number is a sequence of escaped backslashes. */
function endsWithContinuation(line: string): boolean {
  const backslashes = /\\*$/.exec(line)?.[0].length ?? 0;
  return backslashes % 2 === 1;
}

function endOfKey(line: string): number {
  for (let at = 0; at < line.length; at++) {
    const character = line.charAt(at);
    if (character === '\\') at++;
    else if (/[=:\s]/.test(character)) return at;
  }
  return line.length;
}

const ESCAPES: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };

function unescape(text: string, where: string): string {
  return text.replaceAll(/\\(u[0-9a-fA-F]{4}|[^]|$)/g, (_whole, escaped: string) => {
    if (escaped.length > 1) return String.fromCharCode(Number.parseInt(escaped.slice(1), 16));
    if (escaped === 'u') {
      throwInvalidConfig(where, 'has \\u without four hexadecimal digits: write \\\\ for a backslash');
    }
    return ESCAPES[escaped] ?? escaped;
  });
}
