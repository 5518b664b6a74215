// Writes a job's progress and log rows.
import type { IQueueBackend } from 'bullmq';
import type { Job } from '../../index.js';
import { ignoring, retryOnConflict, warn } from '../errors.js';
import { inTurn } from '../in-turn.js';
import type { Scope } from '../scope.js';
import type { ActiveJob } from '../worker/active-job.js';
import { clearRows } from './clear-rows.js';
import { findJob, getRecord } from './find.js';
import { stateOf } from './json.js';
import { addLateRow } from './late-rows.js';
import { clearedNote, isUnreported, lineOfRow, readRows } from './log-lines.js';

const MAX_LOGGED_JOBS = 10_000;

/** Only a running attempt has a progress. Rejecting instead would end the process from a listener. */
function warnOfDroppedProgress(): void {
  warn(
    "On Synod, progress from outside its job's processor is dropped. " +
      'Report it in the processor, before that returns, throws or moves the job.',
  );
}

export function outputMethods(scope: Scope) {
  const { client, activeJobs, queue } = scope;
  /** Synod's ids of the latest jobs that have logged here. Only that id finds a removed job, whose rows stay for a while. */
  const loggedJobs = new Map<string, string>();

  /** Updates the number of a job's log rows. The first call reads the rows of the earlier attempts. */
  function countRows(job: ActiveJob, keepLogs: number | undefined, change: (rows: number) => number): Promise<number> {
    const earlierLog = { jobId: job.context.jobId, attempts: job.earlierAttempts };
    job.logRows ??= readRows(client, earlierLog, job.envelope.lateRows ?? [], keepLogs).then(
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
    if (job) await clearRows(scope, job, keptRows);
  }

  async function addRow(job: ActiveJob, line: string, keepLogs: number | undefined): Promise<number> {
    const written = job.writeToLog(line, () => job.context.log(line));
    const rows = countRows(job, keepLogs, (earlier) => earlier + 1);
    loggedJobs.set(job.json.id, job.context.jobId);
    if (loggedJobs.size > MAX_LOGGED_JOBS) loggedJobs.delete(loggedJobs.keys().next().value as string);
    await written;
    return Math.min(await rows, keepLogs || Infinity);
  }

  /** Resolves with 0 if the job has been removed, and so has no log. A listener can't know that. */
  async function addRowElsewhere(id: string, line: string, keepLogs: number | undefined): Promise<number> {
    await activeJobs.awaitOutcome(queue, id);
    const job = await findJob(scope, id);
    // The job's next attempt may have started here meanwhile.
    const active = activeJobs.find(queue, id);
    if (active) return addRow(active, line, keepLogs);
    return (job && (await addLateRow(scope, job, line, keepLogs).catch(ignoring('notFound')))) ?? 0;
  }

  /** Keeps the changes of a log from outside its processor in the order of their calls. */
  function changeElsewhere<Result>(id: string, change: () => Promise<Result>): Promise<Result> {
    return inTurn([`log ${queue} ${id}`], () => retryOnConflict(change));
  }

  return {
    async updateProgress(id, progress) {
      const job = activeJobs.find(queue, id);
      if (!job) return warnOfDroppedProgress();
      if (job.earlierAttempts.some(isUnreported)) {
        warn(
          'On Synod, the progress that a job has reported on a worker that died is lost, so its next attempt starts ' +
            'with an earlier value. Save checkpoints with updateData.',
        );
      }
      // BullMQ changes values as JSON does, without a warning.
      const text = JSON.stringify(progress) ?? 'null';
      const value = JSON.parse(text) as typeof progress;
      const report = () => job.context.progress(typeof value === 'number' ? Math.min(1, value / 100) : 0, '', value);
      // Each update is a line of the log, so it must not push out the rows of a job that has any.
      if (job.logRows) await job.writeToLog(text, report);
      else report();
      job.json.progress = value;
    },

    async addLog(id, row, keepLogs) {
      const job = activeJobs.find(queue, id);
      const line = lineOfRow(row);
      return job ? addRow(job, line, keepLogs) : changeElsewhere(id, () => addRowElsewhere(id, line, keepLogs));
    },

    async clearLogs(id, keepLogs = 0) {
      const keptRows = Math.floor(keepLogs);
      const active = activeJobs.find(queue, id);
      if (active) {
        const note = clearedNote(keptRows);
        const written = active.writeToLog(note, () => active.context.log(note));
        if (keptRows === 0) active.logRows = Promise.resolve(0);
        await Promise.all([written, countRows(active, keptRows, (rows) => Math.min(rows, keptRows))]);
        return;
      }
      await changeElsewhere(id, () => clearRowsElsewhere(id, keptRows));
    },
  } satisfies Partial<IQueueBackend>;
}
