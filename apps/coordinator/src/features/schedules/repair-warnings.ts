// Says what a repair leaves undone, so that none is silently incomplete.
import { addDays, datesFrom } from '@synod/jobs';
import type { ScheduleRecord } from '@synod/jobs';
import { awaitedRangesOf } from './awaited-ranges.js';
import { timesOnDate } from './day-times.js';
import type { DownstreamModules } from './downstream.js';
import type { PlannedSchedule, RepairPlan } from './repair-plan.js';
import { datesOf } from './run-dates.js';

type Modules = DownstreamModules & { readonly nowMs: number };

const MAX_NAMED_DAYS = 3;
const MAX_NAMED_RUNS = 5;

/** Returns the command that repairs what these sorted days have left behind, without repeating their successful runs. */
export function repairCommand(scheduleId: string, dates: readonly string[]): string {
  return `synod schedule backfill ${scheduleId} --from ${dates[0]} --through ${dates.at(-1)} --missing --downstream`;
}

/** Names sorted days, such as `ingest of 2026-12-19, 2026-12-20`. */
export function daysText(scheduleId: string, dates: readonly string[]): string {
  const more = dates.length > MAX_NAMED_DAYS ? ` and ${dates.length - MAX_NAMED_DAYS} more` : '';
  return `${scheduleId} of ${dates.slice(0, MAX_NAMED_DAYS).join(', ')}${more}`;
}

export async function repairWarnings(
  modules: Modules,
  plan: RepairPlan,
  schedules: readonly PlannedSchedule[],
): Promise<string[]> {
  const warnings: string[] = [];
  if (plan.hasHiddenRuns) {
    warnings.push(
      "Runs that your token can't read also depend on these days, and are not repaired. " +
        'Someone whose token can has to repeat this backfill with --missing --downstream.',
    );
  }
  for (const scheduleId of plan.needingValues) {
    warnings.push(`The runs of ${scheduleId} are not repaired, because it has a parameter without a default.`);
  }
  for (const [scheduleId, days] of plan.cancelledDays) {
    const dates = [...days].sort();
    const problem = `${daysText(scheduleId, dates)} was cancelled, and is not repaired`;
    warnings.push(`${problem}. To run it: ${repairCommand(scheduleId, dates)}`);
  }
  warnings.push(...unfinishedRunWarnings(plan));
  for (const [scheduleId, dates] of await awaitedDays(modules, schedules)) {
    const upstream = modules.view.schedule(scheduleId);
    if (upstream !== undefined) warnings.push(...(await warningsAboutUpstream(modules, plan, upstream, dates)));
  }
  return [...new Set(warnings)];
}

/** A repair cancels nothing. So an old run may still send its report, or keep its turn while it waits for an approval. */
function unfinishedRunWarnings({ replacedUnfinishedRuns }: RepairPlan): string[] {
  const warnings = replacedUnfinishedRuns
    .slice(0, MAX_NAMED_RUNS)
    .map(
      (jobId) =>
        `Run ${jobId} is unfinished and goes on with the old data, and its new run may have to wait for it. ` +
        `To stop it: synod job cancel ${jobId}`,
    );
  const more = replacedUnfinishedRuns.length - MAX_NAMED_RUNS;
  return more > 0 ? [...warnings, `Further unfinished runs that go on with the old data: ${more}.`] : warnings;
}

/** Returns the days that the planned runs will wait for, by schedule. */
async function awaitedDays(
  { pace }: Modules,
  schedules: readonly PlannedSchedule[],
): Promise<Map<string, Set<string>>> {
  const awaited = new Map<string, Set<string>>();
  for (const { record, runs } of schedules) {
    const ownDates = new Set(runs.map(({ date }) => date));
    for (const { scheduleId, nearest, farthest } of awaitedRangesOf(record.spec.job)) {
      const dates = awaited.get(scheduleId) ?? new Set<string>();
      awaited.set(scheduleId, dates);
      for (const date of ownDates) {
        await pace();
        for (const day of datesFrom(addDays(date, -farthest), addDays(date, -nearest))) dates.add(day);
      }
    }
  }
  return awaited;
}

async function warningsAboutUpstream(
  modules: Modules,
  plan: RepairPlan,
  upstream: ScheduleRecord,
  dates: ReadonlySet<string>,
): Promise<string[]> {
  const { scheduleId } = upstream;
  const lacking: string[] = [];
  const outdated: string[] = [];
  const goesOnBefore = firstDayOfChain(modules, plan, upstream);
  for (const date of [...dates].sort()) {
    await modules.pace();
    if (date < goesOnBefore) continue;
    if (staysIncomplete(modules, plan, upstream, date)) lacking.push(date);
    else if (staysOutdated(modules, plan, scheduleId, date)) outdated.push(date);
  }
  if (lacking.length + outdated.length === 0) return [];
  if (!modules.maySee(upstream.spec.job)) {
    return ["New runs need days that your token can't read, and that are outdated or have not succeeded."];
  }
  const warning = (days: readonly string[], problem: string) =>
    days.length === 0 ? [] : `${problem}. To repair that: ${repairCommand(scheduleId, days)}`;
  return [
    warning(lacking, `New runs will wait for ${daysText(scheduleId, lacking)}, which this repair doesn't complete`),
    warning(outdated, `New runs will be outdated, because they use the outdated ${daysText(scheduleId, outdated)}`),
  ].flat();
}

/** A schedule that waits for itself goes on without the days before its first. Returns no date for other schedules. */
function firstDayOfChain({ view }: Modules, plan: RepairPlan, { scheduleId }: ScheduleRecord): string {
  const [firstPlanned] = plan.datesOf(scheduleId);
  if (firstPlanned === undefined || !view.dependentsOf(scheduleId).includes(scheduleId)) return '';
  const firstRun = view.firstRunDate(scheduleId) ?? firstPlanned;
  return firstRun < firstPlanned ? firstRun : firstPlanned;
}

/** Whether the day has a past time that has no successful run, and gets no run. */
function staysIncomplete(
  { view, times, nowMs }: Modules,
  plan: RepairPlan,
  record: ScheduleRecord,
  date: string,
): boolean {
  const { status, openTimes } = view.scheduleDay(record.scheduleId, date);
  const planned = plan.runsOn(record.scheduleId, date);
  const isLeft = (timeMs: number) => timeMs <= nowMs && planned.every(({ nominalMs }) => nominalMs !== timeMs);
  if (openTimes !== undefined) return openTimes.some((time) => time.status !== 'unfinished' && isLeft(time.nominalMs));
  if (status === 'succeeded' || status === 'unfinished') return false;
  const timesMs = timesOnDate(times, record, date) ?? [];
  if (timesMs.length > 0) return timesMs.some(isLeft);
  const [today = ''] = datesOf(record, [nowMs]);
  return planned.length === 0 && date <= today;
}

function staysOutdated({ view }: Modules, plan: RepairPlan, scheduleId: string, date: string): boolean {
  const planned = plan.runsOn(scheduleId, date);
  if (planned.length > 0 && view.scheduleDay(scheduleId, date).openTimes === undefined) return false;
  return view
    .outdatedRuns(scheduleId, date, date)
    .some((run) => !run.outdated.replaced && planned.every(({ nominalMs }) => nominalMs !== run.nominalMs));
}
