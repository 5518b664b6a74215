import type { Clock } from '@synod/base';
import type { JobsView, ScheduleRecord } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import { ScheduleTimes } from './schedule-times.js';

/** As many as one metric shows. */
const MAX_SCHEDULES = 1_000;

export function addScheduleMetrics(
  metrics: ExposedMetrics,
  view: Pick<JobsView, 'listSchedules'>,
  clock: Pick<Clock, 'wallMs'>,
): void {
  const times = new ScheduleTimes();
  const ofSchedules = (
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
  ofSchedules(
    'synod_schedule_last_success_timestamp_seconds',
    'When a job of it last succeeded; absent before the first',
    ({ results }) => results?.lastSuccessMs && results.lastSuccessMs / 1_000,
  );
  ofSchedules('synod_schedule_failed', '1 when its last job failed or expired', ({ results }) =>
    ['failed', 'expired'].includes(results?.lastResult?.state ?? ''),
  );
  ofSchedules(
    'synod_schedule_late',
    '1 while it is late',
    (record) => times.lateSinceMs(record, clock.wallMs()) !== undefined,
  );
  ofSchedules('synod_schedule_paused', '1 while it is paused', ({ paused }) => paused);
  ofSchedules(
    'synod_schedule_missed_times',
    'Nominal times that were decided too late to fire',
    ({ counts }) => counts.missed,
  );
  ofSchedules(
    'synod_schedule_skipped_times',
    'Nominal times that its overlap policy or a limit was against',
    ({ counts }) => counts.skipped,
  );
}
