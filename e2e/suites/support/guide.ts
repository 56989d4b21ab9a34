import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'yaml';
import { runProgram } from '../../support/run-program.ts';
import { kubectlCommand } from './kubectl.ts';

export const PLUGIN = join(import.meta.dirname, '../../../src/cli/kubectl-zab/main.ts');

/** The example values of a guide, with what a user replaces them by. */
type Placeholders = Readonly<Record<string, string>>;

async function blocksOf(language: string, page: string, heading: string, placeholders: Placeholders): Promise<string> {
  const markdown = await readFile(new URL(`../../../docs/guide/${page}`, import.meta.url), 'utf8');
  const section = markdown.split(/^##+ /m).find((each) => each.startsWith(`${heading}\n`)) ?? '';
  const blocks = section.matchAll(new RegExp(`^( *)\`\`\`${language}\\n([^]*?)^\\1\`\`\`$`, 'gm'));
  // A block in a numbered step is indented.
  let text = [...blocks].map(([, indent, block = '']) => block.replaceAll(new RegExp(`^${indent}`, 'gm'), '')).join('');
  assert.notEqual(text, '', `docs/guide/${page} has no ${language} below "${heading}"`);
  for (const [example, value] of Object.entries(placeholders)) text = text.replaceAll(example, value);
  return text;
}

/** The commands below a heading of a page in docs/guide. */
export function commandsOf(page: string, heading: string, placeholders: Placeholders = {}): Promise<string> {
  return blocksOf('sh', page, heading, placeholders);
}

/** The Python program below such a heading. */
export function programOf(page: string, heading: string): Promise<string> {
  return blocksOf('python', page, heading, {});
}

/** The part of a manifest below such a heading. */
export async function manifestOf(page: string, heading: string, placeholders: Placeholders = {}): Promise<object> {
  return parse(await blocksOf('yaml', page, heading, placeholders)) as object;
}

/** Runs commands in this namespace, with the plugin as `kubectl zab`. Returns their output. */
export async function runCommands(namespace: string, commands: string, timeoutMs = 300_000): Promise<string> {
  const options = kubectlCommand(['-n', namespace]).args.join(' ');
  const inNamespace = `kubectl() { if [ "$1" = zab ]; then shift; node '${PLUGIN}' ${options} "$@"; else command kubectl ${options} "$@"; fi; }`;
  const script = `${inNamespace}\n${commands}`;
  // Bash takes Node's pipes for a remote login, and would then read the bashrc files, which can print.
  const { exitCode, output } = await runProgram({ program: 'bash', args: ['--norc', '-euc', script], timeoutMs });
  assert.equal(exitCode, 0, output);
  return output;
}
