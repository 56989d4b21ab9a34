import { VERSION } from '../../common/version.ts';
import { guardMemory } from '../../server/runtime/memory-guard.ts';
import { complete, COMPLETE_COMMAND } from '../command-line/completion.ts';
import { formatError } from '../command-line/format-error.ts';
import { asLines, print, printWarning } from '../command-line/output.ts';
import { resolveZkCliLetters } from '../command-line/zkcli-letters.ts';
import { createProgram } from './program.ts';

// Entry point of zabctl: the result goes to stdout, errors go to stderr.

try {
  // Not an option of the argument parser, which would then no longer pass --version to commands such as delete.
  if (process.argv[2] === '--version') await print(`${VERSION}\n`);
  else if (process.argv[2] === COMPLETE_COMMAND)
    await print(asLines(await complete(createProgram(), process.argv.slice(3))));
  else {
    // A restore and an archiver hold the tree, within the memory limit of a member.
    guardMemory();
    const program = createProgram();
    await program.parseAsync(resolveZkCliLetters(program, process.argv.slice(2), printWarning), { from: 'user' });
  }
} catch (error) {
  process.stderr.write(`${formatError(error)}\n`);
  // abortOnSignal() sets another one.
  process.exitCode ??= 1;
}
