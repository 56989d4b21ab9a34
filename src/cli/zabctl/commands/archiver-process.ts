import { setFlagsFromString } from 'node:v8';
import { ArchiveService, type ArchiveSettings } from '../../../history/archiver/archive-service.ts';
import { startStatusServer } from '../../../history/archiver/status-server.ts';
import { openObjects } from '../../../history/stores/open-store.ts';
import type { S3Options } from '../../../history/stores/snapshot-store.ts';
import { CodedError } from '../../../common/errors.ts';
import { printableLine } from '../../../common/text.ts';
import type { Logger } from '../../../common/types.ts';
import type { OutputFormat } from './backup-report.ts';

/** How long the last transactions may take to be stored after a signal. The next archiver reads what is left from the members. */
const FINISH_TIMEOUT_MS = 5000;

export interface ProcessOptions {
  /** Of the status server. Undefined if there is none. */
  readonly port: number | undefined;
  readonly address: string | undefined;
  /** Of the log. */
  readonly output: OutputFormat;
}

/** Runs an archiver until SIGINT or SIGTERM. As for a server, that is a normal end. */
export async function runArchiver(
  location: string,
  s3Options: S3Options,
  settings: ArchiveSettings,
  { port, address, output }: ProcessOptions,
): Promise<void> {
  // Buffers count against the limit of the small heap. With V8's default growth, every second batch causes a full collection.
  setFlagsFromString('--heap-growing-percent=400');
  const [finish, abort] = [new AbortController(), new AbortController()];
  const logger = createLogger(output);
  const service = new ArchiveService(await openObjects(location, s3Options, abort.signal), settings, logger);
  const server = port === undefined ? undefined : await startStatusServer(service, port, address);
  const stop = (): void => {
    finish.abort();
    const reason = new CodedError('ZK_INTERRUPTED', 'the archiver was stopped before it had stored everything');
    setTimeout(() => abort.abort(reason), FINISH_TIMEOUT_MS).unref();
  };
  process.once('SIGINT', stop).once('SIGTERM', stop);
  try {
    await service.run(finish.signal, abort.signal);
  } catch (error) {
    if (!abort.signal.aborted) throw error;
    logger.warn(String(abort.signal.reason));
  } finally {
    server?.close().closeAllConnections();
  }
  logger.info('stopped', { lastZxid: service.status().lastZxid });
}

/** JSON lines have the keys of a member's log. */
function createLogger(output: OutputFormat): Logger {
  // A log that cannot be written is no reason to stop archiving.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  const at =
    (level: string): Logger['info'] =>
    (msg, fields = {}) => {
      const time = new Date().toISOString();
      const details = Object.entries(fields)
        .filter(([, value]) => value !== undefined)
        .map(([name, value]) => `${name}=${String(value)}`);
      const line =
        output === 'json' ? JSON.stringify({ level, time, ...fields, msg }) : [time, level, msg, ...details].join(' ');
      process.stdout.write(`${printableLine(line)}\n`);
    };
  return { debug: () => undefined, info: at('info'), warn: at('warn'), error: at('error') };
}
