import type { Zxid } from '../../common/zxid.ts';

// The keys of an archive's objects, below its location. Numbers have a fixed width, so that names sort as their numbers do.

/** The version of everything in an archive. A reader rejects a later one. */
export const ARCHIVE_FORMAT = 1;

export const FORMAT_KEY = 'archive.json';
export const TIMELINES_DIRECTORY = 'timelines/';
export const RESTORES_DIRECTORY = 'restores/';

/** One page of an S3 listing. A week of segments then has about 600 directories, which is one page too. */
export const SEGMENTS_PER_DIRECTORY = 1000;

const HOUR_MS = 3_600_000;

/** A snapshot from which the transactions of one range are replayed. */
export interface Base {
  /** The number of the first segment of its range. */
  readonly range: number;
  readonly zxid: Zxid;
  /** When it was taken, by the member's clock. */
  readonly timeMs: number;
}

/** Says that no transaction after a segment was acknowledged before a time. */
export interface Mark {
  readonly segment: number;
  readonly timeMs: number;
}

/** Keeps retention from deleting what the restore of a zxid needs. */
export interface Hold {
  readonly zxid: Zxid;
  readonly untilMs: number;
}

/** The zxids of which an object has session origins. */
export interface ZxidSpan {
  readonly first: Zxid;
  readonly last: Zxid;
}

export type TimelineDirectory = 'bases' | 'segments' | 'marks' | 'holds' | 'origins';

export function directoryOf(timeline: string, kind: TimelineDirectory): string {
  return `${TIMELINES_DIRECTORY}${timeline}/${kind}/`;
}

export function timelineKey(timeline: string): string {
  return `${TIMELINES_DIRECTORY}${timeline}/timeline.json`;
}

export function segmentKey(timeline: string, number: number): string {
  const group = decimal(Math.floor(number / SEGMENTS_PER_DIRECTORY), 7);
  return `${directoryOf(timeline, 'segments')}${group}/${decimal(number)}.zst`;
}

export function parseSegmentName(name: string): number | undefined {
  return /^\d{10}\.zst$/.test(name) ? Number.parseInt(name, 10) : undefined;
}

export function baseKey(timeline: string, { range, zxid, timeMs }: Base): string {
  return `${directoryOf(timeline, 'bases')}${decimal(range)}-${hex(zxid)}-${stamp(timeMs)}.gz`;
}

export function parseBaseName(name: string): Base | undefined {
  const [, range, zxid, time] = /^(\d{10})-([0-9a-f]{16})-(\w+)\.gz$/.exec(name) ?? [];
  const timeMs = parseStamp(time);
  return timeMs === undefined ? undefined : { range: Number(range), zxid: Number(`0x${zxid}`), timeMs };
}

export function markKey(timeline: string, { segment, timeMs }: Mark): string {
  return `${directoryOf(timeline, 'marks')}${decimal(segment)}-${stamp(timeMs)}`;
}

export function parseMarkName(name: string): Mark | undefined {
  const [, segment, time] = /^(\d{10})-(\w+)$/.exec(name) ?? [];
  const timeMs = parseStamp(time);
  return timeMs === undefined ? undefined : { segment: Number(segment), timeMs };
}

export function holdKey(timeline: string, { zxid, untilMs }: Hold): string {
  return `${directoryOf(timeline, 'holds')}${hex(zxid)}-${stamp(untilMs)}`;
}

export function parseHoldName(name: string): Hold | undefined {
  const [, zxid, time] = /^([0-9a-f]{16})-(\w+)$/.exec(name) ?? [];
  const untilMs = parseStamp(time);
  return untilMs === undefined ? undefined : { zxid: Number(`0x${zxid}`), untilMs };
}

/** @param mark The epoch of a restore, and the ids of its servers, separated by spaces. A later mark has a name that sorts later. */
export function restoreKey(mark: string): string {
  const [epoch, ...serverIds] = mark.trim().split(' ');
  return `${RESTORES_DIRECTORY}${[decimal(Number(epoch), 7), ...serverIds].join('-')}`;
}

export function parseRestoreName(name: string): string | undefined {
  return /^\d{7}(-\d+)*$/.test(name) ? name.replaceAll('-', ' ') : undefined;
}

/** The name of the directory for the origins that were collected in the hour of this time. */
export function originsHour(timeMs: number): string {
  return `${stamp(timeMs - (timeMs % HOUR_MS))}/`;
}

export function originsKey(timeline: string, collectedAtMs: number, { first, last }: ZxidSpan): string {
  const name = `${hex(first)}-${hex(last)}-${stamp(collectedAtMs)}.json.zst`;
  return `${directoryOf(timeline, 'origins')}${originsHour(collectedAtMs)}${name}`;
}

export function parseOriginsName(name: string): ZxidSpan | undefined {
  const [, first, last] = /^([0-9a-f]{16})-([0-9a-f]{16})-\w+\.json\.zst$/.exec(name) ?? [];
  return last === undefined ? undefined : { first: Number(`0x${first}`), last: Number(`0x${last}`) };
}

function decimal(number: number, digits = 10): string {
  return String(number).padStart(digits, '0');
}

function hex(zxid: Zxid): string {
  return zxid.toString(16).padStart(16, '0');
}

/** As `20260301T140200123Z`: some file systems allow no colon. */
function stamp(timeMs: number): string {
  return new Date(timeMs).toISOString().replaceAll(/[-:.]/g, '');
}

function parseStamp(text = ''): number | undefined {
  const pattern = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)(\d{3})Z$/;
  const timeMs = pattern.test(text) ? Date.parse(text.replace(pattern, '$1-$2-$3T$4:$5:$6.$7Z')) : Number.NaN;
  return Number.isNaN(timeMs) ? undefined : timeMs;
}
