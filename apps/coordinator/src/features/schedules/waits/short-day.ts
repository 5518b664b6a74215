// Warns of an edit that leaves today short of a run. The runs that need the day usually don't exist yet.
import { dateAt } from '@synod/cron';
import { addDays } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import type { SlicedWork } from '../../../kernel/slices.js';
import { awaitedRangesOf } from '../awaited-ranges.js';
import { timesOnDate } from '../day-times.js';
import { zoneOfDates } from '../run-dates.js';
import { ScheduleTimes } from '../schedule-times.js';
import { timingOfRecord } from '../schedule-timing.js';
import type { ChangedView } from './changed-view.js';
import { DayOutlooks, lostRuns } from './day-outlook.js';
import type { NeededRun } from './day-outlook.js';
import { describeDay } from './outlook-text.js';

const MAX_NAMED_DEPENDENTS = 5;

interface Edit {
  readonly view: JobsView;
  readonly changed: ChangedView;
  readonly nowMs: number;
  readonly mayName: (scheduleId: string) => boolean;
}

/** Returns the warnings about each of these schedules. */
export function* shortDayWarnings(edit: Edit, scheduleIds: Iterable<string>): SlicedWork<Map<string, string[]>> {
  const warnings = new Map<string, string[]>();
  for (const scheduleId of scheduleIds) {
    warnings.set(scheduleId, yield* warningsOfSchedule(edit, scheduleId));
    yield 1;
  }
  return warnings;
}

/** If the edit changes the schedule's time zone, today may be two dates. */
function* warningsOfSchedule({ view, changed, nowMs, mayName }: Edit, scheduleId: string): SlicedWork<string[]> {
  const stored = view.schedule(scheduleId);
  const edited = changed.schedule(scheduleId);
  const dependentIds = changed.dependentsOf(scheduleId);
  if (stored === undefined || edited === undefined || dependentIds.length === 0) return [];
  const warnings: string[] = [];
  for (const date of new Set([stored, edited].map((record) => dateAt(nowMs, zoneOfDates(record))))) {
    const before = new DayOutlooks(view, nowMs).of(scheduleId, date);
    const after = new DayOutlooks(changed, nowMs).of(scheduleId, date);
    yield before.needed.length + after.needed.length;
    // One backfill after the last of the lost times makes up for them all.
    const lost = lostRuns(before, after).findLast((run) => !mayStillCome(run));
    if (lost === undefined || !before.needed.some(mayStillCome)) continue;
    const waitingIds: string[] = [];
    for (const id of dependentIds) {
      if (mayNeedDay(changed, id, scheduleId, date)) waitingIds.push(id);
      yield 1;
    }
    if (waitingIds.length === 0) continue;
    const names = waitingIds.slice(0, MAX_NAMED_DEPENDENTS).filter(mayName);
    if (names.length < waitingIds.length) names.push('other schedules');
    const { text, remedy } = describeDay(after, lost);
    warnings.push(`today is left incomplete, so ${names.join(', ')} will wait in vain for ${text}; ${remedy}`);
  }
  return warnings;
}

function mayStillCome({ obstacle }: NeededRun): boolean {
  return obstacle === undefined || obstacle === 'paused' || obstacle === 'onRequest';
}

/** False if the dependent has no run that would wait for the day, for example because both schedules have the day off. */
function mayNeedDay(changed: ChangedView, dependentId: string, upstreamId: string, date: string): boolean {
  const dependent = changed.schedule(dependentId);
  if (dependent === undefined || timingOfRecord(dependent.spec.timing) === undefined) return true;
  const times = new ScheduleTimes(changed);
  return awaitedRangesOf(dependent.spec.job).some(({ scheduleId, nearest, farthest }) => {
    if (scheduleId !== upstreamId) return false;
    return farthest > nearest || timesOnDate(times, dependent, addDays(date, nearest))?.length !== 0;
  });
}
