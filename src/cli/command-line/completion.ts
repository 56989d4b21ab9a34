import type { Command, Option } from 'commander';

/** The first argument with which a shell asks for completions. The name is that of Cobra, which kubectl uses. */
export const COMPLETE_COMMAND = '__complete';

/**
 * Finds the possible values of an argument or option.
 *
 * @param name Its name in the help, such as `path`.
 * @param options The values of the options before it, by their names.
 */
export type ValueSource = (
  name: string,
  prefix: string,
  options: Readonly<Record<string, string>>,
) => Promise<readonly string[]>;

/** What the last of `words` can be completed to. It is empty if the cursor follows a space. */
export async function complete(
  program: Command,
  words: readonly string[],
  findValues?: ValueSource,
): Promise<string[]> {
  const prefix = words.at(-1) ?? '';
  const { command, position, pendingOption, options } = parseIncomplete(program, words.slice(0, -1));
  const matching = (all: readonly string[] = []): string[] => all.filter((one) => one.startsWith(prefix)).toSorted();
  if (pendingOption === undefined && prefix.startsWith('-')) {
    return matching(['--help', ...optionsOf(command).flatMap(({ long, hidden }) => (hidden ? [] : (long ?? [])))]);
  }
  const target = pendingOption ?? command.registeredArguments[position];
  if (target === undefined) return position === 0 ? matching(command.commands.map((one) => one.name())) : [];
  // An error message would garble the line that is being typed.
  return matching(target.argChoices ?? (await findValues?.(target.name(), prefix, options).catch(() => [])));
}

/** The argument parser cannot do this: it rejects an incomplete command line, and runs a complete one. */
function parseIncomplete(program: Command, words: readonly string[]) {
  const options: Record<string, string> = {};
  let command = program;
  let position = 0;
  let pendingOption: Option | undefined;
  for (const word of words.flatMap((one) => /^(--[^=]+)=(.*)$/.exec(one)?.slice(1) ?? one)) {
    const subcommand = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word));
    if (pendingOption !== undefined) {
      options[pendingOption.name()] = word;
      pendingOption = undefined;
    } else if (word.startsWith('-')) {
      pendingOption = optionsOf(command).find(({ short, long, required }) => required && [short, long].includes(word));
    } else if (subcommand === undefined) position++;
    else command = subcommand;
  }
  return { command, position, pendingOption, options };
}

function optionsOf({ options, parent }: Command): readonly Option[] {
  return [...options, ...(parent?.options ?? [])];
}
