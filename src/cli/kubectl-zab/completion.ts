import type { Command } from 'commander';
import { COORDINATION_BACKUP_SCHEDULE } from '../../api/coordination-backup-schedule.ts';
import { COORDINATION_BACKUP } from '../../api/coordination-backup.ts';
import { COORDINATION_CLUSTER } from '../../api/coordination-cluster.ts';
import { complete, COMPLETE_COMMAND } from '../command-line/completion.ts';
import { asLines } from '../command-line/output.ts';
import { listClusters, membersOf, nameOf, resourceName } from './clusters.ts';
import { Kubectl } from './kubectl.ts';

/** The program `kubectl_complete-zab`, which kubectl 1.26 and later runs to complete the arguments of the plugin. */
export const COMPLETION_SCRIPT = `#!/bin/sh\nexec kubectl-zab ${COMPLETE_COMMAND} "$@"\n`;

/** The last line of an answer: Cobra's ShellCompDirective. */
const DIRECTIVES = { files: ':0', noFiles: ':4' };

/** The arguments and options whose value is the name of an object, with its kind. */
const KINDS: Readonly<Record<string, string>> = {
  cluster: resourceName(COORDINATION_CLUSTER),
  backup: resourceName(COORDINATION_BACKUP),
  schedule: resourceName(COORDINATION_BACKUP_SCHEDULE),
  namespace: 'namespaces',
  volume: 'persistentvolumeclaims',
};

/** Answers a request of kubectl: a line for each completion of the last word, and a directive. */
export async function completeForKubectl(program: Command, words: readonly string[]): Promise<string> {
  const candidates = await complete(program, words, (name, _, options) => findValues(new Kubectl(options), name));
  const isFile = ['--kubeconfig', '--file'].includes(words.at(-2) ?? '');
  return asLines([...candidates, isFile ? DIRECTIVES.files : DIRECTIVES.noFiles]);
}

async function findValues(kubectl: Kubectl, name: string): Promise<readonly string[]> {
  if (name === 'member') return (await listClusters(kubectl)).flatMap(membersOf).map((member) => member.name);
  if (name === 'context') return Array.fromAsync(kubectl.lines(['config', 'get-contexts', '--output=name']));
  const kind = KINDS[name];
  return kind === undefined ? [] : (await kubectl.list(kind)).map(nameOf);
}
