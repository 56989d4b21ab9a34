import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maintenanceWindow } from '../../../api/maintenance.ts';
import { nextOpening } from './maintenance-window.ts';

const opening = (window: object, now: string) => nextOpening(maintenanceWindow.parse(window), now);

test('a window is open from its start for its duration, also past midnight', () => {
  const window = { days: ['Sun'], start: '23:30', durationMinutes: 60 };
  assert.equal(opening(window, '2026-05-03T23:29:59Z'), '2026-05-03T23:30:00Z');
  assert.equal(opening(window, '2026-05-03T23:30:00Z'), undefined);
  assert.equal(opening(window, '2026-05-04T00:29:59Z'), undefined);
  assert.equal(opening(window, '2026-05-04T00:30:00Z'), '2026-05-10T23:30:00Z');
});

test('days and times are those of the time zone', () => {
  const monday = { days: ['Mon'], start: '02:00' };
  assert.equal(opening({ ...monday, timeZone: 'Asia/Kolkata' }, '2026-05-02T12:00:00Z'), '2026-05-03T20:30:00Z');
  assert.equal(opening({ ...monday, timeZone: 'America/St_Johns' }, '2026-05-02T12:00:00Z'), '2026-05-04T04:30:00Z');
});

test('a window opens once at a time that the clocks skip or repeat', () => {
  const window = { days: ['Sun'], start: '02:30', durationMinutes: 15, timeZone: 'Europe/Berlin' };
  assert.equal(opening(window, '2026-03-28T12:00:00Z'), '2026-03-29T01:30:00Z');
  assert.equal(opening(window, '2026-10-24T12:00:00Z'), '2026-10-25T01:30:00Z');
  assert.equal(opening(window, '2026-10-25T01:45:00Z'), '2026-11-01T01:30:00Z');
});

test('a window that would never open is invalid', () => {
  for (const window of [{ start: '02:00', days: [] }, { start: '24:00' }, { start: '02:00', durationMinutes: 0 }])
    assert.equal(maintenanceWindow.safeParse(window).success, false);
});
