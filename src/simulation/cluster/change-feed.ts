import { INITIAL_TIMELINE, type ChangeAnswer, type ChangeRequest } from '../../common/change-stream.ts';
import type { MemberStatus } from '../../server/pipeline/member-status.ts';
import { CommittedLogReader, type Reading } from '../../state/storage/committed-log.ts';
import type { ZabRole } from '../../server/zab/types.ts';
import type { Environment } from './environment.ts';
import type { SimulatedStorage } from './storage.ts';

/** A few transactions, so that most batches end before the committed zxid. */
const BATCH_BYTES = 2000;

/** Between listing the files and reading them, the member can purge, truncate or replace its log. */
const READ_DELAY_MS_MAX = 30;

export interface FeedDependencies extends Pick<Environment, 'scheduler' | 'random' | 'history'> {
  readonly storage: SimulatedStorage;
  readonly status: () => MemberStatus;
  /** Passes the input `sync` to the member. */
  readonly sync: (token: number) => void;
}

/** The command `changes` of one server process, with the steps of `src/server/net/admin/changes-command.ts`. */
export class SimulatedFeed {
  private readonly dependencies: FeedDependencies;
  private readonly readers = new WeakMap<ZabRole, CommittedLogReader>();
  private readonly syncs = new Map<number, () => void>();
  private nextToken = 1;

  constructor(dependencies: FeedDependencies) {
    this.dependencies = dependencies;
  }

  /** @param reply Gets undefined if the member does not serve. It is not called if the member loses its role during the sync. */
  answer(request: ChangeRequest, reply: (answer: ChangeAnswer | undefined) => void): void {
    const { scheduler, random, history, storage, status, sync } = this.dependencies;
    const { role } = status();
    if (role.state === 'looking' || !role.serving) return reply(undefined);
    // Virtual time instead of the server's clock, so that a checker knows what was committed by then.
    const syncedAtMs = Math.floor(scheduler.nowMs);
    if (!history.streams.committedAt.has(syncedAtMs)) {
      history.streams.committedAt.set(syncedAtMs, history.committedLog.lastZxid);
    }
    this.syncs.set(this.nextToken, () => {
      const { lastZxid: committedZxid, epoch, timeline } = status();
      const known = { timeline: timeline?.id ?? INITIAL_TIMELINE, epoch, committedZxid, syncedAtMs };
      storage.persist([], () => {
        const reader = this.readers.get(role) ?? new CommittedLogReader(BATCH_BYTES);
        this.readers.set(role, reader);
        const reading = reader.answer(request, { ...known, fileNames: storage.files.list() });
        scheduler.after(random.between(0, READ_DELAY_MS_MAX), () => {
          reply(status().role === role ? this.run(reading) : undefined);
        });
      });
    });
    sync(this.nextToken++);
  }

  handleSynced(token: number): void {
    const continuation = this.syncs.get(token);
    this.syncs.delete(token);
    // After the remaining outputs of the member's step.
    if (continuation !== undefined) this.dependencies.scheduler.after(0, continuation);
  }

  private run(reading: Reading<ChangeAnswer>): ChangeAnswer | undefined {
    const { files } = this.dependencies.storage;
    let step = reading.next();
    while (step.done !== true) {
      const { name, offset, length } = step.value;
      if (!files.exists(name)) return undefined;
      step = reading.next(files.read(name, offset, length));
    }
    return step.value;
  }
}
