import { Fifo } from '../../../common/fifo.ts';
import type { ClientOperation } from '../../../common/client-operation.ts';
import { decodeUtf8 } from '../../../common/utf8.ts';
import { int32At } from '../../../protocol/jute-reader.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import type { ClientId } from '../../pipeline/client-connection.ts';
import { readRequestType, REQUEST_HEADER_BYTES } from '../../pipeline/connections/client.ts';

/** For all clients together, so the busy ones have most of them. */
const SAMPLES_MAX = 1024;
const AGE_MAX_MS = 60_000;
const PATH_BYTES_MAX = 200;
const OPERATIONS_MAX = 5;

/** The type, the end mark and the error code before each operation of a multi. */
const MULTI_HEADER_BYTES = 9;
const LENGTH_BYTES = 4;
const SLASH = 0x2f;

const NAMES = new Map<number, string>(Object.entries(OpCode).map(([name, type]) => [type, name]));
const MULTIS: ReadonlySet<number> = new Set([OpCode.multi, OpCode.multiRead]);

/** Their bodies begin with a zxid, which could look like a path. */
const WITHOUT_PATH: ReadonlySet<number> = new Set([OpCode.setWatches, OpCode.setWatches2]);

interface RequestSample {
  readonly client: ClientId;
  readonly operation: string;
  readonly path: string | undefined;
  readonly atMs: number;
}

type Count = Pick<RequestSample, 'operation' | 'path'> & { readonly count: number };

/** The newest sampled requests of a member's clients. Times are by the monotonic clock. */
export class RequestSamples {
  readonly #samples = new Fifo<RequestSample>();

  add(client: ClientId, frame: Uint8Array, nowMs: number): void {
    const type = readRequestType(frame);
    const operation = NAMES.get(type);
    if (operation === undefined) return;
    this.#samples.push({ client, operation, path: pathOf(type, frame), atMs: nowMs });
    if (this.#samples.length > SAMPLES_MAX) this.#samples.shift();
  }

  /** The most frequent operations of each client that has samples. */
  byClient(nowMs: number): Map<ClientId, ClientOperation[]> {
    const recent = this.#samples.toArray().filter(({ atMs }) => nowMs - atMs <= AGE_MAX_MS);
    const groups = Map.groupBy(recent, ({ client }) => client);
    return new Map(groups.entries().map(([client, samples]) => [client, summarize(samples)]));
  }
}

/** Rare paths with the same parent, such as the znodes of a queue, count together as `parent/*`. */
function summarize(samples: readonly RequestSample[]): ClientOperation[] {
  const exact = countBy(
    samples.map(({ operation, path }) => ({ operation, path, count: 1 })),
    (path) => path,
  );
  const { rare = [], frequent = [] } = Object.groupBy(exact, ({ count }) =>
    count < Math.max(2, samples.length / 10) ? 'rare' : 'frequent',
  );
  return [...frequent, ...countBy(rare, parentPattern)]
    .sort((a, b) => b.count - a.count)
    .slice(0, OPERATIONS_MAX)
    .map(({ operation, path, count }) => ({ operation, path, share: Number((count / samples.length).toFixed(2)) }));
}

/** Adds up the counts of the same operation and pattern. A count that stays alone keeps its path. */
function countBy(counts: readonly Count[], patternOf: (path: string) => string): Count[] {
  const sums = new Map<string, Count>();
  for (const each of counts) {
    const path = each.path && patternOf(each.path);
    const key = `${each.operation} ${path}`;
    const sum = sums.get(key);
    sums.set(key, sum === undefined ? each : { operation: each.operation, path, count: sum.count + each.count });
  }
  return [...sums.values()];
}

function parentPattern(path: string): string {
  return `${path.slice(0, path.lastIndexOf('/'))}/*`;
}

function pathOf(type: number, frame: Uint8Array): string | undefined {
  const start = REQUEST_HEADER_BYTES + (MULTIS.has(type) ? MULTI_HEADER_BYTES : 0) + LENGTH_BYTES;
  if (WITHOUT_PATH.has(type) || frame[start] !== SLASH) return undefined;
  const length = int32At(frame, start - LENGTH_BYTES);
  if (length <= 0 || start + length > frame.length) return undefined;
  return decodeUtf8(frame, start, start + Math.min(length, PATH_BYTES_MAX)) + (length > PATH_BYTES_MAX ? '...' : '');
}
