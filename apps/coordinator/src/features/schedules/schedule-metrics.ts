import type { Clock } from '@synod/base';
import type { JobsView, ScheduleRecord } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import { ScheduleTimes } from './schedule-times.js';

/** The most schedules to export metrics for. Each schedule adds one time series to every schedule metric. */
const MAX_SCHEDULES = 1_000;

export function addScheduleMetrics(
  metrics: ExposedMetrics,
  view: Pick<JobsView, 'listSchedules' | 'workdaySet'>,
  clock: Pick<Clock, 'wallMs'>,
): void {
  const times = new ScheduleTimes(view);
  const addScheduleGauge = (
    name: string,
    help: string,
    read: (schedule: ScheduleRecord) => number | boolean | undefined,
  ): void => {
    metrics.observed(name, help, ['schedule'], () =>
      view.listSchedules('', MAX_SCHEDULES).flatMap((record) => {
        const value = read(record);
        return value === undefined ? [] : { value: Number(value), labels: { schedule: record.scheduleId } };
      }),
    );
  };
  addScheduleGauge(
    'synod_schedule_last_success_timestamp_seconds',
    'When a job of the schedule last succeeded; absent before the first success',
    ({ results }) => results?.lastSuccessMs && results.lastSuccessMs / 1_000,
  );
  addScheduleGauge(
    'synod_schedule_failed',
    '1 when the last job of the schedule failed or expired',
    ({ results }) =>
      ['failed', 'expired'].includes(results?.lastResult?.state ?? '') && !results?.lastResult?.expectedError,
  );
  addScheduleGauge(
    'synod_schedule_late',
    '1 while the schedule is late',
    (record) => times.lateSinceMs(record, clock.wallMs()) !== undefined,
  );
  addScheduleGauge('synod_schedule_paused', '1 while the schedule is paused', ({ paused }) => paused);
  addScheduleGauge(
    'synod_schedule_missed_times',
    'Nominal times that were decided too late to fire',
    ({ counts }) => counts.missed,
  );
  addScheduleGauge(
    'synod_schedule_skipped_times',
    'Nominal times that were skipped because of the overlap policy, a limit or a day off',
    ({ counts }) => counts.skipped,
  );
}
