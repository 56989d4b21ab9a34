/** The keys that ZooKeeper reads with Integer.getInteger or Long.getLong, which also accept hexadecimal and octal numbers. */
const DECODED_KEYS =
  /^(jute\.maxbuffer|snapCount|snapSizeLimitInKb|globalOutstandingLimit|maxCnxns|throttledOpWaitTime|admin\.serverPort)$|^(nio\.|fsync\.|znode\.|connection|requestThrottle|largeRequest)/;

const DECIMAL = /^(?<sign>[+-]?)(?<decimal>\d{1,15})$/;
const DECODED = /^(?<sign>[+-]?)(?:(?:0x|#)(?<hex>[\da-f]{1,12})|0(?<octal>[0-7]{1,15})|(?<decimal>0|[1-9]\d{0,14}))$/i;

/** ZooKeeper 3.10 accepts a unit. It is dropped, because this server only asks whether the interval is 0. */
const PURGE_INTERVAL = /^(?<sign>[+-]?)(?<decimal>\d{1,15})(?:ms|MS|[smhdSMHD])?$/;

function notationOf(key: string): RegExp {
  if (key === 'autopurge.purgeInterval') return PURGE_INTERVAL;
  return DECODED_KEYS.test(key) ? DECODED : DECIMAL;
}

/** A whole number as ZooKeeper reads it for this key; undefined if it is none. */
export function parseJavaInteger(key: string, text: string): number | undefined {
  const groups = notationOf(key).exec(text)?.groups;
  if (groups === undefined) return undefined;
  const { sign, hex, octal, decimal } = groups;
  const radix = hex === undefined ? (octal === undefined ? 10 : 8) : 16;
  return Number.parseInt(`${sign}${hex ?? octal ?? decimal}`, radix);
}

/** As Double.parseDouble reads decimal notation, such as `.5`, `5e-1` and `0.5f`; NaN if it is no number. */
export function parseJavaDecimal(text: string): number {
  return /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?[fd]?$/i.test(text) ? Number.parseFloat(text) : Number.NaN;
}
