import type { Command } from 'commander';
import { split } from 'shlex';
import { invalidArgument } from '../../command-line/arguments.ts';
import { findCommand, operandIndexes } from '../../command-line/words.ts';

const RECONFIG_OPTIONS = new Map(
  Object.entries({ '-add': '--joining', '-remove': '--leaving', '-members': '--members', '-file': '--file' }),
);

/** The commands that take a last argument in place of `-w` or `-v`, as in zkCli before 3.5. */
const ENDS_WITH_WATCH = new Set(['ls', 'get', 'stat']);
const ENDS_WITH_VERSION = new Set(['set', 'delete']);

// Only ASCII separates words: a no-break space is data.
const POSIX_PART = String.raw`\$'(?:\\.|[^'\\])*'|\$(?!')|'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^ \t\r\n'"\\$]`;
const WORD_END = String.raw`(?![^ \t\r\n])`;
const WORD = new RegExp(
  [
    // zkCli has no long options, so --acl='...' is not from one of its scripts.
    String.raw`(?=["']|\$'|--[a-z-]+=)(?<posix>(?:${POSIX_PART})+)${WORD_END}`,
    // As in "C:\data\", which only zkCli can read.
    String.raw`"(?<quoted>[^"]*)"${WORD_END}`,
    String.raw`[^ \t\r\n]+`,
  ].join('|'),
  'gs',
);

/** JSON, or two words with apostrophes: their quotes are data, even with a space between them. */
const QUOTES_AS_DATA = /\s[[{]\S*"|\w'\w.*\w'\w/;

/**
 * The arguments for `program` in a line of the shell. A word that begins with a quote is read as in a POSIX shell, and any other is taken
 * as it is, as in zkCli.
 *
 * @throws CodedError ZK_CLI_ARGUMENTS
 */
export function readWords(program: Command, line: string): readonly string[] {
  const words = splitWords(line);
  const command = findCommand(program, words[0]);
  if (command === undefined) return words;
  if (command.name() === 'reconfig') return withReconfigOptions(words);
  // In `set /my\ node key="two words"`, the words make sense only if the backslash and the quotes join them.
  const joined = hasSurplus(command, words) && !QUOTES_AS_DATA.test(line) ? splitAsPosix(line) : undefined;
  return withDeprecatedForms(command, joined !== undefined && joined.length < words.length ? joined : words);
}

function splitWords(line: string): string[] {
  return [...line.matchAll(WORD)].flatMap(({ 0: word, groups: { posix, quoted } = {} }) => {
    if (posix !== undefined) return split(posix);
    if (quoted !== undefined) return quoted;
    if (!/^["']/.test(word)) return word;
    throw invalidArgument(`a word begins with a quote that does not end; close it, or write for example "'word"`);
  });
}

/** Undefined if the line ends within quotes or after a backslash. */
function splitAsPosix(line: string): string[] | undefined {
  try {
    return split(line);
  } catch {
    return undefined;
  }
}

function hasSurplus(command: Command, words: readonly string[]): boolean {
  return operandIndexes(command, words, 1).some((index, position) => {
    const name = command.registeredArguments[position]?.name();
    return name === undefined || (name === 'acl' && !/:.*:[cdrwa]*$/.test(words[index] ?? ''));
  });
}

function withDeprecatedForms(command: Command, words: readonly string[]): readonly string[] {
  const [index, ...more] = operandIndexes(command, words, 1).slice(command.registeredArguments.length);
  if (index === undefined || more.length > 0) return words;
  const word = words[index] ?? '';
  const withOption = (...option: string[]) => words.toSpliced(index, 1).toSpliced(1, 0, ...option);
  // zkCli sets the watch whatever the word is. A second path is more likely a mistake.
  if (ENDS_WITH_WATCH.has(command.name()) && !word.startsWith('/')) return withOption('-w');
  if (ENDS_WITH_VERSION.has(command.name()) && /^(-1|\d+)$/.test(word)) return withOption('-v', word);
  return words;
}

/** The options of zkCli's `reconfig` have one dash, and its lists have commas. */
function withReconfigOptions(words: readonly string[]): readonly string[] {
  return words.flatMap((word, index) => {
    const isList = ['-add', '-remove', '-members'].includes(words[index - 1] ?? '');
    return isList ? word.split(',') : (RECONFIG_OPTIONS.get(word) ?? word);
  });
}
