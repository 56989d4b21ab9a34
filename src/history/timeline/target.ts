import { CodedError } from '../../common/errors.ts';
import { epochOf, EPOCH_MAX, formatZxid, type Zxid } from '../../common/zxid.ts';

/** A point in the past as a user names it. A time selects all transactions before the first one that is later. */
export type Target =
  | { readonly type: 'latest' }
  | { readonly type: 'zxid'; readonly zxid: Zxid }
  | { readonly type: 'time'; readonly timeMs: number };

export const LATEST: Target = { type: 'latest' };

const ZXID = /^0x[0-9a-f]{1,16}$/i;

const FORMS = 'write a time such as 2026-03-01T14:02:00Z, a zxid such as 0x300000005, or latest';

/** RFC 3339, which allows a space for the T. The seconds are optional, and so is the colon of the offset, as `date +%z` prints it. */
const TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(?::(\d\d)(?:[.,](\d+))?)? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$/i;

/**
 * Reads `latest`, a zxid such as `0x300000005`, or a time with its zone.
 * @throws CodedError ZK_CLI_ARGUMENTS
 */
export function parseTarget(input: string): Target {
  const text = input.trim();
  if (text.toLowerCase() === 'latest') return LATEST;
  if (ZXID.test(text)) return { type: 'zxid', zxid: parseZxid(text) };
  if (/^[0-9a-f]+$/i.test(text)) {
    throw invalid(`'${input}' is not a point in time; ${adviceForNumber(text)}`);
  }
  const [, date, minutes, seconds = '00', fraction = '', zone] = TIME.exec(text) ?? [];
  if (date === undefined) {
    throw invalid(`'${input}' is not a point in time; ${FORMS}`);
  }
  const local = `${date}T${minutes}:${seconds}`;
  if (zone === undefined) {
    throw invalid(`'${input}' has no time zone; write ${local}Z for UTC, or an offset as in ${local}+01:00`);
  }
  const utc = `${local}.${fraction.padEnd(3, '0').slice(0, 3)}Z`;
  const utcMs = Date.parse(utc);
  const offsetMs = parseOffsetMs(zone);
  // Date.parse turns February 30 into a day of March.
  if (Number.isNaN(utcMs + offsetMs) || formatTime(utcMs) !== utc) {
    throw invalid(`'${input}' is not a time that exists; check its day, hour and zone`);
  }
  return { type: 'time', timeMs: utcMs - offsetMs };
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

/** NaN if it is out of range. */
function parseOffsetMs(zone: string): number {
  const [, sign, hours = '0', minutes = '0'] = /^([+-])(\d\d):?(\d\d)?$/.exec(zone) ?? [];
  if (Number(hours) > 23 || Number(minutes) > 59) return Number.NaN;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

function invalid(message: string): CodedError {
  return new CodedError('ZK_CLI_ARGUMENTS', message);
}
