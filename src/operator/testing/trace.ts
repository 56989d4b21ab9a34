import type { CoordinationClusterStatus } from '../../api/cluster-status.ts';
import type { Step } from '../plan/model/result.ts';
import { isTerminating } from '../plan/shared/objects.ts';
import type { World } from './world/world.ts';

/** Describes a run for a person: faults and edits at the left, the operator and the pods indented. */
export class Trace {
  readonly #world: World;
  readonly #print: (line: string) => void;
  readonly #startMs: number;
  readonly #last = new Map<string, string>();

  constructor(world: World, print: (line: string) => void) {
    const { kubernetes, manifest, hasAutoscaler } = world;
    this.#world = world;
    this.#print = print;
    this.#startMs = kubernetes.nowMs;
    const { replicas, replacement, scheduling, storage, bootstrap } = manifest;
    const rules = Object.keys(scheduling);
    this.note(
      JSON.stringify({ replicas, replacement, rules, whenScaled: storage.whenScaled, goal: bootstrap?.takeOver?.goal }),
    );
    const nodes = kubernetes.nodes.map(({ name, memoryBytes }) => `${name} (${memoryBytes / 2 ** 30} GiB)`);
    this.note(`${nodes.join(', ')}; volumes by ${kubernetes.volumeTopology}${hasAutoscaler ? '; an autoscaler' : ''}`);
  }

  note(text: string): void {
    this.#print(`${((this.#world.kubernetes.nowMs - this.#startMs) / 1000).toFixed(0).padStart(6)} s  ${text}`);
  }

  step(step: Step): void {
    if (step.do === 'delete' && step.kind !== 'ConfigMap') this.note(`  deletes ${step.kind} ${step.name}`);
    if (step.do === 'reconfigure')
      this.note(`  reconfigures +${step.joining?.split('=')[0] ?? ''} -${step.leaving ?? ''}`);
  }

  status({ phase, message = '', replacements = [] }: CoordinationClusterStatus): void {
    const open = replacements.filter((one) => one.phase !== 'Completed').map((one) => ` [${one.member} ${one.phase}]`);
    this.#noteChange('status', `${phase}${open.join('')} ${message}`);
  }

  pods(): void {
    const { pods, voters, leader } = this.#world;
    const states = [...pods].map(([name, pod]) => {
      const state = isTerminating(pod) ? 'terminating' : pod.process;
      return `${name}@${pod.spec?.nodeName ?? 'none'}${state === 'running' ? '' : `(${state})`}`;
    });
    this.#noteChange('pods', `${states.toSorted().join(' ')}; voters ${voters.join()}; leader ${leader ?? 'none'}`);
  }

  #noteChange(subject: string, text: string): void {
    if (this.#last.get(subject) !== text) this.note(`    ${subject}: ${text}`);
    this.#last.set(subject, text);
  }
}
