import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { JAVA_VARIABLES, parseJvmFlags, type Environment, type JvmFlags } from '../config/jvm-flags.ts';
import { parseZooCfg, type ParsedZooCfg } from '../config/zoo-cfg.ts';
import { readConfigFile } from '../net/config-file.ts';
import { applyJavaEnv } from './java-env.ts';
import { VariableReader } from './variable-reader.ts';

// Where zkServer.sh and Java find files and flags.

const BITNAMI_CONF = '/opt/bitnami/zookeeper/conf';

/** The paths of those files that exist in the folders for configuration. */
export function inConfFolders(names: readonly string[], variables: VariableReader): string[] {
  const ofImage = variables.text('ZOO_CONF_DIR') ?? '/conf';
  return [variables.text('ZOOCFGDIR') ?? ofImage, BITNAMI_CONF]
    .flatMap((folder) => names.map((name) => join(folder, name)))
    .filter((path) => existsSync(path));
}

/**
 * The flags in the variables, after the scripts in those folders have changed them.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readJavaFlags(environment: Environment, warnings: string[], variables: VariableReader): JvmFlags {
  const withScripts = inConfFolders(['zookeeper-env.sh', 'java.env'], variables).reduce<Environment>(
    (before, script) => applyJavaEnv(readConfigFile(script), script, before),
    { ...environment, JVMFLAGS: variables.text('JVMFLAGS') },
  );
  return parseJvmFlags(withScripts, JAVA_VARIABLES, warnings);
}

/**
 * The configuration for `zkServer.sh start-foreground ARGUMENT`.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readAsZkServer(argument: string, environment: Environment): ParsedZooCfg & { readonly file: string } {
  const warnings: string[] = [];
  const variables = new VariableReader(environment, readConfigFile);
  const [file = argument] = argument.includes('/') ? [] : inConfFolders([argument], variables);
  const jvmFlags = readJavaFlags(environment, warnings, variables);
  const parsed = parseZooCfg(readConfigFile(file), file, readConfigFile, { jvmFlags });
  return { file, config: parsed.config, warnings: [...warnings, ...parsed.warnings] };
}
