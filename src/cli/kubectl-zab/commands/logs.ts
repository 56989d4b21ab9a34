import { invalidArgument } from '../../command-line/arguments.ts';
import { parsePoint } from '../../command-line/points.ts';
import { setTimeout as delay } from 'node:timers/promises';
import { formatError } from '../../command-line/format-error.ts';
import { printUnchanged } from '../../command-line/output.ts';
import { SERVER_CONTAINER } from '../../../operator/resources/names.ts';
import { listPods, nameOf, rejected, type Target } from '../clusters.ts';
import type { OutputFormat } from '../format.ts';
import type { Kubectl } from '../kubectl.ts';
import { compareTimes, formatLogLine, parseLogLine, type LogLine } from '../log-lines.ts';
import { POLL_INTERVAL_MS } from '../wait.ts';

/** The options of `kubectl zab logs`. */
export interface LogOptions {
  readonly follow?: boolean;
  readonly previous?: boolean;
  readonly since?: string;
  readonly tail?: number;
  readonly output: OutputFormat;
}

/** Lines of each member, unless `--tail` or `--since` is given. */
export const DEFAULT_TAIL = 100;

/** `kubectl zab logs`. Existing lines are sorted by time; with `follow`, new ones are printed as they arrive. */
export async function logs(target: Target, options: LogOptions): Promise<void> {
  const { kubectl, cluster } = target;
  const { follow = false, previous = false, since, tail = since === undefined ? DEFAULT_TAIL : -1, output } = options;
  const flags = [`--tail=${tail}`, `--previous=${previous}`, ...(since === undefined ? [] : [sinceFlag(since)])];
  const startedAt = new Date().toISOString();
  const members = (await listPods(target)).map(nameOf);
  const histories = await Promise.all(
    members.map((member) => Array.fromAsync(readLog(kubectl, member, flags)).catch(warn)),
  );
  if (histories.every((history) => history === undefined)) {
    throw rejected(`no log of ${nameOf(cluster)} can be read; kubectl zab status shows whether its members run`);
  }
  const merged = histories.flatMap((history) => history ?? []).toSorted((a, b) => compareTimes(a.time, b.time));
  await printUnchanged(merged.map((line) => formatLogLine(line, output)).join(''));
  if (!follow) return;
  await Promise.all(
    members.map(async (member, index) => {
      for await (const line of followLog(kubectl, member, histories[index]?.at(-1)?.time ?? startedAt)) {
        await printUnchanged(formatLogLine(line, output));
      }
    }),
  );
}

/** The lines after a time, without end. `kubectl logs --follow` ends with its container, so it is started again. */
async function* followLog(kubectl: Kubectl, member: string, after: string): AsyncGenerator<LogLine> {
  let last = after;
  let hasWarned = false;
  for (;;) {
    const since = last;
    try {
      for await (const line of readLog(kubectl, member, ['--follow', `--since-time=${since}`])) {
        // Kubernetes rounds --since-time down to a second.
        if (compareTimes(line.time, since) <= 0) continue;
        last = line.time;
        hasWarned = false;
        yield line;
      }
    } catch (error) {
      if (!hasWarned) warn(error);
      hasWarned = true;
    }
    await delay(POLL_INTERVAL_MS);
  }
}

async function* readLog(kubectl: Kubectl, member: string, flags: readonly string[]): AsyncGenerator<LogLine> {
  for await (const text of kubectl.lines([
    'logs',
    member,
    `--container=${SERVER_CONTAINER}`,
    '--timestamps',
    ...flags,
  ])) {
    const line = parseLogLine(member, text);
    if (line !== undefined) yield line;
  }
}

function warn(error: unknown): undefined {
  process.stderr.write(`${formatError(error)}\n`);
}

function sinceFlag(since: string): string {
  if (/^([\d.]+(h|[mnuµ]?s|m))+$|^0$/.test(since)) return `--since=${since}`;
  const point = parsePoint(since);
  if (point.type === 'time') return `--since-time=${new Date(point.timeMs).toISOString()}`;
  throw invalidArgument(`--since '${since}' names no time; write for example 10m or 2026-03-01T14:02:00Z`);
}
