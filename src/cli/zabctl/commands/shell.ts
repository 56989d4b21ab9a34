import { createInterface } from 'node:readline/promises';
import { Command, CommanderError } from 'commander';
import { parseConnectString } from '../../../client/connect-string.ts';
import type { Watcher } from '../../../client/watches.ts';
import { CodedError } from '../../../common/errors.ts';
import { printableLine } from '../../../common/text.ts';
import { invalidArgument } from '../../command-line/arguments.ts';
import { readInput, warnOfMissingInput } from '../../command-line/input.ts';
import { openClient, type Client } from '../../command-line/open-client.ts';
import { runOperation, type Operation } from './command-context.ts';
import { complete } from '../../command-line/completion.ts';
import { addEnsembleCommands } from './ensemble-commands.ts';
import { formatError, formatUsageError } from '../../command-line/format-error.ts';
import type { GlobalOptions } from '../../command-line/global-options.ts';
import { addAclCommands } from './acl-commands.ts';
import { addQuotaCommands } from './quota-commands.ts';
import { addSessionCommands, type ShellSession } from './session-commands.ts';
import { readWords } from './shell-words.ts';
import { addZnodeCommands } from './znode-commands.ts';

/**
 * Runs the lines of stdin as commands. If stdin is not a terminal, the first error ends the shell with exit status 1.
 *
 * @param name Shown in the prompt.
 * @param signal Ends the shell, which then throws its reason.
 */
export async function runShell(name: string, options: GlobalOptions, signal?: AbortSignal): Promise<void> {
  warnOfMissingInput();
  const shell = new Shell(options);
  const isInteractive = process.stdin.isTTY;
  const lines = createInterface({
    input: process.stdin,
    output: isInteractive ? process.stderr : undefined,
    prompt: `${name}> `,
    completer: (line) => shell.complete(line),
    signal,
  });
  let isOpen = true;
  lines.on('close', () => {
    isOpen = false;
    if (isInteractive || signal?.aborted === true) shell.interrupt();
  });
  lines.on('SIGINT', () => {
    shell.interrupt();
    // Ctrl-E and Ctrl-U discard the line.
    for (const key of ['e', 'u']) lines.write(null, { ctrl: true, name: key });
  });
  try {
    lines.prompt();
    for await (const line of lines) {
      const hasSucceeded = await shell.execute(line);
      if (!hasSucceeded && !isInteractive) {
        process.exitCode = 1;
        return;
      }
      if (shell.hasExited) return;
      if (isOpen) lines.prompt();
    }
    // Ctrl-D leaves the cursor behind the prompt.
    if (isInteractive) process.stderr.write('\n');
    signal?.throwIfAborted();
  } finally {
    lines.close();
    await shell.close();
  }
}

/** The commands of the shell, which share a session. */
export class Shell implements ShellSession {
  readonly endsLines = true;
  hasExited = false;
  printsWatches = true;
  readonly history: string[] = [];
  readonly watcher: Watcher = ({ type, path }) => {
    if (this.printsWatches) process.stdout.write(`${printableLine(`watch: ${type} ${path}`)}\n`);
  };
  #options: GlobalOptions;
  #client: Client | undefined;
  #running = new AbortController();

  constructor(options: GlobalOptions) {
    this.#options = options;
    this.#client = openClient(options);
  }

  /** Runs a line and prints its result or error. Returns whether it succeeded. */
  async execute(line: string): Promise<boolean> {
    if (/^\s*(#|$)/.test(line)) return true;
    try {
      await this.runLine(line);
      return true;
    } catch (error) {
      // The argument parser has printed its error, or the help.
      if (error instanceof CommanderError) return error.exitCode === 0;
      process.stderr.write(`${formatError(error)}\n`);
      return false;
    } finally {
      if (!/^\s*(addauth|redo|history)\b/.test(line)) this.history.push(line);
    }
  }

  async runLine(line: string): Promise<void> {
    const program = this.#createProgram();
    await program.parseAsync(readWords(program, line), { from: 'user' });
  }

  async reconnect(server = this.#options.server): Promise<void> {
    if (server !== undefined) parseConnectString(server);
    await this.close();
    this.#client = undefined;
    this.#options = { ...this.#options, server };
  }

  /** The completions of the last word of a line, and that word. */
  async complete(line: string): Promise<[string[], string]> {
    const words = line.trimStart().split(/\s+/);
    const candidates = await complete(this.#createProgram(), words, async (name, prefix) => {
      if (name !== 'path') return [];
      const parent = prefix.replace(/\/?[^/]*$/, '');
      const { children } = await this.#liveClient().zk.children(parent === '' ? '/' : parent);
      return children.map((child) => `${parent}/${child}`);
    });
    return [candidates, words.at(-1) ?? ''];
  }

  /** Ends a command that is running, such as `watch`. */
  interrupt(): void {
    this.#running.abort(new CodedError('ZK_INTERRUPTED', 'stopped before the end; run the command again'));
  }

  async run(operation: Operation): Promise<void> {
    this.#running = new AbortController();
    await runOperation(this.#liveClient(), operation, this.#running.signal);
  }

  readInput(argument: string | undefined): Promise<Uint8Array> {
    if (argument !== undefined && argument !== '-') return readInput(argument);
    throw invalidArgument('in the shell, data cannot come from stdin; write it after the path');
  }

  async close(): Promise<void> {
    await this.#client?.zk.close();
  }

  /** A new session replaces one that has expired, or whose login was rejected. The ephemeral znodes of the old one are gone. */
  #liveClient(): Client {
    if (this.#client === undefined || this.#client.expired.aborted || this.#client.zk.state === 'authFailed') {
      this.#client = openClient(this.#options);
    }
    return this.#client;
  }

  #createProgram(): Command {
    const program = new Command('zabctl')
      .exitOverride()
      .configureOutput({ outputError: (message, write) => write(formatUsageError(message)) });
    addZnodeCommands(program, this);
    addAclCommands(program, this);
    addQuotaCommands(program, this);
    addEnsembleCommands(program, this);
    addSessionCommands(program, this);
    program
      .command('exit')
      .alias('quit')
      .summary('end the shell')
      .action(() => void (this.hasExited = true));
    return program;
  }
}
