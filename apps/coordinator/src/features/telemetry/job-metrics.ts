import type { Clock } from '@synod/base';
import type { JobRecord, JobsView, ScheduleRecord } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import { ScheduleTimes } from '../schedules/schedule-times.js';
import { durationMs, waitMs } from '../stats/job-times.js';
import { OUTCOMES } from '../stats/tally.js';

// What became of jobs, schedules and notifications.

/** Seconds. */
const JOB_BUCKETS = [0.01, 0.1, 0.5, 1, 5, 15, 60, 300, 900, 3_600, 14_400, 86_400];
/** As many as one metric shows. */
const MAX_SCHEDULES = 1_000;

/** For the leader: told of the jobs that end. So the sum over all coordinators has each job once. */
export function endedJobMetrics(metrics: ExposedMetrics): (jobs: readonly JobRecord[]) => void {
  const finished = metrics.counter('synod_jobs_finished_total', 'Jobs that ended while this coordinator led', [
    'queue',
    'outcome',
  ]);
  const durations = metrics.histogram('synod_job_duration_seconds', 'Of the last attempt of those jobs', JOB_BUCKETS, [
    'queue',
  ]);
  const waits = metrics.histogram(
    'synod_job_wait_seconds',
    'From when they could run until they were given to a worker',
    JOB_BUCKETS,
    ['queue'],
  );
  return (jobs) => {
    const counts = new Map<string, Partial<Record<string, number>>>();
    for (const job of jobs) {
      const { queue } = job.spec;
      const ofQueue = counts.get(queue) ?? {};
      counts.set(queue, ofQueue);
      ofQueue[job.state] = (ofQueue[job.state] ?? 0) + 1;
      const tookMs = durationMs(job);
      const waitedMs = waitMs(job);
      if (tookMs !== undefined) durations.observe(tookMs / 1_000, { queue });
      if (waitedMs !== undefined) waits.observe(waitedMs / 1_000, { queue });
    }
    // Also 0: Prometheus sees no increase in a series that begins at 1.
    for (const [queue, ofQueue] of counts)
      for (const outcome of OUTCOMES) finished.add(ofQueue[outcome] ?? 0, { queue, outcome });
  };
}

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

export function addNotificationMetrics(
  metrics: ExposedMetrics,
  { notifications }: Pick<JobsView, 'notifications'>,
): void {
  metrics.observed(
    'synod_notification_unsent_messages',
    'Messages that are still tried (waiting), or no longer (dead)',
    ['notification', 'state'],
    () => {
      const outbox = notifications.outbox();
      return notifications.all().flatMap(({ name: notification }) => {
        const unsent = outbox.filter(({ incident }) => incident.notification === notification);
        const dead = unsent.filter(({ nextTryMs }) => nextTryMs === undefined).length;
        return [
          { value: unsent.length - dead, labels: { notification, state: 'waiting' } },
          { value: dead, labels: { notification, state: 'dead' } },
        ];
      });
    },
  );
}
