import { isFailure, ZooKeeperError, type ZooKeeperFailure } from '../../client/errors.ts';
import type { TransactionOperation, ZooKeeper } from '../../client/zookeeper.ts';
import { isSameAcl, isSameData } from '../changes/tree-diff.ts';
import { childPath, parentOf } from '../../state/replay/tree.ts';
import { stepBytes, type Conflict, type WriteStep } from '../changes/write-plan.ts';
import { sequenceMarker } from '../../protocol/sequence-marker.ts';
import { counterOf, readLiveZnode, repeatRead } from './live-tree.ts';

export interface WriterOptions {
  readonly signal: AbortSignal;
  /** The most steps in one request. */
  readonly batchSteps?: number | undefined;
  /** @param counting A counter that is raised in single steps, because the leader cannot set it. */
  onProgress(steps: number, counting?: { readonly path: string; readonly remaining: number }): void;
}

/** Far below the default of `jute.maxbuffer`, and small enough that the writes of other clients do not wait long. */
const BATCH_BYTES = 256 * 1024;
const BATCH_BYTES_MIN = 2048;
const BATCH_STEPS = 1000;
/** Connections that may break in a row without a step being completed. */
const ATTEMPTS = 5;

/** The failures that a write of another client causes. */
const CONFLICTS: ReadonlySet<ZooKeeperFailure> = new Set([
  'nodeExists',
  'noNode',
  'badVersion',
  'notEmpty',
  'noChildrenForEphemerals',
] as const);

/**
 * Carries out the steps of a plan, many in each `multi`. It continues after a lost connection.
 *
 * @returns The steps that were left out, because another client wrote first.
 * @throws ZooKeeperError for example `noAuth` or `quotaExceeded`. Earlier steps stay.
 */
export async function writeSteps(
  zk: ZooKeeper,
  steps: readonly WriteStep[],
  options: WriterOptions,
): Promise<Conflict[]> {
  const writer = new PlanWriter(zk, options);
  await writer.write(steps);
  return writer.conflicts;
}

class PlanWriter {
  readonly #zk: ZooKeeper;
  readonly #options: WriterOptions;
  readonly #conflicts = new Set<string>();
  #batchBytes = BATCH_BYTES;
  #done = 0;

  constructor(zk: ZooKeeper, options: WriterOptions) {
    this.#zk = zk;
    this.#options = options;
  }

  get conflicts(): Conflict[] {
    return [...this.#conflicts].map((path) => ({ path, reason: 'concurrent' }));
  }

  async write(steps: readonly WriteStep[]): Promise<void> {
    for (let start = 0; start < steps.length;) {
      this.#options.signal.throwIfAborted();
      const batch = steps.slice(start, batchEnd(steps, start, this.#batchBytes, this.#options.batchSteps));
      const current = await this.#withoutOutdated(batch);
      const conflictsBefore = this.#conflicts.size;
      try {
        if (!(await this.#writeTogether(current))) await this.#writeSingly(current);
        await this.#completeCounters(current);
      } catch (error) {
        if (!isFailure(error, 'quotaExceeded')) throw error;
        // A znode whose parent had no room is no conflict.
        for (const path of this.#conflicts.values().drop(conflictsBefore)) this.#conflicts.delete(path);
        return await this.#writeDeletionsFirst(steps.slice(start), error);
      }
      start += batch.length;
      this.#options.onProgress((this.#done += batch.length));
    }
  }

  /** The znodes that are to be pruned may be what has filled a limit. They stay if the other steps might not fit into their room. */
  async #writeDeletionsFirst(steps: readonly WriteStep[], quotaError: unknown): Promise<void> {
    const { deletions, others } = Object.groupBy(steps, ({ type }, index) =>
      type === 'delete' && !isReplacement(steps, index + 1) ? 'deletions' : 'others',
    );
    if (deletions === undefined || others === undefined || grows(steps)) throw quotaError;
    await this.write(deletions);
    await this.write(others);
  }

  /** A version alone does not reveal that a znode was deleted and created again, for example while the user read the plan. */
  async #withoutOutdated(batch: readonly WriteStep[]): Promise<WriteStep[]> {
    const guarded = batch.flatMap((step) => ('seen' in step && step.seen ? [{ ...step.seen, path: step.path }] : []));
    const checks = guarded.map(async ({ path, czxid }) => {
      const stat = await repeatRead(() => this.#zk.exists(path));
      if (stat !== undefined && stat.czxid !== czxid) this.#conflicts.add(path);
    });
    await Promise.all(checks);
    return batch.filter(({ type, path }) => type === 'raiseCounter' || !this.#conflicts.has(path));
  }

  /** False if the steps have not all been written, or if that is unknown. */
  async #writeTogether(batch: readonly WriteStep[]): Promise<boolean> {
    if (batch.length <= 1 || batch[0]?.type === 'setAcl') return false;
    try {
      await this.#zk.multi(batch.flatMap(operationsOf));
      return true;
    } catch (error) {
      if (isFailure(error, 'connectionLoss')) this.#shrinkBatches();
      else if (!isConflict(error)) throw error;
      return false;
    }
  }

  /** The requests of a session are carried out in order, so all are sent at once. */
  async #writeSingly(batch: readonly WriteStep[]): Promise<void> {
    let remaining = batch;
    for (let attempt = 1; remaining.length > 0; attempt++) {
      const results = await Promise.allSettled(remaining.map((step) => this.#writeStep(step)));
      const errors: unknown[] = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
      if (errors.length < remaining.length) attempt = 0;
      const fatal = errors.find((error) => attempt === ATTEMPTS || !isFailure(error, 'connectionLoss'));
      if (fatal !== undefined) throw fatal as Error;
      remaining = remaining.filter((_, index) => results[index]?.status === 'rejected');
    }
  }

  async #writeStep(step: WriteStep): Promise<void> {
    try {
      await send(this.#zk, step);
    } catch (error) {
      // The plan could not check this parent, which is outside of the chroot.
      if (step.type === 'create' && step.path === '/' && isFailure(error, 'noNode')) {
        throw new ZooKeeperError('noNode', '/', `the parent of the chroot ${this.#zk.chroot} is missing`);
      }
      // An ACL that was set before the connection broke may forbid to set it again.
      if (!isConflict(error) && !(step.type === 'setAcl' && isFailure(error, 'noAuth'))) throw error;
      if (await this.#isWritten(step, error)) return;
      if (!isConflict(error)) throw error;
      this.#conflicts.add(step.path);
    }
  }

  /** Whether the znode already is what the step makes it, by a request whose answer was lost or by a second run. */
  async #isWritten(step: WriteStep, error: unknown): Promise<boolean> {
    if (step.type === 'raiseCounter') return true;
    if (step.type === 'delete') return isFailure(error, 'noNode');
    const expected = 'acl' in step ? { acl: step.acl, children: [] } : undefined;
    const znode = await readLiveZnode(this.#zk, step.path, false, expected);
    if (znode === undefined || znode.isHidden) return znode !== undefined;
    if (step.type === 'setAcl') return isSameAcl(znode.acl, step.acl);
    if (!isSameData(znode.data, step.data)) return false;
    // The server replaces an entry of the scheme auth, which is the last one, by the logins of the client.
    const acl = step.type === 'create' ? step.acl.filter(({ scheme }) => scheme !== 'auth') : [];
    return isSameAcl(znode.acl.slice(0, acl.length), acl);
  }

  async #completeCounters(batch: readonly WriteStep[]): Promise<void> {
    const raises = batch.filter((step) => step.type === 'raiseCounter');
    const shortfalls = await Promise.all(raises.map((step) => this.#shortfall(step)));
    for (const [index, step] of raises.entries()) {
      let [remaining, attempt] = [shortfalls[index] ?? 0, 0];
      for (; remaining > 0; remaining = await this.#shortfall(step)) {
        this.#options.signal.throwIfAborted();
        this.#options.onProgress(this.#done, { path: step.path, remaining });
        const length = Math.min(remaining, Math.ceil(this.#batchBytes / stepBytes(step)));
        try {
          await this.#zk.multi(Array.from({ length }, () => operationsOf(step)).flat());
          attempt = 0;
        } catch (error) {
          const isTransient = isFailure(error, 'connectionLoss') || isFailure(error, 'noNode');
          if (!isTransient || ++attempt === ATTEMPTS) throw error;
          this.#shrinkBatches();
        }
      }
    }
  }

  async #shortfall({ path, counter }: Extract<WriteStep, { type: 'raiseCounter' }>): Promise<number> {
    const stat = await repeatRead(() => this.#zk.exists(path));
    return stat === undefined || stat.ephemeralOwner !== 0n ? 0 : counter - counterOf(stat);
  }

  /** A server with a lower `jute.maxbuffer` closes the connection without an answer. */
  #shrinkBatches(): void {
    this.#batchBytes = Math.max(BATCH_BYTES_MIN, this.#batchBytes / 4);
  }
}

/** Whether the steps add znodes or bytes in sum. */
function grows(steps: readonly WriteStep[]): boolean {
  let [znodes, bytes] = [0, 0];
  for (const step of steps) {
    const added = step.type === 'create' ? 1 : step.type === 'delete' ? -1 : 0;
    znodes += added;
    bytes += added * step.path.length + ('data' in step ? (step.data?.length ?? 0) : 0);
    if (step.type === 'setData' || step.type === 'delete') bytes -= step.seen?.dataLength ?? 0;
  }
  return znodes > 0 || bytes > 0;
}

/** The index after the last step that goes into one request. A `multi` cannot set ACLs, so those steps have batches of their own. */
function batchEnd(steps: readonly WriteStep[], start: number, bytesMax: number, stepsMax = BATCH_STEPS): number {
  let [end, bytes] = [start, 0];
  for (const step of steps.slice(start, start + stepsMax)) {
    bytes += stepBytes(step);
    if (end > start && (bytes > bytesMax || (step.type === 'setAcl') !== (steps[start]?.type === 'setAcl'))) break;
    end++;
  }
  const isInseparable = (index: number): boolean => awaitsChild(steps, index) || isReplacement(steps, index);
  for (let cut = end; cut > start; cut--) if (!isInseparable(cut)) return cut;
  while (isInseparable(end)) end++;
  return end;
}

/** Whether a cut before this step would leave a container or TTL znode without its first child. The leader could then delete it. */
function awaitsChild(steps: readonly WriteStep[], index: number): boolean {
  const next = steps[index];
  const created = steps[steps[index - 1]?.type === 'raiseCounter' ? index - 2 : index - 1];
  if (next === undefined || created?.type !== 'create' || created.lifetime.mode === 'persistent') return false;
  return created.path === (next.type === 'raiseCounter' ? next.path : parentOf(next.path));
}

/** Whether this step creates the znode that the step before deletes. A second `undo --until` would take its absence for a later deletion. */
function isReplacement(steps: readonly WriteStep[], index: number): boolean {
  const previous = steps[index - 1];
  return previous?.type === 'delete' && previous.path === steps[index]?.path;
}

function operationsOf(step: WriteStep): TransactionOperation[] {
  const { path } = step;
  switch (step.type) {
    case 'create':
      return [{ type: 'create', path, data: step.data, options: { acl: step.acl, ...step.lifetime } }];
    case 'setData':
      return [{ type: 'set', path, data: step.data, version: step.seen?.version ?? 0 }];
    case 'delete':
      return [{ type: 'delete', path, version: step.seen?.version ?? -1 }];
    case 'raiseCounter': {
      const marker = childPath(path, sequenceMarker(step.counter));
      return [
        { type: 'create', path: marker },
        { type: 'delete', path: marker },
      ];
    }
    case 'setAcl':
      return [];
  }
}

/** Data is sent without a `multi`, whose headers would not fit beside the largest data that the server accepts. */
function send(zk: ZooKeeper, step: WriteStep): Promise<unknown> {
  if (step.type === 'setAcl') return zk.setAcl(step.path, step.acl, step.seen?.aversion ?? 0);
  if (step.type === 'setData') return zk.set(step.path, step.data, step.seen?.version ?? 0);
  if (step.type === 'create') return zk.create(step.path, step.data, { acl: step.acl, ...step.lifetime });
  return zk.multi(operationsOf(step));
}

function isConflict(error: unknown): boolean {
  return error instanceof ZooKeeperError && CONFLICTS.has(error.failure);
}
