// Writes a job's progress and log rows.
import type { IQueueBackend } from 'bullmq';
import type { Job } from '../../index.js';
import { hasCode, ignoring, missingJob, retryOnConflict, warn } from '../errors.js';
import { inTurn } from '../in-turn.js';
import { isNextRun } from '../schedulers/ids.js';
import type { Scope } from '../scope.js';
import type { ActiveJob } from '../worker/active-job.js';
import { clearRows } from './clear-rows.js';
import { findJob, getRecord } from './find.js';
import { stateOf } from './json.js';
import { addLateRow } from './late-rows.js';
import { WORKER_LOG_BYTES, clearedNote, isUnreported, lineOfRow, readRows } from './log-lines.js';

const MAX_LOGGED_JOBS = 10_000;

/** Warns the process that logs, because the reader who misses the rows is usually another one. */
function warnOfLongLog(job: ActiveJob, line: string, keepLogs: number | undefined): void {
  const bytes = Buffer.byteLength(line) + 1;
  job.logBytes += bytes;
  if (Math.min(job.logBytes, bytes * (keepLogs || Infinity)) > WORKER_LOG_BYTES) {
    warn(
      'A job has logged more than the 256 KiB that its worker keeps, so Synod loses the rows that it cannot copy in time. ' +
        'Log less, set keepLogs, or keep rows that you need in your database.',
    );
  }
}

export function outputMethods(scope: Scope) {
  const { client, activeJobs, queue } = scope;
  /** Synod's ids of the latest jobs that have logged here. Only that id finds a removed job, whose rows stay for a while. */
  const loggedJobs = new Map<string, string>();

  /** Throws BullMQ's error if the job is missing. Returns undefined if it has no record that this process may read. */
  async function findElsewhere(id: string, command: string): Promise<Job | undefined> {
    await activeJobs.awaitOutcome(queue, id);
    try {
      const job = await findJob(scope, id);
      if (job || (await isNextRun(scope, id))) return job;
    } catch (error) {
      if (hasCode(error, 'permissionDenied', 'unauthenticated')) return undefined;
      throw error;
    }
    throw missingJob(id, command);
  }

  /** Drops a row that it can't store, because a rejection in a listener would end the process. */
  async function addRowElsewhere(id: string, row: string): Promise<number> {
    const rows = await retryOnConflict(async () => {
      const job = await findElsewhere(id, 'addLog');
      return job && addLateRow(client, job, row);
    }).catch(ignoring('aborted', 'notFound', 'permissionDenied', 'failedPrecondition', 'resourceExhausted'));
    if (rows === undefined) {
      warn(
        "A log row from outside its job's processor was dropped. Synod stores such a row only with a submitter's token, " +
          'if an attempt has ended and the whole log is kept and within 64 KiB. Log in the processor, before it returns.',
      );
    }
    return rows ?? 0;
  }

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
      if (!job) {
        await findElsewhere(id, 'updateProgress');
        warn("On Synod, progress from outside its job's processor is dropped. Report it before the processor returns.");
        return;
      }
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
        const rows = await inTurn(`log ${queue} ${id}`, () => addRowElsewhere(id, row));
        return Math.min(rows, keepLogs || Infinity);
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
        if (keptRows === 0) active.logRows = Promise.resolve(0);
        await countRows(active, keptRows, (rows) => Math.min(rows, keptRows));
        return;
      }
      await inTurn(`log ${queue} ${id}`, () => retryOnConflict(() => clearRowsElsewhere(id, keptRows)));
    },
  } satisfies Partial<IQueueBackend>;
}
