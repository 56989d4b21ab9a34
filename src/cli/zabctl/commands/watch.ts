import { posix } from 'node:path';
import { isFailure } from '../../../client/errors.ts';
import type { Watcher } from '../../../client/watches.ts';
import type { Stat, ZooKeeper } from '../../../client/zookeeper.ts';

interface Znode {
  readonly stat: Stat;
  readonly data: Uint8Array | null;
  readonly children: ReadonlySet<string>;
}

/**
 * A line for the state of a znode, then one for each change, until `signal` is aborted. It compares states instead of printing events,
 * because events have no data and are not repeated for the time without a connection.
 */
export async function* watchZnode(zk: ZooKeeper, path: string, signal: AbortSignal): AsyncGenerator<string> {
  let change = Promise.withResolvers<void>();
  // One function for all reads, so that the client keeps each watch once.
  const wake = (): void => change.resolve();
  signal.addEventListener('abort', wake, { once: true });
  let known = await readZnode(zk, path, wake);
  yield withTime(known === undefined ? `missing ${path}` : `exists ${describe(path, known)}`);
  for (;;) {
    await change.promise;
    if (signal.aborted) return;
    change = Promise.withResolvers();
    const current = await readZnode(zk, path, wake);
    yield* differences(path, known, current).map(withTime);
    known = current;
  }
}

async function readZnode(zk: ZooKeeper, path: string, watcher: Watcher): Promise<Znode | undefined> {
  for (;;) {
    try {
      if ((await zk.exists(path, watcher)) === undefined) return undefined;
      const [{ data, stat }, { children }] = await Promise.all([zk.get(path), zk.children(path, watcher)]);
      return { data, stat, children: new Set(children.toSorted()) };
    } catch (error) {
      if (!isFailure(error, 'noNode') && !isFailure(error, 'connectionLoss')) throw error;
    }
  }
}

function* differences(path: string, before: Znode | undefined, after: Znode | undefined): Generator<string> {
  const isSame = before?.stat.czxid === after?.stat.czxid;
  const onlyIn = (one: Znode | undefined, other: Znode | undefined): string[] =>
    [...(one?.children ?? [])].filter((name) => !isSame || other?.children.has(name) !== true);
  for (const name of onlyIn(before, after)) yield `deleted ${posix.join(path, name)}`;
  if (before !== undefined && !isSame) yield `deleted ${path}`;
  if (after !== undefined && after.stat.mzxid !== before?.stat.mzxid) {
    yield `${isSame ? 'changed' : 'created'} ${describe(path, after)}`;
  }
  for (const name of onlyIn(after, before)) yield `created ${posix.join(path, name)}`;
}

/** The data is quoted, so that it stays on one line. */
function describe(path: string, { stat, data }: Znode): string {
  return `${path} version=${stat.version} data=${JSON.stringify(Buffer.from(data ?? []).toString())}`;
}

function withTime(line: string): string {
  return `${new Date().toISOString()} ${line}`;
}
