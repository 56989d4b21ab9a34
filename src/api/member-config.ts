import { z } from 'zod';
import { celList, rule, validated, type ValidationRule } from './cel.ts';
import { intOrString } from './common-schemas.ts';
import {
  BOOLEAN_KEYS,
  CHOICE_KEYS,
  CONFIGURABLE_KEYS,
  FRACTION_KEYS,
  KEYS_WITH_A_FIELD,
  NUMERIC_KEYS,
  OWNED_KEYS,
  OWNED_PREFIXES,
  SUPER_DIGEST_KEY,
  WHITELIST_KEY,
} from './zoo-cfg-keys.ts';

/**
 * At most ten digits: longer values are out of range anyway, and could not be converted. Each character of a pattern
 * counts for the cost limit of CEL, which the rules of this file use up for the most part.
 */
const NUMBER = String.raw`^-?\d{1,10}$`;

// A line break in a value could add other keys to zoo.cfg. The rules below have better messages for most wrong values.
const configValue = intOrString.meta({ 'x-kubernetes-int-or-string': true, pattern: '^[^\\r\\n]{0,256}$' });

// So that each wrong key is rejected by one rule only, the one with the most helpful message.
const REJECTED_BY_OTHER_RULES = [
  `key in ${celList([...OWNED_KEYS, ...Object.keys(KEYS_WITH_A_FIELD), SUPER_DIGEST_KEY])}`,
  ...OWNED_PREFIXES.map((prefix) => `key.startsWith('${prefix}')`),
].join(' || ');

const keyRules: readonly ValidationRule[] = [
  rule(
    `self.all(key, !(${OWNED_PREFIXES.map((prefix) => `key.startsWith('${prefix}')`).join(' || ')}))`,
    'config must not list members (server.N, group.N, weight.N): the operator writes them from replicas; remove the key',
  ),
  rule(
    `!self.exists(key, key in ${celList(OWNED_KEYS)})`,
    `config must not set keys that the operator sets itself (${OWNED_KEYS.join(', ')}): remove the key`,
  ),
  rule(
    `!('${SUPER_DIGEST_KEY}' in self)`,
    `config must not set ${SUPER_DIGEST_KEY}: the operator creates the super user; its password is in the Secret NAME-operator`,
  ),
  ...Object.entries(KEYS_WITH_A_FIELD).map(([key, field]) =>
    rule(`!('${key}' in self)`, `config must not set ${key}: set spec.${field} instead`),
  ),
  rule(
    `self.all(key, key in ${celList(CONFIGURABLE_KEYS)} || ${REJECTED_BY_OTHER_RULES})`,
    `config accepts only these keys of zoo.cfg: ${CONFIGURABLE_KEYS.join(', ')}`,
  ),
];

const numberRules = Object.entries(NUMERIC_KEYS).map(([key, [min, max]]) =>
  rule(
    // The list has one element. It saves a conversion, which is expensive for the cost limit of CEL.
    `!('${key}' in self) || ${isNumber(key)} && [${numberAt(key)}].all(n, n >= ${min} && n <= ${max})`,
    `config.${key} must be a whole number from ${min} to ${max}`,
  ),
);

const booleanRules = Object.entries(BOOLEAN_KEYS).map(([key, words]) =>
  rule(
    `!('${key}' in self) || self['${key}'] in ${celList(words)}`,
    `config.${key} must be '${words[0]}' or '${words[1]}', in quotes`,
  ),
);

const choiceRules = Object.entries(CHOICE_KEYS).map(([key, values]) =>
  rule(
    `!('${key}' in self) || self['${key}'] in ${celList(values)}`,
    `config.${key} must be one of ${values.join(', ')}`,
  ),
);

const fractionRules = FRACTION_KEYS.map((key) =>
  rule(
    `!('${key}' in self) || ${textAt(key)}.matches('^(0|1|0[.][0-9]+)$')`,
    `config.${key} must be a number from 0 to 1, in quotes`,
  ),
);

const whitelistRule = rule(
  `!('${WHITELIST_KEY}' in self) || ${textAt(WHITELIST_KEY)}.matches('^([a-z]{4}( *, *[a-z]{4})*|[*])$')`,
  `config.${WHITELIST_KEY} must be four-letter words with commas between them, such as 'srvr, mntr', or '*'`,
);

/** `spec.config`: additional keys of zoo.cfg. */
export const memberConfig = z
  .record(z.string(), configValue)
  .default({})
  .describe(
    'Additional keys of zoo.cfg, such as snapCount, maxClientCnxns or 4lw.commands.whitelist. A change restarts the members one at a time.',
  )
  .meta({
    maxProperties: 24,
    ...validated(...keyRules, ...numberRules, ...fractionRules, ...booleanRules, ...choiceRules, whitelistRule),
  });

/** For the whole object: the minimum of the session timeout is not above the maximum. Both default to multiples of the tick. */
export const sessionTimeoutRule = rule(
  `${timeout('minSessionTimeout', 2)} <= ${timeout('maxSessionTimeout', 20)}`,
  'config.minSessionTimeout (default 2 * tickTimeMs) must not be above config.maxSessionTimeout (default 20 * tickTimeMs)',
  '.spec.config',
);

function textAt(key: string): string {
  return `string(self['${key}'])`;
}

function isNumber(key: string): string {
  return `${textAt(key)}.matches(r'${NUMBER}')`;
}

function numberAt(key: string): string {
  return `int(${textAt(key)})`;
}

/** The timeout in milliseconds. Other rules reject values that are no numbers. */
function timeout(key: string, ticks: number): string {
  const text = `string(self.spec.config['${key}'])`;
  const isSet = `'${key}' in self.spec.config && ${text}.matches(r'${NUMBER}')`;
  return `(${isSet} ? int(${text}) : ${ticks} * self.spec.tickTimeMs)`;
}
