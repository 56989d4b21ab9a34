import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { join as shellJoin } from 'shlex';
import { counterOf, formatZxid } from '../../../common/zxid.ts';
import { fixedPoint } from '../../command-line/points.ts';
import { WARNING_PREFIX } from '../../command-line/output.ts';
import type { JsonLines, TransitionFields, ValueFields } from '../../command-line/znode-json.ts';
import type { Change, ChangeList, Child, Diff, Difference, PastValue, PastZnode } from '../api.ts';
import type { Deployment, LookBack } from '../deployment.ts';
import { Refusal } from '../failures.ts';
import { describeAcl } from './znodes.ts';

const ROWS_MAX = 200;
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

/** The past, from the look-back commands of `zabctl`. Each replays a tree in its own process, so only one runs at a time. */
export class History {
  readonly #deployment: Deployment;
  #running: Promise<unknown> = Promise.resolve();

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  async znode(query: PastQuery): Promise<PastZnode> {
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

  async changes(query: PastQuery): Promise<ChangeList> {
    const options = ['--recursive', ...pointOption('since', query.at), ...pointOption('until', query.until)];
    const changes: Change[] = [];
    let total = 0;
    const notes = await this.#run('history', options, query, (line) => {
      const change = withShortValues(line);
      const zxid = Number(change.zxid);
      changes.unshift({ ...change, previous: counterOf(zxid) > 1 ? formatZxid(zxid - 1) : undefined });
      if (++total > ROWS_MAX) changes.pop();
      return true;
    });
    return { changes, total, notes };
  }

  async diff(query: PastQuery): Promise<Diff> {
    const { at = 'latest', source, path } = query;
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
    const undo = [...this.#deployment.undoCommand(source), path, ...pointOption('to', at), ...until, ...overwrite];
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

function pointOption(name: string, point: string | undefined): string[] {
  return point === undefined ? [] : [`--${name}=${fixedPoint(point)}`];
}

function withShortValues<T extends TransitionFields>(line: T) {
  const { before, after, ...rest } = line;
  return { ...rest, before: before && shortValue(before), after: after && shortValue(after) };
}

function shortValue({ data = null, dataBase64, acl }: ValueFields): PastValue {
  const whole = dataBase64 ?? data;
  const part = whole?.slice(0, VALUE_LENGTH_MAX);
  const content = dataBase64 === undefined ? { data: part ?? null } : { dataBase64: part ?? '' };
  return { ...content, acl: describeAcl(acl), isCut: part?.length !== whole?.length };
}
