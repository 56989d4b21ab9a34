import { Target, type Observation } from './target.ts';
import { describeStep, type Step } from './steps.ts';

/** The client ports of the two servers or ensembles to compare. */
export interface TargetPorts {
  readonly oracle: readonly number[];
  readonly subject: readonly number[];
  /** The subject adds one transaction for the first sync after a reconnect. The oracle then gets the same one, so that all zxids stay equal. */
  readonly subjectClaimsSessions?: boolean;
}

export interface Difference {
  /** The steps up to and including the first with a difference. */
  readonly steps: readonly Step[];
  readonly oracle: Observation;
  readonly subject: Observation;
}

let runs = 0;

/** Runs the same steps on both targets, below a new root znode. Returns the first difference. */
export async function compare(
  ports: TargetPorts,
  steps: readonly Step[],
  sessions: number,
): Promise<Difference | undefined> {
  const root = `/run-${++runs}`;
  const oracleTarget = await Target.open(ports.oracle, root, sessions);
  oracleTarget.imitatesClaims = ports.subjectClaimsSessions === true;
  oracleTarget.repeatsStaleSyncs = true;
  const subjectTarget = await Target.open(ports.subject, root, sessions);
  try {
    for (const [index, step] of steps.entries()) {
      const [oracle, subject] = await Promise.all([oracleTarget.run(step), subjectTarget.run(step)]);
      if (!sameObservation(oracle, subject)) return { steps: steps.slice(0, index + 1), oracle, subject };
    }
    return undefined;
  } finally {
    await Promise.allSettled([oracleTarget.close(), subjectTarget.close()]);
  }
}

/** Removes steps in ever smaller pieces while the targets still differ. Stops after `timeLimitMs`. */
export async function shrink(
  ports: TargetPorts,
  found: Difference,
  sessions: number,
  timeLimitMs: number,
): Promise<Difference> {
  const deadlineMs = performance.now() + timeLimitMs;
  let smallest = found;
  let piece = Math.ceil(smallest.steps.length / 2);
  while (piece >= 1) {
    let shrunk = false;
    for (let start = 0; start < smallest.steps.length - 1 && performance.now() < deadlineMs;) {
      const steps = [...smallest.steps.slice(0, start), ...smallest.steps.slice(start + piece)];
      const difference = steps.length === 0 ? undefined : await compare(ports, steps, sessions);
      if (difference === undefined) {
        start += piece;
      } else {
        smallest = difference;
        shrunk = true;
      }
    }
    if (performance.now() >= deadlineMs) break;
    if (piece === 1 && !shrunk) break;
    piece = shrunk ? piece : Math.floor(piece / 2);
  }
  return smallest;
}

/** Describes a difference for a person: the steps, and a line-by-line comparison of what each session received in the last one. */
export function describeDifference(difference: Difference): string {
  const lines = difference.steps.map((step, index) => `${String(index + 1).padStart(4)}. ${describeStep(step)}`);
  for (const [session, oracle] of difference.oracle.entries()) {
    const subject = difference.subject[session] ?? [];
    if (sameLines(oracle, subject)) continue;
    lines.push(`  session ${session} in the last step:`);
    for (let i = 0; i < Math.max(oracle.length, subject.length); i++) {
      if (oracle[i] === subject[i]) lines.push(`      both    ${oracle[i]}`);
      else lines.push(`      oracle  ${oracle[i] ?? '(nothing)'}`, `      subject ${subject[i] ?? '(nothing)'}`);
    }
  }
  return lines.join('\n');
}

function sameLines(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((line, index) => line === b[index]);
}

function sameObservation(a: Observation, b: Observation): boolean {
  return a.length === b.length && a.every((lines, index) => sameLines(lines, b[index] ?? []));
}
