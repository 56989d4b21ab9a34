import type { Command } from 'commander';
import { findCommand, operandIndexes, takesValue } from './words.ts';

const TTL_WARNING =
  '-t is --timeout in seconds here, and sets no TTL; write --ttl <milliseconds> for a TTL, or --timeout to avoid this warning';

/**
 * After a command, `-s` and `-t` are global options, but have other meanings in zkCli. Replaces each `-s` that no address follows with the
 * option that zkCli means, and warns of a `-t` that could be a TTL.
 */
export function resolveZkCliLetters(
  program: Command,
  args: readonly string[],
  warn: (message: string) => void,
): readonly string[] {
  const [start = args.length] = operandIndexes(program, args, 0);
  const options = findCommand(program, args[start])?.options.map(({ long }) => long) ?? [];
  const meaningOfS = options.find((long) => long === '--stat' || long === '--sequential');
  const resolved = [...args];
  let hasT = false;
  for (let index = start + 1; index < args.length && args[index] !== '--'; index++) {
    const word = args[index] ?? '';
    const next = args[index + 1];
    hasT ||= word.startsWith('-t');
    if (word === '-s' && meaningOfS !== undefined && (next === undefined || /^[/-]/.test(next))) {
      resolved[index] = meaningOfS;
    } else if (takesValue(program, word)) index++;
  }
  if (hasT && options.includes('--ttl') && !args.some((word) => /^--ttl(=|$)/.test(word))) warn(TTL_WARNING);
  return resolved;
}
