import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { join as shellJoin } from 'shlex';
import { formatTarget, type Target } from '../../../history/timeline/target.ts';
import { fixedPoint, parsePoint } from '../../command-line/points.ts';
import { WARNING_PREFIX } from '../../command-line/output.ts';
import { describeSmallChange } from '../../command-line/small-change.ts';
import type { JsonLines, TransitionFields, ValueFields } from '../../command-line/znode-json.ts';
import type { Change, ChangeList, Child, Diff, Difference, Installation, PastValue, PastZnode } from '../api.ts';
import type { Deployment, LookBack } from '../deployment.ts';
import { Refusal } from '../failures.ts';
import { ChangeRows, RUN_PAUSE_MS_MAX } from './change-rows.ts';
import { includesText, pageAt } from './paging.ts';
import { describeAcl } from './znodes.ts';

const ROWS_MAX = 200;
const CHANGES_PER_PAGE = 50;
/** An error of zabctl begins with its code. */
const UNAVAILABLE_CODE = 'ZK_TARGET_UNAVAILABLE';
/** Of each value in a list. A multiple of four, so that Base64 stays valid. */
const VALUE_LENGTH_MAX = 16 * 1024;

export interface PastQuery {
  readonly source: string;
  readonly path: string;
  /** As the user wrote them. */
  readonly at: string | undefined;
  readonly until: string | undefined;
  /** Aborted when the viewer leaves. */
  readonly signal: AbortSignal;
}

interface ChangeQuery extends PastQuery {
  /** A part of a user, an address or a session. */
  readonly user: string | undefined;
  readonly operation: string | undefined;
  /** No series becomes one row. */
  readonly showsEach: boolean;
}

interface Listed extends Pick<ChangeList, 'matches' | 'olderUntil' | 'notes'> {
  readonly rows: readonly Change[];
}

/** The past, from the look-back commands of `zabctl`. Each replays a tree in its own process, so only one runs at a time. */
export class History {
  readonly #deployment: Deployment;
  #running: Promise<unknown> = Promise.resolve();
  #listed: (Listed & { readonly key: string }) | undefined;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  /** A preset can reach beyond the source. The result then is the state at the nearest end, with a note. */
  async znode(query: PastQuery): Promise<PastZnode> {
    try {
      return { ...(await this.#znodeAt(query)), notes: [] };
    } catch (error) {
      const timeMs = timeOf(parsePoint(query.at ?? 'latest'));
      if (timeMs === undefined || !isUnavailable(error)) throw error;
      const ranges = await this.#rangesOf(query);
      const [first, last] = [ranges[0], ranges.at(-1)];
      // A data directory does not know the time of its oldest snapshot.
      const isBefore = timeMs < Date.parse(first?.fromTime ?? first?.toTime ?? '');
      if (!isBefore && !(timeMs > Date.parse(last?.toTime ?? ''))) throw error;
      const znode = await this.#znodeAt({ ...query, at: isBefore ? first?.fromZxid : 'latest' });
      return {
        ...znode,
        notes: [isBefore ? oldestStateNote(first) : 'This source ends before that time, so this is its newest state.'],
      };
    }
  }

  /** The ranges are those of the source with transactions. */
  async #rangesOf({ source }: PastQuery): Promise<Installation['ranges']> {
    const { sources, ranges } = await this.#deployment.describe();
    return sources.some(({ id, hasTransactions }) => id === source && hasTransactions) ? ranges : [];
  }

  async #znodeAt(query: PastQuery): Promise<Omit<PastZnode, 'notes'>> {
    const at = pointOption('at', query.at ?? 'latest');
    const lines: JsonLines['get'][] = [];
    await this.#run('get', at, query, (line) => lines.push(line) > 0);
    const [znode] = lines;
    if (znode === undefined) throw new Refusal('zabctl get printed nothing; check that its version is this one.');
    const children: Child[] = [];
    if (znode.stat.numChildren === 0) return { ...znode, children };
    await this.#run('tree', [...at, '--depth=1'], query, (line) => {
      // Only a running ensemble can deny a znode, or lose one during the walk.
      if ('error' in line) return true;
      const { path, dataLength, numChildren, ephemeralOwner } = line;
      if (path !== query.path) children.push({ path, dataLength, numChildren, isEphemeral: ephemeralOwner !== '0x0' });
      return children.length < ROWS_MAX;
    });
    return { ...znode, children };
  }

  /** The first page is always read again. Later ones are of the same list, so that no row moves between them. */
  async changes(query: ChangeQuery, offset: number): Promise<ChangeList> {
    const key = JSON.stringify({ ...query, signal: undefined });
    const list = offset > 0 && this.#listed?.key === key ? this.#listed : { key, ...(await this.#listChanges(query)) };
    this.#listed = list;
    const [changes, page] = pageAt(list.rows, offset, CHANGES_PER_PAGE);
    return { ...page, changes, matches: list.matches, olderUntil: list.olderUntil, notes: list.notes };
  }

  async #listChanges(query: ChangeQuery): Promise<Listed> {
    const [since, until] = [query.at, query.until].map((text) => (text === undefined ? undefined : parsePoint(text)));
    const [sinceMs = -Infinity, untilMs = Infinity] = [timeOf(since), timeOf(until)];
    if (sinceMs > untilMs) throw new Refusal('Since is later than Until. Exchange them.');
    const { ranges } = await this.#deployment.describe();
    const [beginMs, endMs] = [Date.parse(ranges[0]?.fromTime ?? ''), Date.parse(ranges.at(-1)?.toTime ?? '')];
    const list = async (from: Target | undefined, to: Target | undefined): Promise<Listed> => {
      const folded = new ChangeRows(query.path, !query.showsEach);
      const options = [from && `--since=${formatTarget(from)}`, to && `--until=${formatTarget(to)}`, '--recursive'];
      const notes = await this.#run(
        'history',
        options.filter((each) => each !== undefined),
        query,
        (line) => {
          const timeMs = Date.parse(line.time);
          if (timeMs > sinceMs && timeMs <= untilMs && isWanted(line, query)) folded.add(withShortValues(line));
          return true;
        },
      );
      const { rows, olderUntil } = folded.finish();
      if (sinceMs < beginMs && timeOf(since) !== undefined)
        notes.push(`This source knows nothing before ${ranges[0]?.fromTime}.`);
      if (rows.some((row) => mayBeCut(row, sinceMs))) {
        notes.push('A run of deletes may have begun before this period. Choose an earlier start before you undo it.');
      }
      return { rows, olderUntil, notes, matches: folded.count };
    };
    // A period of a preset or a graph can reach beyond the source, where zabctl finds no point. The times are checked above instead.
    const last: Target = { type: 'zxid', zxid: Number(ranges.at(-1)?.toZxid) };
    const from = sinceMs < beginMs && timeOf(since) !== undefined ? undefined : sinceMs > endMs ? last : since;
    return await list(from, untilMs > endMs && timeOf(until) !== undefined ? undefined : until).catch(
      (error: unknown) => {
        const [fromZxid, toZxid] = [since, until].map((point) => (timeOf(point) === undefined ? point : undefined));
        const hasTime = fromZxid !== since || toZxid !== until;
        if (!hasTime || !isUnavailable(error)) throw error;
        return list(fromZxid, toZxid);
      },
    );
  }

  async diff(query: PastQuery): Promise<Diff> {
    const { source, path } = query;
    // `zabctl diff` would move the start too, but the undo command needs a point that exists.
    const [first] = await this.#rangesOf(query);
    const isBefore = (timeOf(parsePoint(query.at ?? 'latest')) ?? Infinity) < Date.parse(first?.fromTime ?? '');
    const at = (isBefore ? first?.fromZxid : query.at) ?? 'latest';
    const until = pointOption('until', query.until);
    const differences: Difference[] = [];
    const notes = await this.#run(
      'diff',
      [...pointOption('since', at), ...until],
      query,
      (line) => differences.push(withShortValues(line)) <= ROWS_MAX,
    );
    // `undo` only adds by default. It shows its plan and asks before it writes.
    const overwrite = until.length === 0 && differences.some(({ type }) => type === 'changed') ? ['--overwrite'] : [];
    // Without it, the undo of a create would do nothing.
    const prune = until.length > 0 && differences.every(({ type }) => type === 'created') ? ['--prune'] : [];
    const undo = [
      ...this.#deployment.undoCommand(source),
      path,
      ...pointOption('to', at),
      ...until,
      ...overwrite,
      ...prune,
    ];
    if (isBefore) notes.push(oldestStateNote(first));
    const hasMore = differences.length > ROWS_MAX;
    return { differences: differences.slice(0, ROWS_MAX), hasMore, undoCommand: shellJoin(undo), notes };
  }

  /**
   * @param take Gets each line of JSON, and returns whether it wants more.
   * @returns The warnings of the command.
   */
  #run<Command extends LookBack['command']>(
    command: Command,
    options: string[],
    query: PastQuery,
    take: (line: JsonLines[Command]) => boolean,
  ): Promise<string[]> {
    const { source, path, signal } = query;
    const isLive = command === 'diff' && query.until === undefined;
    const result = this.#running.then(async () => {
      const { sources } = await this.#deployment.describe();
      if (!sources.some(({ id }) => id === source)) throw new Refusal(`There is no source of history ${source}.`);
      const call = { source, command, path, isLive, options: [...options, '--output=json'] };
      const { argv, env } = await this.#deployment.lookBack(call);
      signal.throwIfAborted();
      return await readLines(argv, env, signal, (line) => take(line as JsonLines[Command]));
    });
    this.#running = result.catch(() => undefined);
    return result;
  }
}

async function readLines(
  [program = '', ...args]: readonly string[],
  env: NodeJS.ProcessEnv | undefined,
  signal: AbortSignal,
  take: (line: unknown) => boolean,
): Promise<string[]> {
  const child = spawn(program, args, { env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] });
  const stop = (): void => void child.kill();
  signal.addEventListener('abort', stop);
  process.once('exit', stop);
  const ended = Promise.all([once(child, 'close'), text(child.stderr)]);
  ended.catch(() => undefined);
  try {
    let hasEnough = false;
    for await (const line of createInterface({ input: child.stdout })) {
      hasEnough = !take(JSON.parse(line));
      if (hasEnough) break;
    }
    if (hasEnough) stop();
    child.stdout.destroy();
    const [[exitCode], stderr] = await ended;
    // `kubectl exec` adds a line of its own after the error of zabctl.
    const lines = stderr.split('\n').filter((line) => line !== '' && !line.startsWith('command terminated'));
    if (exitCode === 0 || hasEnough) return lines.filter((line) => line.startsWith(WARNING_PREFIX));
    throw new Refusal(lines.at(-1) ?? `${program} has ended without a message.`);
  } finally {
    stop();
    process.off('exit', stop);
  }
}

function isUnavailable(error: unknown): boolean {
  return error instanceof Refusal && error.message.startsWith(UNAVAILABLE_CODE);
}

function oldestStateNote(first: Installation['ranges'][number] | undefined): string {
  return `This source begins after that time, so its oldest state is used, that of ${first?.fromTime ?? first?.fromZxid}.`;
}

function timeOf(point: Target | undefined): number | undefined {
  return point?.type === 'time' ? point.timeMs : undefined;
}

function isWanted(
  { type, users, address, session }: JsonLines['history'],
  { user = '', operation = type }: ChangeQuery,
): boolean {
  return (
    type === operation && includesText([users?.join(' ') || (users ? 'anonymous' : ''), address ?? '', session], user)
  );
}

function mayBeCut({ type, cause, time, series }: Change, sinceMs: number): boolean {
  return type === 'delete' && cause === undefined && Date.parse(series?.firstTime ?? time) - sinceMs < RUN_PAUSE_MS_MAX;
}

function pointOption(name: string, point: string | undefined): string[] {
  return point === undefined ? [] : [`--${name}=${fixedPoint(point)}`];
}

function withShortValues<T extends TransitionFields>(line: T) {
  const { before, after, ...rest } = line;
  const [older, newer] = [before?.data, after?.data];
  const summary =
    typeof older === 'string' && typeof newer === 'string' ? describeSmallChange(older, newer) : undefined;
  return { ...rest, summary, before: before && shortValue(before), after: after && shortValue(after) };
}

function shortValue({ data = null, dataBase64, acl }: ValueFields): PastValue {
  const whole = dataBase64 ?? data;
  const part = whole?.slice(0, VALUE_LENGTH_MAX);
  const content = dataBase64 === undefined ? { data: part ?? null } : { dataBase64: part ?? '' };
  return { ...content, acl: describeAcl(acl), isCut: part?.length !== whole?.length };
}
