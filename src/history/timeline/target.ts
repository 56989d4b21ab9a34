import { CodedError } from '../../common/errors.ts';
import { epochOf, EPOCH_MAX, formatZxid, type Zxid } from '../../common/zxid.ts';
import { parseTimeMs, type UserClock } from './times.ts';

/** A point in the past as a user names it. A time selects all transactions before the first one that is later. */
export type Target =
  | { readonly type: 'latest' }
  | { readonly type: 'zxid'; readonly zxid: Zxid }
  | { readonly type: 'time'; readonly timeMs: number };

export const LATEST: Target = { type: 'latest' };

const ZXID = /^0x[0-9a-f]{1,16}$/i;

const FORMS = "write a time such as 2026-03-01T14:02:00Z or '10 minutes ago', a zxid such as 0x300000005, or latest";

/**
 * Reads `latest` or `now`, a zxid such as `0x300000005`, or a time.
 * @throws CodedError ZK_CLI_ARGUMENTS
 */
export function parseTarget(input: string, clock: UserClock): Target {
  const text = input.trim();
  if (/^(latest|now)$/i.test(text)) return LATEST;
  if (ZXID.test(text)) return { type: 'zxid', zxid: parseZxid(text) };
  if (/^[0-9a-f]+$/i.test(text)) {
    throw invalid(`'${input}' is not a point in time; ${adviceForNumber(text)}`);
  }
  const timeMs = parseTimeMs(text, clock);
  if (timeMs === undefined || timeMs < 0) throw invalid(`'${input}' is not a point in time; ${FORMS}`);
  return { type: 'time', timeMs };
}

/** @throws CodedError ZK_CLI_ARGUMENTS */
export function parseZxid(text: string): Zxid {
  if (isZxid(text)) return Number(text);
  const spellings = zxidSpellings(text);
  const advice = spellings.length === 0 ? 'it in hexadecimal, such as 0x300000005' : spellings.join(', or ');
  throw invalid(`'${text}' is not a zxid; write ${advice}`);
}

/** RFC 3339 in UTC, with milliseconds. */
export function formatTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

/** In a form that {@link parseTarget} reads. */
export function formatTarget(target: Target): string {
  if (target.type === 'latest') return 'latest';
  return target.type === 'zxid' ? formatZxid(target.zxid) : formatTime(target.timeMs);
}

function isZxid(text: string): boolean {
  return ZXID.test(text) && epochOf(Number(text)) <= EPOCH_MAX;
}

/** Client libraries print zxids in decimal, and the names of logs have them in hexadecimal. A guess could select a wrong point. */
function zxidSpellings(digits: string): string[] {
  const decimal = /^\d+$/.test(digits) ? `0x${BigInt(digits).toString(16)}` : '';
  return [
    ...(isZxid(decimal) ? [`${decimal} for the decimal zxid`] : []),
    ...(isZxid(`0x${digits}`) ? [`0x${digits} for the hexadecimal zxid`] : []),
  ];
}

function adviceForNumber(digits: string): string {
  const choices = zxidSpellings(digits);
  // The seconds of `date +%s`, or the milliseconds of a znode's ctime and mtime.
  if (/^\d{10}(\d{3})?$/.test(digits)) choices.push(`${formatTime(Number(digits.padEnd(13, '0')))} for the Unix time`);
  return choices.length === 0 ? FORMS : `write ${choices.join(', or ')}`;
}

function invalid(message: string): CodedError {
  return new CodedError('ZK_CLI_ARGUMENTS', message);
}
