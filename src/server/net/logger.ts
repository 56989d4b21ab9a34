import { destination, pino, type Logger as PinoLogger } from 'pino';
import type { LogRecord } from '../../common/log-record.ts';
import { printableLogLine, shorten } from '../../common/text.ts';
import type { Logger } from '../../common/types.ts';
import type { WriteAuditLine } from './audit/audit-log.ts';

/** Lines that stdout has not accepted yet are kept up to this size. Further lines are lost. */
const UNWRITTEN_BYTES_MAX = 8 * 1024 * 1024;

/** A field can be a path or an ACL as long as a frame. A few of those would displace all other lines. */
const FIELD_BYTES_MAX = 4096;

/** The outputs of a server, which share stdout. */
export interface Logs {
  readonly logger: Logger;
  /** Writes a line of the audit log, whatever the level of the log is. */
  readonly writeAudit: WriteAuditLine;
}

/**
 * Logs JSON lines to stdout, each with the id of the server. Lines are written in the background: while the disk of the log collector is busy,
 * a write would block this process, and with it all clients.
 */
export function createLogs(level: string, serverId: number): Logs {
  const output = destination({ dest: 1, sync: false, maxLength: UNWRITTEN_BYTES_MAX });
  const options = {
    messageKey: 'msg' satisfies keyof LogRecord,
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: levelName, log: shortenFields },
    hooks: { streamWrite: printableLogLine },
  };
  const base: Pick<LogRecord, 'serverId'> = { serverId };
  const isLevel = [...Object.keys(pino.levels.values), 'silent'].includes(level.toLowerCase());
  const log = pino({ ...options, level: isLevel ? level.toLowerCase() : 'info', base }, output);
  // The services of a compose file often share their variables, so the value can be meant for another program.
  if (!isLevel) log.warn(`LOG_LEVEL is '${level}': using info; write debug, info, warn or error`);
  const audit = pino({ ...options, base: { ...base, log: 'audit' } }, output);
  reportLostLines(output, log);
  return {
    logger: {
      debug: (message, fields) => log.debug(fields ?? {}, message),
      info: (message, fields) => log.info(fields ?? {}, message),
      warn: (message, fields) => log.warn(fields ?? {}, message),
      error: (message, fields) => log.error(fields ?? {}, message),
    },
    writeAudit: (fields) => audit.info(fields),
  };
}

function reportLostLines(output: ReturnType<typeof destination>, log: PinoLogger): void {
  let lines = 0;
  output.on('drop', () => lines++);
  output.on('drain', () => {
    if (lines === 0) return;
    log.warn({ lines }, 'log lines are lost: stdout was not read fast enough. Is the disk of the node busy?');
    lines = 0;
  });
}

function levelName(label: string): Pick<LogRecord, 'level'> {
  return { level: label };
}

function shortenFields(fields: object): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]: [string, unknown]) => [
      name,
      typeof value === 'string' ? shorten(value, FIELD_BYTES_MAX) : value,
    ]),
  );
}
