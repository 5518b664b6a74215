import type { Job, SynodClient } from '../../index.js';
import { hasCode, refuse } from '../errors.js';
import { textOf } from './envelope.js';
import { isInRecord, isJobState, lacksAttempts, readRowLines, recordedLines } from './log-lines.js';

/**
 * Has the cluster remove all but the last `keepLogs` rows of a job's finished attempts. The job's stacks, and the lines
 * that are no rows, stay. Rejects with `aborted` if the job has changed since it was read.
 */
export async function clearRows(client: SynodClient, job: Job, keepLogs: number): Promise<void> {
  const { jobId, revision } = job;
  const attempts = job.attempts.filter(({ finishedAtMs }) => finishedAtMs !== undefined);
  const keptRows = keepLogs > 0 ? (await readRowLines(client, { jobId, attempts })).slice(-keepLogs) : [];
  let hasChanges = lacksAttempts(attempts);
  const keptOutput = attempts.map((record) => {
    const rows = keptRows.filter(({ attempt }) => attempt === record.attempt).map(({ line }) => line);
    const stdout = [...rows, ...recordedLines(record).filter(isJobState)].map((line) => `${line}\n`).join('');
    hasChanges ||= !isInRecord(record) || stdout.length !== textOf(record.stdoutTail).length;
    return { attempt: record.attempt, stdout: Buffer.from(stdout), stderr: record.stderrTail };
  });
  if (!hasChanges) return;
  try {
    await client.change(jobId, { clearOutput: true, keptOutput, ifRevision: revision });
  } catch (error) {
    if (hasCode(error, 'failedPrecondition') && error.facts.reason === 'FEATURE_LEVEL_TOO_LOW') {
      refuse(
        'Clearing the log of a job that is not active, in a cluster older than 0.7,',
        'upgrade the cluster, or do it in the processor',
      );
    }
    // The job has been removed, and its record is gone.
    if (!hasCode(error, 'notFound')) throw error;
  }
}
