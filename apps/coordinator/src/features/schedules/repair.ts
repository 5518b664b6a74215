// A repair is a backfill of a schedule together with all that it makes outdated (ADR 0092).
import type { Period } from '@synod/cron';
import { datesFrom } from '@synod/jobs';
import type { Command, CommandReply, ScheduleRecord } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import type { BackfillTerms } from './backfill-commands.js';
import { isInPeriod } from './backfill-times.js';
import { DownstreamSearch } from './downstream.js';
import type { ChangingDay, DownstreamModules, EarlierRun } from './downstream.js';
import { fireBackfill } from './fire-backfill.js';
import type { BackfillPart } from './fire-backfill.js';
import { MAX_PLANNED_RUNS, RepairPlan } from './repair-plan.js';
import type { PlannedRun, PlannedSchedule } from './repair-plan.js';
import { repairCommand, repairWarnings } from './repair-warnings.js';
import { datesOf } from './run-dates.js';

export interface RepairModules extends DownstreamModules {
  readonly nowMs: number;
  readonly propose: (command: Command) => Promise<CommandReply>;
}

export interface RepairRequest {
  readonly record: ScheduleRecord;
  readonly period: Period;
  /** The times that were asked for, including those on days off. */
  readonly asked: readonly PlannedRun[];
  readonly terms: BackfillTerms;
  readonly missing: boolean;
  readonly dryRun: boolean;
  readonly earlierRun: EarlierRun;
}

export interface Repair {
  /** Each schedule comes after those that it waits for. */
  readonly schedules: readonly PlannedSchedule[];
  readonly warnings: readonly string[];
}

/** Plans a repair and fires it. Rejects without firing anything if the repair is too large, or has no room. */
export async function repair(modules: RepairModules, request: RepairRequest): Promise<Repair> {
  const { view } = modules;
  const plannedAtSlot = view.appliedSlot;
  const plan = await planRepair(modules, request);
  if (plan.size > MAX_PLANNED_RUNS) throw tooLarge();
  const schedules = plan.inOrder(view);
  const warnings = await repairWarnings(modules, plan, schedules);
  const parts = schedules.map((planned): BackfillPart => ({
    ...planned,
    terms: { ...termsOf(planned, request), isRepair: true, repairSlot: plannedAtSlot },
  }));
  await fireBackfill(modules, parts, request.terms, request);
  if (request.dryRun) return { schedules, warnings };
  return { schedules, warnings: [...(await lateUsersWarning(modules, request, plan)), ...warnings] };
}

export function tooLarge(): Error {
  return apiError(
    'BACKFILL_TOO_LARGE',
    `This backfill has more than ${MAX_PLANNED_RUNS} times, so nothing was fired. Check the dates, and split a long ` +
      'period. With "downstream", you can also backfill the schedules one by one.',
  );
}

async function planRepair(modules: RepairModules, request: RepairRequest): Promise<RepairPlan> {
  const { record, asked, missing, earlierRun } = request;
  const { scheduleId } = record;
  const plan = new RepairPlan();
  for (const run of asked) if (!run.isDayOff) plan.add(record, run);
  const dates = missing ? await addOutdatedRuns(modules, request, plan) : plan.datesOf(scheduleId);
  const getsRun = (date: string) => plan.runsOn(scheduleId, date).some(({ jobId }) => jobId === undefined);
  const days = dates.map((date): ChangingDay => ({ scheduleId, date, getsRun: getsRun(date) }));
  await new DownstreamSearch(modules, plan, earlierRun).addRunsBehind(days);
  return plan;
}

/** Plans the period's own outdated runs. Returns the days of the period that have succeeded or are on their way. */
async function addOutdatedRuns(
  { view, pace }: RepairModules,
  { record, period, earlierRun }: RepairRequest,
  plan: RepairPlan,
): Promise<string[]> {
  const { scheduleId } = record;
  const [firstDate = '', lastDate = ''] = datesOf(record, [period.firstMs, period.lastMs]);
  const dates: string[] = [];
  for (const date of datesFrom(firstDate, lastDate)) {
    await pace();
    const { status, openTimes } = view.scheduleDay(scheduleId, date);
    const planned = plan.runsOn(scheduleId, date);
    if (planned.length === 0 && status !== 'succeeded' && status !== 'unfinished' && openTimes === undefined) continue;
    for (const { nominalMs, outdated } of view.outdatedRuns(scheduleId, date, date)) {
      const time = { nominalMs, date };
      const isPlanned = planned.some((run) => openTimes === undefined || run.nominalMs === nominalMs);
      if (isPlanned || outdated.replaced || !isInPeriod(record, time, period)) continue;
      plan.add(record, { ...time, reason: 'is outdated', jobId: earlierRun(scheduleId, time) });
    }
    if (plan.runsOn(scheduleId, date).length > 0 || status === 'succeeded' || status === 'unfinished') dates.push(date);
  }
  return dates;
}

/** The caller's parameters and limits apply only to the schedule that the caller has named. */
function termsOf({ record }: PlannedSchedule, { record: named, terms }: RepairRequest): BackfillTerms {
  const { key } = terms;
  return record.scheduleId === named.scheduleId ? terms : { overlap: 'bufferAll', ...(key && { key }) };
}

/** A waiting run can read a day after the plan was made, and before the day's new run was created. */
async function lateUsersWarning(
  modules: RepairModules,
  { record }: RepairRequest,
  plan: RepairPlan,
): Promise<string[]> {
  const { scheduleId } = record;
  const dates = plan.datesOf(scheduleId);
  const firedRun: EarlierRun = (id, time) =>
    plan.runsOn(id, time.date).find((run) => run.nominalMs === time.nominalMs)?.jobId;
  const check = new RepairPlan();
  await new DownstreamSearch(modules, check, firedRun).addRunsBehind(
    dates.map((date) => ({ scheduleId, date, getsRun: false })),
  );
  if (check.outdatedCount === 0) return [];
  return [
    `Other runs have used these days while the repair began. To repair them too: ${repairCommand(scheduleId, dates)}`,
  ];
}
