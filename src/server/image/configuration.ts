import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BITNAMI_VOLUME } from '../../client/take-over/image-variables.ts';
import { throwInvalidConfig } from '../config/invalid-config.ts';
import type { Environment, JvmFlags } from '../config/jvm-flags.ts';
import { isSecurityKey } from '../config/keys.ts';
import { parseMyId } from '../config/own-server.ts';
import { parseChoice } from '../config/settings.ts';
import { parseZooCfg, type ParsedZooCfg } from '../config/zoo-cfg.ts';
import { readConfigFile } from '../net/config-file.ts';
import { ANONYMOUS_SWITCHES, openAccessWarnings } from './bitnami.ts';
import { VariableReader } from './variable-reader.ts';
import { readImageSettings } from './variables.ts';
import { inConfFolders, readJavaFlags } from './zk-server.ts';

/** The configuration of a server that was started without a zoo.cfg as its argument. */
export interface ImageConfiguration extends ParsedZooCfg {
  /** The name of the configuration in messages. */
  readonly file: string;
  /** Undefined unless a variable sets it. */
  readonly myId: number | undefined;
  /** The SASL users that get the ACL of `/` in a new ensemble, with their passwords. */
  readonly rootUsers: ReadonlyMap<string, string>;
  readonly logLevel: string | undefined;
}

/** The file that the other images write from the variables. With any other name that is missing, they do not start. */
const GENERATED_FILE = 'zoo.cfg';
const ID_VARIABLES = ['ZOO_MY_ID', 'ZOO_SERVER_ID'];
const BITNAMI_VARIABLES = [...ANONYMOUS_SWITCHES, 'ZOO_ENABLE_AUTH', 'ZOO_SERVER_ID', 'ZOO_PORT_NUMBER'];
/** For Java, its log files, and the client in Bitnami's image. */
const WITHOUT_MEANING = /^ZOO_(HEAP_SIZE|LOG_DIR|LOG4J_PROP|HC_TIMEOUT|FIPS_MODE|CLIENT_USER|CLIENT_PASSWORD)(_FILE)?$/;
const LOG_LEVELS: Readonly<Record<string, string>> = { all: 'trace', off: 'silent' };

/**
 * Reads a mounted zoo.cfg, or else the variables.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readImageConfiguration(environment: Environment): ImageConfiguration {
  const warnings: string[] = [];
  const variables = new VariableReader(environment, readConfigFile);
  const jvmFlags = readJavaFlags(environment, warnings, variables);
  const [myId] = ID_VARIABLES.flatMap((name) => variables.property(name, name)).map(({ key, value }) =>
    parseMyId(value, key),
  );
  const logLevel = readLogLevel(variables);

  const fileName = variables.text('ZOOCFG') ?? GENERATED_FILE;
  const [mounted] = inConfFolders([fileName], variables);
  if (mounted === undefined && fileName !== GENERATED_FILE) {
    throwInvalidConfig(
      'ZOOCFG',
      `names ${fileName}, which is in no folder for configuration: mount that file, and write its name without a folder`,
    );
  }
  const flavor = isForBitnami(environment) ? 'bitnami' : 'official';
  const settings =
    mounted === undefined ? readImageSettings(variables, flavor, defaultDirectories(environment), warnings) : undefined;
  for (const name of variables.unread.filter((each) => !WITHOUT_MEANING.test(each))) {
    const problem = `has no effect${mounted === undefined ? ': correct its name' : ` beside ${mounted}: set it there`}, or remove it`;
    if (isSecurityKey(name) && !/^(no|false|0)$/i.test(environment[name] ?? '')) throwInvalidConfig(name, problem);
    warnings.push(`${name} ${problem}`);
  }

  const rootUsers = settings?.users ?? new Map<string, string>();
  const file = mounted ?? 'the environment';
  const parsed = parseZooCfg(mounted === undefined ? '' : readConfigFile(mounted), file, readConfigFile, {
    jvmFlags: rootUsers.size > 0 ? withoutJaasFile(jvmFlags, warnings) : jvmFlags,
    properties: settings?.properties ?? [],
    jaas: settings === undefined || settings.jaas === '' ? undefined : { file, text: settings.jaas },
  });
  if (settings !== undefined) warnings.push(...openAccessWarnings(variables, parsed.config));
  return {
    config: parsed.config,
    warnings: [...warnings, ...parsed.warnings],
    file,
    myId,
    rootUsers,
    logLevel,
  };
}

/** Bitnami's image appends the flag for the JAAS file that it writes, so its variables replace any other. */
function withoutJaasFile(flags: JvmFlags, warnings: string[]): JvmFlags {
  const name = 'java.security.auth.login.config';
  if (flags.systemProperties.has(name)) {
    warnings.push(`-D${name} has no effect beside ZOO_SERVER_USERS, as in Bitnami's image: remove one of the two`);
  }
  return { ...flags, properties: flags.properties.filter(({ key }) => key !== name) };
}

function readLogLevel(variables: VariableReader): string | undefined {
  const value = variables.text('ZOO_LOG_LEVEL')?.toLowerCase();
  if (value === undefined) return undefined;
  return (
    LOG_LEVELS[value] ??
    parseChoice({ value, where: 'ZOO_LOG_LEVEL' }, ['trace', 'debug', 'info', 'warn', 'error', 'fatal'])
  );
}

/** Compose files often carry variables of the other image, so those of the official one decide first. */
function isForBitnami(environment: Environment): boolean {
  const servers = environment['ZOO_SERVERS'] ?? '';
  if (servers !== '') return !servers.includes('=');
  return environment['ZOO_MY_ID'] === undefined && BITNAMI_VARIABLES.some((name) => name in environment);
}

/** The data go where the volume is, whichever variables are set. */
function defaultDirectories(environment: Environment): Record<string, string> {
  const dataDir = join(BITNAMI_VOLUME, 'data');
  const isMounted = (path: string): boolean => existsSync(path) && statSync(path).dev !== statSync('/').dev;
  if (existsSync(dataDir) || isMounted(BITNAMI_VOLUME) || isMounted(dirname(BITNAMI_VOLUME))) return { dataDir };
  const isLogSeparate = !isForBitnami(environment) || existsSync('/datalog/version-2');
  return { dataDir: '/data', ...(isLogSeparate && { dataLogDir: '/datalog' }) };
}
