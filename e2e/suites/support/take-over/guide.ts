import { commandsOf, runCommands } from '../guide.ts';
import { GOAL_TIMEOUT_MS } from './workload.ts';

/** The steps of the guide that suites run: a page in docs/guide, and a heading on it. */
const STEPS = {
  Prepare: ['move-in.md', 'Prepare'],
  Assess: ['move-in.md', 'Assess'],
  Trial: ['migrate/statefulset.md', 'Trial'],
  Logins: ['migrate/statefulset.md', 'Logins'],
  'Pause or go back': ['migrate/statefulset.md', 'Pause or go back'],
  'If a pod loses its volume': ['migrate/statefulset.md', 'If a pod loses its volume'],
  Complete: ['migrate/statefulset.md', 'Complete'],
  'Clean up': ['migrate/statefulset.md', 'Clean up'],
  'An ensemble elsewhere': ['migrate/elsewhere.md', 'Start'],
  'Attach only': ['migrate/attach.md', 'Attach'],
  Detach: ['migrate/attach.md', 'Detach'],
  'Trial of Strimzi': ['migrate/strimzi.md', 'Trial'],
  'Complete for Strimzi': ['migrate/strimzi.md', 'Complete'],
  'Move a copy': ['migrate/copy.md', 'Copy and restore'],
} as const;

type Step = keyof typeof STEPS;

/**
 * Runs the commands of a step of the guide, and returns their output.
 *
 * @param placeholders The example values that a user replaces.
 */
export async function followGuide(
  namespace: string,
  step: Step,
  placeholders: Readonly<Record<string, string>> = {},
): Promise<string> {
  const [page, heading] = STEPS[step];
  const commands = [await commandsOf(...STEPS.Prepare), await commandsOf(page, heading, placeholders)];
  return runCommands(namespace, commands.join('\n'), GOAL_TIMEOUT_MS);
}
