import { durationMs } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import { kindOf, OUTCOMES, waitMs } from '../stats/index.js';

/** Histogram bucket bounds, in seconds. */
const JOB_BUCKETS = [0.01, 0.1, 0.5, 1, 5, 15, 60, 300, 900, 3_600, 14_400, 86_400];

type Recorder = (jobs: readonly JobRecord[]) => void;

interface Instruments {
  readonly finished: ReturnType<ExposedMetrics['counter']>;
  readonly durations: ReturnType<ExposedMetrics['histogram']>;
  readonly waits: ReturnType<ExposedMetrics['histogram']>;
}

/**
 * Registers the metrics of finished jobs, and returns the function that records them. Only the leader calls that
 * function, so the sum over all coordinators counts each job once. A workflow or array counts as one job, and its child
 * jobs have metrics of their own.
 */
export function endedJobMetrics(metrics: ExposedMetrics): Recorder {
  const ofJobs = jobInstruments(metrics);
  const ofChildJobs = childJobInstruments(metrics);
  return (jobs) => {
    const listed = jobs.filter(({ part }) => part === undefined);
    const children = jobs.filter((job) => kindOf(job) === 'child');
    record(ofJobs, listed);
    record(ofChildJobs, children);
  };
}

function jobInstruments(metrics: ExposedMetrics): Instruments {
  return {
    finished: metrics.counter('synod_jobs_finished_total', 'Jobs that finished while this coordinator was the leader', [
      'queue',
      'outcome',
    ]),
    durations: metrics.histogram(
      'synod_job_duration_seconds',
      'Duration of the last attempt of finished jobs, and of whole workflows and arrays',
      JOB_BUCKETS,
      ['queue'],
    ),
    waits: metrics.histogram(
      'synod_job_wait_seconds',
      'Time from when a finished job could run until it was assigned to a worker',
      JOB_BUCKETS,
      ['queue'],
    ),
  };
}

function childJobInstruments(metrics: ExposedMetrics): Instruments {
  return {
    finished: metrics.counter(
      'synod_child_jobs_finished_total',
      'Steps and array tasks that finished while this coordinator was the leader',
      ['queue', 'outcome'],
    ),
    durations: metrics.histogram(
      'synod_child_job_duration_seconds',
      'Duration of the last attempt of finished steps and array tasks',
      JOB_BUCKETS,
      ['queue'],
    ),
    waits: metrics.histogram(
      'synod_child_job_wait_seconds',
      'Time from when a finished step or array task could run until it was assigned to a worker',
      JOB_BUCKETS,
      ['queue'],
    ),
  };
}

function record({ finished, durations, waits }: Instruments, jobs: readonly JobRecord[]): void {
  const counts = new Map<string, Partial<Record<string, number>>>();
  for (const job of jobs) {
    const { queue } = job.spec;
    const countsByState = counts.get(queue) ?? {};
    counts.set(queue, countsByState);
    countsByState[job.state] = (countsByState[job.state] ?? 0) + 1;
    const tookMs = durationMs(job);
    const waitedMs = waitMs(job);
    if (tookMs !== undefined) durations.observe(tookMs / 1_000, { queue });
    if (waitedMs !== undefined) waits.observe(waitedMs / 1_000, { queue });
  }
  // Add 0 for outcomes that didn't occur, so that their counters exist from the start. If a counter first appeared
  // with the value 1, Prometheus would miss that first increase.
  for (const [queue, countsByState] of counts)
    for (const outcome of OUTCOMES) finished.add(countsByState[outcome] ?? 0, { queue, outcome });
}
