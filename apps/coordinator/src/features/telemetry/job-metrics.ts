import { durationMs, hasFailedAsExpected } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import { kindOf, OUTCOMES, waitMs } from '../stats/index.js';

/** Histogram bucket bounds, in seconds. */
const JOB_BUCKETS = [0.01, 0.1, 0.5, 1, 5, 15, 60, 300, 900, 3_600, 14_400, 86_400];

/** The most queues that are remembered as having their counters. */
const MAX_KNOWN_QUEUES = 1_000;

/** The outcome that keeps expected errors out of the failure rate. Most queues never have it, and so get no counter. */
const EXPECTED_ERROR = 'expectedError';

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
  const recordJobs = recorder(jobInstruments(metrics));
  const recordChildJobs = recorder(childJobInstruments(metrics));
  return (jobs) => {
    const listed = jobs.filter(({ part }) => part === undefined);
    if (listed.length > 0) recordJobs(listed);
    if (listed.length < jobs.length) recordChildJobs(jobs.filter((job) => kindOf(job) === 'child'));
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

function recorder({ finished, durations, waits }: Instruments): Recorder {
  const knownQueues = new Set<string>();
  return (jobs) => {
    const counts = new Map<string, Partial<Record<string, number>>>();
    for (const job of jobs) {
      const { queue } = job.spec;
      const countsByOutcome = counts.get(queue) ?? {};
      counts.set(queue, countsByOutcome);
      const outcome = hasFailedAsExpected(job) ? EXPECTED_ERROR : job.state;
      countsByOutcome[outcome] = (countsByOutcome[outcome] ?? 0) + 1;
      const tookMs = durationMs(job);
      const waitedMs = waitMs(job);
      if (tookMs !== undefined) durations.observe(tookMs / 1_000, { queue });
      if (waitedMs !== undefined) waits.observe(waitedMs / 1_000, { queue });
    }
    for (const [queue, countsByOutcome] of counts) {
      // For a new queue, add 0 for outcomes that didn't occur, so that their counters exist from the start. If a counter
      // first appeared with the value 1, Prometheus would miss that first increase.
      const isNew = !knownQueues.has(queue);
      if (knownQueues.size < MAX_KNOWN_QUEUES) knownQueues.add(queue);
      for (const outcome of OUTCOMES) {
        const count = countsByOutcome[outcome] ?? 0;
        if (count > 0 || isNew) finished.add(count, { queue, outcome });
      }
      const expectedErrors = countsByOutcome[EXPECTED_ERROR];
      if (expectedErrors !== undefined) finished.add(expectedErrors, { queue, outcome: EXPECTED_ERROR });
    }
  };
}
