import type { Zxid } from '../../common/zxid.ts';

// The keys of an archive's objects, below its location. Numbers have a fixed width, so that names sort as their numbers do.

/** The version that this release writes. It reads all earlier ones, also mixed in one timeline, and rejects later ones. */
export const ARCHIVE_FORMAT = 2;

export const FORMAT_KEY = 'archive.json';
export const TIMELINES_DIRECTORY = 'timelines/';
export const RESTORES_DIRECTORY = 'restores/';
export const DESCRIPTION_NAME = 'timeline.json';

/** An object with this suffix says that the object with the rest of its name cannot be read. */
export const DAMAGED_SUFFIX = '.damaged';

const HOUR_MS = 3_600_000;

/** A snapshot from which transactions are replayed. */
export interface Base {
  readonly zxid: Zxid;
  /** When it was taken. */
  readonly timeMs: number;
}

/** Says that no transaction after a zxid was acknowledged before a time. */
export interface Mark {
  readonly zxid: Zxid;
  readonly timeMs: number;
}

/** What the name of a segment says. So one listing shows which transactions an archive has, and which it has lost. */
export interface SegmentName {
  /** The zxid before its first transaction. Counters cannot show that the end of an epoch is missing. */
  readonly after: Zxid;
  /** Its last transaction; `after` if it has none. */
  readonly last: Zxid;
  /** Present if the archiver could not get what precedes it: the last zxid before that gap, or 0 at the start of a timeline. */
  readonly gapAfter: Zxid | undefined;
  /** Eight hexadecimal digits that an archiver draws at random. Two archivers never write the same key, so neither replaces an object. */
  readonly writer: string;
  readonly isMerged: boolean;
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

export function timelineDirectory(timeline: string): string {
  return `${TIMELINES_DIRECTORY}${timeline}/`;
}

export function directoryOf(timeline: string, kind: 'holds' | 'origins'): string {
  return `${timelineDirectory(timeline)}${kind}/`;
}

export function timelineKey(timeline: string): string {
  return `${timelineDirectory(timeline)}${DESCRIPTION_NAME}`;
}

export function segmentKey(timeline: string, { after, last, gapAfter, writer, isMerged }: SegmentName): string {
  const notes = `${gapAfter === undefined ? '' : `-gap-${hex(gapAfter)}`}${isMerged ? '-merged' : ''}`;
  return `${timelineDirectory(timeline)}segment-${hex(after)}-${hex(last)}-${writer}${notes}.zst`;
}

export function parseSegmentName(name: string): SegmentName | undefined {
  const pattern = /^segment-([0-9a-f]{16})-([0-9a-f]{16})-([0-9a-f]{8})(?:-gap-([0-9a-f]{16}))?(-merged)?\.zst$/;
  const [, after, last, writer, gap, merged] = pattern.exec(name) ?? [];
  if (writer === undefined) return undefined;
  const gapAfter = gap === undefined ? undefined : Number(`0x${gap}`);
  return { after: Number(`0x${after}`), last: Number(`0x${last}`), gapAfter, writer, isMerged: merged !== undefined };
}

export function baseKey(timeline: string, { zxid, timeMs }: Base): string {
  return `${timelineDirectory(timeline)}base-${hex(zxid)}-${stamp(timeMs)}.gz`;
}

/** In format 1, the name begins with a number. */
export function parseBaseName(name: string): Base | undefined {
  return parsePoint(/^(?:base|\d{10})-([0-9a-f]{16})-(\w+)\.gz$/, name);
}

export function markKey(timeline: string, { zxid, timeMs }: Mark): string {
  return `${timelineDirectory(timeline)}mark-${hex(zxid)}-${stamp(timeMs)}`;
}

export function parseMarkName(name: string): Mark | undefined {
  return parsePoint(/^mark-([0-9a-f]{16})-(\w+)$/, name);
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
  return `${RESTORES_DIRECTORY}${[String(Number(epoch)).padStart(7, '0'), ...serverIds].join('-')}`;
}

export function parseRestoreName(name: string): string | undefined {
  return /^\d{7}(-\d+)*$/.test(name) ? name.replaceAll('-', ' ') : undefined;
}

/** The name of the directory for the origins that were collected in the hour of this time. */
export function originsHour(timeMs: number): string {
  return `${stamp(timeMs - (timeMs % HOUR_MS))}/`;
}

export function originsKey(timeline: string, collectedAtMs: number, span: ZxidSpan): string {
  return `${directoryOf(timeline, 'origins')}${originsHour(collectedAtMs)}${originsName(span, stamp(collectedAtMs))}`;
}

/** The name of an object that replaces several of one hour. */
export function mergedOriginsName(span: ZxidSpan, tag: string): string {
  return originsName(span, `merged_${tag}`);
}

export function parseOriginsName(name: string): (ZxidSpan & { readonly isMerged: boolean }) | undefined {
  const [, first, last, merged] = /^([0-9a-f]{16})-([0-9a-f]{16})-(merged_)?\w+\.json\.zst$/.exec(name) ?? [];
  if (last === undefined) return undefined;
  return { first: Number(`0x${first}`), last: Number(`0x${last}`), isMerged: merged !== undefined };
}

function originsName({ first, last }: ZxidSpan, tag: string): string {
  return `${hex(first)}-${hex(last)}-${tag}.json.zst`;
}

function parsePoint(pattern: RegExp, name: string): Base | undefined {
  const [, zxid, time] = pattern.exec(name) ?? [];
  const timeMs = parseStamp(time);
  return timeMs === undefined ? undefined : { zxid: Number(`0x${zxid}`), timeMs };
}

function hex(zxid: Zxid): string {
  return zxid.toString(16).padStart(16, '0');
}

/** As `20260301T140200123Z`: some file systems allow no colon. */
function stamp(timeMs: number): string {
  return new Date(timeMs).toISOString().replaceAll(/[-:.]/g, '');
}

export function parseStamp(text = ''): number | undefined {
  const pattern = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)(\d{3})Z$/;
  const timeMs = pattern.test(text) ? Date.parse(text.replace(pattern, '$1-$2-$3T$4:$5:$6.$7Z')) : Number.NaN;
  return Number.isNaN(timeMs) ? undefined : timeMs;
}
