import type { BackfillSchedule } from '../../model/commands/commands.js';
import type { DayTimes } from '../../model/records/schedules/day-times.js';
import type { JobId } from '../../model/records/jobs/job.js';
import { aScheduleSpec } from '../../testing/machine.spec-support.js';
import { afterWaits, aRunWait, day, Pipelines } from '../../features/run-waits/run-waits.spec-support.js';

export const HOURS = [1, 2, 3];
export const DATE = day(1);
export const at = (hour: number, date = DATE) => Date.parse(date) + hour * 3_600_000;

export function named(hours: readonly number[], date = DATE): DayTimes {
  return { runsSeveralTimes: hours.length > 1, days: [{ date, nominalMs: hours.map((hour) => at(hour, date)) }] };
}

/** Drives the schedule `ingest`, whose timing has the times {@link HOURS} unless a command names others. */
export class Hours extends Pipelines {
  constructor(level = 14) {
    super(undefined, level);
    this.define('ingest');
  }

  startHours(hours: readonly number[], date = DATE, more: Partial<BackfillSchedule> = {}): JobId[] {
    const dates = hours.map(() => date);
    const nominalMs = hours.map((hour) => at(hour, date));
    const times = this.machine.featureLevel >= 14 && { dayTimes: named(HOURS, date) };
    return this.backfill('ingest', dates, { nominalMs, overlap: 'allowAll', ...times, ...more });
  }

  finishHours(hours: readonly number[], outcome?: 'failed', date = DATE, more: Partial<BackfillSchedule> = {}): void {
    for (const runId of this.startHours(hours, date, more)) this.work(runId, outcome);
  }

  /** Sets the schedule `report` as a coordinator does that has found `ingest` to run several times a day. */
  addReport(wait = aRunWait('ingest')): void {
    const spec = aScheduleSpec({ job: afterWaits(wait) });
    const judged = { upstreams: [], isUnfit: false, runSeveralTimes: ['ingest'] };
    this.command({ type: 'setSchedule', scheduleId: 'report', spec, paused: false, judged });
  }

  status(date = DATE): string {
    return this.machine.scheduleDay('ingest', date).status;
  }

  openHours(date = DATE): string[] | undefined {
    const { openTimes } = this.machine.scheduleDay('ingest', date);
    return openTimes?.map(({ nominalMs, status }) => `${(nominalMs - at(0, date)) / 3_600_000} ${status}`);
  }
}
