// Writes a job's progress and log rows.
import type { IQueueBackend } from 'bullmq';
import type { Job } from '../../index.js';
import { retryOnConflict, warn } from '../errors.js';
import type { Scope } from '../scope.js';
import type { ActiveJob } from '../worker/active-job.js';
import { clearRows } from './clear-rows.js';
import { findJob, getRecord } from './find.js';
import { stateOf } from './json.js';
import { WORKER_LOG_BYTES, clearedNote, isUnreported, lineOfRow, readRows } from './log-lines.js';

const MAX_LOGGED_JOBS = 10_000;

/** Warns the process that logs, because the reader who misses the rows is usually another one. */
function warnOfLongLog(job: ActiveJob, line: string, keepLogs: number | undefined): void {
  const bytes = Buffer.byteLength(line) + 1;
  job.logBytes += bytes;
  if (Math.min(job.logBytes, bytes * (keepLogs || Infinity)) > WORKER_LOG_BYTES) {
    warn(
      'A job has logged more than the 256 KiB that its worker keeps, so Synod may lose its first rows. ' +
        'Log less, set keepLogs, or keep rows that you need in your database.',
    );
  }
}

/** Only a running attempt has a log and a progress. Rejecting instead would end the process from a listener. */
function warnOfDrop(what: string): void {
  warn(
    `On Synod, ${what} from outside its job's processor is dropped. ` +
      'Report it in the processor, before that returns, throws or moves the job.',
  );
}

export function outputMethods(scope: Scope) {
  const { client, activeJobs, queue } = scope;
  /** Synod's ids of the latest jobs that have logged here. Only that id finds a removed job, whose rows stay for a while. */
  const loggedJobs = new Map<string, string>();

  /** Updates the number of a job's log rows. The first call reads the rows of the earlier attempts. */
  function countRows(job: ActiveJob, keepLogs: number | undefined, change: (rows: number) => number): Promise<number> {
    job.logRows ??= readRows(client, { jobId: job.context.jobId, attempts: job.earlierAttempts }, keepLogs).then(
      (earlier) => earlier.length,
      // A log that is gone has no rows to count, and must not fail this attempt.
      () => 0,
    );
    job.logRows = job.logRows.then(change);
    return job.logRows;
  }

  async function findEvenIfRemoved(id: string): Promise<Job | undefined> {
    const jobId = loggedJobs.get(id);
    return (await findJob(scope, id)) ?? (jobId === undefined ? undefined : getRecord(scope, jobId));
  }

  async function clearRowsElsewhere(id: string, keptRows: number): Promise<void> {
    await activeJobs.awaitOutcome(queue, id);
    const job = await findEvenIfRemoved(id);
    if (stateOf(job) === 'active')
      warn('On Synod, clearLogs leaves the rows of an attempt that runs in another process. Call it in the processor.');
    if (job) await clearRows(client, job, keptRows);
  }

  return {
    async updateProgress(id, progress) {
      const job = activeJobs.find(queue, id);
      if (!job) return warnOfDrop('progress');
      if (job.earlierAttempts.some(isUnreported)) {
        warn(
          'On Synod, the progress that a job has reported on a worker that died is lost, so its next attempt starts ' +
            'with an earlier value. Save checkpoints with updateData.',
        );
      }
      // BullMQ changes values as JSON does, without a warning.
      const value = JSON.parse(JSON.stringify(progress) ?? 'null') as typeof progress;
      job.context.progress(typeof value === 'number' ? Math.min(1, value / 100) : 0, '', value);
      job.json.progress = value;
    },

    async addLog(id, row, keepLogs) {
      const job = activeJobs.find(queue, id);
      if (!job) {
        warnOfDrop('a log row');
        return 0;
      }
      const line = lineOfRow(row);
      job.context.log(line);
      warnOfLongLog(job, line, keepLogs);
      loggedJobs.set(id, job.context.jobId);
      if (loggedJobs.size > MAX_LOGGED_JOBS) loggedJobs.delete(loggedJobs.keys().next().value as string);
      return Math.min(await countRows(job, keepLogs, (rows) => rows + 1), keepLogs || Infinity);
    },

    async clearLogs(id, keepLogs = 0) {
      const keptRows = Math.floor(keepLogs);
      const active = activeJobs.find(queue, id);
      if (active) {
        active.context.log(clearedNote(keptRows));
        if (keptRows === 0) {
          active.logRows = Promise.resolve(0);
          active.logBytes = 0;
        }
        await countRows(active, keptRows, (rows) => Math.min(rows, keptRows));
        return;
      }
      await retryOnConflict(() => clearRowsElsewhere(id, keptRows));
    },
  } satisfies Partial<IQueueBackend>;
}
