import { keyOfVariable } from '../../client/take-over/image-variables.ts';
import { throwInvalidConfig } from '../config/invalid-config.ts';
import { isNotForServers } from '../config/jvm-flags.ts';
import { ruleOf } from '../config/keys.ts';
import { canonicalName, JAVA_PREFIX, parseProperties, type Property } from '../config/properties.ts';
import { readBitnamiSettings, type BitnamiSettings } from './bitnami.ts';
import type { VariableReader } from './variable-reader.ts';

/** The image whose defaults apply. The variables of both images work with either. */
export type Flavor = 'official' | 'bitnami';

const CLIENT_PORT = '2181';
const COMMON_DEFAULTS = { tickTime: '2000', 'autopurge.purgeInterval': '0' };
const DEFAULTS: Readonly<Record<Flavor, Readonly<Record<string, string>>>> = {
  official: { ...COMMON_DEFAULTS, initLimit: '5', syncLimit: '2' },
  bitnami: {
    ...COMMON_DEFAULTS,
    initLimit: '10',
    syncLimit: '5',
    maxSessionTimeout: '40000',
    '4lw.commands.whitelist': 'srvr, mntr',
    'admin.enableServer': 'false',
  },
};

/**
 * The lines that the image would write into zoo.cfg.
 * @param directories The defaults of `dataDir` and `dataLogDir`.
 * @param warnings Gets a line for text that has no effect.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readImageSettings(
  variables: VariableReader,
  flavor: Flavor,
  directories: Readonly<Record<string, string>>,
  warnings: string[],
): BitnamiSettings {
  const bitnami = readBitnamiSettings(variables);
  // In this order, ZOO_CFG_* replaces the other variables.
  const names = variables.unread.toSorted((a, b) => Number(isCfg(a)) - Number(isCfg(b)));
  const direct = names.flatMap((name) => {
    const variable = name.replace(/_FILE$/, '');
    const key = keyOfVariable(variable);
    return key === undefined ? [] : variables.property(variable, key);
  });
  const servers = serverLines(variables);
  const given = [...bitnami.properties, ...direct, ...servers, ...extraLines(variables, warnings)].filter(
    ({ key }) => !isNotForServers(JAVA_PREFIX + canonicalName(key)),
  );
  const hasClientPort = given.some(({ key, value }) => key.startsWith('server.') && value.includes(';'));
  const isSingle = !given.some(({ key }) => key.startsWith('server.') || key === 'dynamicConfigFile');
  const isEnsembleOfOne = isSingle && given.some(({ key, value }) => key === 'standaloneEnabled' && /^f/i.test(value));
  const defaults = Object.entries({
    ...DEFAULTS[flavor],
    ...directories,
    ...(!hasClientPort && { clientPort: CLIENT_PORT }),
    // Replaces the flag of this name, which Apache ZooKeeper does not read.
    ...(isSingle && { standaloneEnabled: 'true' }),
    ...(isEnsembleOfOne && { 'server.1': `localhost:2888:3888;${CLIENT_PORT}` }),
  })
    .filter(([key]) => !given.some((property) => canonicalName(property.key) === key))
    .map(([key, value]) => ({ key, value, variable: 'the default of the image' }));
  return { ...bitnami, properties: [...defaults, ...given] };
}

function isCfg(name: string): boolean {
  return name.startsWith('ZOO_CFG_');
}

/** The official image writes each word as a line. */
function lines(words: readonly string[], variable: string): Property[] {
  if (words.some((word) => /^["'=]/.test(word) || !hasValue(word))) {
    throwInvalidConfig(
      variable,
      'is not a list of key=value: separate the entries by spaces, and write no quotes and no other spaces',
    );
  }
  return parseProperties(words.join('\n'), variable).map(({ key, value }) => ({ key, value, variable }));
}

function hasValue(word: string): boolean {
  return /[=:]/.test(word);
}

/** Apache ZooKeeper ignores a word that is no key, such as one of a comment. */
function extraLines(variables: VariableReader, warnings: string[]): Property[] {
  const variable = 'ZOO_CFG_EXTRA';
  const words = variables.text(variable)?.split(/\s+/) ?? [];
  const entries = words.filter((word) => hasValue(word) || ruleOf(canonicalName(word)) !== undefined);
  // The warning does not quote them: one can be the rest of a password.
  if (entries.length < words.length) {
    warnings.push(`${variable} has words without '=', which have no effect: write key=value, with no space in a value`);
  }
  return lines(entries, variable);
}

/** `server.1=host:2888:3888;2181 ...` in the official image; `host:2888:3888,...` in Bitnami's, each with an optional `::ID`. */
function serverLines(variables: VariableReader): Property[] {
  const variable = 'ZOO_SERVERS';
  const text = variables.text(variable) ?? '';
  if (text.includes('=')) return lines(text.split(/\s+/), variable);
  const servers = variables.list(variable);
  const port = variables.text('ZOO_PORT_NUMBER') ?? CLIENT_PORT;
  if (servers.length === 1) return [];
  return servers.map((server, index) => {
    const [, address = server, id = index + 1] = /^(.*)::(\d+)$/.exec(server) ?? [];
    return { key: `server.${id}`, value: `${address};${port}`, variable };
  });
}
