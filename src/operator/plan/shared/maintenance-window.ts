import { WEEKDAYS, type MaintenanceWindow } from '../../../api/maintenance.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

/** When the window opens next, in RFC 3339; undefined while it is open. */
export function nextOpening(window: MaintenanceWindow, now: string): string | undefined {
  const { days = WEEKDAYS, start, durationMinutes, timeZone } = window;
  const nowMs = Date.parse(now);
  const offsetAtMs = offsetsOf(timeZone);
  const today = new Date(nowMs + offsetAtMs(nowMs)).toISOString().slice(0, 'YYYY-MM-DD'.length);
  // The window of yesterday may still be open. It has a day, so the loop ends within a week.
  for (let localMs = Date.parse(`${today}T${start}:00Z`) - DAY_MS; ; localMs += DAY_MS) {
    const weekday = WEEKDAYS.at(new Date(localMs).getUTCDay() - 1);
    if (!days.some((day) => day === weekday)) continue;
    // On the day of a change of the clocks, a time that they skip or repeat counts once, within an hour of that change.
    const opensMs = localMs - offsetAtMs(localMs - offsetAtMs(localMs));
    if (nowMs < opensMs) return new Date(opensMs).toISOString().replace('.000', '');
    if (nowMs < opensMs + durationMinutes * MINUTE_MS) return undefined;
  }
}

/** How far the clocks of a time zone are ahead of UTC at a time. */
function offsetsOf(timeZone: string): (timeMs: number) => number {
  const format = formatIn(timeZone);
  return (timeMs) => {
    const [, sign = '+', hours = '0', minutes = '0'] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(timeMs)) ?? [];
    return Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * MINUTE_MS;
  };
}

/** The API server may know a newer time zone than this process. The status then shows the opening by UTC. */
function formatIn(timeZone: string): Intl.DateTimeFormat {
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  } catch {
    return formatIn('UTC');
  }
}
