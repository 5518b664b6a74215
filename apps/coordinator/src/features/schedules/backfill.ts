import { createHash } from 'node:crypto';
import { checkScheduleValues, CommandRefusedError } from '@synod/contracts';
import type { BackfillQuery } from '@synod/contracts';
import type { Period } from '@synod/cron';
import type { BackfillKey, ScheduleRecord } from '@synod/jobs';
import type { BackfillTerms } from './backfill-commands.js';
import { BackfillReport } from './backfill-report.js';
import type { BackfillResult } from './backfill-report.js';
import { formerTimes, periodOf, timesInPeriod } from './backfill-times.js';
import { countOutdated } from './downstream.js';
import type { EarlierRun } from './downstream.js';
import { fireBackfill } from './fire-backfill.js';
import { coveredTimes, usesDefaults } from './missing-times.js';
import type { RunArchive } from './missing-times.js';
import { MAX_PLANNED_RUNS, RepairPlan } from './repair-plan.js';
import type { PlannedRun } from './repair-plan.js';
import { daysText, repairCommand } from './repair-warnings.js';
import { repair, tooLarge } from './repair.js';
import type { RepairModules } from './repair.js';
import { invalidField } from './requested-dates.js';
import { requireTiming } from './schedule-timing.js';

export interface BackfillModules extends RepairModules {
  readonly archive: RunArchive;
}

interface Backfill {
  readonly record: ScheduleRecord;
  readonly query: BackfillQuery;
  readonly period: Period;
  readonly terms: BackfillTerms;
  /** Whether the runs count for their days, which those with other than the default parameters don't. */
  readonly counts: boolean;
  readonly earlierRun: EarlierRun;
  readonly report: BackfillReport;
}

/**
 * Starts a job for each time in the query's period at which the schedule was due, except on days off. With
 * `missing`, it leaves out the times that need no run. A backfill that can't fire all other times is refused whole,
 * and so is its dry run.
 */
export async function backfill(
  modules: BackfillModules,
  record: ScheduleRecord,
  query: BackfillQuery,
): Promise<BackfillResult> {
  const { view, nowMs } = modules;
  const { overlap, params, maxRunning } = query;
  const key = keyOf(query);
  checkQuery(modules, record, query, key);
  const call: Backfill = {
    record,
    query,
    period: periodOf(query, record, nowMs),
    terms: { overlap, ...(params && { params }), ...(maxRunning !== undefined && { maxRunning }), ...(key && { key }) },
    counts: usesDefaults(record, params),
    earlierRun: (scheduleId, time) => key && view.backfilledRun(key, { scheduleId, ...time }),
    report: new BackfillReport(query),
  };
  await (query.downstream ? fireWithDownstream(modules, call) : fireAlone(modules, call));
  return call.report.result();
}

function checkQuery(
  { view }: BackfillModules,
  record: ScheduleRecord,
  { params, missing, downstream }: BackfillQuery,
  key: BackfillKey | undefined,
): void {
  // A schedule without times still has days, and what those have made outdated can be repaired.
  if (!(missing && downstream)) requireTiming(record, downstream ? 'repair' : 'backfill');
  checkScheduleValues(record.spec, params);
  if (downstream && !usesDefaults(record, params)) {
    const problem =
      "needs the default parameters, because other runs don't count for their day and make nothing outdated";
    throw invalidField('downstream', `${problem}: leave out one of them`);
  }
  if (key && view.isBackfillKeyReused(key)) {
    throw new CommandRefusedError({ code: 'idempotencyKeyReused', idempotencyKey: key.idempotencyKey });
  }
}

function keyOf(query: BackfillQuery): BackfillKey | undefined {
  const { scheduleId, idempotencyKey, from, through, overlap, maxRunning, missing, downstream, params = {} } = query;
  if (idempotencyKey === undefined) return undefined;
  const values = Object.entries(params).sort(([left], [right]) => (left < right ? -1 : 1));
  const request = JSON.stringify([from, through, overlap, maxRunning, missing, downstream, values]);
  return { scheduleId, idempotencyKey, request: createHash('sha256').update(request).digest('base64') };
}

async function fireWithDownstream(modules: BackfillModules, call: Backfill): Promise<void> {
  const { query, report } = call;
  const asked = await allAskedTimes(modules, call);
  const dryRun = query.dryRun === true;
  const { schedules, warnings } = await repair(modules, { ...call, asked, missing: query.missing === true, dryRun });
  report.skipDaysOff(asked.filter(({ isDayOff }) => isDayOff).length);
  for (const { record, runs } of schedules) {
    for (const run of runs) report.add(record.scheduleId, run);
  }
  report.warnings.push(...warnings);
}

async function fireAlone(modules: BackfillModules, call: Backfill): Promise<void> {
  const { record, query, terms, report } = call;
  const dependentIds = call.counts ? modules.view.dependentsOf(record.scheduleId) : [];
  const firedDates = new Set<string>();
  // If the schedule waits for itself, the runs that this backfill replaces are not among those to repair.
  const replaced = new RepairPlan();
  const waitsForItself = dependentIds.includes(record.scheduleId);
  const runs = await allAskedTimes(modules, call);
  await fireBackfill(modules, [{ record, runs, terms }], terms, query);
  report.skipDaysOff(runs.filter(({ isDayOff }) => isDayOff).length);
  for (const run of runs.filter(({ isDayOff }) => !isDayOff)) {
    report.add(record.scheduleId, run);
    if (dependentIds.length > 0) firedDates.add(run.date);
    if (waitsForItself) replaced.add(record, run);
  }
  const dates = [...firedDates].sort();
  const outdated = await countOutdated(modules, record.scheduleId, dates, replaced);
  if (outdated > 0) report.warnings.push(outdatedWarning(query, outdated, dates));
}

function outdatedWarning({ scheduleId, dryRun }: BackfillQuery, count: number, dates: readonly string[]): string {
  if (dryRun) return `${count} ${count === 1 ? 'run' : 'runs'} would become outdated; to repair that, add --downstream`;
  const runs = count === 1 ? '1 run becomes' : `${count} runs become`;
  return `${runs} outdated; to repair that: ${repairCommand(scheduleId, dates)}`;
}

/** Yields the times to fire, in batches, and reports those that `missing` leaves out. */
async function* askedTimes(modules: BackfillModules, call: Backfill): AsyncGenerator<PlannedRun[]> {
  const { view, times, archive, nowMs, pace } = modules;
  const { record, query, period, counts, earlierRun, report } = call;
  const search = { view, schedule: record, times: times.of(record), period, params: query.params ?? {}, nowMs, pace };
  const coverage = query.missing && (await coveredTimes(archive, search));
  if (coverage && coverage.unknownDates.length > 0) {
    const days = daysText(record.scheduleId, coverage.unknownDates);
    report.warnings.push(`Steps can't see the earlier runs of ${days}. To let them go on, backfill without --missing.`);
  }
  const former = (counts ? await formerTimes(modules, record, period, nowMs) : []).filter(
    (time) => !time.isUnfinished || earlierRun(record.scheduleId, time) !== undefined,
  );
  const isFormer = new Set<PlannedRun>(former);
  for (const batch of timesInPeriod(times, record, period, former)) {
    await pace();
    yield batch.flatMap((time) => {
      const jobId = earlierRun(record.scheduleId, time);
      const covered = jobId === undefined && !isFormer.has(time) ? coverage?.covered.get(time.nominalMs) : undefined;
      if (covered === undefined) return { ...time, jobId };
      report.leaveOut(covered);
      return [];
    });
  }
}

async function allAskedTimes(modules: BackfillModules, call: Backfill): Promise<PlannedRun[]> {
  const asked: PlannedRun[] = [];
  for await (const batch of askedTimes(modules, call)) {
    asked.push(...batch);
    if (asked.length > MAX_PLANNED_RUNS) throw tooLarge();
  }
  return asked;
}
