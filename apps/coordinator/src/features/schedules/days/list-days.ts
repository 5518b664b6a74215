import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { NominalTimes } from '@synod/base';
import { readPeriod } from '@synod/cron';
import type { Period } from '@synod/cron';
import type { ScheduleDay } from '@synod/jobs';
import type { WireListScheduleDaysResponseInput, WireScheduleDayInput } from '@synod/wire';
import { shownOutdated } from '../../../api/shown-outdated.js';
import { frequencyOf, lacksDayTimes, timesOnDate } from '../day-times.js';
import { zoneOfDates } from '../run-dates.js';
import { endOf, type ScheduleTimes } from '../schedule-times.js';
import { countBusyDay, openTimesOfBusyDay } from './busy-day.js';
import { expectedTimes } from './expected-times.js';
import { readKeptRuns, withDoubt } from './kept-runs.js';
import type { RunSources } from './kept-runs.js';
import { TimeCounter } from './time-counter.js';
import { countStates, MAX_LISTED_TIMES, STATE } from './time-states.js';
import type { ShownTime } from './time-states.js';
import { needsRuns, timesOfDay } from './times-of-day.js';
import type { DayContext, DayOutline } from './times-of-day.js';

const DAYS_PER_TURN = 5;

export interface DaySources extends RunSources {
  readonly scheduleTimes: ScheduleTimes;
  readonly nowMs: number;
}

interface Outline extends DayOutline {
  /** Whether the day has too many times to list. `scheduledMs` is then empty. */
  readonly isBusy: boolean;
}

/** Says how the schedule's times stand on the given dates, which must be sorted. A single date also lists its times. */
export async function listDays(
  sources: DaySources,
  dates: readonly string[],
): Promise<WireListScheduleDaysResponseInput> {
  const { view, schedule, nowMs } = sources;
  const times = sources.scheduleTimes.of(schedule);
  const timeZone = zoneOfDates(schedule);
  const expected = expectedTimes(view, schedule, timeZone, nowMs);
  const counter = new TimeCounter(times, { ...schedule.spec, endAtMs: endOf(schedule) });
  const withTimes = dates.length === 1;

  const outlines = await mapInTurns(dates, (date) =>
    outlineOf(
      sources,
      date,
      readPeriod(date, () => timeZone),
      counter,
    ),
  );
  // Reading runs is slow, so it is left out for the days that the state describes fully. The state knows
  // nothing of runs with other parameters.
  const readsAll = withTimes || (schedule.spec.params?.length ?? 0) > 0;
  const toRead = outlines.filter((day) => readsAll || day.isBusy || needsRuns(day, expected));
  const firstMs = Math.min(toRead[0]?.period.firstMs ?? nowMs, nowMs);
  const datesToRead = new Set(toRead.map(({ date }) => date));
  const kept = toRead.length === 0 ? undefined : await readKeptRuns(sources, datesToRead, firstMs);

  const days = await mapInTurns(outlines, async (day) => {
    const runs = [...(kept?.byDate.get(day.date)?.values() ?? [])];
    const context = { expected, knownFromMs: kept?.completeFromMs ?? 0, runs };
    const counted = day.isBusy
      ? await busyDayToWire(day, context, { times, counter, withTimes })
      : dayToWire(day, context, withTimes);
    return { ...counted, ...kept?.uncounted.get(day.date)?.toWire(withTimes) };
  });
  return { days: days.filter(hasTimeOrRun), timeZone };
}

function hasTimeOrRun({ counts, otherValueCounts }: WireScheduleDayInput): boolean {
  return Object.keys({ ...counts, ...otherValueCounts }).length > 0;
}

function outlineOf(sources: DaySources, date: string, period: Period, counter: TimeCounter): Outline {
  const { view, call, schedule, scheduleTimes } = sources;
  const frequency = frequencyOf(schedule.spec);
  const remembered: ScheduleDay = lacksDayTimes(schedule)
    ? { status: 'unknown' }
    : view.scheduleDay(schedule.scheduleId, date);
  const hasTooMany = frequency === 'tooOften' && counter.count(period) > MAX_LISTED_TIMES;
  const scheduledMs = hasTooMany ? undefined : timesOnDate(scheduleTimes, schedule, date);
  const hadFewerTimes = remembered.openTimes !== undefined || remembered.status === 'succeeded';
  const outdated = view.outdatedRuns(schedule.scheduleId, date, date).map(({ nominalMs, jobId, outdated: cause }) => ({
    nominalMs,
    state: STATE.outdated,
    jobId,
    outdated: shownOutdated(view, call, cause),
  }));
  const isBusy = scheduledMs === undefined && !hadFewerTimes;
  return { date, period, isBusy, scheduledMs: scheduledMs ?? [], remembered, outdated };
}

function dayToWire(day: DayOutline, context: DayContext, withTimes: boolean): WireScheduleDayInput {
  const times = timesOfDay(day, context);
  return {
    date: day.date,
    states: times.length > MAX_LISTED_TIMES ? '' : times.map(({ state }) => state).join(''),
    counts: countStates(times),
    times: withTimes ? times.slice(0, MAX_LISTED_TIMES).map(timeToWire) : [],
  };
}

async function busyDayToWire(
  { date, period }: DayOutline,
  context: DayContext,
  { times, counter, withTimes }: { times: NominalTimes; counter: TimeCounter; withTimes: boolean },
): Promise<WireScheduleDayInput> {
  const runs = context.runs.filter(({ isTriggered }) => !isTriggered).map((run) => withDoubt(run, context.knownFromMs));
  const day = { ...context, period, runs };
  const counts = countBusyDay(day, counter);
  const open = withTimes ? await openTimesOfBusyDay(day, times, counts[STATE.missing] ?? 0) : [];
  return { date, counts, times: open.map(timeToWire) };
}

function timeToWire({ nominalMs, state, jobId, outdated }: ShownTime) {
  return { nominalMs, state, jobId, outdated };
}

async function mapInTurns<Item, Result>(items: readonly Item[], convert: (item: Item) => Result | Promise<Result>) {
  const results: Result[] = [];
  for (const item of items) {
    results.push(await convert(item));
    if (results.length % DAYS_PER_TURN === 0) await yieldToEventLoop();
  }
  return results;
}
