import type { Argument, Command } from 'commander';
import { createProgram } from '../../cli/zabctl/program.ts';
import { createPlugin } from '../../cli/kubectl-zab/program.ts';
import { codeBlock, page, prose, type Blocks } from './markdown.ts';
import { optionTable } from './option-table.ts';

/** `docs/reference/zabctl.md`: all commands of `zabctl` with their options and examples. */
export function zabctlPage(): string {
  const program = createProgram();
  return page(
    'zabctl',
    'src/cli/zabctl',
    prose(program.description()),
    'The image of the members contains it: `kubectl exec example-0 -- zabctl ls /`. You can also [install it on your machine](../guide/install.md#install-zabctl-and-the-kubectl-plugin).',
    describeProgram(program),
  );
}

/** `docs/reference/kubectl-zab.md`: the same for `kubectl zab`. */
export function kubectlZabPage(): string {
  const program = createPlugin();
  return page(
    'kubectl zab',
    'src/cli/kubectl-zab',
    prose(program.description()),
    'The [guide](../guide/kubectl-plugin.md) explains what the commands do to an ensemble.',
    describeProgram(program),
  );
}

function describeProgram(program: Command): Blocks {
  return [
    '## Options of all commands',
    optionTable(program.options),
    notesOf(program),
    [...Map.groupBy(program.commands, (command) => command.helpGroup())].map(([group, commands]) => [
      `## ${group.replace(/:$/, '')}`,
      commands.map((command) => describeCommand(program.name(), command)),
    ]),
  ];
}

function describeCommand(program: string, command: Command): Blocks {
  if (command.commands.length > 0) {
    return command.commands.map((each) => describeCommand(`${program} ${command.name()}`, each));
  }
  return [
    `### ${program} ${command.name()}`,
    prose(command.description()),
    codeBlock('text', [program, command.name(), ...command.registeredArguments.map(argumentText)].join(' ')),
    optionTable(command.options),
    notesOf(command),
  ];
}

function argumentText(argument: Argument): string {
  return argument.required ? `<${argument.name()}>` : `[${argument.name()}]`;
}

/** What the help of a command says after its options, as text. */
function notesOf(command: Command): Blocks {
  let help = '';
  command.configureOutput({ writeOut: (text) => (help += text) });
  command.outputHelp();
  const notes = help.slice(command.helpInformation().length).trim();
  return notes === '' ? [] : codeBlock('text', notes);
}
