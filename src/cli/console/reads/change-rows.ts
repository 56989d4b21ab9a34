import { counterOf, formatZxid } from '../../../common/zxid.ts';
import { parentOf } from '../../../state/replay/tree.ts';
import type { Change } from '../api.ts';

/** A session that pauses for longer between two deletes begins a new run. */
export const RUN_PAUSE_MS_MAX = 10_000;
/** From this many writes of one znode, or creates below one parent, they are one row. */
const BUSY_CHANGES_MIN = 5;
/** Bounds the memory of the console. */
const ROWS_MAX = 1000;

export type ChangeLine = Omit<Change, 'previous' | 'series'>;

interface Numbered {
  /** Its place in the history. The changes of a multi have the same zxid. */
  readonly number: number;
  readonly line: ChangeLine;
}

interface Row {
  first: Numbered;
  last: Numbered;
  count: number;
  root: string;
  includesRoot: boolean;
  hasManySessions: boolean;
}

interface Run {
  lastMs: number;
  /** By the parent below which the session has deleted. */
  readonly rows: Map<string, Row>;
}

/** Turns a history into the rows that a person wants to see: one for each thing that has happened. */
export class ChangeRows {
  count = 0;
  readonly #rows = new Set<Row>();
  readonly #runs = new Map<string, Run>();
  /** The rows of each znode or parent that may become busy. */
  readonly #similar = new Map<string, Row[]>();
  readonly #shownPath: string;
  readonly #folds: boolean;
  #trimAtSize = 2 * ROWS_MAX;
  #newestDropped: Numbered | undefined;

  /** @param shownPath The writes of this znode stay apart, because the viewer has asked for them. */
  constructor(shownPath: string, folds: boolean) {
    this.#shownPath = shownPath;
    this.#folds = folds;
  }

  /** Oldest first. */
  add(line: ChangeLine): void {
    const change = { number: this.count++, line };
    const row = { first: change, last: change, count: 1, root: line.path, includesRoot: true, hasManySessions: false };
    this.#rows.add(row);
    if (this.#folds && line.type === 'delete') this.#addToRun(row);
    else if (this.#folds && line.path !== this.#shownPath) this.#addToSimilar(row);
    if (this.#rows.size > this.#trimAtSize) this.#trim(Date.parse(line.time));
  }

  /** Newest first. */
  finish(): { readonly rows: Change[]; readonly olderUntil: string | undefined } {
    this.#trim(Infinity);
    return { rows: this.#newestFirst().map(changeOf), olderUntil: this.#newestDropped?.line.zxid };
  }

  /** Children go before their parent, in any order of the walk. So a delete takes over the row of those below it. */
  #addToRun(row: Row): void {
    const { session, cause, path, time } = row.last.line;
    const [key, timeMs] = [`${session} ${cause}`, Date.parse(time)];
    let run = this.#runs.get(key);
    if (run === undefined || !isOpen(run, timeMs)) this.#runs.set(key, (run = { lastMs: timeMs, rows: new Map() }));
    run.lastMs = timeMs;
    const [below, siblings] = [run.rows.get(path), run.rows.get(parentOf(path))];
    if (below !== undefined) this.#merge(row, below);
    if (siblings !== undefined)
      this.#merge(Object.assign(row, { root: parentOf(path), includesRoot: false }), siblings);
    run.rows.delete(path);
    run.rows.set(parentOf(path), row);
  }

  #addToSimilar(row: Row): void {
    const { type, path } = row.last.line;
    const root = type === 'create' ? parentOf(path) : path;
    const earlier = this.#similar.get(`${type} ${root}`) ?? [];
    const isBusy = earlier.reduce((count, each) => count + each.count, 1) >= BUSY_CHANGES_MIN;
    if (isBusy) Object.assign(row, { root, includesRoot: root === path });
    for (const each of isBusy ? earlier : []) this.#merge(row, each);
    this.#similar.set(`${type} ${root}`, isBusy ? [row] : [...earlier, row]);
  }

  #merge(row: Row, earlier: Row): void {
    row.count += earlier.count;
    row.hasManySessions ||= earlier.hasManySessions || earlier.last.line.session !== row.last.line.session;
    if (earlier.first.number < row.first.number) row.first = earlier.first;
    this.#rows.delete(earlier);
  }

  /** Drops the oldest rows, but none of a run that can continue: an undo of that run would miss znodes. */
  #trim(nowMs: number): void {
    for (const [key, run] of this.#runs) if (!isOpen(run, nowMs)) this.#runs.delete(key);
    const open = new Set(this.#runs.values().flatMap(({ rows }) => rows.values()));
    const closed = this.#newestFirst().filter((row) => !open.has(row));
    for (const row of closed.slice(ROWS_MAX)) {
      this.#rows.delete(row);
      if (row.last.number > (this.#newestDropped?.number ?? -1)) this.#newestDropped = row.last;
    }
    for (const [key, rows] of this.#similar) if (rows.some((row) => !this.#rows.has(row))) this.#similar.delete(key);
    this.#trimAtSize = 2 * Math.max(ROWS_MAX, this.#rows.size);
  }

  #newestFirst(): Row[] {
    return [...this.#rows].sort((a, b) => b.last.number - a.last.number);
  }
}

function isOpen({ lastMs }: Run, nowMs: number): boolean {
  return nowMs - lastMs <= RUN_PAUSE_MS_MAX;
}

function changeOf({ first: { line: first }, last, ...series }: Row): Change {
  const zxid = Number(first.zxid);
  // The zxid before the first one of an epoch is unknown.
  const previous = counterOf(zxid) > 1 ? formatZxid(zxid - 1) : new Date(Date.parse(first.time) - 1).toISOString();
  return { ...last.line, previous, series: series.count > 1 ? { ...series, firstTime: first.time } : undefined };
}
