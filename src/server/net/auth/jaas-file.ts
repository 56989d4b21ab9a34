import { readFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { throwInvalidConfig } from '../../config/invalid-config.ts';
import type { JaasConfig } from '../../config/login-settings.ts';
import { parseJaas, type JaasSection } from '../../../security/sasl/jaas.ts';
import { userName } from '../user-name.ts';

/** Those of Java's own system properties that have a meaning here. */
const BUILT_IN: ReadonlyMap<string, () => string> = new Map([
  ['/', () => '/'],
  ['file.separator', () => '/'],
  ['java.io.tmpdir', tmpdir],
  ['user.dir', () => process.cwd()],
  ['user.home', homedir],
  ['user.name', userName],
]);

/** The sections of the JAAS file by name. @throws CodedError ZK_CONFIG_INVALID */
export function readJaas({ file, text, systemProperties }: JaasConfig): ReadonlyMap<string, JaasSection> {
  return parseJaas(text ?? readText(file), file, (name) => systemProperties.get(name) ?? BUILT_IN.get(name)?.());
}

/** Java accepts a URL too. */
export function pathOf(location: string): string {
  return location.startsWith('file:') ? fileURLToPath(location) : location;
}

function readText(file: string): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(readFileSync(pathOf(file)));
  } catch (error) {
    const remedy = 'correct java.security.auth.login.config, and save the file as UTF-8';
    return throwInvalidConfig(file, `cannot be read (${String(error)}): ${remedy}`);
  }
}
