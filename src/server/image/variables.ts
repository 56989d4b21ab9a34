import { keyOfVariable } from '../../take-over/image-variables.ts';
import { throwInvalidConfig } from '../config/invalid-config.ts';
import { canonicalName, parseProperties, type Property } from '../config/properties.ts';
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
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readImageSettings(
  variables: VariableReader,
  flavor: Flavor,
  directories: Readonly<Record<string, string>>,
): BitnamiSettings {
  const bitnami = readBitnamiSettings(variables);
  // In this order, ZOO_CFG_* replaces the other variables.
  const names = variables.unread.toSorted((a, b) => Number(isCfg(a)) - Number(isCfg(b)));
  const direct = names.flatMap((name) => {
    const variable = isCfg(name) ? name : name.replace(/_FILE$/, '');
    const key = keyOfVariable(variable);
    return key === undefined ? [] : variables.property(variable, key);
  });
  const servers = serverLines(variables);
  const given = [...bitnami.properties, ...direct, ...servers, ...lines(variables, 'ZOO_CFG_EXTRA')];
  const hasClientPort = given.some(({ key, value }) => key.startsWith('server.') && value.includes(';'));
  const isSingle = !given.some(({ key }) => key.startsWith('server.') || key === 'dynamicConfigFile');
  const isEnsembleOfOne = isSingle && given.some(({ key, value }) => key === 'standaloneEnabled' && /^f/i.test(value));
  const defaults = Object.entries({
    ...DEFAULTS[flavor],
    ...directories,
    ...(!hasClientPort && { clientPort: CLIENT_PORT }),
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
function lines(variables: VariableReader, variable: string): Property[] {
  const words = variables.text(variable)?.split(/\s+/) ?? [];
  if (words.some((word) => /^["']/.test(word) || !/[=:]/.test(word))) {
    throwInvalidConfig(
      variable,
      'is not a list of key=value: separate the entries by spaces, and write no quotes and no other spaces',
    );
  }
  return parseProperties(words.join('\n'), variable).map(({ key, value }) => ({ key, value, variable }));
}

/** `server.1=host:2888:3888;2181 ...` in the official image; `host:2888:3888,...` in Bitnami's, each with an optional `::ID`. */
function serverLines(variables: VariableReader): Property[] {
  const variable = 'ZOO_SERVERS';
  if (variables.text(variable)?.includes('=') === true) return lines(variables, variable);
  const servers = variables.list(variable);
  const port = variables.text('ZOO_PORT_NUMBER') ?? CLIENT_PORT;
  if (servers.length === 1) return [];
  return servers.map((server, index) => {
    const [, address = server, id = index + 1] = /^(.*)::(\d+)$/.exec(server) ?? [];
    return { key: `server.${id}`, value: `${address};${port}`, variable };
  });
}
