import { once } from 'node:events';
import type { Server } from 'node:http';
import { collectDefaultMetrics, Counter, Gauge, Registry } from 'prom-client';
import { ARCHIVE_WARNINGS, ARCHIVER_PATHS, type ArchiveStatus } from '../../common/archive-status.ts';
import { CodedError } from '../../common/errors.ts';
import type { ArchiveService } from './archive-service.ts';
import { TASKS } from './health.ts';

// Importing node:http would also load its WebSocket client.
const { createServer } = process.getBuiltinModule('node:http');

const PREFIX = 'zabkeeper_archive_';

/** Clients that connect and send nothing are disconnected after this time. */
const REQUEST_TIMEOUT_MS = 5000;

const GAUGES: readonly (readonly [name: string, help: string, (status: ArchiveStatus) => number])[] = [
  ['lag_seconds', 'Time since the archive last had every acknowledged write.', ({ lagMs }) => lagMs / 1000],
  ['lag_transactions', 'Committed transactions that are not stored yet.', (status) => status.lagTransactions],
  [
    'failing',
    '1 while the store or the members fail. The log and /status say why.',
    ({ failure }) => (failure ? 1 : 0),
  ],
  [
    'oldest_timestamp_seconds',
    'The earliest time that can be restored; 0 if there is none.',
    ({ ranges }) => seconds(ranges.map(({ fromTime }) => fromTime).sort()[0]),
  ],
  [
    'complete_until_timestamp_seconds',
    'Every write that was acknowledged before this time can be restored; 0 if none can.',
    ({ completeUntil }) => seconds(completeUntil),
  ],
  ['gaps', 'Gaps within the retention window.', ({ gaps }) => gaps.length],
  ['damage', 'Places where objects are lost or damaged. /status names them.', ({ damage = [] }) => damage.length],
  [
    'verified_timestamp_seconds',
    'When the archiver last proved that its ranges restore; 0 before the first proof.',
    ({ verifiedAt }) => seconds(verifiedAt),
  ],
  [
    'outage_tolerance_seconds',
    'An estimate of how long the archiver may be away without a gap; NaN if it is unknown.',
    ({ outageToleranceMs = Number.NaN }) => outageToleranceMs / 1000,
  ],
  ['size_bytes', 'Size of all base snapshots and segments.', ({ bytes }) => bytes],
];

const COUNTERS = [
  ['segments', 'stored_segments_total', 'Segments that this archiver has stored.'],
  ['bases', 'stored_bases_total', 'Base snapshots that this archiver has stored.'],
  ['bytes', 'stored_bytes_total', 'Bytes of segments and base snapshots that this archiver has stored.'],
  ['gaps', 'lost_cursors_total', 'Times that no member had the next transaction. Each leaves a gap.'],
] as const;

/** The Prometheus metrics of an archiver. Their names start with `zabkeeper_archive_`. */
export function archiverMetrics(service: ArchiveService): Registry {
  const registry = new Registry();
  const { counts, health } = service.context;
  const registers = [registry];
  for (const [name, help, valueOf] of GAUGES) {
    const gauge: Gauge = new Gauge({
      name: `${PREFIX}${name}`,
      help,
      registers,
      collect: () => gauge.set(valueOf(service.status())),
    });
  }
  for (const [field, name, help] of COUNTERS) {
    const counter: Counter = new Counter({
      name: `${PREFIX}${name}`,
      help,
      registers,
      collect() {
        counter.reset();
        counter.inc(counts[field]);
      },
    });
  }
  const warning: Gauge = new Gauge({
    name: `${PREFIX}warning`,
    help: '1 while the archiver warns of damage, of a second ensemble or of a wrong clock, by error code.',
    labelNames: ['code'],
    registers,
    collect() {
      for (const code of ARCHIVE_WARNINGS)
        warning.set({ code }, Number(health.warnings.some((each) => each.code === code)));
    },
  });
  const errors: Counter = new Counter({
    name: `${PREFIX}errors_total`,
    help: `Failed attempts, by task (${TASKS.join(', ')}).`,
    labelNames: ['task'],
    registers,
    collect() {
      errors.reset();
      for (const [task, count] of health.errors) errors.inc({ task }, count);
    },
  });
  return registry;
}

/**
 * Answers `/status`, `/metrics` and `/livez`. None of them needs credentials, or shows any data of znodes.
 * @throws CodedError ZK_LISTEN_FAILED
 */
export async function startStatusServer(service: ArchiveService, port: number, host?: string): Promise<Server> {
  const registry = archiverMetrics(service);
  collectDefaultMetrics({ register: registry });
  const server = createServer(({ url = '' }, response) => {
    const send = (status: number, body: unknown): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`);
    const [path] = url.split('?', 1);
    if (path === ARCHIVER_PATHS.status) return send(200, service.status());
    if (path === ARCHIVER_PATHS.live) return send(200, { alive: true });
    if (path !== ARCHIVER_PATHS.metrics) return send(404, { error: `try ${Object.values(ARCHIVER_PATHS).join(', ')}` });
    void registry.metrics().then((text) => response.writeHead(200, { 'content-type': registry.contentType }).end(text));
  });
  server.headersTimeout = REQUEST_TIMEOUT_MS;
  server.requestTimeout = REQUEST_TIMEOUT_MS;
  try {
    await once(server.listen(port, host), 'listening');
  } catch (cause) {
    const message = `cannot listen on port ${port} (${String(cause)}); choose another --status-port`;
    throw new CodedError('ZK_LISTEN_FAILED', message, { cause });
  }
  return server;
}

function seconds(time: string | undefined): number {
  return time === undefined ? 0 : Date.parse(time) / 1000;
}
