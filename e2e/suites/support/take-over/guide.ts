import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { runProgram } from '../../../support/run-program.ts';
import { kubectlCommand } from '../kubectl.ts';
import { GOAL_TIMEOUT_MS } from './workload.ts';

const guide = await readFile(new URL('../../../../docs/guide/move-in.md', import.meta.url), 'utf8');
const [introduction = '', ...sections] = guide.split(/^##+ /m);

const commandsOf = (markdown: string): string =>
  [...markdown.matchAll(/^```sh\n([^]*?)^```$/gm)].map(([, block]) => block).join('');

/**
 * Runs the commands below a heading of the guide, and returns their output.
 *
 * @param placeholders The example values that a user replaces.
 */
export async function followGuide(
  namespace: string,
  heading: string,
  placeholders: Readonly<Record<string, string>> = {},
): Promise<string> {
  let commands = commandsOf(sections.find((section) => section.startsWith(`${heading}\n`)) ?? '');
  assert.notEqual(commands, '', `the guide has no commands below "${heading}"`);
  for (const [example, value] of Object.entries(placeholders)) commands = commands.replaceAll(example, value);
  const inNamespace = `kubectl() { command kubectl ${kubectlCommand(['-n', namespace]).args.join(' ')} "$@"; }`;
  const script = [inNamespace, commandsOf(introduction), commands].join('\n');
  const { exitCode, output } = await runProgram({
    program: 'bash',
    args: ['-euc', script],
    timeoutMs: GOAL_TIMEOUT_MS,
  });
  assert.equal(exitCode, 0, output);
  return output;
}
