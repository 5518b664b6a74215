import type { JobRecord, JobsView, ScheduleDay } from '@synod/jobs';
import { awaitedRunReason } from './awaited-run-reason.js';

const HOUR_MS = 3_600_000;
const STEP = { part: { parent: 'j9', step: 'orders' }, waitsUntilMs: 0 } as JobRecord;
const TRIGGER = 'synod schedule trigger orders --date 1970-01-02';

function reasonOf(day: object, nowMs = 30 * HOUR_MS) {
  const view = { scheduleDay: () => day as ScheduleDay, schedule: () => undefined } as unknown as JobsView;
  return awaitedRunReason(view, STEP, { scheduleId: 'orders', date: '1970-01-02' }, nowMs);
}

it.each([
  [{ status: 'unfinished', run: { jobId: 'j1', state: 'running' } }, 'scheduleRun', 'synod job explain j1'],
  [{ status: 'unsuccessful', run: { jobId: 'j1', state: 'failed' } }, 'scheduleRunStalled', 'synod job retry j1'],
  [{ status: 'unsuccessful' }, 'scheduleRunStalled', TRIGGER],
  [{ status: 'unknown' }, 'scheduleRunStalled', TRIGGER],
  [{ status: 'missing' }, 'scheduleRun', TRIGGER],
])('a step that waits for the day %j names that day, its remedy and the signal', (day, code, command) => {
  const reason = reasonOf(day);
  expect(reason.code).toBe(code);
  expect(reason.message).toContain('the run of orders for 1970-01-02');
  expect(reason.remedy).toContain(command);
  expect(reason.remedy).toContain('synod job signal j9.orders');
});

it('a day without a run counts as stalled once it has ended in every time zone', () => {
  expect(reasonOf({ status: 'missing' }, 60 * HOUR_MS - 1).code).toBe('scheduleRun');
  expect(reasonOf({ status: 'missing' }, 60 * HOUR_MS).code).toBe('scheduleRunStalled');
});

it('a step whose day has succeeded says that its run waits for its turn', () => {
  expect(reasonOf({ status: 'succeeded' })).toMatchObject({ code: 'overlap', untilMs: undefined });
});
