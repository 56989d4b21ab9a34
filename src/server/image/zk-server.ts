import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { throwInvalidConfig } from '../config/invalid-config.ts';
import {
  JAVA_VARIABLES,
  JVM_FLAG_VARIABLES,
  parseJvmFlags,
  type Environment,
  type JvmFlags,
} from '../config/jvm-flags.ts';
import { parseZooCfg, type ParsedZooCfg } from '../config/zoo-cfg.ts';
import { readConfigFile } from '../net/config-file.ts';
import { applyJavaEnv } from './java-env.ts';
import { VariableReader } from './variable-reader.ts';

// Where zkServer.sh and Java find files and flags.

const BITNAMI_CONF = '/opt/bitnami/zookeeper/conf';

/**
 * The paths of those files that exist in the folders for configuration.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function inConfFolders(names: readonly string[], variables: VariableReader): string[] {
  const ofImage = variables.text('ZOO_CONF_DIR') ?? '/conf';
  return [variables.text('ZOOCFGDIR') ?? ofImage, BITNAMI_CONF]
    .flatMap((folder) => names.map((name) => join(folder, name)))
    .filter(isPresent);
}

/** A closed folder or a broken link must not count as no file: the server would start without the logins that the file requires. */
function isPresent(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    return throwInvalidConfig(
      path,
      `cannot be looked up (${String(error)}): correct the path or the permissions of its folder`,
    );
  }
}

/**
 * The flags in the variables, after the scripts in those folders have changed them.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readJavaFlags(environment: Environment, warnings: string[], variables: VariableReader): JvmFlags {
  const withScripts = inConfFolders(['zookeeper-env.sh', 'java.env'], variables).reduce<Environment>(
    (before, script) => applyJavaEnv(readConfigFile(script), script, before, warnings),
    { ...environment, ...Object.fromEntries(JVM_FLAG_VARIABLES.map((name) => [name, variables.text(name)])) },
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
