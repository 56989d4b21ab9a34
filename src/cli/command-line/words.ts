import type { Command } from 'commander';

// What the words of a command line are, before the argument parser has read them.

/** The command with this name or alias. */
export function findCommand(program: Command, name = ''): Command | undefined {
  return program.commands.find((command) => command.name() === name || command.aliases().includes(name));
}

/** Whether the word is an option of the command that takes the next word as its value. */
export function takesValue(command: Command, word: string): boolean {
  return command.options.some(({ short, long, required }) => required && (word === short || word === long));
}

/** The positions, from `start` on, of the words that are neither options nor their values. */
export function operandIndexes(command: Command, words: readonly string[], start: number): number[] {
  const indexes: number[] = [];
  let hasOptions = true;
  for (let index = start; index < words.length; index++) {
    const word = words[index] ?? '';
    if (!hasOptions || !/^-\D/.test(word)) indexes.push(index);
    else if (word === '--') hasOptions = false;
    else if (takesValue(command, word)) index++;
  }
  return indexes;
}
