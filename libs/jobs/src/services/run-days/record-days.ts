// Keeps a schedule's record of its days up to date. An unfinished run needs no entry: the index of unfinished runs keeps
// its day from counting as succeeded.
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { RUN_WAITS_LEVEL } from '../../model/records/feature-levels.js';
import type { Firing } from '../../model/records/jobs/job.js';
import type { RunRef } from '../../model/records/schedules/kept-runs.js';
import type { RunInputs } from '../../model/records/workflows/parameter.js';
import {
  hasFixedTimes,
  hasSeveralTimes,
  hasUnknownTimes,
  isOpenAt,
  withFailureAt,
  withoutFailedTime,
  withSuccessAt,
  withUnknownTimes,
} from '../../model/records/schedules/open-times.js';
import {
  hasSucceeded,
  runsSeveralTimes,
  withFailedRun,
  withRunOn,
  withSuccessOn,
} from '../../model/records/schedules/run-days.js';
import type { RunDays } from '../../model/records/schedules/run-days.js';
import { upstreamsOf } from '../../model/records/schedules/upstreams.js';
import { rangeOf } from '../../model/storage/job-range.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { runWaitKey } from '../../model/tables/jobs/run-waits.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';
import { saveProgress } from '../sweeps/progress.js';
import { isOnRequest, trimOpenDays } from './fix-times.js';
import { cancellationsOn, rememberEnding } from './remember-endings.js';
import { rememberChangeOfDay } from './remember-uses.js';
import { daysOf, setDays } from './stored-days.js';

/**
 * Returns the firing for a run with these inputs, marked if they differ from the schedule's defaults. The mark is
 * stored, so that changing a default doesn't change which runs count.
 */
export function markOtherValues(state: JobsState, firing: Firing, inputs: RunInputs | undefined): Firing {
  const schedule = state.schedules.get(firing.scheduleId);
  if (state.featureLevel < RUN_WAITS_LEVEL || schedule === undefined) return firing;
  const { otherValues: _, ...unmarked } = firing;
  return hasOtherValues(schedule, inputs) ? { ...unmarked, otherValues: true } : unmarked;
}

/** Call this for a new run, before the schedule's ledger counts it. */
export function recordNewRun(state: JobsState, schedule: ScheduleEntry, { date, otherValues, noTime }: Firing): void {
  if (state.featureLevel < RUN_WAITS_LEVEL || date === undefined) return;
  const days = daysOf(schedule);
  setDays(state, schedule, otherValues || noTime ? days : withRunOn(days, date));
}

/** Records how a run has ended, and wakes the steps that wait for its day. */
export function recordFinishedRun(state: JobsState, entry: EntryContext, run: JobEntry, firing: Firing): void {
  const { scheduleId, date, otherValues } = firing;
  const schedule = state.schedules.get(scheduleId);
  if (state.featureLevel < RUN_WAITS_LEVEL || schedule === undefined || date === undefined || otherValues) return;
  const days = daysOf(schedule);
  // A run from before feature level 13 has no mark. The timer gave it the defaults of its day.
  const mayLackMark = run.submittedAtMs <= (days.untrackedThroughMs ?? -1) && firing.origin !== 'timer';
  const hasDefaults = !mayLackMark || !hasOtherValues(schedule, run.terms.inputs);
  // A trigger lacks the mark `noTime` if it is older than the times of its day.
  const isForNoTime = firing.noTime === true || (isOnRequest(firing) && hasSeveralTimes(days, date));
  const counts = hasDefaults && !isForNoTime;
  if (counts && !leavesSuccess(run, date, firing.nominalMs, days)) {
    setDays(state, schedule, withEndOf(run, firing, date, withRunOn(days, date)));
    if (schedule.days?.openDays?.length !== days.openDays?.length) trimOpenDays(state, schedule, date);
    rememberChangeOfDay(state, schedule, run, date);
  }
  if (counts) rememberEnding(state, entry, run, date);
  wakeSteps(state, runWaitKey(scheduleId, date));
  // A step with a range may be waiting for another of its days. A schedule that waits for itself is cancelled day by
  // day, and waking all of its steps each time would take quadratic work.
  if (cancellationsOn(state, scheduleId, date).length > 0 && !upstreamsOf(schedule.job).includes(scheduleId)) {
    wakeSteps(state, runWaitKey(scheduleId));
  }
}

/** Stops naming a run that was deleted or no longer counts. A success stays, because the run's work is not undone. */
export function forgetFailedRun(state: JobsState, { scheduleId, runId }: RunRef): void {
  const schedule = state.schedules.get(scheduleId);
  if (schedule?.days === undefined) return;
  const failures = schedule.days.failures.filter(({ jobId }) => jobId !== runId);
  setDays(state, schedule, withoutFailedTime({ ...schedule.days, failures }, runId));
}

/** Starts a sweep that makes the steps with this {@link runWaitKey} look at their day again. */
export function wakeSteps(state: JobsState, key: string): void {
  const { runWaits, store } = state.jobs;
  const range = rangeOf(runWaits.of(key), store.handles);
  if (range !== undefined) saveProgress(state, { action: 'wake', name: key }, range);
}

/** Cancelling a backfill that was started by mistake must not cost the days and times that it hasn't touched. */
function leavesSuccess(run: JobEntry, date: string, nominalMs: number, days: RunDays): boolean {
  if (run.state !== 'cancelled' || hasBegunWork(run)) return false;
  return hasSeveralTimes(days, date) ? !isOpenAt(days, date, nominalMs) : hasSucceeded(days, date);
}

function withEndOf({ jobId, state }: JobEntry, firing: Firing, date: string, days: RunDays): RunDays {
  const { nominalMs } = firing;
  if (hasUnknownTimes(days, date)) return days;
  if (runsSeveralTimes(days) && !hasFixedTimes(days, date)) return withUnknownTimes(days, date);
  if (state === 'succeeded') {
    return hasSeveralTimes(days, date) ? withSuccessAt(days, date, nominalMs) : withSuccessOn(days, date);
  }
  // After an edit from daily to hourly, a day with one time gets hourly runs. The next must not make up for this one.
  const isOneOfSeveral = hasSeveralTimes(days, date) || (runsSeveralTimes(days) && !isOnRequest(firing));
  return isOneOfSeveral
    ? withFailureAt(days, date, { nominalMs, jobId, state })
    : withFailedRun(days, { date, jobId, state });
}

/** Whether a worker has had the run or one of its child jobs, counting from the run's last retry. */
function hasBegunWork({ parts, attempts, retriedAtMs }: JobEntry): boolean {
  if (parts !== undefined) return (parts.startedAtMs ?? 0) > 0;
  return attempts.some(({ assignedAtMs }) => assignedAtMs >= retriedAtMs);
}

function hasOtherValues({ rules }: ScheduleEntry, inputs: RunInputs | undefined): boolean {
  return (inputs?.params ?? []).some(({ name, value }) =>
    rules.params?.some((declared) => declared.name === name && declared.default !== value),
  );
}
