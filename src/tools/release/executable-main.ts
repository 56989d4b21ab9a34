import { basename } from 'node:path';

// Entry point of the single executable. It contains both programs, because Node makes up nine tenths of its size.

if (basename(process.argv0).startsWith('kubectl')) await import('../../cli/kubectl-zab/main.ts');
else await import('../../cli/zabctl/main.ts');
