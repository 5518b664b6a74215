// A repair is a backfill of a schedule together with all that it makes outdated (ADR 0092).
import { CommandRefusedError } from '@synod/contracts';
import type { Period } from '@synod/cron';
import { CANCELLED_REPAIRS_LEVEL, datesFrom } from '@synod/jobs';
import type { Command, CommandRefusal, CommandReply, JobSpec, JobsView, ScheduleRecord } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import { expectReply } from '../../api/rpc-context.js';
import { backfillCommands } from './backfill-commands.js';
import type { BackfillTerms } from './backfill-commands.js';
import { isInPeriod } from './backfill-times.js';
import { DownstreamSearch } from './downstream.js';
import type { ChangingDay, DownstreamModules, EarlierRun } from './downstream.js';
import { MAX_PLANNED_RUNS, RepairPlan } from './repair-plan.js';
import type { PlannedRun, PlannedSchedule } from './repair-plan.js';
import { daysText, repairCommand, repairWarnings } from './repair-warnings.js';
import { datesOf } from './run-dates.js';
import { requireRoomForKeys } from './room-for-keys.js';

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
  /** Each schedule comes after those that it waits for. A run without a job id was not fired. */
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
  requireRoom(view, schedules);
  requireRoomForKeys(view, request.terms.key, schedules);
  if (request.dryRun) return { schedules, warnings };

  const obstacle = await fireAll(modules, request, schedules, plannedAtSlot);
  if (obstacle !== undefined)
    return { schedules, warnings: [stoppedWarning(obstacle, request, schedules), ...warnings] };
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

function requireRoom(view: JobsView, schedules: readonly PlannedSchedule[]): void {
  const specs = schedules.flatMap(({ record: { spec }, runs }) => {
    // The runs take turns, so the queues of their steps need room for only one of them.
    const waiting = withStepsInOwnQueue(spec.job);
    return runs.filter(isUnfired).map((_, index) => (index === 0 ? spec.job : waiting));
  });
  const refusal = specs.length === 0 ? undefined : view.submissionRefusal(specs);
  if (refusal !== undefined) throw new CommandRefusedError(refusal);
}

function withStepsInOwnQueue<Spec extends Pick<JobSpec, 'task' | 'queue'>>(job: Spec): Spec {
  const { task, queue } = job;
  if (task.kind !== 'workflow') return job;
  return {
    ...job,
    task: { ...task, steps: task.steps.map((step) => ({ ...step, job: withStepsInOwnQueue({ ...step.job, queue }) })) },
  };
}

/**
 * Fires the runs in their order, and gives them their job ids. Stops at the first that doesn't fire, because those
 * behind it would use the old data, and returns why.
 */
async function fireAll(
  modules: RepairModules,
  request: RepairRequest,
  schedules: readonly PlannedSchedule[],
  repairSlot: number,
): Promise<string | undefined> {
  const { key } = request.terms;
  const marks = {
    isRepair: true as const,
    ...(modules.view.featureLevel >= CANCELLED_REPAIRS_LEVEL && { repairSlot }),
  };
  for (const { record, runs } of schedules) {
    const { scheduleId } = record;
    const terms: BackfillTerms =
      scheduleId === request.record.scheduleId ? request.terms : { overlap: 'bufferAll', ...(key && { key }) };
    const commands = backfillCommands(modules, record, runs.filter(isUnfired), { ...terms, ...marks });
    for (const { command, batch } of commands) {
      const reply = await modules.propose(command);
      // An error would tell the caller that nothing has fired.
      if (reply.type === 'refused' && !schedules.every((planned) => planned.runs.every(isUnfired))) {
        return refusalText(scheduleId, reply.refusal);
      }
      const { skipped, jobIds = [] } = expectReply(reply, 'scheduleBackfilled');
      for (const [index, run] of batch.entries()) run.jobId = jobIds[index] || undefined;
      if (skipped > 0) return `a queue of ${scheduleId} or the cluster has too many unfinished jobs`;
    }
  }
  return undefined;
}

function refusalText(scheduleId: string, { code }: CommandRefusal): string {
  const isEdited = code === 'revisionMismatch' || code === 'scheduleUnknown';
  return isEdited
    ? `${scheduleId} was edited or deleted meanwhile`
    : `the runs of ${scheduleId} were refused (${code})`;
}

function isUnfired({ jobId }: PlannedRun): boolean {
  return jobId === undefined;
}

function stoppedWarning(obstacle: string, { terms }: RepairRequest, schedules: readonly PlannedSchedule[]): string {
  const left = schedules.flatMap(({ record, runs }) => {
    const dates = [...new Set(runs.filter(isUnfired).map(({ date }) => date))];
    return dates.length === 0 ? [] : daysText(record.scheduleId, dates);
  });
  const advice = terms.key
    ? `To fire only those, repeat this backfill with the idempotency key ${terms.key.idempotencyKey}`
    : 'Repeat this backfill.';
  return `The repair has stopped, because ${obstacle}. Runs are left for ${left.join('; ')}. ${advice}`;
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
