import { setTimeout as delay } from 'node:timers/promises';
import { isFailure } from '../../../client/errors.ts';
import { SUBTREE_PAGE, type EventLoopTimes, type SubtreeEntry } from '../../../common/admin-api.ts';
import { childPath } from '../../../state/replay/tree.ts';
import type { MemberView, ScanProgress } from '../api.ts';
import { isOutage, Outage, reasonOf } from '../failures.ts';
import { isServing, type Ensemble } from './ensemble.ts';
import type { Member } from './member.ts';
import { TreeIndex } from './tree-index.ts';
import { REST_MS_MAX, WalkPace } from './walk-pace.ts';
import { readEntries } from './znodes.ts';

/** Bounds the memory of the console. */
const ZNODES_MAX = 5_000_000;
/** Without the admin port, each znode is a request, and all names of a parent are one reply. */
const CLIENT_ZNODES_MAX = 200_000;
const CLIENT_BATCH = 100;
/** The walk pauses if no viewer has asked for this long. */
const IDLE_MS = 10_000;
/** A finished walk is repeated on demand after ten times its duration, or this. */
const KEEP_MS_MIN = 5000;

/** A walk is outdated when the member's count or size of znodes has changed by this share. */
const OUTDATED_SHARE = 0.1;

type TreeSize = Pick<MemberView, 'znodes' | 'data'>;

/** One walk of the tree. It is not a snapshot: znodes change while it runs. */
class Walk {
  readonly index = new TreeIndex();
  readonly startedAtMs = Date.now();
  endedAtMs: number | undefined;
  askedAtMs = Date.now();
  readonly #sizeAtStart: TreeSize;
  readonly #ensemble: Ensemble;
  /** Kept until an outage: choosing one asks all members for their status. */
  #reader: Member | undefined;
  readonly #pace = new WalkPace();
  #waitReason: string | undefined;
  #omission: string | undefined;

  constructor(ensemble: Ensemble, size: TreeSize) {
    this.#ensemble = ensemble;
    this.#sizeAtStart = size;
  }

  isOutdated({ znodes, data }: TreeSize): boolean {
    return differs(this.#sizeAtStart.znodes, znodes) || differs(this.#sizeAtStart.data?.bytes, data?.bytes);
  }

  progress(now: TreeSize): Omit<ScanProgress, 'newerZnodes'> {
    const result = this.#omission === undefined ? 'complete' : 'partial';
    const state = this.endedAtMs === undefined ? 'running' : this.isOutdated(now) ? 'outdated' : result;
    return {
      state,
      znodes: this.index.znodes,
      startedAtMs: this.startedAtMs,
      znodesNow: now.znodes,
      bytesNow: now.data?.bytes,
      note: this.#waitReason ?? this.#omission,
    };
  }

  async run(): Promise<void> {
    try {
      if (!(await this.#walkPages())) await this.#walkAsClient();
    } catch (error) {
      this.#omission = reasonOf(error);
    }
    this.endedAtMs = Date.now();
  }

  /** False if the member has no pages for this console. */
  async #walkPages(): Promise<boolean> {
    let after = '/';
    let stepsBack = 1;
    // The walk has gone back over these znodes, so later pages repeat them.
    const counted = new Set<string>();
    for (;;) {
      const query = { path: '/', after };
      const page = await this.#paced(
        async () => {
          const answer = await (await this.#member()).subtree(query);
          if (answer === undefined && this.index.znodes > 1) throw new Outage('the admin port does not answer');
          return answer;
        },
        (answer) => answer?.eventLoop,
      );
      if (page === undefined) return false;
      if (page.znodes === undefined) {
        // The znode was deleted meanwhile. Go back, twice as far with each attempt.
        stepsBack *= 2;
        for (after of this.index.newestPaths().take(stepsBack)) counted.add(after);
        continue;
      }
      this.index.add(page.znodes.filter(([path]) => !counted.has(path)));
      if (page.znodes.some(([path, , children]) => children > 0 && path.length >= SUBTREE_PAGE.descendLengthMax))
        this.#omission = 'The walk omits the znodes below very long paths.';
      const paths = page.znodes.map(([path]) => path);
      // A request for an empty page could follow a busy lock at the end of the tree forever.
      if (paths.length < SUBTREE_PAGE.znodesMax && paths.join('').length < SUBTREE_PAGE.lengthMax) break;
      after = paths.at(-1) ?? after;
      stepsBack = 1;
      if (this.index.znodes < ZNODES_MAX) continue;
      this.#omission = `The walk stops after ${ZNODES_MAX.toLocaleString('en-US')} znodes.`;
      break;
    }
    return true;
  }

  async #walkAsClient(): Promise<void> {
    const client = async () => await (await this.#member()).client();
    const parents: SubtreeEntry[] = [['/', 0, 0]];
    // Breadth first, so that the limit cuts off the depths and not whole applications.
    for (const [parent, , numChildren] of parents) {
      if (this.index.znodes + numChildren > CLIENT_ZNODES_MAX) {
        this.#omission = `Without an admin port, the walk reads at most ${CLIENT_ZNODES_MAX.toLocaleString('en-US')} znodes. It omits, for example, those below ${parent}.`;
        continue;
      }
      const names = await this.#paced(async () => (await (await client()).children(parent)).children).catch(
        (error: unknown) => {
          if (isFailure(error, 'noAuth')) this.#omission = `This login may not read some znodes, such as ${parent}.`;
          else if (!isFailure(error, 'noNode')) throw error;
          return [];
        },
      );
      for (let start = 0; start < names.length; start += CLIENT_BATCH) {
        const paths = names.slice(start, start + CLIENT_BATCH).map((name) => childPath(parent, name));
        const entries = await this.#paced(async () => await readEntries(await client(), paths));
        this.index.add(entries);
        parents.push(...entries.filter(([, , children]) => children > 0));
      }
    }
  }

  async #member(): Promise<Member> {
    return (this.#reader ??= (await this.#ensemble.reader()).member);
  }

  /** Sends a request when it is its turn, and repeats it through an outage. */
  async #paced<T>(request: () => Promise<T>, timesOf?: (answer: T) => EventLoopTimes | undefined): Promise<T> {
    for (;;) {
      while (Date.now() - this.askedAtMs > IDLE_MS) await delay(REST_MS_MAX, undefined, { ref: false });
      const startedMs = performance.now();
      try {
        const answer = await request();
        this.#waitReason = undefined;
        const restMs = this.#pace.restMsAfter(performance.now() - startedMs, timesOf?.(answer));
        // A small tree is read at once.
        if (this.index.znodes > 1000) await delay(restMs, undefined, { ref: false });
        return answer;
      } catch (error) {
        if (!isOutage(error)) throw error;
        this.#reader = undefined;
        this.#waitReason = `The walk waits: ${reasonOf(error)}`;
        await delay(REST_MS_MAX, undefined, { ref: false });
      }
    }
  }
}

/** Walks the tree while a viewer wants a search or sizes. All viewers share the walk. */
export class TreeScan {
  readonly #ensemble: Ensemble;
  #newest: Walk | undefined;
  #finished: Walk | undefined;

  constructor(ensemble: Ensemble) {
    this.#ensemble = ensemble;
  }

  /** The last finished walk, or what the running one has so far if that is clearly more. */
  async read(): Promise<{ readonly index: TreeIndex; readonly scan: ScanProgress }> {
    const now: TreeSize = (await this.#ensemble.statuses()).find(({ view }) => isServing(view))?.view ?? {};
    let walk = this.#newest;
    if (walk === undefined || isDue(walk, now)) {
      const started = (this.#newest = walk = new Walk(this.#ensemble, now));
      const finished = started.run().then(() => (this.#finished = started));
      await Promise.race([finished, delay(300)]);
    }
    walk.askedAtMs = Date.now();
    const last = this.#finished;
    const shown = last === undefined || walk.index.znodes > (1 + OUTDATED_SHARE) * last.index.znodes ? walk : last;
    const newerZnodes = shown === walk ? undefined : walk.index.znodes;
    return { index: shown.index, scan: { ...shown.progress(now), newerZnodes } };
  }
}

function isDue(walk: Walk, now: TreeSize): boolean {
  const { startedAtMs, endedAtMs } = walk;
  if (endedAtMs === undefined) return false;
  return walk.isOutdated(now) || Date.now() - endedAtMs > Math.max(KEEP_MS_MIN, 10 * (endedAtMs - startedAtMs));
}

function differs(before: number | undefined, now: number | undefined): boolean {
  return before !== undefined && now !== undefined && Math.abs(now - before) > OUTDATED_SHARE * before;
}
