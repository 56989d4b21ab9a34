import type { Logger } from '../types.ts';

const ignore = (): void => undefined;

/** Discards all messages. */
export const SILENT: Logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };
