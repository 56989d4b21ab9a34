import { throwInvalidConfig } from '../config/invalid-config.ts';
import type { Environment } from '../config/jvm-flags.ts';

const STATEMENT =
  /^[ \t]*(?:export[ \t]+)?(\w+)=("(?:[^"\\`]|\\\r?\n)*"|'[^']*'|[^\s"'`;\\]*)[ \t;]*(?:#.*)?$|^[ \t]*(?:#.*|export[ \t\w]+)$/gm;

/**
 * Applies a script that zkServer.sh would run before Java, such as `java.env`. The image has no shell, so only assignments work.
 * @param warnings Gets a line if the script has other commands, but names no flags.
 * @throws CodedError ZK_CONFIG_INVALID if the script has other commands, and names flags.
 */
export function applyJavaEnv(script: string, file: string, environment: Environment, warnings: string[]): Environment {
  const result = { ...environment };
  for (const [, name, word = ''] of script.matchAll(STATEMENT)) {
    if (name === undefined) continue;
    const text = /^["']/.test(word) ? word.slice(1, -1) : word;
    result[name] = word.startsWith("'")
      ? text
      : text
          .replaceAll(/\\\r?\n/g, '')
          .replaceAll(
            /\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/g,
            (_, bare?: string, braced?: string, fallback?: string) => {
              const value = result[bare ?? braced ?? ''] ?? '';
              return value === '' ? (fallback ?? '') : value;
            },
          );
  }
  const code = script.replaceAll(/^[ \t]*#.*/gm, '');
  const needsShell = /\S/.test(script.replaceAll(STATEMENT, '')) || /\$\(|\$\{\w+[^\w}:-]/.test(code);
  if (needsShell && /-D|JVMFLAGS/.test(code)) {
    throwInvalidConfig(file, 'needs a shell, which this image does not have: write only lines such as JVMFLAGS="..."');
  }
  if (needsShell) {
    warnings.push(
      `${file} has commands that need a shell, which this image does not have: if they set flags, write those as JVMFLAGS="..."`,
    );
  }
  return result;
}
