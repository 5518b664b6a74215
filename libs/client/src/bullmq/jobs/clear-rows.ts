import type { Job, SynodClient } from '../../index.js';
import { ignoring } from '../errors.js';
import type { Scope } from '../scope.js';
import { textOf, type RowLine } from './envelope.js';
import { getRecord, readShownEnvelope } from './find.js';
import { writeLateRows } from './late-rows.js';
import { isInRecord, isJobState, lacksAttempts, readRowLines, recordedLines } from './log-lines.js';

/**
 * Removes all but the last `keepLogs` rows of a job's finished attempts and of its late rows. Rejects with `aborted` if
 * the job has changed since it was read.
 */
export async function clearRows(scope: Scope, job: Job, keepLogs: number): Promise<void> {
  const attempts = job.attempts.filter(({ finishedAtMs }) => finishedAtMs !== undefined);
  const finished = { ...job, attempts };
  const envelope = await readShownEnvelope(scope, job);
  const { lateRows = [] } = envelope;
  const keptRows = keepLogs > 0 ? (await readRowLines(scope.client, finished, lateRows)).slice(-keepLogs) : [];
  const keptLateRows = keptRows.filter((row) => lateRows.includes(row));
  if (keptLateRows.length === lateRows.length || job.removed) {
    const loggedRows = keptRows.filter((row) => !lateRows.includes(row));
    return clearOutput(scope.client, finished, loggedRows);
  }
  await writeLateRows(scope, job, envelope, keptLateRows).catch(ignoring('notFound'));
  const changed = await getRecord(scope, job.jobId);
  if (changed) await clearRows(scope, changed, keepLogs);
}

/** Has the cluster replace the attempts' rows. Their stacks, and the lines that are no rows, stay. */
async function clearOutput(client: SynodClient, job: Job, keptRows: readonly RowLine[]): Promise<void> {
  const { jobId, revision, attempts } = job;
  let hasChanges = lacksAttempts(attempts);
  const keptOutput = attempts.map((record) => {
    const rows = keptRows.filter(({ attempt }) => attempt === record.attempt).map(({ line }) => line);
    const stdout = [...rows, ...recordedLines(record).filter(isJobState)].map((line) => `${line}\n`).join('');
    hasChanges ||= !isInRecord(record) || stdout.length !== textOf(record.stdoutTail).length;
    return { attempt: record.attempt, stdout: Buffer.from(stdout), stderr: record.stderrTail };
  });
  if (!hasChanges) return;
  // The job may have been removed, and its record is then gone.
  await client.change(jobId, { clearOutput: true, keptOutput, ifRevision: revision }).catch(ignoring('notFound'));
}
