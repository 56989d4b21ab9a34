import { readFile } from 'node:fs/promises';
import type { Member } from '../../support/member.ts';

/**
 * How a leader synchronizes a learner: with the missing transactions (DIFF), after the learner has truncated its log (TRUNC), or
 * with a snapshot (SNAP).
 */
export type SyncMode = 'DIFF' | 'TRUNC' | 'SNAP';

/**
 * Finds out how a learner was synchronized when it started. Only the logs of the members contain this, and Apache ZooKeeper logs
 * plain text.
 */
export class SyncModeDetector {
  readonly #members: readonly Member[];
  readonly #learner: Member;
  /** Length of each member's log before the learner started. */
  readonly #offsets: readonly number[];

  private constructor(members: readonly Member[], learner: Member, offsets: readonly number[]) {
    this.#members = members;
    this.#learner = learner;
    this.#offsets = offsets;
  }

  /** Call it before the learner starts. @param members all members that may be the leader, and the learner */
  static async create(members: readonly Member[], learner: Member): Promise<SyncModeDetector> {
    const logs = await Promise.all(members.map(readLog));
    return new SyncModeDetector(
      members,
      learner,
      logs.map((log) => log.length),
    );
  }

  /** The first mode that was used. Undefined if the logs contain none. */
  async detect(): Promise<SyncMode | undefined> {
    const logs = (await Promise.all(this.#members.map(readLog))).map((log, i) => log.slice(this.#offsets[i]));
    // The leader of Apache ZooKeeper does not log most truncations, but the learner does.
    const learnerLog = logs[this.#members.indexOf(this.#learner)] ?? '';
    if (/truncating the log|Truncating log/.test(learnerLog)) return 'TRUNC';
    const lines = logs.flatMap((log) => log.split('\n'));
    return fromOurLog(lines, this.#learner.spec.id) ?? fromApacheLog(lines);
  }
}

async function readLog(member: Member): Promise<string> {
  return readFile(member.logFile, 'latin1').catch(() => '');
}

function fromOurLog(lines: readonly string[], learnerId: number): SyncMode | undefined {
  for (const line of lines) {
    if (!line.includes('"synchronizing a learner"')) continue;
    const entry = JSON.parse(line) as { readonly learner: number; readonly by: string };
    if (entry.learner === learnerId) return entry.by.toUpperCase() as SyncMode;
  }
  return undefined;
}

function fromApacheLog(lines: readonly string[]): SyncMode | undefined {
  for (const line of lines) {
    const mode = /Sending (DIFF|TRUNC|snapshot) /.exec(line)?.[1];
    if (mode !== undefined) return mode === 'snapshot' ? 'SNAP' : (mode as SyncMode);
  }
  return undefined;
}
