import type { Zxid } from '../../../common/zxid.ts';
import { ttlMsOf } from '../../../state/database/tree/ephemeral-owner.ts';
import type { Database, Znode } from '../../../state/database/types.ts';
import type { ContainerSettings } from '../member-config.ts';

const MINUTE_MS = 60_000;

/** Znodes checked in one step. The limit keeps a million containers from delaying requests and heartbeats. */
export const ZNODES_PER_STEP_MAX = 2000;

/** A step ends at this length of all its paths. They can be a quarter of the memory, and a proposal has several copies. */
export const PATHS_LENGTH_PER_STEP_MAX = 1024 * 1024;

/** The defaults of ZooKeeper. */
export const DEFAULT_CONTAINER_SETTINGS: ContainerSettings = {
  checkIntervalMs: MINUTE_MS,
  deletionsPerMinuteMax: 10_000,
  neverUsedTimeoutMs: 0,
};

interface Candidate {
  readonly znode: Znode;
  readonly isContainer: boolean;
}

/**
 * Finds container znodes that have lost their last child, and TTL znodes that have expired. Runs on the leader.
 * Corresponds to ZooKeeper's ContainerManager.
 */
export class ContainerReaper {
  readonly #database: Database;
  readonly #extendedTypesEnabled: boolean;
  readonly #settings: ContainerSettings;
  #nextCheckMs: number;
  #lastProposedZxid: Zxid = 0;
  /** When the current minute began, and how many znodes are deleted in it. */
  #minuteStartMs = -Infinity;
  #deletedInMinute = 0;
  /** The znodes that an unfinished check has not reached yet. */
  #unchecked: Iterator<Candidate, undefined> | undefined;

  /**
   * @param extendedTypesEnabled If false, there are no TTL znodes, whatever the stored owner of a znode looks like.
   */
  constructor(database: Database, extendedTypesEnabled: boolean, settings: ContainerSettings, nowMs: number) {
    this.#database = database;
    this.#extendedTypesEnabled = extendedTypesEnabled;
    this.#settings = settings;
    this.#nextCheckMs = nowMs + settings.checkIntervalMs;
  }

  /** When {@link candidates} is due again. Never before the last deletions are committed, so that they cannot pile up. */
  get nextCheckMs(): number {
    return this.#database.lastZxid < this.#lastProposedZxid ? Infinity : this.#nextCheckMs;
  }

  noteProposed(zxid: Zxid): void {
    this.#lastProposedZxid = zxid;
  }

  /**
   * Begins or continues a check, and returns the paths of the znodes to delete. Paths are only built for these: there
   * can be a million containers in use.
   */
  candidates(nowMs: number, wallMs: number): string[] {
    const { checkIntervalMs, deletionsPerMinuteMax } = this.#settings;
    if (nowMs - this.#minuteStartMs >= MINUTE_MS) {
      this.#minuteStartMs = nowMs;
      this.#deletedInMinute = 0;
    }
    const paths = this.#expired(wallMs, deletionsPerMinuteMax - this.#deletedInMinute);
    this.#deletedInMinute += paths.length;
    // At the limit, more znodes may have expired. They wait for the next minute, however long the interval is.
    const isAtLimit = this.#deletedInMinute >= deletionsPerMinuteMax;
    if (isAtLimit) {
      this.#unchecked = undefined;
      this.#nextCheckMs = this.#minuteStartMs + MINUTE_MS;
    } else {
      this.#nextCheckMs = this.#unchecked === undefined ? nowMs + checkIntervalMs : nowMs;
    }
    return paths;
  }

  #expired(wallMs: number, countMax: number): string[] {
    const paths: string[] = [];
    const unchecked = (this.#unchecked ??= this.#all());
    let length = 0;
    for (let checked = 0; checked < ZNODES_PER_STEP_MAX && paths.length < countMax; checked++) {
      const { value: candidate } = unchecked.next();
      if (candidate === undefined) {
        this.#unchecked = undefined;
        break;
      }
      if (!this.#isExpired(candidate, wallMs)) continue;
      const { path } = candidate.znode;
      paths.push(path);
      if ((length += path.length) >= PATHS_LENGTH_PER_STEP_MAX) break;
    }
    return paths;
  }

  *#all(): Generator<Candidate, undefined> {
    for (const znode of this.#database.containers()) yield { znode, isContainer: true };
    if (!this.#extendedTypesEnabled) return;
    for (const znode of this.#database.ttlZnodes()) yield { znode, isContainer: false };
  }

  #isExpired({ znode, isContainer }: Candidate, wallMs: number): boolean {
    if (znode.children.size > 0) return false;
    // A container that never had a child is kept at first, because its first child may be created soon.
    if (isContainer) return znode.storedCversion > 0 || this.#isNeverUsed(znode, wallMs);
    return wallMs - znode.mtimeMs > ttlMsOf(znode.storedEphemeralOwner);
  }

  /** For a container without a child: true if it has waited too long for the first one. */
  #isNeverUsed(znode: Znode, wallMs: number): boolean {
    const { neverUsedTimeoutMs } = this.#settings;
    return neverUsedTimeoutMs > 0 && wallMs - znode.mtimeMs > neverUsedTimeoutMs;
  }
}
