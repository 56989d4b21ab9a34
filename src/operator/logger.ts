import { pino } from 'pino';
import { printableLogLine } from '../common/text.ts';
import type { Logger } from '../common/types.ts';

/** A logger that writes JSON lines to standard output. */
export function jsonLogger(level: string): Logger {
  const logger = pino({
    level,
    base: null,
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label) => ({ level: label }) },
    hooks: { streamWrite: printableLogLine },
  });
  return {
    debug: (message, fields) => logger.debug(fields, message),
    info: (message, fields) => logger.info(fields, message),
    warn: (message, fields) => logger.warn(fields, message),
    error: (message, fields) => logger.error(fields, message),
  };
}
