import { throwInvalidConfig } from './invalid-config.ts';
import { isSecurityKey, ruleOf } from './keys.ts';
import { canonicalName, JAVA_PREFIX, UNPREFIXED_KEYS, type Property } from './properties.ts';

/** The variables of a process. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** The variables that zkServer.sh passes to Java. Of two flags, the later one applies. */
export const JVM_FLAG_VARIABLES = ['SERVER_JVMFLAGS', 'JVMFLAGS'];

/** Every variable with flags, in the same order. Java reads the others by itself. */
export const JAVA_VARIABLES = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', ...JVM_FLAG_VARIABLES, '_JAVA_OPTIONS'];

/** The flags `-Dname=value` of a Java command line. */
export interface JvmFlags {
  /** Those that are settings of the server. */
  readonly properties: readonly Property[];
  /** All of them. A JAAS file can refer to any. */
  readonly systemProperties: ReadonlyMap<string, string>;
}

export const NO_JVM_FLAGS: JvmFlags = { properties: [], systemProperties: new Map() };

/** For ZooKeeper's logging and for its client, which often gets the same JVMFLAGS. */
const NOT_FOR_SERVERS =
  /^zookeeper\.(log\.|root\.logger|console\.|tracelog\.|auditlog\.|sasl\.client|server\.(principal|realm)$|clientCnxnSocket$|client\.secure$|ssl\.client\.keyStore\.|shuffleDnsResponse$|hostProvider\.)/;

/** Whether a system property belongs to ZooKeeper's logging or to its client. */
export function isNotForServers(name: string): boolean {
  return NOT_FOR_SERVERS.test(name);
}

/** Settings of Java itself that would change whom the server trusts. */
const JAVA_SECURITY =
  /^(javax\.net\.ssl\.|jdk\.tls\.(disabled|server\.|namedGroups)|java\.security\.(?!egd$|debug$)|com\.sun\.(security|net\.ssl)\.)/;

const MISSPELLED_PREFIX = /^zo[a-z]+[-._]/i;

/** Files with further flags. */
const FLAG_FILE = /^(@|-XX:VMOptionsFile=)/;

/**
 * Finds the settings among the flags for Java. Other flags, such as `-Xmx`, have no effect.
 * @param warnings Gets a line for each flag that looks like a setting, but is none.
 * @throws CodedError ZK_CONFIG_INVALID for a security setting that would have no effect.
 */
export function parseJvmFlags(environment: Environment, variables: readonly string[], warnings: string[]): JvmFlags {
  const properties: Property[] = [];
  const systemProperties = new Map<string, string>();
  for (const variable of variables) {
    for (const word of splitFlags(environment[variable] ?? '', variable)) {
      const [, key, value = ''] = /^-D([^=]+)(?:=(.*))?$/.exec(word) ?? [];
      if (key === undefined) {
        rejectHiddenFlags(word, variable);
        continue;
      }
      systemProperties.set(key, value);
      if (isSetting(key, `${variable}: -D${key}`, warnings)) properties.push({ key, value, variable });
    }
  }
  return { properties, systemProperties };
}

/** zkServer.sh splits at all white space, and leaves quotes as they are. In Java's own variables, quotes work as in a shell. */
function splitFlags(text: string, variable: string): string[] {
  if (JVM_FLAG_VARIABLES.includes(variable)) return text.match(/\S+/g) ?? [];
  const words = text.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
  return words.map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'));
}

function rejectHiddenFlags(word: string, variable: string): void {
  if (FLAG_FILE.test(word)) throwInvalidConfig(variable, `names a file with flags (${word}): write the flags instead`);
  if (/^["']+-D/.test(word)) throwInvalidConfig(variable, 'has a quote before -D: remove the quotes');
}

function isSetting(name: string, where: string, warnings: string[]): boolean {
  if (isNotForServers(name)) return false;
  if (name.startsWith(JAVA_PREFIX) || UNPREFIXED_KEYS.test(name)) return true;
  if (JAVA_SECURITY.test(name)) {
    throwInvalidConfig(where, 'is a security setting of Java, which this server does not have: remove it');
  }
  const key = ruleOf(canonicalName(name)) === undefined ? name.replace(MISSPELLED_PREFIX, '') : name;
  if (ruleOf(canonicalName(key)) === undefined) return false;
  const problem = `has no effect, as in Apache ZooKeeper: write -D${JAVA_PREFIX}${key}, or remove it`;
  if (isSecurityKey(name)) throwInvalidConfig(where, problem);
  warnings.push(`${where} ${problem}`);
  return false;
}
