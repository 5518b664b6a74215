// Writes a job's progress and log rows.
import type { IQueueBackend } from 'bullmq';
import { refuse } from '../errors.js';
import type { Scope } from '../scope.js';
import type { ActiveJob } from '../worker/active-job.js';
import { requireJob } from './find.js';
import { clearedNote, lineOfRow, readRows } from './log-lines.js';

export function outputMethods(scope: Scope) {
  const { activeJobs, queue } = scope;

  async function refuseElsewhere(id: string, command: string, what: string): Promise<never> {
    await requireJob(scope, id, command);
    return refuse(`${what} from elsewhere than the job's processor`, 'do it in the processor, before it returns');
  }

  /** Updates the number of a job's log rows. The first call reads the rows of the earlier attempts. */
  function countRows(job: ActiveJob, change: (rows: number) => number): Promise<number> {
    job.logRows ??= readRows(scope.client, { jobId: job.context.jobId, attempts: job.earlierAttempts }).then(
      (earlier) => earlier.length,
      // A log that is gone has no rows to count, and must not fail this attempt.
      () => 0,
    );
    job.logRows = job.logRows.then(change);
    return job.logRows;
  }

  return {
    async updateProgress(id, progress) {
      const job = activeJobs.find(queue, id) ?? (await refuseElsewhere(id, 'updateProgress', 'Reporting progress'));
      // BullMQ changes values as JSON does, without a warning.
      const value = JSON.parse(JSON.stringify(progress) ?? 'null') as typeof progress;
      job.context.progress(typeof value === 'number' ? Math.min(1, value / 100) : 0, '', value);
      job.json.progress = value;
    },

    async addLog(id, row, keepLogs) {
      const job = activeJobs.find(queue, id) ?? (await refuseElsewhere(id, 'addLog', 'Adding a log row'));
      job.context.log(lineOfRow(row));
      return Math.min(await countRows(job, (rows) => rows + 1), keepLogs || Infinity);
    },

    async clearLogs(id, keepLogs = 0) {
      const job = activeJobs.find(queue, id) ?? (await refuseElsewhere(id, 'clearLogs', 'Clearing the log'));
      job.context.log(clearedNote(Math.floor(keepLogs)));
      await countRows(job, (rows) => Math.min(rows, keepLogs));
    },
  } satisfies Partial<IQueueBackend>;
}
