import { isEnsembleKey } from './ensemble.ts';
import { throwInvalidConfig } from './invalid-config.ts';
import { parseJavaDecimal, parseJavaInteger } from './java-numbers.ts';
import { authProviderClass, isKnownKey, isSecurityKey, knownKeys, ruleOf } from './keys.ts';
import { nearestSpelling } from './nearest-spelling.ts';
import { canonicalName, JAVA_PREFIX, originOf, whereOf, type Property } from './properties.ts';
import { EMPTY_HOST_PROBLEM, parsePort } from './servers.ts';
import type { KeyInfo } from './key-info.ts';
import { USED_KEYS, type KeyOfType, type NoDefault, type UsedKey } from './used-keys.ts';

/** With an invalid value the server does not start: because ZooKeeper does not either, or because a protection would be off. */
const STRICT_KEYS: ReadonlySet<UsedKey> = new Set<UsedKey>([
  'tickTime',
  'initLimit',
  'syncLimit',
  'minSessionTimeout',
  'maxSessionTimeout',
  'clientPort',
  'sessionRequireClientSASLAuth',
  'enforce.auth.enabled',
  'admin.forceHttps',
  'admin.needClientAuth',
  'clientPortListenBacklog',
  'maxClientCnxns',
  'autopurge.snapRetainCount',
  'autopurge.purgeInterval',
  'standaloneEnabled',
  'reconfigEnabled',
  'quorumListenOnAllIPs',
  'multiAddress.enabled',
  'electionAlg',
  'ssl.clientHostnameVerification',
  'sslQuorum',
  'portUnification',
  'quorum.auth.enableSasl',
  'quorum.auth.learnerRequireSasl',
  'quorum.auth.serverRequireSasl',
]);

/**
 * Dangerous switches that ZooKeeper only operates with one exact word. With any other word, such as `skipACL=true`, its data is
 * still protected, so it must be here too.
 */
const EXACT_WORDS: Readonly<Partial<Record<UsedKey, string>>> = {
  skipACL: 'yes',
  forceSync: 'no',
  'kerberos.removeHostFromPrincipal': 'true',
  'kerberos.removeRealmFromPrincipal': 'true',
};

/** A key whose name is not fixed, with its value. */
export interface Setting {
  readonly key: string;
  readonly value: string;
  /** See {@link Settings.where}. */
  readonly where: string;
}

/** Typed access to the keys of a zoo.cfg. */
export class Settings {
  readonly #properties = new Map<string, Property>();
  readonly #file: string;
  /** One line for each key that this server ignores, and for each value that it replaced. */
  readonly warnings: string[];

  /**
   * @param properties Each key at most once.
   * @param warnings Gets more lines.
   * @throws CodedError ZK_CONFIG_INVALID for keys that promise a protection which this server does not have.
   */
  constructor(properties: readonly Property[], file: string, warnings: string[]) {
    this.#file = file;
    this.warnings = warnings;
    for (const property of properties) this.#properties.set(canonicalName(property.key), property);
    for (const property of properties) this.#check(property);
  }

  has(key: UsedKey): boolean {
    return this.#properties.has(key);
  }

  /** Whether a key `authProvider.N` names ZooKeeper's provider of this scheme. */
  hasAuthProvider(scheme: string): boolean {
    return [...this.#properties].some(
      ([key, { value }]) => key.startsWith('authProvider.') && value.toLowerCase() === authProviderClass(scheme),
    );
  }

  /** The keys that start with a prefix, unless their value is empty. */
  withPrefix(prefix: string): Setting[] {
    return [...this.#properties]
      .filter(([key, { value }]) => key.startsWith(prefix) && value !== '')
      .map(([key, property]) => ({ key, value: property.value, where: `${originOf(property, this.#file)}: ${key}` }));
  }

  isZero(key: KeyOfType<'integer'>): boolean {
    return Number(this.#properties.get(key)?.value) === 0;
  }

  /** The file, line and name of a key, for messages about it. */
  where(key: UsedKey): string {
    const property = this.#properties.get(key);
    return property === undefined ? `${this.#file}: ${key}` : `${originOf(property, this.#file)}: ${key}`;
  }

  /** The value as it was written. The default for a missing key and for an empty value. */
  text<Key extends KeyOfType<'text'>>(key: Key): string | NoDefault<Key> {
    const value = this.#properties.get(key)?.value;
    return value === undefined || value === '' ? (USED_KEYS[key].default as string | NoDefault<Key>) : value;
  }

  /** An address to listen on. As in Java, an IPv6 address may have brackets. */
  host<Key extends KeyOfType<'text'>>(key: Key): string | NoDefault<Key> {
    if (this.#properties.get(key)?.value === '') this.warnings.push(`${this.where(key)} ${EMPTY_HOST_PROBLEM}`);
    const text = this.text(key);
    return typeof text === 'string' ? text.replace(/^\[(.+)\]$/, '$1') : text;
  }

  /** The items of a value with commas; undefined if there are none. */
  list(key: KeyOfType<'text'>): string[] | undefined {
    return this.text(key)
      ?.match(/[^,\s]+/g)
      ?.slice();
  }

  /**
   * A number outside the range of the key is replaced by the nearest one in it.
   * @throws CodedError ZK_CONFIG_INVALID where ZooKeeper does not start either.
   */
  integer<Key extends KeyOfType<'integer'>>(key: Key): number | NoDefault<Key> {
    const text = this.#properties.get(key)?.value;
    const defaultValue = USED_KEYS[key].default as number | NoDefault<Key>;
    if (text === undefined) return defaultValue;
    const { min, max, isLowValueInvalid }: KeyInfo & { min: number; max: number } = USED_KEYS[key];
    const expected = `a whole number from ${min} to ${max}`;
    const value = parseJavaInteger(key, text);
    if (value === undefined) return this.#invalid(key, text, expected, defaultValue);
    if (/^[+-]?0\d/.test(text) && value !== Number.parseInt(text, 10)) {
      this.warnings.push(`${this.where(key)} is ${text}, which is octal as in Apache ZooKeeper: using ${value}`);
    }
    if (value < min && isLowValueInvalid === true) this.#reject(key, text, expected);
    const nearest = Math.min(Math.max(value, min), max);
    if (nearest !== value) {
      this.warnings.push(
        `${this.where(key)} is ${value}, which is too ${value < min ? 'small' : 'large'}: using ${nearest}`,
      );
    }
    return nearest;
  }

  /** An invalid number is replaced by the default. */
  decimal(key: KeyOfType<'decimal'>): number {
    const text = this.#properties.get(key)?.value;
    const { default: defaultValue, min, max } = USED_KEYS[key];
    if (text === undefined) return defaultValue;
    const value = parseJavaDecimal(text);
    return value >= min && value <= max
      ? value
      : this.#invalid(key, text, `a number from ${min} to ${max}`, defaultValue);
  }

  /** @throws CodedError ZK_CONFIG_INVALID unless the value is a port number, or 0 for any free port. */
  port<Key extends KeyOfType<'port'>>(key: Key): number | NoDefault<Key> {
    const text = this.#properties.get(key)?.value;
    if (text === undefined || text === '') return USED_KEYS[key].default as number | NoDefault<Key>;
    const value = parseJavaInteger(key, text);
    return value === 0 ? 0 : parsePort(String(value ?? text), this.where(key), 'its value');
  }

  /** @throws CodedError ZK_CONFIG_INVALID where ZooKeeper does not start either. */
  boolean(key: KeyOfType<'boolean'>): boolean {
    const text = this.#properties.get(key)?.value;
    const defaultValue = USED_KEYS[key].default;
    if (text === undefined) return defaultValue;
    const exactWord = EXACT_WORDS[key];
    const value = BOOLEANS.get(text.toLowerCase());
    if (exactWord !== undefined) {
      if (text === exactWord) return !defaultValue;
      return value === defaultValue ? defaultValue : this.#invalid(key, text, exactWord, defaultValue);
    }
    if (value === undefined) return this.#invalid(key, text, 'true or false', defaultValue);
    const inApache = key === 'admin.enableServer' ? text !== 'false' : text.toLowerCase() === 'true';
    if (value !== inApache) {
      this.warnings.push(`${this.where(key)} is '${text}', which only this server reads as ${value}: write ${value}`);
    }
    return value;
  }

  /** Replaces an invalid value by the default. @throws CodedError ZK_CONFIG_INVALID for {@link STRICT_KEYS}. */
  #invalid<Value>(key: UsedKey, text: string, expected: string, defaultValue: Value): Value {
    if (STRICT_KEYS.has(key) || (isSecurityKey(key) && this.#isFromEnvironment(key))) this.#reject(key, text, expected);
    const effect = defaultValue === undefined ? 'ignoring it' : `using ${String(defaultValue)}`;
    this.warnings.push(`${this.where(key)} is '${text}': ${effect}; write ${expected}`);
    return defaultValue;
  }

  /** The log of a container is seldom read, so a doubtful security setting in its variables is an error. */
  #isFromEnvironment(key: string): boolean {
    return 'variable' in (this.#properties.get(key) ?? {});
  }

  #reject(key: UsedKey, value: string, expected: string): never {
    const { defaultText, default: constant }: KeyInfo = USED_KEYS[key];
    const defaultValue = defaultText?.replaceAll('`', '') ?? String(constant);
    throwInvalidConfig(this.where(key), `is '${value}': write ${expected} (default ${defaultValue})`);
  }

  #check(property: Property): void {
    const { value } = property;
    const key = canonicalName(property.key);
    const where = whereOf(property, this.#file);
    if (isEnsembleKey(key)) return;
    const rule = ruleOf(key);
    const isUnknown = rule === undefined || (rule.effect === 'ignored' && !isKnownKey(key));
    if (isUnknown && this.#isFromEnvironment(key) && isSecurityKey(key)) {
      throwInvalidConfig(where, `looks like a security setting, but this server does not know it: ${remedyFor(key)}`);
    } else if (rule === undefined) {
      this.warnings.push(`${where} is not a key of zoo.cfg, and has no effect: ${remedyFor(key)}`);
    } else if (rule.effect === 'ignored') {
      this.warnings.push(`${where} has no effect: ${rule.reason}`);
    } else if (key === 'requireClientAuthScheme' && this.boolean('sessionRequireClientSASLAuth')) {
      this.warnings.push(`${where} has no effect: sessionRequireClientSASLAuth requires the login`);
    } else if (rule.effect === 'unsupported' && !rule.harmlessValues.includes(value.toLowerCase())) {
      throwInvalidConfig(where, `is not supported: ${rule.reason}`);
    } else if ('line' in property && property.key.startsWith(JAVA_PREFIX)) {
      this.warnings.push(
        `${where} applies here, but Apache ZooKeeper ignores a line with the prefix ${JAVA_PREFIX} in zoo.cfg: remove the prefix, or the line`,
      );
    }
  }
}

/** @throws CodedError ZK_CONFIG_INVALID unless the value is one of the choices. */
export function parseChoice<const Choice extends string>(
  { value, where }: Omit<Setting, 'key'>,
  choices: readonly Choice[],
): Choice {
  return (
    choices.find((choice) => choice === value) ??
    throwInvalidConfig(where, `has the value '${value}': write one of ${choices.join(', ')}`)
  );
}

/** Like {@link parseChoice}, for one or more values with commas between them. */
export function parseChoices<const Choice extends string>(
  { value, where }: Omit<Setting, 'key'>,
  choices: readonly Choice[],
): Choice[] {
  return value.split(',').map((item) => parseChoice({ value: item.trim(), where }, choices));
}

const BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['yes', true],
  ['false', false],
  ['no', false],
]);

function remedyFor(unknownKey: string): string {
  const nearest = nearestSpelling(unknownKey, [...knownKeys(), 'server.N', 'group.N', 'weight.N']);
  return nearest === undefined ? 'remove it' : `write ${nearest}, or remove it`;
}
